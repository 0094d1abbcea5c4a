package io.defradb.db.catalog;

import io.defradb.db.index.IndexBuilder;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.overlay.Overlay;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Builds and drops the index entries that the catalog changes of one transaction require.
 *
 * @param beforeUniqueIndex throws if a collection cannot get a unique index
 * @param beforeKey throws if a collection cannot get a key
 */
record CatalogIndexes(
    Overlay overlay,
    PendingCatalog pending,
    IndexBuilder indexes,
    Consumer<CollectionVersion> beforeUniqueIndex,
    Consumer<CollectionVersion> beforeKey) {
  /**
   * Builds the missing indexes of a version that becomes active, because writes update only those
   * of the active version. New indexes do not reuse an ID of the previous version, which still
   * needs its indexes if this fails. An index on a field that becomes decimal is replaced in the
   * same way.
   */
  CollectionVersion withBuiltIndexes(CollectionVersion given, AddedDecimals decimals) {
    if (!given.isActive()) {
      return given;
    }
    List<IndexDescription> outdated = decimals.outdatedIndexes(given.collectionId());
    CollectionVersion before = pending.state().versions().get(given.versionId());
    Integer shortId = pending.state().shortIds().get(given.collectionId());
    if (shortId == null || (before != null && before.isActive() && outdated.isEmpty())) {
      return given;
    }
    List<IndexDescription> present =
        pending.state().versionsOf(given.collectionId()).stream()
            .filter(CollectionVersion::isActive)
            .flatMap(version -> version.indexes().stream())
            .toList();
    CollectionVersion version =
        new FieldNumbers(pending.state().versionsOf(given.collectionId()))
            .assign(decimals.declaredIn(given));
    List<IndexDescription> built = new ArrayList<>();
    for (IndexDescription wanted : version.indexes()) {
      IndexDescription index = wanted;
      if (!present.contains(wanted) || outdated.contains(wanted)) {
        if (present.stream().anyMatch(other -> other.id() == wanted.id())) {
          index = wanted.withId(nextIndexId(version));
        }
        build(shortId, version, index);
      }
      built.add(index);
    }
    return given.withIndexes(built);
  }

  /** Indexes and checks the existing links of relations that have become one-to-one. */
  void buildNewOneToOneKeys(CatalogState before) {
    for (CollectionVersion version : pending.state().active()) {
      String id = version.collectionId();
      for (CollectionField field : version.fields()) {
        if (field.isPrimary()
            && before.shortIds().containsKey(id)
            && pending.state().isOneToOne(id, field.name())
            && !before.isOneToOne(id, field.name())) {
          indexes.buildOneToOne(overlay, pending.shortId(id), version, field.name());
          // Conflict with concurrent transactions that set links without this rule.
          overlay.noteWrite(ColumnFamilies.SYSTEM, CatalogStore.collectionKey(id));
        }
      }
    }
  }

  void build(int shortId, CollectionVersion collection, IndexDescription index) {
    if (index.isUnique() && pending.state().shortIds().containsKey(collection.collectionId())) {
      beforeUniqueIndex.accept(collection);
    }
    indexes.build(overlay, shortId, collection, index);
  }

  /** Indexes the documents of a collection by its business key. */
  void buildKeys(CollectionVersion active) {
    indexes.buildKeys(overlay, pending.shortId(active.collectionId()), active);
  }

  void drop(String collectionId, IndexDescription index) {
    indexes.drop(overlay, pending.shortId(collectionId), index);
  }

  /** Reserves an ID that no index of the collection has ever had. */
  int nextIndexId(CollectionVersion collection) {
    byte[] key = CatalogStore.indexIdKey(collection.collectionId());
    byte[] stored = overlay.get(ColumnFamilies.SYSTEM, key);
    int greatest = stored == null ? 0 : ByteBuffer.wrap(stored).getInt();
    List<CollectionVersion> versions =
        new ArrayList<>(pending.state().versionsOf(collection.collectionId()));
    versions.add(collection);
    for (CollectionVersion version : versions) {
      for (IndexDescription known : version.indexes()) {
        greatest = Math.max(greatest, known.id());
      }
    }
    overlay.put(ColumnFamilies.SYSTEM, key, CatalogStore.number(greatest + 1));
    return greatest + 1;
  }
}
