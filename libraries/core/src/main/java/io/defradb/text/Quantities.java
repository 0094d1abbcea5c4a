package io.defradb.text;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats ages such as {@code 7d} and sizes such as {@code 200MB}. */
public final class Quantities {
  private static final int DECIMALS = 9;
  private static final String NUMBER = "(\\d{1,18}(?:\\.\\d{1," + DECIMALS + "})?) ?";
  private static final Pattern AGE_PART = Pattern.compile("\\G" + NUMBER + "([a-z]+) ?");
  private static final Pattern SIZE = Pattern.compile(NUMBER + "(?:([KMGT])(I)?)?B?");
  private static final String PREFIXES = "KMGT";

  private Quantities() {}

  /** Parses {@code 7d}, {@code 1h30m} or {@code 2 weeks}. Throws INVALID_ARGUMENT. */
  public static Duration parseAge(String text) {
    Matcher part = AGE_PART.matcher(text);
    BigInteger millis = BigInteger.ZERO;
    int end = 0;
    while (part.find() && millis(part.group(2)) > 0) {
      millis =
          millis.add(scaled(part.group(1)).multiply(BigInteger.valueOf(millis(part.group(2)))));
      end = part.end();
    }
    if (!text.equals("0") && (end == 0 || end < text.length())) {
      throw invalid("an age has a unit, such as 90s, 30m, 12h, 7d, 2w or 1y", text);
    }
    return Duration.ofMillis(toLong(millis, text));
  }

  /** Returns the length of a unit; 0 if it is unknown. */
  private static long millis(String unit) {
    return switch (unit) {
      case "ms" -> 1;
      case "s", "sec", "second", "seconds" -> 1_000;
      case "m", "min", "minute", "minutes" -> 60_000;
      case "h", "hour", "hours" -> 3_600_000;
      case "d", "day", "days" -> 86_400_000;
      case "w", "week", "weeks" -> 7 * millis("d");
      case "y", "year", "years" -> 365 * millis("d");
      default -> 0;
    };
  }

  /** Formats an age in the largest unit, up to days, that is exact. */
  public static String formatAge(Duration age) {
    for (String unit : List.of("d", "h", "m", "s")) {
      if (age.toMillis() % millis(unit) == 0) {
        return age.toMillis() / millis(unit) + unit;
      }
    }
    return age.toMillis() + "ms";
  }

  /** Parses {@code 200MB}, {@code 1.5 GiB} or a number of bytes. Throws INVALID_ARGUMENT. */
  public static long parseSize(String text) {
    Matcher size = SIZE.matcher(text.toUpperCase(Locale.ROOT));
    if (!size.matches()) {
      throw invalid("a size looks like 200MB or 1.5GiB", text);
    }
    int power = size.group(2) == null ? 0 : PREFIXES.indexOf(size.group(2)) + 1;
    BigInteger unit = BigInteger.valueOf(size.group(3) == null ? 1000 : 1024).pow(power);
    return toLong(scaled(size.group(1)).multiply(unit), text);
  }

  /** Formats a size in the largest unit that is exact. */
  public static String formatSize(long bytes) {
    for (String unit : List.of("TB", "TiB", "GB", "GiB", "MB", "MiB", "KB", "KiB")) {
      long length = parseSize("1" + unit);
      if (bytes % length == 0) {
        return bytes / length + unit;
      }
    }
    return bytes + "B";
  }

  /**
   * Returns a number in billionths. Initializing BigDecimal would take a tenth of a node's start.
   */
  private static BigInteger scaled(String number) {
    int decimals = number.contains(".") ? number.length() - number.indexOf('.') - 1 : 0;
    return new BigInteger(number.replace(".", "") + "0".repeat(DECIMALS - decimals));
  }

  private static long toLong(BigInteger scaled, String text) {
    BigInteger number = scaled.divide(BigInteger.TEN.pow(DECIMALS));
    if (number.bitLength() >= Long.SIZE) {
      throw invalid("the number is too large", text);
    }
    return number.longValue();
  }

  private static DefraException invalid(String message, String text) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, message, "Value", Quotation.of(text));
  }
}
