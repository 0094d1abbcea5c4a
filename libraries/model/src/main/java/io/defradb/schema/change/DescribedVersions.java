package io.defradb.schema.change;

import io.defradb.schema.CollectionVersion;
import io.defradb.schema.rule.Definition;
import io.defradb.schema.rule.SchemaValidator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Imports the collection schema versions that another node describes into this node's catalog,
 * keeping their version IDs. Safe for use by many threads.
 */
public final class DescribedVersions {
  private final SchemaValidator rules;

  public DescribedVersions(SchemaValidator rules) {
    this.rules = rules;
  }

  /**
   * Applies the descriptions. Known versions do not change, but the other node decides which of
   * them is active. A version that exists only on this node stays active.
   *
   * @param all all versions of this node, active and inactive
   * @param described versions of the other node
   * @return the versions to store
   * @throws io.defradb.error.DefraException INVALID_SCHEMA, for example when another collection has
   *     the name of a described one
   */
  public List<CollectionVersion> apply(
      List<CollectionVersion> all, List<CollectionVersion> described) {
    var versions = new VersionSet(all);
    Set<String> describedIds = new HashSet<>();
    Map<String, CollectionVersion> active = new LinkedHashMap<>();
    for (CollectionVersion version : described) {
      describedIds.add(version.versionId());
      CollectionVersion known = versions.find(version.versionId()).orElse(null);
      if (known == null || isLess(known, version)) {
        versions.put(version.withActive(false));
      }
      if (version.isActive()) {
        active.merge(version.collectionId(), version, DescribedVersions::later);
      }
    }
    for (CollectionVersion chosen : active.values()) {
      boolean isOwnActive =
          all.stream()
              .filter(version -> version.collectionId().equals(chosen.collectionId()))
              .anyMatch(
                  version -> version.isActive() && !describedIds.contains(version.versionId()));
      if (!isOwnActive) {
        versions.activate(chosen.versionId());
      }
    }
    rules.checkNew(active(versions.all().stream().toList()), active(all), Set.of());
    versions.checkActivation(all);
    return versions.changes();
  }

  /**
   * Returns whether the described version has more than the known one, which may have only an ID or
   * belong to a removed collection.
   */
  private static boolean isLess(CollectionVersion known, CollectionVersion described) {
    return known.isAwaited()
        ? !described.isAwaited()
        : !known.isActive() && known.sources().isEmpty() && !described.sources().isEmpty();
  }

  /**
   * Returns the later of two active versions. Another node can leave a version active next to the
   * one that was made from it.
   */
  public static CollectionVersion later(CollectionVersion one, CollectionVersion other) {
    boolean isFromOther =
        one.sources().stream()
            .anyMatch(source ->
                source instanceof CollectionVersion.Source.Collection from
                    && from.sourceCollectionId().equals(other.versionId()));
    return isFromOther ? one : other;
  }

  private static List<Definition> active(List<CollectionVersion> versions) {
    return versions.stream().filter(CollectionVersion::isActive).map(Definition::of).toList();
  }
}
