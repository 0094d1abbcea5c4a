package io.defradb.mqtt.mapping;

import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.InputText;
import io.defradb.document.JsonText;
import io.defradb.document.NumberLiteral;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.TopicRule;
import io.defradb.multiformats.Bytes;
import io.defradb.text.BooleanText;
import io.defradb.text.DateStyle;
import io.defradb.text.DateText;
import io.defradb.text.NumberText;
import io.defradb.text.Utf8;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the parts of a message with {@link ValueConverter#EXACT}. It first reads each spelling
 * that has one meaning, as an import of files does. Throws INVALID_VALUE.
 */
record FieldValues(TopicRule rule, Instant received) {
  private static final Set<String> NO_VALUE =
      Set.of("", "nan", "-nan", "null", "none", "unavailable", "unknown", "n/a");
  private static final Map<String, Boolean> CONNECTION = Map.of("online", true, "offline", false);
  private static final int NO_VALUE_BYTES_MAX = 16;
  private static final Pattern PLAIN_NUMBER =
      Pattern.compile("[-+]?\\d+(\\.\\d+)?([eE][-+]?\\d+)?");
  private static final Pattern QUOTED = Pattern.compile("^\"(.*)\"$");
  private static final Pattern EPOCH = Pattern.compile("-?\\d{1,19}(\\.\\d{1,9})?");
  private static final Duration DELAY_MAX = Duration.ofMinutes(10);
  private static final BigDecimal BILLION = BigDecimal.valueOf(1_000_000_000);

  /** Converts a payload that is one value. */
  Value ofPayload(String field, FieldKind kind, Bytes payload) {
    if (kind == FieldKind.BLOB) {
      return ofJson(field, kind, payload.toHex());
    }
    if (Utf8.firstInvalid(payload.unsafeArray()) >= 0) {
      throw invalid(
          "the payload is not UTF-8: store it in a Blob field", field, payload.length() + " bytes");
    }
    return ofText(field, kind, payload.toUtf8());
  }

  /**
   * Returns whether an input or a payload says that a sensor has no value. A string can be any
   * word.
   */
  static boolean isAbsent(FieldKind kind, @Nullable Object input) {
    boolean takesWords =
        kind == FieldKind.STRING || kind == FieldKind.BLOB || kind == FieldKind.JSON;
    if (input instanceof Bytes payload) {
      return payload.length() == 0
          || (!takesWords
              && payload.length() <= NO_VALUE_BYTES_MAX
              && isAbsent(kind, payload.toUtf8()));
    }
    return !takesWords
        && (input instanceof String || input instanceof NumberLiteral)
        && NO_VALUE.contains(input.toString().strip().toLowerCase(Locale.ROOT));
  }

  /** Converts a level of a topic, a constant, or a payload. */
  Value ofText(String field, FieldKind kind, String text) {
    return ofJson(
        field, kind, kind == FieldKind.JSON || kind.isArray() ? JsonText.parse(text) : text);
  }

  /** Converts a value of a JSON payload. */
  Value ofJson(String field, FieldKind kind, @Nullable Object input) {
    FieldKind element = kind.element();
    Object read =
        element != null && input instanceof List<?> items
            ? items.stream()
                .<@Nullable Object>map(
                    it -> isAbsent(element, it) ? null : spelled(field, element, it))
                .toList()
            : spelled(field, kind, input);
    return ValueConverter.EXACT.field(field, kind, read);
  }

  private @Nullable Object spelled(String field, FieldKind kind, @Nullable Object input) {
    if (input == null
        || kind == FieldKind.JSON
        || kind.isArray()
        || input instanceof Map
        || input instanceof List) {
      return input;
    }
    String text = input.toString();
    // A payload that is one value can be a JSON string.
    String bare = QUOTED.matcher(text.strip()).replaceFirst("$1");
    return switch (kind) {
      case STRING -> text;
      case INT, FLOAT32, FLOAT64 -> new NumberLiteral(number(field, kind, bare));
      case DECIMAL -> number(field, kind, bare);
      case BOOLEAN ->
          Optional.ofNullable(BooleanText.parse(bare))
              .or(() -> Optional.ofNullable(CONNECTION.get(bare.toLowerCase(Locale.ROOT))))
              .orElseThrow(() ->
                  invalid("the value is neither true nor false, such as ON or 0", field, text));
      case DATE_TIME -> time(field, bare);
      default -> bare;
    };
  }

  /** Returns the digits of a number in the syntax of JSON. */
  private static String number(String field, FieldKind kind, String text) {
    NumberText point = NumberText.parse(text, '.');
    NumberText comma = PLAIN_NUMBER.matcher(text).matches() ? null : NumberText.parse(text, ',');
    NumberText number = point != null ? point : comma;
    if (number == null || text.endsWith("-") || text.endsWith(")")) {
      throw invalid(
          "the value is not a number: store it in a String or JSON field, or correct the path",
          field,
          text);
    }
    if (point != null && comma != null && !point.digits().equals(comma.digits())) {
      throw invalid(
          "the comma can separate thousands or a fraction: store the value in a String field",
          field,
          text);
    }
    if (kind == FieldKind.INT && new BigDecimal(number.digits()).stripTrailingZeros().scale() > 0) {
      throw invalid(
          "the value has a fraction, but the field is an Int: give the rule a Float field",
          field,
          text);
    }
    return number.digits();
  }

  /** Returns a time in the form of RFC 3339. */
  private String time(String field, String text) {
    if (EPOCH.matcher(text).matches()) {
      try {
        return ofEpoch(field, text).toString();
      } catch (DateTimeException | ArithmeticException impossible) {
        throw invalid("the value is not a valid time", field, text);
      }
    }
    DateText date = DateText.parse(text);
    LocalDate day =
        date == null || !date.isOrdered() || !date.hasCentury() ? null : date.day(DateStyle.YMD, 0);
    if (date == null || day == null) {
      throw invalid(
          "the value is not a time that begins with its year or names its month, such as 2026-01-31 12:00:00",
          field,
          text);
    }
    String local =
        day.atTime(date.time()).format(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            + (date.fraction().isEmpty() ? "" : "." + date.fraction());
    return date.offset().isEmpty() ? ofLocalTime(field, local).toString() : local + date.offset();
  }

  /** A time in the hour that occurs twice gets the offset that fits its receipt. */
  private Instant ofLocalTime(String field, String text) {
    if (rule.timeZone().isEmpty()) {
      throw invalid("the time has no offset: add timeZone to the rule", field, text);
    }
    LocalDateTime local =
        LocalDateTime.ofInstant(DateTimes.instant(DateTimes.canonical(text + "Z")), ZoneOffset.UTC);
    List<ZoneOffset> offsets = ZoneId.of(rule.timeZone()).getRules().getValidOffsets(local);
    if (offsets.isEmpty()) {
      throw invalid("the time does not exist in " + rule.timeZone(), field, text);
    }
    return offsets.stream()
        .map(local::toInstant)
        .filter(time ->
            offsets.size() == 1 || Duration.between(time, received).abs().compareTo(DELAY_MAX) <= 0)
        .findFirst()
        .orElseThrow(() ->
            invalid(
                "the time occurs twice in "
                    + rule.timeZone()
                    + ", and the message is too late to tell which is meant",
                field,
                text));
  }

  private Instant ofEpoch(String field, String text) {
    if (rule.epoch().isEmpty()) {
      throw invalid(
          "the time is a number: add its unit to the rule, such as `epoch: seconds`", field, text);
    }
    BigDecimal[] parts =
        new BigDecimal(text)
            .movePointRight(9 - 3 * TopicRule.EPOCH_UNITS.indexOf(rule.epoch()))
            .divideAndRemainder(BILLION);
    Instant time = Instant.ofEpochSecond(parts[0].longValueExact(), parts[1].longValueExact());
    if (time.atOffset(ZoneOffset.UTC).getYear() > 9999) {
      throw invalid(
          "the time is too late for " + rule.epoch() + ": correct epoch in the rule", field, text);
    }
    return time;
  }

  private static DefraException invalid(String message, String field, String value) {
    return new DefraException(
        ErrorCode.INVALID_VALUE, message, "Field", field, "Value", InputText.excerpt(value));
  }
}
