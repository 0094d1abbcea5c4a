package io.defradb.db.index;

import io.defradb.db.ValueRange;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the built-in indexes that every collection has: one of its deleted documents, and
 * others of its foreign keys. The first lets deleted documents be counted without reading them. The
 * others contain relation keys of active documents, to find the document that already has a key.
 * Their index IDs are above all others. Thread-safe.
 */
public final class SystemIndexes {
  private static final byte[] EMPTY = new byte[0];

  /** The first index ID for relation keys; the field's number is added. */
  private static final int RELATIONS = 0x4000_0000;

  static final int DELETED = 0x7fff_ffff;

  private final IndexKeys keys;

  SystemIndexes(IndexKeys keys) {
    this.keys = keys;
  }

  /** Returns the ID of the index on the relation key with this field number. */
  static int relationIndex(int fieldNumber) {
    return RELATIONS + fieldNumber;
  }

  /**
   * Returns whether the index of a link has all documents: a write with another version skips it.
   */
  public static boolean isComplete(Collection<CollectionVersion> versions, int fieldNumber) {
    return versions.stream().allMatch(version -> isRelation(version, fieldNumber));
  }

  static boolean isRelation(CollectionVersion version, int fieldNumber) {
    int place = version.indexOfNumber(fieldNumber);
    return place >= 0 && ValueRange.isLink(version.fields().get(place));
  }

  /** Returns the prefix of the entries of all documents whose link has this value. */
  public byte[] linkPrefix(int collection, int fieldNumber, Value target) {
    return keys.equal(
            collection,
            relationIndex(fieldNumber),
            List.of(IndexedValues.searched(FieldKind.ID, target)))
        .from();
  }

  /**
   * Updates the entries of one document. Call it at most once for a deletion.
   *
   * @param before value CBOR of the fields set before the change; {@code null}: the document was
   *     not active
   * @param after value CBOR of the fields set after the change; {@code null}: it is deleted
   */
  public void update(
      Overlay overlay,
      int collection,
      CollectionVersion version,
      DocId docId,
      @Nullable Map<String, Bytes> before,
      @Nullable Map<String, Bytes> after) {
    List<CollectionField> fields = version.fields();
    for (int place = 0; place < fields.size(); place++) {
      if (ValueRange.isLink(fields.get(place))) {
        String name = fields.get(place).name();
        Bytes old = before == null ? ValueCbor.NULL : before.getOrDefault(name, ValueCbor.NULL);
        Bytes now = after == null ? ValueCbor.NULL : after.getOrDefault(name, ValueCbor.NULL);
        if (!old.equals(now)) {
          int index = relationIndex(version.fieldNumber(place));
          if (!old.equals(ValueCbor.NULL)) {
            overlay.delete(
                ColumnFamilies.INDEX, keys.entry(collection, index, List.of(old), docId));
          }
          if (!now.equals(ValueCbor.NULL)) {
            overlay.put(
                ColumnFamilies.INDEX, keys.entry(collection, index, List.of(now), docId), EMPTY);
            overlay.noteWrite(ColumnFamilies.INDEX, keys.marker(collection, index, List.of(now)));
          }
        }
      }
    }
    if (after == null) {
      overlay.put(ColumnFamilies.INDEX, keys.entry(collection, DELETED, List.of(), docId), EMPTY);
    }
  }

  /**
   * Returns the range with one entry for each deleted document of the collection. Each key ends
   * with the document's UUID.
   */
  public KeyRange deletedKeys(int collection) {
    return keys.all(collection, DELETED);
  }

  /** Counts the deleted documents of the collection, without reading values. */
  public long deleted(Function<KeyRange, Cursor> open, int collection) {
    long count = 0;
    try (Cursor entries = open.apply(deletedKeys(collection))) {
      while (entries.next()) {
        count++;
      }
    }
    return count;
  }

  /**
   * Returns the active documents whose relation key has this value. Concurrent transactions that
   * set this value conflict with this one.
   *
   * @param number of the field in the collection
   */
  public List<DocId> holders(Overlay overlay, int collection, int number, Bytes value) {
    List<Bytes> values = List.of(value);
    int index = relationIndex(number);
    overlay.noteRead(ColumnFamilies.INDEX, keys.marker(collection, index, values));
    List<DocId> holders = new ArrayList<>();
    try (Cursor entries =
        overlay.cursor(ColumnFamilies.INDEX, keys.equal(collection, index, values))) {
      while (entries.next()) {
        holders.add(DocumentKey.docId(entries.key()));
      }
    }
    return holders;
  }

  /**
   * Returns another active document whose relation key has this value. If there is none, returns
   * {@code null}, and concurrent transactions that set this value conflict with this one.
   *
   * @param number of the field in the collection
   * @param except the document that is to get the value
   */
  public @Nullable DocId claim(
      Overlay overlay, int collection, int number, Bytes value, DocId except) {
    for (DocId holder : holders(overlay, collection, number, value)) {
      if (!holder.equals(except)) {
        return holder;
      }
    }
    overlay.noteWrite(
        ColumnFamilies.INDEX, keys.marker(collection, relationIndex(number), List.of(value)));
    return null;
  }

  void removeDeleted(Overlay overlay, int collection, DocId docId) {
    overlay.delete(ColumnFamilies.INDEX, keys.entry(collection, DELETED, List.of(), docId));
  }
}
