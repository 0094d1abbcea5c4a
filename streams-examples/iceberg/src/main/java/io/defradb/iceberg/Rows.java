package io.defradb.iceberg;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/** Converts JSON documents to Iceberg table records, and records back to documents. */
final class Rows {
  private Rows() {}

  /** Returns the row of a change. {@code names} maps the document's fields to columns. */
  static Record of(Schema schema, Map<String, String> names, Change change) {
    GenericRecord row = GenericRecord.create(schema);
    row.setField(Columns.DOC_ID, change.docId());
    row.setField(Columns.FEED, change.feed());
    row.setField(Columns.SEQ, change.seq());
    row.setField(Columns.CID, change.cid());
    names.forEach(
        (field, column) ->
            row.setField(column, value(schema.findType(column), change.field(field))));
    return row;
  }

  private static @Nullable Object value(Type type, JsonNode json) {
    if (json.isNull() || json.isMissingNode()) {
      return null;
    }
    return switch (type.typeId()) {
      case BOOLEAN -> json.booleanValue();
      case INTEGER -> json.intValue();
      case LONG -> json.longValue();
      case FLOAT -> json.floatValue();
      case DOUBLE -> json.doubleValue();
      case TIMESTAMP ->
          json.isNumber()
              ? Instant.ofEpochMilli(json.longValue()).atOffset(ZoneOffset.UTC)
              : OffsetDateTime.parse(json.textValue());
      case LIST -> {
        List<@Nullable Object> values = new ArrayList<>();
        json.forEach(item -> values.add(value(type.asListType().elementType(), item)));
        yield values;
      }
      default -> json.textValue();
    };
  }

  /** Returns the document of a row, without the columns that describe the change. */
  static ObjectNode document(Record row, ObjectMapper json) {
    ObjectNode document = json.createObjectNode();
    for (NestedField column : row.struct().fields()) {
      if (column.name().equals(Columns.DOC_ID) || !Columns.isOwn(column.name())) {
        Object value = row.getField(column.name());
        document.set(column.name(), json.valueToTree(plain(value)));
      }
    }
    return document;
  }

  private static @Nullable Object plain(@Nullable Object value) {
    if (value instanceof List<?> items) {
      List<@Nullable Object> plain = new ArrayList<>();
      items.forEach(item -> plain.add(plain(item)));
      return plain;
    }
    return value instanceof OffsetDateTime time ? time.toString() : value;
  }
}
