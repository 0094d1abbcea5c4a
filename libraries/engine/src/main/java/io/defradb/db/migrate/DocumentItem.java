package io.defradb.db.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.db.keys.RecordView;
import io.defradb.db.keys.StoredFields;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonText;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts documents to and from the JSON objects that lenses (WASM schema migrations) process. An
 * object has the fields that are set and {@code _docID}.
 */
final class DocumentItem {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final String DOC_ID = "_docID";

  private DocumentItem() {}

  /**
   * Encodes a document without its secret fields, which a lens could copy to other fields.
   *
   * @param written the version with which the record was written
   */
  static byte[] write(CollectionVersion written, DocId docId, RecordView record) {
    var json = new JsonWriter().beginObject();
    json.name(DOC_ID).string(docId.text());
    List<CollectionField> fields = written.fields();
    for (int i = 0; i < fields.size(); i++) {
      int number = written.fieldNumber(i);
      int start = record.start(number);
      if (start >= 0
          && !fields.get(i).name().equals(DOC_ID)
          && !written.isSecret(fields.get(i).name())) {
        json.name(fields.get(i).name());
        FieldKind kind = StoredFields.kind(fields.get(i));
        json.writeCbor(kind, record.array(), start, record.length(number));
      }
    }
    return json.endObject().toBytes();
  }

  static JsonNode read(byte[] json) {
    try {
      return MAPPER.readTree(json);
    } catch (IOException e) {
      throw new DefraException(ErrorCode.INVALID_JSON, "a lens returned invalid JSON", e);
    }
  }

  /** Returns whether {@code item} represents the document. An item without an ID does. */
  static boolean isOf(DocId docId, JsonNode item) {
    JsonNode itsId = item.path(DOC_ID);
    return item.isObject() && (itsId.isMissingNode() || docId.text().equals(itsId.textValue()));
  }

  /**
   * Returns the values by index of the field; ignores fields that {@code collection} does not have.
   *
   * @throws DefraException INVALID_VALUE if a value does not match the field's kind
   */
  static Map<Integer, Bytes> values(CollectionVersion collection, JsonNode item) {
    var values = new HashMap<Integer, Bytes>();
    List<CollectionField> fields = collection.fields();
    for (int i = 0; i < fields.size(); i++) {
      CollectionField field = fields.get(i);
      JsonNode value = item.get(field.name());
      if (value != null && StoredFields.isStored(field) && !field.name().equals(DOC_ID)) {
        FieldKind kind = StoredFields.kind(field);
        Object input = JsonText.parse(value.toString());
        Value converted = ValueConverter.ROUNDING.field(field.name(), kind.asStored(), input);
        values.put(i, Bytes.wrap(ValueCbor.encode(kind, converted)));
      }
    }
    return values;
  }
}
