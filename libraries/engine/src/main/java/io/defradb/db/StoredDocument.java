package io.defradb.db;

import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.List;

/**
 * A read-only view of a document in the database, with the fields of one schema version of its
 * collection. Values are decoded on access. It stays readable while its transaction is open, even
 * after its cursor has moved on. Not thread-safe.
 */
public interface StoredDocument {
  DocId docId();

  boolean isDeleted();

  /** Returns the composite heads of a past state of a document; empty for its current state. */
  default List<Cid> pastHeads() {
    return List.of();
  }

  /** Returns the schema version with which its values were last written. */
  String schemaVersionId();

  /**
   * Returns the value of the field at {@code index} of {@code CollectionVersion.fields()}; {@code
   * Value.NULL} if unset.
   */
  Value value(int index);

  /** Returns the field's value as CBOR; CBOR null if unset. */
  Bytes cbor(int index);

  /** Returns whether the field appears unset because the caller may not read it. */
  default boolean isHidden(int index) {
    return false;
  }

  /**
   * Returns the approximate memory in bytes that a reference to this document retains, for
   * operators that sort or group.
   */
  long sizeBytes();

  /** Returns the approximate memory in bytes of a document with encoded values of that length. */
  static long sizeBytes(long encodedBytes) {
    return Math.max(384, 200 + encodedBytes);
  }

  /**
   * Writes the value of the field at {@code index}, of {@code kind}, as JSON without decoding it.
   */
  default void writeJson(int index, FieldKind kind, JsonWriter out) {
    Bytes cbor = cbor(index);
    out.writeCbor(kind, cbor.unsafeArray(), 0, cbor.length());
  }
}
