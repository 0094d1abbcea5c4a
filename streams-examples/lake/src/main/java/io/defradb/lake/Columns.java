package io.defradb.lake;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;

/**
 * The names and SQL types of the columns of a data lake's Parquet file, derived from the Kafka
 * Connect schema of a change event. The types follow the schema's {@code boolean}, {@code int64},
 * {@code double}, {@code float}, {@code string} and arrays of these; other values are text. Times
 * with a zone and Connect's Timestamps become {@code TIMESTAMPTZ}. JSON remains text, so that every
 * digit is kept.
 */
record Columns(Map<String, String> types) {
  private static final String ZONED_TIMESTAMP = "io.debezium.time.ZonedTimestamp";
  private static final String TIMESTAMP = "org.apache.kafka.connect.data.Timestamp";

  /** Returns the columns of {@code fields}. {@code names} maps fields to columns. */
  static Columns of(JsonNode fields, Map<String, String> names) {
    Map<String, String> types = new LinkedHashMap<>();
    for (JsonNode field : fields) {
      String name = field.path("field").asText();
      types.put(names.getOrDefault(name, name), type(field));
    }
    return new Columns(types);
  }

  /** Returns whether a column that has a type in DuckDB's notation can continue with a field. */
  static boolean canStore(String existing, JsonNode field) {
    String stored = existing.replace("TIMESTAMP WITH TIME ZONE", "TIMESTAMPTZ");
    String sent = type(field);
    return stored.replace("INTEGER", "BIGINT").equals(sent.replace("INTEGER", "BIGINT"))
        || stored.equals(sent.replace("TIMESTAMPTZ", "BIGINT")); // See replacedTimes.
  }

  /** Returns false if a common column has two types, because such rows cannot share a file. */
  boolean fitsWith(Columns other) {
    return other.types.entrySet().stream()
        .allMatch(column ->
            types.getOrDefault(column.getKey(), column.getValue()).equals(column.getValue()));
  }

  /** Returns these columns, followed by the additional ones of {@code other}. */
  Columns and(Columns other) {
    if (types.keySet().containsAll(other.types.keySet())) {
      return this;
    }
    Map<String, String> both = new LinkedHashMap<>(types);
    both.putAll(other.types);
    return new Columns(both);
  }

  /** Returns the table function that reads these columns from a file with a JSON row per line. */
  String readFrom(Path rows) {
    var columns = new StringJoiner(", ", "{", "}");
    types.forEach((name, type) -> columns.add(Sql.name(name) + ": " + Sql.text(type)));
    return "read_json(%s, format = 'newline_delimited', hive_partitioning = false, columns = %s)"
        .formatted(Sql.text(rows.toString()), columns);
  }

  /**
   * Returns a {@code REPLACE} clause that converts times to milliseconds in columns that have
   * numbers in older files, because DuckDB cannot read files with different types together.
   */
  String replacedTimes(Map<String, String> typesInFiles) {
    var replaced = new StringJoiner(", ", " REPLACE (", ")").setEmptyValue("");
    types.forEach((name, type) -> {
      String column = Sql.name(name);
      String before = typesInFiles.getOrDefault(name, "");
      if (type.equals("TIMESTAMPTZ") && before.equals("BIGINT")) {
        replaced.add("epoch_ms(" + column + ") AS " + column);
      } else if (type.equals("TIMESTAMPTZ[]") && before.equals("BIGINT[]")) {
        replaced.add("[epoch_ms(t) FOR t IN " + column + "] AS " + column);
      }
    });
    return replaced.toString();
  }

  private static boolean isTimestamp(JsonNode schema) {
    return schema.path("name").asText().equals(TIMESTAMP);
  }

  /** Converts a field's value for its column: milliseconds that represent a time become text. */
  static JsonNode value(JsonNode schema, JsonNode value) {
    if (value.isArray()) {
      ArrayNode items = JsonNodeFactory.instance.arrayNode();
      value.forEach(item -> items.add(value(schema.path("items"), item)));
      return items;
    }
    if (!value.isNumber() || !isTimestamp(schema)) {
      return value;
    }
    String time = Instant.ofEpochMilli(value.longValue()).toString();
    return TextNode.valueOf(time.startsWith("+") ? time.substring(1) : time); // a year beyond 9999
  }

  private static String type(JsonNode schema) {
    String type = schema.path("type").asText();
    return switch (type) {
      case "boolean" -> "BOOLEAN";
      case "int8", "int16", "int32" -> "INTEGER";
      case "int64" -> isTimestamp(schema) ? "TIMESTAMPTZ" : "BIGINT";
      case "float" -> "FLOAT";
      case "double" -> "DOUBLE";
      case "string" ->
          schema.path("name").asText().equals(ZONED_TIMESTAMP) ? "TIMESTAMPTZ" : "VARCHAR";
      case "array" -> type(schema.path("items")) + "[]";
      default -> "VARCHAR"; // bytes in base64 and structs in JSON, as in the event
    };
  }
}
