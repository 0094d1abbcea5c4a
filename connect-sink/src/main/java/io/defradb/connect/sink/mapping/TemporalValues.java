package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Converts the date and time types of Kafka Connect and Debezium to values of DefraDB document
 * fields. See Debezium, "Temporal types". Timestamps and dates become DateTime texts, also inside
 * JSON. In a String field, dates and times of day keep their own format; an Int field stores the
 * number unchanged.
 */
final class TemporalValues {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final String CONNECT = "org.apache.kafka.connect.data.";
  private static final String DEBEZIUM = "io.debezium.time.";
  private static final Set<FieldKind> WRITTEN_OUT =
      Set.of(FieldKind.DATE_TIME, FieldKind.STRING, FieldKind.JSON);
  private static final long MILLI = 1_000_000;
  private static final long MICRO = 1_000;
  private static final long NANOS_OF_DAY = Duration.ofDays(1).toNanos();

  /** Debezium's numbers for PostgreSQL's infinite timestamps, in every unit. */
  private static final Map<Long, String> INFINITE =
      Map.of(9223372036825200000L, "infinity", -9223372036832400000L, "-infinity");

  private TemporalValues() {}

  /** Converts a value; {@code null} if it has no such type, or its field stores it unchanged. */
  static @Nullable JsonNode toJson(@Nullable Schema schema, Object value, FieldKind kind) {
    String name = schema == null || schema.name() == null ? "" : schema.name();
    if (value instanceof Date date) {
      return ofDate(name, date, kind);
    }
    if (value instanceof Number number && name.startsWith(DEBEZIUM)) {
      return WRITTEN_OUT.contains(kind)
          ? ofNumber(name.substring(DEBEZIUM.length()), number.longValue(), kind)
          : null;
    }
    boolean isText = kind == FieldKind.DATE_TIME && value instanceof CharSequence;
    return isText && name.startsWith(DEBEZIUM)
        ? ofText(name.substring(DEBEZIUM.length()), value.toString())
        : null;
  }

  /**
   * Returns the unit in which a numeric field stores a logical type; {@code null} if it is no time.
   */
  static @Nullable String unit(String type) {
    return switch (type) {
      case DEBEZIUM + "Date" -> "days";
      case CONNECT + "Date",
          CONNECT + "Time",
          CONNECT + "Timestamp",
          DEBEZIUM + "Time",
          DEBEZIUM + "Timestamp" ->
          "milliseconds";
      case DEBEZIUM + "MicroTime", DEBEZIUM + "MicroTimestamp", DEBEZIUM + "MicroDuration" ->
          "microseconds";
      case DEBEZIUM + "NanoTime", DEBEZIUM + "NanoTimestamp", DEBEZIUM + "NanoDuration" ->
          "nanoseconds";
      default -> null;
    };
  }

  /** Returns a timestamp in UTC, the only format for keys. */
  static String utc(String text) {
    try {
      return dateTime(DateTimes.instant(text));
    } catch (DefraException e) {
      throw new UnmappableRecordException("a string is not a DateTime", Map.of("Value", text));
    }
  }

  static String dateTime(Instant instant) {
    return DateTimeFormatter.ISO_INSTANT.format(instant);
  }

  private static JsonNode ofDate(String name, Date date, FieldKind kind) {
    if (kind == FieldKind.INT) {
      return JSON.numberNode(date.getTime());
    }
    return switch (name) {
      case CONNECT + "Date" -> day(Math.floorDiv(date.getTime(), 86_400_000L), kind);
      case CONNECT + "Time" -> timeOfDay(Math.multiplyExact(date.getTime(), MILLI), kind);
      default -> JSON.textNode(dateTime(date.toInstant()));
    };
  }

  private static @Nullable JsonNode ofNumber(String name, long amount, FieldKind kind) {
    return switch (name) {
      case "Timestamp" -> moment(amount, 1_000, MILLI);
      case "MicroTimestamp" -> moment(amount, 1_000_000, MICRO);
      case "NanoTimestamp" -> moment(amount, 1_000_000_000, 1);
      case "Date" -> day(amount, kind);
      case "Time" -> timeOfDay(Math.multiplyExact(amount, MILLI), kind);
      case "MicroTime" -> timeOfDay(Math.multiplyExact(amount, MICRO), kind);
      case "NanoTime" -> timeOfDay(amount, kind);
      case "MicroDuration" -> JSON.textNode(Duration.of(amount, ChronoUnit.MICROS).toString());
      case "NanoDuration" -> JSON.textNode(Duration.ofNanos(amount).toString());
      default -> null;
    };
  }

  private static @Nullable JsonNode ofText(String name, String text) {
    return switch (name) {
      case "IsoDate" -> JSON.textNode(text.replaceFirst("Z$", "") + "T00:00:00Z");
      case "IsoTimestamp" -> JSON.textNode(text.endsWith("Z") ? text : text + "Z");
      default -> null;
    };
  }

  private static JsonNode moment(long amount, long perSecond, long nanos) {
    String infinite = INFINITE.get(amount);
    if (infinite != null) {
      return JSON.textNode(infinite);
    }
    return JSON.textNode(
        dateTime(
            Instant.ofEpochSecond(
                Math.floorDiv(amount, perSecond), Math.floorMod(amount, perSecond) * nanos)));
  }

  private static JsonNode day(long epochDay, FieldKind kind) {
    LocalDate day = LocalDate.ofEpochDay(epochDay);
    return JSON.textNode(
        kind == FieldKind.STRING
            ? day.toString()
            : dateTime(day.atStartOfDay().toInstant(ZoneOffset.UTC)));
  }

  private static JsonNode timeOfDay(long nanos, FieldKind kind) {
    if (kind == FieldKind.DATE_TIME) {
      throw new UnmappableRecordException(
          "a time of day is not a DateTime: write it to a new field with field.rename");
    }
    if (nanos < 0 || nanos >= NANOS_OF_DAY) { // MySQL's TIME can also be a duration
      throw new UnmappableRecordException(
          "not a valid time of day: declare an Int field for it, which field.rename can choose",
          Map.of("Time", Duration.ofNanos(nanos)));
    }
    return JSON.textNode(DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofNanoOfDay(nanos)));
  }
}
