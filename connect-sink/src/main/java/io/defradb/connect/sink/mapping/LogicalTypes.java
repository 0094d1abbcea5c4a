package io.defradb.connect.sink.mapping;

import io.defradb.document.LogicalType;
import io.defradb.document.LogicalType.Base;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/** Derives the logical type of a column from the schemas of Kafka Connect and Debezium. */
final class LogicalTypes {
  private static final String CONNECT = "org.apache.kafka.connect.data.";
  private static final String DATA = "io.debezium.data.";
  private static final String TIME = "io.debezium.time.";

  /** The prefix of the parameters that Debezium adds for {@code column.propagate.source.type}. */
  private static final String COLUMN = "__debezium.source.column.";

  /** PostgreSQL's limits. Its driver reports greater sizes for columns that have none. */
  private static final int PRECISION_MAX = 1000;

  private static final int LENGTH_MAX = 10_485_760;

  private LogicalTypes() {}

  /** Returns the type of a value, or of a list's elements; {@code null} if it has none. */
  static @Nullable LogicalType of(@Nullable Schema schema) {
    if (schema == null) {
      return null;
    }
    boolean isList = schema.type() == Schema.Type.ARRAY;
    Schema value = isList ? schema.valueSchema() : schema;
    var column = new Column(schema.parameters() == null ? Map.of() : schema.parameters());
    LogicalType named = value.name() == null ? null : ofName(value, column);
    return named != null
        ? named
        : switch (value.type()) {
          case INT8 -> LogicalType.of(Base.TINYINT);
          case INT16 -> LogicalType.of(Base.SMALLINT);
          case INT32 -> LogicalType.of(Base.INTEGER);
          case INT64 -> LogicalType.of(Base.BIGINT);
          case BYTES -> LogicalType.of(Base.BYTEA);
          case STRING -> ofString(column);
          case MAP -> column.type().equals("HSTORE") ? LogicalType.of(Base.HSTORE) : null;
          default -> null;
        };
  }

  private static @Nullable LogicalType ofName(Schema value, Column column) {
    return switch (value.name()) {
      case CONNECT + "Decimal" -> {
        var own = new Column(value.parameters());
        yield new LogicalType(
            Base.NUMERIC, own.number("connect.decimal.precision", 0), own.number("scale", 0));
      }
      case DATA + "VariableScaleDecimal" -> LogicalType.of(Base.NUMERIC);
      case CONNECT + "Date", TIME + "Date", TIME + "IsoDate" -> LogicalType.of(Base.DATE);
      case CONNECT + "Time", TIME + "Time" -> column.time(Base.TIME, 3);
      case TIME + "MicroTime" -> column.time(Base.TIME, 6);
      case TIME + "NanoTime" -> column.time(Base.TIME, 9);
      case TIME + "ZonedTime" -> column.time(Base.TIMETZ, 9);
      case CONNECT + "Timestamp", TIME + "Timestamp" -> column.time(Base.TIMESTAMP, 3);
      case TIME + "MicroTimestamp" -> column.time(Base.TIMESTAMP, 6);
      case TIME + "NanoTimestamp", TIME + "IsoTimestamp" -> column.time(Base.TIMESTAMP, 9);
      case TIME + "ZonedTimestamp" -> column.time(Base.TIMESTAMPTZ, 9);
      case TIME + "Interval" -> LogicalType.of(Base.INTERVAL);
      case TIME + "MicroDuration" -> LogicalType.of(Base.DURATION);
      case DATA + "Uuid" -> LogicalType.of(Base.UUID);
      case DATA + "Xml" -> LogicalType.of(Base.XML);
      case DATA + "Json" ->
          LogicalType.of(
              switch (column.type()) {
                case "JSONB" -> Base.JSONB;
                case "HSTORE" -> Base.HSTORE;
                default -> Base.JSON;
              });
      default -> null;
    };
  }

  private static LogicalType ofString(Column column) {
    int length = column.number(COLUMN + "length", 0);
    boolean isLimited = length > 0 && length <= LENGTH_MAX;
    return switch (column.type()) {
      case "NUMERIC", "DECIMAL", "NUMBER" ->
          length > 0 && length <= PRECISION_MAX && column.number(COLUMN + "scale", -1) >= 0
              ? new LogicalType(Base.NUMERIC, length, column.number(COLUMN + "scale", 0))
              : LogicalType.of(Base.NUMERIC);
      case "CHAR", "BPCHAR" ->
          isLimited ? LogicalType.of(Base.CHAR, length) : LogicalType.of(Base.TEXT);
      case "VARCHAR" ->
          isLimited ? LogicalType.of(Base.VARCHAR, length) : LogicalType.of(Base.TEXT);
      case "INET", "CIDR", "MACADDR", "CITEXT" -> LogicalType.of(Base.valueOf(column.type()));
      default -> LogicalType.of(Base.TEXT);
    };
  }

  /** The parameters of a schema. */
  private record Column(Map<String, String> parameters) {
    /** Returns the name of the column's type. PostgreSQL marks arrays by an underscore. */
    String type() {
      String name = parameters.getOrDefault(COLUMN + "type", "").toUpperCase(Locale.ROOT);
      return name.startsWith("_") ? name.substring(1) : name;
    }

    int number(String name, int absent) {
      String text = parameters.get(name);
      return text == null ? absent : Integer.parseInt(text);
    }

    /** Returns a time with the digits of its column, or else those of its unit. */
    LogicalType time(Base base, int unitDigits) {
      int digits = type().startsWith("TIME") ? number(COLUMN + "scale", unitDigits) : unitDigits;
      return LogicalType.of(base, digits < 0 ? unitDigits : Math.min(digits, unitDigits));
    }
  }
}
