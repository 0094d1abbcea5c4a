package io.defradb.db.catalog;

import io.defradb.schema.CollectionVersion;
import io.defradb.schema.rule.FieldPolicyRules;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Gives all versions of a collection the field policies that any of them has or had. Every change
 * of the catalog passes through here, so no schema operation can uncover a field.
 */
final class SharedFieldPolicies {
  private SharedFieldPolicies() {}

  /**
   * Returns the versions to store: the other versions whose policy grows, then the given versions.
   *
   * @param renewed the old versions of dropped collections that the change adds again
   */
  static List<CollectionVersion> share(
      CatalogState before, List<CollectionVersion> renewed, List<CollectionVersion> given) {
    if (Stream.concat(before.versions().values().stream(), given.stream())
        .allMatch(version -> version.fieldPolicies().isEmpty())) {
      return given;
    }
    Map<String, CollectionVersion> others = new LinkedHashMap<>();
    given.stream()
        .map(CollectionVersion::collectionId)
        .distinct()
        .flatMap(id -> before.versionsOf(id).stream())
        .forEach(version -> others.put(version.versionId(), version));
    renewed.forEach(version -> others.put(version.versionId(), version));
    given.forEach(version -> others.remove(version.versionId()));
    List<CollectionVersion> changed = new ArrayList<>();
    for (CollectionVersion other : others.values()) {
      CollectionVersion shared = withAll(other, before, given);
      if (!shared.fieldPolicies().equals(other.fieldPolicies())) {
        changed.add(shared);
      }
    }
    given.forEach(version -> changed.add(withAll(version, before, given)));
    changed.stream().filter(CollectionVersion::isActive).forEach(SharedFieldPolicies::check);
    return changed;
  }

  /** Checks a version. Call it before an index is built, whose violations would reveal values. */
  static void check(CollectionVersion version) {
    if (!version.fieldPolicies().isEmpty()) {
      FieldPolicyRules.check(version);
    }
  }

  private static CollectionVersion withAll(
      CollectionVersion version, CatalogState before, List<CollectionVersion> given) {
    CollectionVersion.Policy link = version.policy();
    if (link == null) {
      return version;
    }
    String id = version.collectionId();
    List<CollectionVersion> declared = new ArrayList<>(before.versionsOf(id));
    // The documents of a version without a policy have no owners, and stay public.
    List<CollectionVersion> used =
        declared.stream()
            .filter(it -> it.policy() != null && before.shortIds().containsKey(id))
            .toList();
    given.stream().filter(it -> it.collectionId().equals(id)).forEach(declared::add);
    return version.withSettings(
        FieldPolicyRules.combine(link, used, declared),
        version.isBranchable(),
        version.vectorEmbeddings());
  }
}
