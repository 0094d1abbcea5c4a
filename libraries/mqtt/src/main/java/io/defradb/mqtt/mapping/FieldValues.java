package io.defradb.mqtt.mapping;

import io.defradb.document.FieldKind;
import io.defradb.document.JsonText;
import io.defradb.document.NumberLiteral;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.TopicRule;
import io.defradb.multiformats.Bytes;
import io.defradb.text.Utf8;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the parts of a message with {@link ValueConverter#EXACT}. It first gives a type to plain
 * text, and brings the times of devices into the form of RFC 3339. Throws INVALID_VALUE.
 */
record FieldValues(TopicRule rule, Instant received) {
  private static final Pattern LOCAL_TIME =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,9})?");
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

  /** Converts a level of a topic, a constant, or a payload. */
  Value ofText(String field, FieldKind kind, String text) {
    String bare = text.strip();
    return ofJson(
        field,
        kind,
        switch (kind) {
          case STRING -> text;
          case ID, BLOB, DECIMAL, DATE_TIME -> bare;
          case INT, FLOAT32, FLOAT64 -> new NumberLiteral(bare);
          case BOOLEAN ->
              switch (bare.toLowerCase(Locale.ROOT)) {
                case "true", "on", "1" -> true;
                case "false", "off", "0" -> false;
                default -> bare;
              };
          default -> JsonText.parse(text);
        });
  }

  /** Converts a value of a JSON payload. */
  Value ofJson(String field, FieldKind kind, @Nullable Object input) {
    boolean isTime = kind == FieldKind.DATE_TIME && input != null;
    return ValueConverter.EXACT.field(
        field, kind, isTime ? time(field, Objects.requireNonNull(input)) : input);
  }

  private Object time(String field, Object input) {
    String text = input.toString();
    try {
      if (LOCAL_TIME.matcher(text).matches()) {
        return ofLocalTime(field, text).toString();
      }
      return EPOCH.matcher(text).matches() ? ofEpoch(field, text).toString() : input;
    } catch (DateTimeException | ArithmeticException impossible) {
      throw invalid("the value is not a valid time", field, text);
    }
  }

  /** A time in the hour that occurs twice gets the offset that fits its receipt. */
  private Instant ofLocalTime(String field, String text) {
    if (rule.timeZone().isEmpty()) {
      throw invalid("the time has no offset: add timeZone to the rule", field, text);
    }
    LocalDateTime local = LocalDateTime.parse(text.replace(' ', 'T'));
    List<ZoneOffset> offsets = ZoneId.of(rule.timeZone()).getRules().getValidOffsets(local);
    if (offsets.isEmpty()) {
      throw invalid("the time does not exist in " + rule.timeZone(), field, text);
    }
    return offsets.stream()
        .map(local::toInstant)
        .filter(
            time ->
                offsets.size() == 1
                    || Duration.between(time, received).abs().compareTo(DELAY_MAX) <= 0)
        .findFirst()
        .orElseThrow(
            () ->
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
    return new DefraException(ErrorCode.INVALID_VALUE, message, "Field", field, "Value", value);
  }
}
