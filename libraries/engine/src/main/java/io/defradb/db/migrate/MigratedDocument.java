package io.defradb.db.migrate;

import io.defradb.db.StoredDocument;
import io.defradb.db.keys.StoredFields;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import java.util.Map;

/**
 * A read-only document that lenses (WASM schema migrations) have converted to another schema
 * version of its collection.
 *
 * @param values value CBOR by index of the field
 */
record MigratedDocument(
    CollectionVersion collection, DocId docId, boolean isDeleted, Map<Integer, Bytes> values)
    implements StoredDocument {
  @Override
  public String schemaVersionId() {
    return collection.versionId();
  }

  @Override
  public long sizeBytes() {
    return StoredDocument.sizeBytes(values.values().stream().mapToLong(Bytes::length).sum());
  }

  @Override
  public Value value(int index) {
    return ValueCbor.decode(StoredFields.kind(collection.fields().get(index)), cbor(index));
  }

  @Override
  public Bytes cbor(int index) {
    return values.getOrDefault(index, ValueCbor.NULL);
  }
}
