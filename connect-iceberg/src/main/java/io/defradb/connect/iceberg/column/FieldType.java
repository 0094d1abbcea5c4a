package io.defradb.connect.iceberg.column;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * The Iceberg type of a scalar Connect schema, including the logical types of Kafka and Debezium.
 *
 * @param toIceberg converts a Connect value to the class that Iceberg's generic writer expects
 */
record FieldType(Type.PrimitiveType type, UnaryOperator<Object> toIceberg) {
  private static final int DIGITS_MAX = 38;
  private static final Pattern WITH_OFFSET =
      Pattern.compile("(.+T[\\d:.]+)([+-])(\\d\\d):(\\d\\d)");

  /** Returns the type of a schema, or null if it is a list or has no Iceberg type. */
  static @Nullable FieldType of(Schema schema) {
    FieldType logical = schema.name() == null ? null : logical(schema);
    if (logical != null) {
      return logical;
    }
    return switch (schema.type()) {
      case BOOLEAN -> plain(Types.BooleanType.get());
      case INT8, INT16, INT32 ->
          new FieldType(Types.IntegerType.get(), v -> ((Number) v).intValue());
      case INT64 -> plain(Types.LongType.get());
      case FLOAT32 -> plain(Types.FloatType.get());
      case FLOAT64 -> plain(Types.DoubleType.get());
      case STRING -> plain(Types.StringType.get());
      case BYTES ->
          new FieldType(
              Types.BinaryType.get(), v -> v instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : v);
      case ARRAY, MAP, STRUCT -> null;
    };
  }

  private static @Nullable FieldType logical(Schema schema) {
    return switch (schema.name()) {
      case Decimal.LOGICAL_NAME -> decimal(schema);
      case "org.apache.kafka.connect.data.Date" ->
          new FieldType(Types.DateType.get(), v -> utc(v).toLocalDate());
      case "org.apache.kafka.connect.data.Time" ->
          new FieldType(Types.TimeType.get(), v -> utc(v).toLocalTime());
      case "org.apache.kafka.connect.data.Timestamp" ->
          new FieldType(Types.TimestampType.withZone(), FieldType::utc);
      case "io.debezium.time.Date" ->
          new FieldType(Types.DateType.get(), v -> LocalDate.ofEpochDay(number(v)));
      case "io.debezium.time.Time" -> time(ChronoUnit.MILLIS);
      case "io.debezium.time.MicroTime" -> time(ChronoUnit.MICROS);
      case "io.debezium.time.NanoTime" -> time(ChronoUnit.NANOS);
      case "io.debezium.time.Timestamp" -> timestamp(ChronoUnit.MILLIS);
      case "io.debezium.time.MicroTimestamp" -> timestamp(ChronoUnit.MICROS);
      case "io.debezium.time.NanoTimestamp" -> timestamp(ChronoUnit.NANOS);
      case "io.debezium.time.ZonedTimestamp" ->
          new FieldType(
              Types.TimestampType.withZone(),
              v -> zoned((String) v).truncatedTo(ChronoUnit.MICROS));
      case "io.debezium.data.Uuid" ->
          new FieldType(Types.UUIDType.get(), v -> UUID.fromString((String) v));
      case "io.debezium.data.VariableScaleDecimal" ->
          new FieldType(Types.StringType.get(), v -> variableScale((Struct) v).toPlainString());
      default -> null;
    };
  }

  private static FieldType plain(Type.PrimitiveType type) {
    return new FieldType(type, UnaryOperator.identity());
  }

  /**
   * Returns a decimal type, or the string type if no decimal of Iceberg has room for all digits.
   */
  private static FieldType decimal(Schema schema) {
    int scale = Integer.parseInt(schema.parameters().get(Decimal.SCALE_FIELD));
    String declared = schema.parameters().get("connect.decimal.precision");
    int precision = declared == null ? DIGITS_MAX : Integer.parseInt(declared);
    return precision > DIGITS_MAX || scale < 0 || scale > precision
        ? new FieldType(Types.StringType.get(), v -> ((BigDecimal) v).toPlainString())
        : plain(Types.DecimalType.of(precision, scale));
  }

  private static BigDecimal variableScale(Struct value) {
    return new BigDecimal(new BigInteger(value.getBytes("value")), value.getInt32("scale"));
  }

  private static FieldType time(ChronoUnit unit) {
    return new FieldType(
        Types.TimeType.get(),
        v ->
            LocalTime.ofNanoOfDay(Duration.of(number(v), unit).toNanos())
                .truncatedTo(ChronoUnit.MICROS));
  }

  private static FieldType timestamp(ChronoUnit unit) {
    return new FieldType(
        Types.TimestampType.withoutZone(),
        v ->
            LocalDateTime.ofInstant(Instant.EPOCH.plus(number(v), unit), ZoneOffset.UTC)
                .truncatedTo(ChronoUnit.MICROS));
  }

  /** Parses a time of RFC 3339, which allows offsets beyond the 18 hours of {@link ZoneOffset}. */
  private static OffsetDateTime zoned(String text) {
    Matcher offset = WITH_OFFSET.matcher(text);
    if (!offset.matches()) {
      return OffsetDateTime.parse(text);
    }
    return LocalDateTime.parse(offset.group(1))
        .minus(
            Duration.parse(offset.group(2) + "PT" + offset.group(3) + "H" + offset.group(4) + "M"))
        .atOffset(ZoneOffset.UTC);
  }

  private static OffsetDateTime utc(Object date) {
    return Instant.ofEpochMilli(((java.util.Date) date).getTime()).atOffset(ZoneOffset.UTC);
  }

  private static long number(Object value) {
    return ((Number) value).longValue();
  }
}
