package io.defradb.document;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * Validates, parses and orders the values of decimal fields. They are strings in the syntax of
 * {@link BigDecimal}, with ASCII digits. A stored string can also be no number, because peers and
 * earlier writes do not know that the field is decimal.
 */
public final class DecimalStrings {
  /** Maximum number of digits that a written value has before its point, and also after it. */
  public static final int DIGITS_MAX = 1000;

  /** The limit for reading, which is higher because sums and averages have more digits. */
  private static final int READ_DIGITS_MAX = 2 * DIGITS_MAX;

  private static final int EXPONENT_DIGITS_MAX = 9;

  /** Gives the position of every readable number's first digit four digits. */
  private static final int POSITION_OFFSET = 5000;

  private static final String NO_NUMBER = "4";

  /**
   * A number that is {@code digits} times ten to the power of minus {@code scale}.
   *
   * @param digits has no leading zeros, so it is empty for zero
   */
  private record Parts(boolean isNegative, String digits, long scale) {
    long integerDigits() {
      return digits.length() - scale;
    }

    boolean fits(int digitsMax) {
      return scale <= digitsMax && integerDigits() <= digitsMax;
    }
  }

  private DecimalStrings() {}

  /** Returns the string to store: a string as it is, and a number without an exponent. */
  static String ofInput(Object input) {
    boolean isBinary = input instanceof Double || input instanceof Float;
    if (isBinary && ((Number) input).doubleValue() != 0) { // JSON parsers return -0 as a double
      throw new InexactValueException(
          "a double may have lost digits; give a decimal as a string or as a BigDecimal");
    }
    String text = input.toString();
    Parts parts = split(text);
    if (parts == null) {
      throw new InexactValueException("a decimal is written in digits, such as \"-1234.50\"");
    }
    if (!parts.fits(DIGITS_MAX)) {
      throw new InexactValueException(
          "a decimal has at most " + DIGITS_MAX + " digits before its point, and as many after it");
    }
    return input instanceof String ? text : toNumber(parts).toPlainString();
  }

  /** Returns the number; null if the string is none, or has too many digits. */
  public static @Nullable BigDecimal parse(String text) {
    Parts parts = split(text);
    return parts == null || !parts.fits(READ_DIGITS_MAX) ? null : toNumber(parts);
  }

  private static BigDecimal toNumber(Parts parts) {
    var unscaled = new BigDecimal(parts.digits.isEmpty() ? "0" : parts.digits);
    return (parts.isNegative ? unscaled.negate() : unscaled).scaleByPowerOfTen((int) -parts.scale);
  }

  /**
   * Returns the {@linkplain #sortKey(String) sort key} of a string, and other values as they are.
   */
  public static Value sortKey(Value value) {
    return value instanceof Value.Text text ? new Value.Text(sortKey(text.value())) : value;
  }

  /**
   * Returns a string whose bytes compare like the number, so equal numbers have equal keys. Strings
   * that are no numbers come last. Indexes store these keys, so their form must not change.
   */
  public static String sortKey(String text) {
    Parts parts = split(text);
    if (parts == null || !parts.fits(READ_DIGITS_MAX)) {
      return NO_NUMBER + text;
    }
    int end = parts.digits.length();
    while (end > 0 && parts.digits.charAt(end - 1) == '0') {
      end--;
    }
    if (end == 0) {
      return "2";
    }
    var key = new StringBuilder(end + 6).append(parts.isNegative ? '1' : '3');
    key.append(POSITION_OFFSET + parts.integerDigits()).append(parts.digits, 0, end);
    if (parts.isNegative) {
      for (int i = 1; i < key.length(); i++) {
        key.setCharAt(i, (char) ('0' + '9' - key.charAt(i)));
      }
      key.append('~'); // sorts -1 after -1.5
    }
    return key.toString();
  }

  /** Returns whether a sort key belongs to a number. */
  public static boolean isKeyOfNumber(Value key) {
    return key instanceof Value.Text text && !text.value().startsWith(NO_NUMBER);
  }

  private static @Nullable Parts split(String text) {
    int start = afterSign(text, 0);
    int point = digitsEnd(text, start);
    int fraction = text.startsWith(".", point) ? point + 1 : point;
    int end = digitsEnd(text, fraction);
    Long exponent = exponent(text, end);
    if (exponent == null || (point == start && end == fraction)) {
      return null;
    }
    String digits = text.substring(start, point) + text.substring(fraction, end);
    int first = 0;
    while (first < digits.length() && digits.charAt(first) == '0') {
      first++;
    }
    return new Parts(text.startsWith("-"), digits.substring(first), end - fraction - exponent);
  }

  /** Parses the rest of a number. Returns 0 if it is empty, and null if it is no exponent. */
  private static @Nullable Long exponent(String text, int from) {
    if (from == text.length()) {
      return 0L;
    }
    int start = afterSign(text, from + 1);
    if ((text.charAt(from) != 'e' && text.charAt(from) != 'E')
        || start == text.length()
        || digitsEnd(text, start) != text.length()) {
      return null;
    }
    return text.length() - start > EXPONENT_DIGITS_MAX
        ? Integer.MAX_VALUE
        : Long.parseLong(text, from + 1, text.length(), 10);
  }

  private static int afterSign(String text, int from) {
    return text.startsWith("-", from) || text.startsWith("+", from) ? from + 1 : from;
  }

  private static int digitsEnd(String text, int from) {
    int end = from;
    while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
      end++;
    }
    return end;
  }
}
