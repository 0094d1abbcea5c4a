package io.defradb.document;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.text.Quotation;
import java.math.BigDecimal;

/**
 * Parses decimal numbers, and decides whether a long, a double or a float holds one without loss.
 *
 * <p>Most decimals, such as 0.1, have no exact binary form. A double holds a decimal if it is
 * returned with the same digits. It also holds the longer forms in which programs print that
 * double, such as {@code 0.10000000000000001}. An integer must be returned with the same digits,
 * because it can be an identifier.
 */
final class JsonNumbers {
  /** Number of significant digits that identify every double. */
  private static final int DOUBLE_DIGITS = 17;

  private static final int LONG_DIGITS = 19;

  /** Limits the time for decimal arithmetic. The exact form of a double has 1,077 at most. */
  private static final int CHARACTERS_MAX = 1100;

  private JsonNumbers() {}

  /**
   * Parses a number whose value is an integer of 64 bits, also {@code 1.0} and {@code 1e3}.
   *
   * @throws DefraException INVALID_VALUE
   */
  static long integer(String text) {
    int from = text.startsWith("-") ? 1 : 0;
    int end = digitsEnd(text, from);
    if (end == text.length() && end > from && end - from < LONG_DIGITS) {
      return Long.parseLong(text);
    }
    try {
      if (isDecimal(text) && text.length() <= CHARACTERS_MAX) {
        return new BigDecimal(text).longValueExact();
      }
    } catch (ArithmeticException | NumberFormatException notInteger) {
      throw notInteger(text, from, end);
    }
    throw notInteger(text, from, end);
  }

  /** Creates the error, with the text of the Go node. */
  private static DefraException notInteger(String text, int from, int end) {
    String quoted = Quotation.of(text);
    if (end == from) {
      return invalid("cannot parse int64 from " + quoted);
    }
    return invalid(
        end == text.length()
            ? "strconv.ParseInt: parsing " + quoted + ": value out of range"
            : "unparsed tail left after parsing int64 form "
                + quoted
                + ": "
                + Quotation.of(text.substring(end)));
  }

  /**
   * Returns the nearest double, which is infinite for a number that is too large. Accepts {@code
   * nan} and {@code inf} in any case.
   *
   * @throws DefraException INVALID_VALUE
   */
  static double float64(String text) {
    return isDecimal(text) ? Double.parseDouble(text) : named(text);
  }

  /** Returns the nearest float, see {@link #float64}. A double in between could round twice. */
  static float float32(String text) {
    return isDecimal(text) ? Float.parseFloat(text) : (float) named(text);
  }

  /** Returns whether {@code nearest}, the finite result of {@link #float64}, holds the number. */
  static boolean holds(double nearest, String text) {
    return significantDigits(text) == Decimals.shortestDigits(nearest)
        || isLongerForm(text, nearest);
  }

  /**
   * Returns whether {@code nearest}, the finite result of {@link #float32}, holds the number. Many
   * languages have only doubles, so the text can also be a double that equals the float or has its
   * digits.
   */
  static boolean holds(float nearest, String text) {
    long digits = Decimals.shortestDigits(nearest);
    if (significantDigits(text) == digits) {
      return true;
    }
    double wide = Double.parseDouble(text);
    boolean isEqualDouble = wide == nearest || Decimals.shortestDigits(wide) == digits;
    return (isEqualDouble && !isInteger(text) && holds(wide, text)) || isLongerForm(text, nearest);
  }

  /**
   * Returns whether a text is {@code number}, rounded to the digits that the text has. Some
   * printers round the 17th digit in either direction, and Java 17 does so for large numbers.
   */
  private static boolean isLongerForm(String text, double number) {
    if (number == 0 || isInteger(text) || text.length() > CHARACTERS_MAX) {
      return false;
    }
    BigDecimal written = new BigDecimal(text).stripTrailingZeros();
    BigDecimal error = written.subtract(new BigDecimal(number)).abs();
    return written.precision() >= DOUBLE_DIGITS || Math.abs(number) > Long.MAX_VALUE
        ? error.compareTo(written.ulp()) < 0
        : error.add(error).compareTo(written.ulp()) <= 0;
  }

  /** Returns the digits without leading and trailing zeros; -1 if there are more than 17. */
  private static long significantDigits(String decimal) {
    long digits = 0;
    int count = 0;
    int zeros = 0;
    for (int i = 0; i < decimal.length(); i++) {
      char c = decimal.charAt(i);
      if (c == 'e' || c == 'E') {
        break;
      }
      if (c == '0' && digits > 0) {
        zeros++;
      } else if (c > '0') {
        count += zeros + 1;
        if (count > DOUBLE_DIGITS) {
          return -1;
        }
        for (; zeros > 0; zeros--) {
          digits *= 10;
        }
        digits = digits * 10 + c - '0';
      }
    }
    return digits;
  }

  /** Returns whether a number is written without a fraction and without an exponent. */
  static boolean isInteger(String text) {
    int from = text.startsWith("-") ? 1 : 0;
    return from < text.length() && digitsEnd(text, from) == text.length();
  }

  /** Accepts the numbers of JSON, and also {@code 007}, {@code 1.} and {@code .5}. */
  private static boolean isDecimal(String text) {
    int from = text.startsWith("-") ? 1 : 0;
    int at = digitsEnd(text, from);
    boolean hasDigits = at > from;
    if (text.startsWith(".", at)) {
      int fraction = at + 1;
      at = digitsEnd(text, fraction);
      hasDigits |= at > fraction;
    }
    if (text.startsWith("e", at) || text.startsWith("E", at)) {
      int exponent = text.startsWith("-", at + 1) || text.startsWith("+", at + 1) ? at + 2 : at + 1;
      at = digitsEnd(text, exponent);
      hasDigits &= at > exponent;
    }
    return hasDigits && at == text.length();
  }

  private static double named(String text) {
    String name = text.startsWith("-") || text.startsWith("+") ? text.substring(1) : text;
    if (name.equalsIgnoreCase("nan")) {
      return Double.NaN;
    }
    if (name.equalsIgnoreCase("inf") || name.equals("Infinity")) {
      return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    throw invalid("cannot parse float64 from " + Quotation.of(text));
  }

  private static int digitsEnd(String text, int from) {
    int end = from;
    while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
      end++;
    }
    return end;
  }

  private static DefraException invalid(String text) {
    return new DefraException(ErrorCode.INVALID_VALUE, text);
  }
}
