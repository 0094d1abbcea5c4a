package io.defradb.db.index;

import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.StoredFields;
import io.defradb.document.DocId;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Calculates the index entries that a stored document must have, in order to verify or rebuild
 * them.
 */
public final class IndexEntries {
  private final IndexKeys keys;
  private final int shortId;
  private final CollectionVersion collection;
  private final List<CollectionVersion> versions;

  /** {@code collection} is the active version, and {@code versions} are all versions. */
  public IndexEntries(
      DocumentIndexes indexes,
      int shortId,
      CollectionVersion collection,
      List<CollectionVersion> versions) {
    this.keys = indexes.keys();
    this.shortId = shortId;
    this.collection = collection;
    this.versions = versions;
  }

  /** Returns the keys of a document's entries. */
  public Set<Bytes> of(DocId docId, DocumentRecord record) {
    Set<Bytes> entries = new HashSet<>();
    BiConsumer<Integer, List<Bytes>> add =
        (index, values) -> entries.add(Bytes.wrap(keys.entry(shortId, index, values, docId)));
    if (record.isDeleted()) {
      add.accept(SystemIndexes.DELETED, List.of());
      return entries;
    }
    Map<String, Bytes> values = StoredFields.values(collection, record);
    for (IndexDescription index : collection.indexes()) {
      DocumentIndexes.entries(collection, index, values)
          .forEach(entry -> add.accept(index.id(), entry));
    }
    record
        .fields()
        .forEach((number, field) -> {
          if (!field.value().equals(ValueCbor.NULL)
              && versions.stream().anyMatch(it -> SystemIndexes.isRelation(it, number))) {
            add.accept(SystemIndexes.relationIndex(number), List.of(field.value()));
          }
        });
    if (collection.identity().hasKey()) {
      KeyIndex.alias(collection, docId, values).ifPresent(entry -> add.accept(KeyIndex.ID, entry));
    }
    return entries;
  }

  /**
   * Returns whether a key belongs to an index that every write has updated. Markers do not, nor do
   * indexes and relations that only some versions have.
   */
  public boolean isMaintained(byte[] key) {
    int id = ByteBuffer.wrap(key).getInt(Integer.BYTES);
    int number = id - SystemIndexes.relationIndex(0);
    return collection.isActive()
        && (id == SystemIndexes.DELETED
            || id == KeyIndex.ID
            || collection.indexes().stream().anyMatch(index -> index.id() == id)
            || (number >= 0 && SystemIndexes.isComplete(versions, number)));
  }
}
