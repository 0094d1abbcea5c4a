package io.defradb.connect.source.record;

import static java.util.Objects.requireNonNull;

import io.defradb.document.DateTimes;
import io.defradb.document.DecimalStrings;
import io.defradb.document.LogicalType;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.Date;
import java.util.HexFormat;
import java.util.function.Function;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;

/**
 * The schema that Debezium gives to a {@link LogicalType}, and the conversion of values to it.
 *
 * @param convert takes a value that fits the type, as a Long or a String
 */
record LogicalSchema(Schema schema, Function<Object, Object> convert) {
  private static final String DATA = "io.debezium.data.";
  private static final String TIME = "io.debezium.time.";

  /** The prefix of the parameters from which Debezium's JDBC sink takes the type of a column. */
  private static final String COLUMN = "__debezium.source.column.";

  private static final int MILLI_DIGITS = 3;
  private static final int MICRO_DIGITS = 6;

  /** Returns the schema of a field, or of the elements of a list, which name no column. */
  static LogicalSchema of(
      LogicalType type, boolean usesConnectTimeTypes, boolean isElement, boolean isOptional) {
    Draft draft = usesConnectTimeTypes ? ofConnect(type) : ofDebezium(type);
    SchemaBuilder schema = isOptional ? draft.schema().optional() : draft.schema();
    LogicalType.Base base = type.base();
    if (!isElement && schema.type() != Schema.Type.STRUCT) { // Avro defines a struct only once
      schema.parameter(COLUMN + "type", base.name());
      if (base.hasLength() || base.hasFraction()) {
        schema.parameter(
            COLUMN + (base.hasLength() ? "length" : "scale"), String.valueOf(type.size()));
      }
    }
    return new LogicalSchema(schema.build(), draft.convert());
  }

  private record Draft(SchemaBuilder schema, Function<Object, Object> convert) {}

  private static Draft ofConnect(LogicalType type) {
    if (type.size() > MILLI_DIGITS) {
      return ofDebezium(type);
    }
    return switch (type.base()) {
      case DATE ->
          new Draft(org.apache.kafka.connect.data.Date.builder(), it -> Date.from(instant(it)));
      case TIMESTAMP -> new Draft(Timestamp.builder(), it -> Date.from(instant(it)));
      case TIME ->
          new Draft(Time.builder(), it -> Date.from(Instant.EPOCH.plusNanos(nanoOfDay(it))));
      default -> ofDebezium(type);
    };
  }

  private static Draft ofDebezium(LogicalType type) {
    return switch (type.base()) {
      case TINYINT -> new Draft(SchemaBuilder.int8(), it -> ((Long) it).byteValue());
      case SMALLINT -> new Draft(SchemaBuilder.int16(), it -> ((Long) it).shortValue());
      case INTEGER -> new Draft(SchemaBuilder.int32(), it -> ((Long) it).intValue());
      case BIGINT -> new Draft(SchemaBuilder.int64(), it -> it);
      case NUMERIC -> numeric(type);
      case DATE ->
          new Draft(
              named(SchemaBuilder.int32(), TIME + "Date"),
              it -> (int) (instant(it).getEpochSecond() / 86_400));
      case TIME -> time(type.size());
      case TIMESTAMP -> timestamp(type.size());
      case DURATION ->
          new Draft(named(SchemaBuilder.int64(), TIME + "MicroDuration"), LogicalSchema::micros);
      case BYTEA -> new Draft(SchemaBuilder.bytes(), it -> HexFormat.of().parseHex((String) it));
      case TIMESTAMPTZ -> text(TIME + "ZonedTimestamp");
      case TIMETZ -> text(TIME + "ZonedTime");
      case INTERVAL -> text(TIME + "Interval");
      case UUID -> text(DATA + "Uuid");
      case XML -> text(DATA + "Xml");
      case HSTORE, JSON, JSONB -> text(DATA + "Json");
      case CHAR, VARCHAR, TEXT, INET, CIDR, MACADDR, CITEXT ->
          new Draft(SchemaBuilder.string(), it -> it);
    };
  }

  private static Draft numeric(LogicalType type) {
    Integer scale = type.scale();
    if (scale != null) {
      SchemaBuilder fixed = Decimal.builder(scale);
      if (type.size() > 0) {
        fixed.parameter("connect.decimal.precision", String.valueOf(type.size()));
      }
      return new Draft(fixed, it -> number(it).setScale(scale));
    }
    SchemaBuilder variable =
        named(SchemaBuilder.struct(), DATA + "VariableScaleDecimal")
            .field("scale", Schema.INT32_SCHEMA)
            .field("value", Schema.BYTES_SCHEMA);
    return new Draft(
        variable,
        it -> {
          BigDecimal number = number(it);
          return new Struct(variable.build())
              .put("scale", number.scale())
              .put("value", number.unscaledValue().toByteArray());
        });
  }

  private static Draft time(int digits) {
    if (digits <= MILLI_DIGITS) {
      return new Draft(
          named(SchemaBuilder.int32(), TIME + "Time"), it -> (int) (nanoOfDay(it) / 1_000_000));
    }
    long nanos = digits <= MICRO_DIGITS ? 1000 : 1;
    return new Draft(
        named(SchemaBuilder.int64(), TIME + unit(digits) + "Time"), it -> nanoOfDay(it) / nanos);
  }

  private static Draft timestamp(int digits) {
    long nanos = digits <= MILLI_DIGITS ? 1_000_000 : digits <= MICRO_DIGITS ? 1000 : 1;
    return new Draft(
        named(SchemaBuilder.int64(), TIME + unit(digits) + "Timestamp"),
        it -> {
          Instant time = instant(it);
          return time.getEpochSecond() * (1_000_000_000 / nanos) + time.getNano() / nanos;
        });
  }

  private static String unit(int digits) {
    return digits <= MILLI_DIGITS ? "" : digits <= MICRO_DIGITS ? "Micro" : "Nano";
  }

  private static Draft text(String name) {
    return new Draft(named(SchemaBuilder.string(), name), it -> it);
  }

  private static SchemaBuilder named(SchemaBuilder schema, String name) {
    return schema.name(name).version(1);
  }

  private static BigDecimal number(Object text) {
    return requireNonNull(DecimalStrings.parse((String) text));
  }

  private static Instant instant(Object text) {
    return DateTimes.instant((String) text);
  }

  private static long nanoOfDay(Object text) {
    return LocalTime.parse((String) text).toNanoOfDay();
  }

  private static long micros(Object text) {
    Duration duration = Duration.parse((String) text);
    return duration.getSeconds() * 1_000_000 + duration.getNano() / 1000;
  }
}
