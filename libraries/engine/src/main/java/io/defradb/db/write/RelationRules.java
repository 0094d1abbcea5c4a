package io.defradb.db.write;

import io.defradb.db.Catalog;
import io.defradb.db.ValueRange;
import io.defradb.db.apply.ApplyContext;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.RelationSides;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Validates the foreign keys of a document that is being written, including the uniqueness of
 * one-to-one relations. Fields of kind ID must contain DocIDs, even without a relation. In a
 * one-to-one relation, only one document can refer to a target.
 */
final class RelationRules {
  private RelationRules() {}

  static void check(
      ApplyContext into,
      CollectionVersion collection,
      DocId docId,
      Collection<FieldInput.Written> fields) {
    for (FieldInput.Written field : fields) {

      if (!(field.value() instanceof Value.Text target) || field.kind() != FieldKind.ID) {
        continue;
      }
      DocIds.parse(target.value());
      if (isOneToOneKey(into.catalog(), collection, field.field())) {
        requireFree(into, collection, docId, field, target);
      }
    }
  }

  static boolean isOneToOneKey(
      Catalog catalog, CollectionVersion collection, CollectionField field) {
    String name = field.name();
    return ValueRange.isLink(field)
        && collection
            .field(name.substring(0, name.length() - "_id".length()))
            .filter(relation -> RelationSides.isOneToOne(collection, relation, catalog::activeById))
            .isPresent();
  }

  private static void requireFree(
      ApplyContext into,
      CollectionVersion collection,
      DocId docId,
      FieldInput.Written field,
      Value.Text target) {
    Bytes value = Bytes.wrap(ValueCbor.encode(FieldKind.ID, target));
    int shortId = into.catalog().shortId(collection.collectionId());
    DocId holder =
        into.indexes().hidden().claim(into.overlay(), shortId, field.number(), value, docId);
    if (holder != null) {
      Map<String, Object> context = new LinkedHashMap<>();
      context.put("DocumentID", docId);
      if (collection.policy() == null) { // otherwise the caller may have no right to read it
        context.put("TargetID", holder);
      }
      context.put("RelationName", Objects.requireNonNull(field.field().relationName()));
      throw new DefraException(
          ErrorCode.UNIQUE_VIOLATION,
          "target document is already linked to another document",
          context,
          null);
    }
  }
}
