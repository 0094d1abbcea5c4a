package io.defradb.db.fetch;

import io.defradb.acp.field.FieldAccess;
import io.defradb.db.StoredDocument;
import io.defradb.db.keys.StoredFields;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A copy of a document without the values that its reader may not read, so that nothing above the
 * reader can depend on them.
 *
 * @param values value CBOR by index of the field
 */
record MaskedDocument(
    CollectionVersion collection,
    DocId docId,
    boolean isDeleted,
    List<Cid> pastHeads,
    String schemaVersionId,
    List<Bytes> values,
    Set<String> hidden)
    implements StoredDocument {
  static StoredDocument of(
      CollectionVersion collection, StoredDocument document, FieldAccess access) {
    Set<String> hidden = access.hidden(collection, document.docId());
    if (hidden.isEmpty()) {
      return document;
    }
    List<Bytes> values = new ArrayList<>(collection.fields().size());
    for (int i = 0; i < collection.fields().size(); i++) {
      values.add(
          hidden.contains(collection.fields().get(i).name()) ? ValueCbor.NULL : document.cbor(i));
    }
    return new MaskedDocument(
        collection,
        document.docId(),
        document.isDeleted(),
        document.pastHeads(),
        document.schemaVersionId(),
        values,
        hidden);
  }

  @Override
  public long sizeBytes() {
    return StoredDocument.sizeBytes(values.stream().mapToLong(Bytes::length).sum());
  }

  @Override
  public Value value(int index) {
    return ValueCbor.decode(StoredFields.kind(collection.fields().get(index)), cbor(index));
  }

  @Override
  public Bytes cbor(int index) {
    return values.get(index);
  }

  @Override
  public boolean isHidden(int index) {
    return hidden.contains(collection.fields().get(index).name());
  }
}
