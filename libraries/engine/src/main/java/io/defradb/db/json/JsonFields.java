package io.defradb.db.json;

import io.defradb.document.FieldKind;
import io.defradb.document.FieldKinds;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the types of a collection's fields for parsing a JSON document, and rejects fields that
 * a client may not set. A document may set values, and relations by their key.
 */
public record JsonFields(CollectionVersion collection) implements FieldKinds {
  static final String DOC_ID = "_docID";

  @Override
  public @Nullable FieldKind kindOf(String fieldName) {
    CollectionField field = collection.field(fieldName).orElse(null);
    if (field == null) {
      return null;
    }
    if (field.kind() instanceof SchemaFieldKind.Scalar) {
      return collection.valueKind(field);
    }
    if (!field.isPrimary()) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE, "cannot set relation from secondary side", "Name", fieldName);
    }
    return FieldKind.JSON; // a DocID or a key, which the writer tells apart
  }

  /**
   * Rejects a document that sets its own ID. Clients of the Go node compare the beginning of the
   * error.
   */
  public static void requireNoDocId(Map<String, Value> document) {
    if (document.containsKey(DOC_ID)) {
      throw new DefraException(
              ErrorCode.INVALID_VALUE, "unknown crdt", "Type", "none", "Field", DOC_ID)
          .with("Reason", "a DocID cannot be set; leave _docID out");
    }
  }
}
