package io.defradb.iceberg;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;

/**
 * Derives the columns of an Iceberg table from the Kafka Connect schema of a collection's change
 * events. They are the DocID, the change that wrote the row (in columns that begin with two
 * underscores), and the document's fields with the types of the events' schema.
 */
final class Columns {
  static final String DOC_ID = "_docID";
  static final String FEED = "__feed";
  static final String SEQ = "__seq";
  static final String CID = "__cid";

  /** The columns of every table, whatever its documents are. */
  static final Schema OWN =
      new Schema(
          NestedField.required(1, DOC_ID, Types.StringType.get()),
          NestedField.required(2, FEED, Types.StringType.get()),
          NestedField.required(3, SEQ, Types.LongType.get()),
          NestedField.required(4, CID, Types.StringType.get()));

  private static final String ZONED_TIMESTAMP = "io.debezium.time.ZonedTimestamp";
  private static final String TIMESTAMP = "org.apache.kafka.connect.data.Timestamp";

  private final Schema table;
  private int lastId;

  private Columns(Schema table) {
    this.table = table;
  }

  /**
   * Returns the columns for the fields of a struct; their field IDs are valid only in this schema.
   *
   * @param table its existing columns keep their types
   */
  static Schema of(JsonNode struct, Schema table) {
    var columns = new Columns(table);
    Map<String, String> names = names(struct, table);
    List<NestedField> fields = new ArrayList<>();
    for (JsonNode field : struct.path("fields")) {
      String name = names.get(field.path("field").asText());
      if (name != null) {
        fields.add(NestedField.optional(++columns.lastId, name, columns.type(field, name)));
      }
    }
    return new Schema(fields);
  }

  /**
   * Returns the column of each field except the DocID. It has the field's name, unless that equals
   * one of the table's own columns or of an earlier field when ignoring case, as most engines do.
   * Then it begins with three underscores. Existing columns keep their names.
   */
  static Map<String, String> names(JsonNode struct, Schema table) {
    Set<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    OWN.columns().forEach(column -> taken.add(column.name()));
    Map<String, String> names = new HashMap<>();
    for (JsonNode field : struct.path("fields")) {
      String name = field.path("field").asText();
      if (name.equals(DOC_ID)) {
        continue;
      }
      boolean isThere = table.findField(name) != null && !isOwn(name);
      String column = name;
      while (!taken.add(column) && !isThere) {
        column = "___" + column;
      }
      names.put(name, column);
    }
    return names;
  }

  /** Returns whether every table has this column. */
  static boolean isOwn(String column) {
    return OWN.findField(column) != null;
  }

  private Type type(JsonNode schema, String column) {
    String type = schema.path("type").asText();
    return switch (type) {
      case "boolean" -> Types.BooleanType.get();
      case "int8", "int16", "int32" -> Types.IntegerType.get();
      case "int64" ->
          schema.path("name").asText().equals(TIMESTAMP) && !hasNumbers(column)
              ? Types.TimestampType.withZone()
              : Types.LongType.get();
      case "float" -> Types.FloatType.get();
      case "double" -> Types.DoubleType.get();
      case "string" ->
          schema.path("name").asText().equals(ZONED_TIMESTAMP)
              ? Types.TimestampType.withZone()
              : Types.StringType.get();
      case "bytes" -> Types.StringType.get(); // base64, as in the event
      case "array" -> {
        int id = ++lastId;
        yield Types.ListType.ofOptional(id, type(schema.path("items"), column));
      }
      default ->
          throw new TableException(
              "The field "
                  + schema.path("field")
                  + " has the type "
                  + type
                  + ", which has no column",
              null);
    };
  }

  /**
   * Returns whether the column has milliseconds. Iceberg cannot convert numbers to times, so such a
   * column continues with numbers.
   */
  private boolean hasNumbers(String column) {
    NestedField there = table.findField(column);
    if (there == null) {
      return false;
    }
    Type type = there.type();
    Type item = type.isListType() ? type.asListType().elementType() : type;
    return item.typeId() == Type.TypeID.LONG;
  }
}
