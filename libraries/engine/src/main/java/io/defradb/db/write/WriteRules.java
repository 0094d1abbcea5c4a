package io.defradb.db.write;

import io.defradb.db.Catalog;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.Map;
import java.util.Optional;

/** Checks a stored document against the rules that a write of its values would have to pass. */
public record WriteRules(
    Overlay overlay, Catalog catalog, DocumentIndexes indexes, CollectionVersion collection) {
  /** Describes the first rule that a document breaks, without its values. */
  public Optional<String> broken(DocId docId, Map<String, Bytes> values) {
    int shortId = catalog.shortId(collection.collectionId());
    for (CollectionField field : collection.fields()) {
      Bytes value = values.getOrDefault(field.name(), ValueCbor.NULL);
      if (value.equals(ValueCbor.NULL)) {
        continue;
      }
      if (!FieldInput.fits(collection, field, ValueCbor.decode(StoredFields.kind(field), value))) {
        return Optional.of("the field " + field.name() + " does not fit its declared size or type");
      }
      if (Links.isOneToOneKey(catalog, collection, field)
          && indexes
                  .hidden()
                  .holders(overlay, shortId, StoredFields.number(collection, field.name()), value)
                  .size()
              > 1) {
        return Optional.of(
            "another document has the same link in the one-to-one relation " + field.name());
      }
    }
    if (collection.identity().hasKey()
        && indexes.declaredKeys().isShared(overlay, shortId, collection, docId, values)) {
      return Optional.of("another document has the same key");
    }
    return indexes
        .violatedIndex(overlay, shortId, collection, docId, values)
        .map(name -> "it violates the unique index " + name);
  }
}
