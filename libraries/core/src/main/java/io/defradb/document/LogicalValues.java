package io.defradb.document;

import io.defradb.error.DefraException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.OffsetTime;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Decides whether stored values fit a {@link LogicalType}. */
final class LogicalValues {
  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final Instant NANOS_MIN = Instant.EPOCH.plusNanos(Long.MIN_VALUE);
  private static final Instant NANOS_MAX = Instant.EPOCH.plusNanos(Long.MAX_VALUE);
  private static final Duration DURATION_MAX = Duration.of(Long.MAX_VALUE, ChronoUnit.MICROS);
  private static final int MICRO_DIGITS = 6;

  private LogicalValues() {}

  static boolean fits(LogicalType type, Value value) {
    if (type.base() == LogicalType.Base.HSTORE && !value.isNull()) {
      return value instanceof Value.Fields fields
          && fields.values().values().stream()
              .allMatch(it -> it.isNull() || it instanceof Value.Text);
    }
    if (value.isNull() || type.kind() == FieldKind.JSON) {
      return true;
    }
    if (value instanceof Value.Items items) {
      return items.values().stream().allMatch(item -> fits(type, item));
    }
    if (value instanceof Value.Int number) {
      return fits(type, number.value());
    }
    try {
      return value instanceof Value.Text text && fits(type, text.value());
    } catch (DateTimeException | DefraException notATime) {
      return false;
    }
  }

  private static boolean fits(LogicalType type, long number) {
    return switch (type.base()) {
      case TINYINT -> number == (byte) number;
      case SMALLINT -> number == (short) number;
      case INTEGER -> number == (int) number;
      default -> type.base() == LogicalType.Base.BIGINT;
    };
  }

  private static boolean fits(LogicalType type, String text) {
    return switch (type.base()) {
      case NUMERIC -> isNumber(type, text);
      case UUID -> UUID.matcher(text).matches();
      case BYTEA -> text.length() % 2 == 0 && text.chars().allMatch(HexFormat::isHexDigit);
      case CHAR, VARCHAR -> text.codePointCount(0, text.length()) <= type.size();
      case TIME -> hasDigits(LocalTime.parse(text).getNano(), type.size());
      case TIMETZ -> hasDigits(OffsetTime.parse(text).getNano(), type.size());
      case DURATION -> isDuration(Duration.parse(text));
      case DATE -> text.endsWith("T00:00:00Z");
      case TIMESTAMP -> text.endsWith("Z") && isTimestamp(DateTimes.instant(text), type.size());
      case TIMESTAMPTZ -> hasDigits(DateTimes.instant(text).getNano(), type.size());
      default -> type.kind() == FieldKind.STRING;
    };
  }

  private static boolean isNumber(LogicalType type, String text) {
    BigDecimal number = DecimalStrings.parse(text);
    Integer scale = type.scale();
    if (number == null || scale == null || number.signum() == 0) {
      return number != null;
    }
    return number.stripTrailingZeros().scale() <= scale
        && (type.size() == 0 || number.precision() - number.scale() <= type.size() - scale);
  }

  /** Events count a timestamp in 64 bits, which limits the years if its unit is nanoseconds. */
  private static boolean isTimestamp(Instant time, int digits) {
    return hasDigits(time.getNano(), digits)
        && (digits <= MICRO_DIGITS || !time.isBefore(NANOS_MIN) && !time.isAfter(NANOS_MAX));
  }

  private static boolean isDuration(Duration duration) {
    return hasDigits(duration.getNano(), MICRO_DIGITS)
        && duration.compareTo(DURATION_MAX) <= 0
        && duration.compareTo(DURATION_MAX.negated()) >= 0;
  }

  private static boolean hasDigits(int nanos, int digits) {
    return nanos % (int) Math.pow(10, LogicalType.FRACTION_DIGITS_MAX - digits) == 0;
  }
}
