package io.defradb.db.catalog;

import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import io.defradb.schema.IndexDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Finds the indexes that a change of the catalog outdates by declaring their fields decimal. Their
 * entries are strings, and must become the sort keys of numbers.
 *
 * @param given the versions that the change stores
 */
record AddedDecimals(CatalogState before, List<CollectionVersion> given) {

  /** Returns the given versions, and the other active versions that need new indexes. */
  List<CollectionVersion> changes() {
    var changes = new ArrayList<>(given);
    for (String id : collectionIds()) {
      CollectionVersion active = before.activeById().get(id);
      if (active != null
          && given.stream().noneMatch(it -> it.versionId().equals(active.versionId()))
          && !outdatedIndexes(id).isEmpty()) {
        changes.add(active);
      }
    }
    return changes;
  }

  /** Returns a version with the decimal fields that its collection has after the change. */
  CollectionVersion declaredIn(CollectionVersion version) {
    List<String> decimals =
        Stream.concat(before.versionsOf(version.collectionId()).stream(), given.stream())
            .filter(it -> it.collectionId().equals(version.collectionId()))
            .flatMap(it -> it.identity().decimals().stream())
            .toList();
    DocumentIdentity own = version.identity();
    return version.withIdentity(
        new DocumentIdentity(own.key(), own.generated(), decimals, own.logicalTypes()));
  }

  List<IndexDescription> outdatedIndexes(String collectionId) {
    CollectionVersion active = before.activeById().get(collectionId);
    if (active == null) {
      return List.of();
    }
    var added = new ArrayList<>(declaredIn(active).identity().decimals());
    added.removeAll(active.identity().decimals());
    return active.indexes().stream()
        .filter(index -> index.fields().stream().anyMatch(field -> added.contains(field.name())))
        .toList();
  }

  /** Passes each outdated index to an action, with the ID of its collection. */
  void forEachOutdated(BiConsumer<String, IndexDescription> action) {
    collectionIds().forEach(id -> outdatedIndexes(id).forEach(index -> action.accept(id, index)));
  }

  private List<String> collectionIds() {
    return given.stream().map(CollectionVersion::collectionId).distinct().toList();
  }
}
