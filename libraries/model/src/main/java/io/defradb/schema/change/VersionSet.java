package io.defradb.schema.change;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.rule.Definition;
import io.defradb.schema.rule.SchemaValidator;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A mutable working copy of all collection versions during one schema change, which records the
 * versions that must be stored. Use one object per change.
 */
final class VersionSet {
  private final Map<String, CollectionVersion> byId = new LinkedHashMap<>();
  private final Map<String, Set<String>> idsByCollection = new HashMap<>();
  private final Set<String> changed = new LinkedHashSet<>();

  VersionSet(List<CollectionVersion> all) {
    all.forEach(this::add);
  }

  private void add(CollectionVersion version) {
    byId.put(version.versionId(), version);
    idsByCollection
        .computeIfAbsent(version.collectionId(), id -> new LinkedHashSet<>())
        .add(version.versionId());
  }

  private List<CollectionVersion> allOf(CollectionVersion collection) {
    return idsByCollection.getOrDefault(collection.collectionId(), Set.of()).stream()
        .map(byId::get)
        .filter(it -> it.collectionId().equals(collection.collectionId()))
        .toList();
  }

  Optional<CollectionVersion> find(String versionId) {
    return Optional.ofNullable(byId.get(versionId));
  }

  Collection<CollectionVersion> all() {
    return byId.values();
  }

  Optional<CollectionVersion> activeByName(String name) {
    return all().stream().filter(it -> it.isActive() && it.name().equals(name)).findFirst();
  }

  /** Returns the versions of the same collection that its documents can have. */
  List<CollectionVersion> versionsOf(CollectionVersion collection) {
    return allOf(collection).stream().filter(it -> !it.isAwaited() && !it.isLeftOver()).toList();
  }

  /**
   * Rejects fields that another version of the collection defines differently. All versions read
   * the same stored value for a name.
   */
  void requireSameKinds(CollectionVersion collection, List<CollectionField> fields) {
    for (CollectionVersion version : versionsOf(collection)) {
      for (CollectionField field : fields) {
        CollectionField other = version.field(field.name()).orElse(field);
        if (!other.kind().equals(field.kind()) || other.crdt() != field.crdt()) {
          throw new DefraException(
              ErrorCode.INVALID_SCHEMA,
              "another version has this field with another kind or merge type: choose another name",
              "Place",
              collection.name() + "." + field.name(),
              "VersionID",
              version.versionId());
        }
      }
    }
  }

  /** Validates the choice of active versions. */
  void checkActivation(List<CollectionVersion> before) {
    SchemaValidator.checkActivation(
        all().stream().map(Definition::of).toList(), before.stream().map(Definition::of).toList());
  }

  void put(CollectionVersion version) {
    add(version);
    changed.add(version.versionId());
  }

  /** Makes one version the active one of its collection and all others inactive. */
  void activate(String versionId) {
    if (versionId.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "schema version ID can't be empty");
    }
    CollectionVersion chosen = byId.get(versionId);
    if (chosen == null || chosen.isAwaited()) {
      throw new DefraException(ErrorCode.KEY_NOT_FOUND, "key not found");
    }
    for (CollectionVersion version : allOf(chosen)) {
      boolean isToBeActive = version.versionId().equals(versionId);
      if (version.isActive() != isToBeActive) {
        put(version.withActive(isToBeActive));
      }
    }
  }

  /** Returns the versions to store, in the order of their first change. */
  List<CollectionVersion> changes() {
    return changed.stream().map(id -> find(id).orElseThrow()).toList();
  }
}
