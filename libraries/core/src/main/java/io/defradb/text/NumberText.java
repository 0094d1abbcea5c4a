package io.defradb.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A number as a spreadsheet writes it, with a decimal point or comma and with thousands separators.
 *
 * @param digits the number in the syntax of JSON, with all digits of its fraction
 * @param form whether the text could also be a code, such as a telephone number
 */
public record NumberText(String digits, Form form) {
  private static final int LENGTH_MAX = 1_100;
  private static final Pattern WITH_POINT = pattern('.', ',');
  private static final Pattern WITH_COMMA = pattern(',', '.');

  private static final Pattern TRAILING_ZERO = Pattern.compile("-?\\d+\\.\\d+0");
  private static final Pattern SYMBOL = Pattern.compile("\\h{0,20}+[\\p{Sc}%]\\h*+");
  private static final Pattern ABBREVIATED =
      Pattern.compile("\\d(?:[.,]\\d{1,5})?E\\+(?:1[1-9]|2\\d)");

  /** Says how certainly a text is meant as a number. */
  public enum Form {
    PLAIN,
    /** Codes have this form, too: {@code +49}, {@code 12E3}, {@code 555 123}, {@code (1)}. */
    DOUBTFUL,
    /** The text has leading zeros, which a number would lose. */
    PADDED
  }

  private static Pattern pattern(char decimalMark, char separator) {
    String groups = "[" + separator + " '\u2019\u00a0\u202f]";
    String thousands = "[1-9]\\d{0,2}(?<group>" + groups + ")\\d{3}(?:\\k<group>\\d{3})*";
    String indian = separator == ',' ? "|[1-9]\\d?(?:,\\d\\d)+,\\d{3}" : "";
    return Pattern.compile(
        "(?<sign>[-+\u2212]?)(?<whole>\\d*|"
            + thousands
            + indian
            + ")(?:["
            + decimalMark
            + "](?<fraction>\\d+))?(?<exponent>[eE][-+]?\\d{1,4})?");
  }

  /**
   * Parses a text, and returns {@code null} if it is not a number.
   *
   * @param decimalMark a point or a comma; the other character may separate thousands
   */
  public static @Nullable NumberText parse(String text, char decimalMark) {
    if (text.isEmpty() || text.length() > LENGTH_MAX || Character.isLetter(text.charAt(0))) {
      return null;
    }
    if (isPlainInteger(text)) {
      return new NumberText(text, Form.PLAIN);
    }
    String signed = withLeadingSign(text);
    Matcher parts = (decimalMark == ',' ? WITH_COMMA : WITH_POINT).matcher(signed);
    if (!parts.matches()) {
      return null;
    }
    String whole = parts.group("whole");
    String fraction = parts.group("fraction");
    String exponent = parts.group("exponent");
    String sign = parts.group("sign");
    if (whole.isEmpty() && fraction == null) {
      return null;
    }
    boolean isDoubtful =
        sign.equals("+")
            || exponent != null
            || !signed.equals(text)
            || whole.contains(" ")
            || whole.chars().filter(c -> c == '.').count() == 3; // an IP address
    String digits =
        (sign.isEmpty() || sign.equals("+") ? "" : "-")
            + significant(whole)
            + (fraction == null ? "" : "." + fraction)
            + (exponent == null ? "" : exponent);
    if (whole.length() > 1 && whole.charAt(0) == '0') {
      return new NumberText(digits, Form.PADDED);
    }
    return new NumberText(digits, isDoubtful && fraction == null ? Form.DOUBTFUL : Form.PLAIN);
  }

  /** Returns whether the fraction ends with a zero that a float would lose, as in 1.10. */
  public boolean hasTrailingZero() {
    return digits.endsWith("0") && TRAILING_ZERO.matcher(digits).matches();
  }

  /** Returns whether a text is a number with either decimal mark. */
  public static boolean isNumber(String text) {
    return parse(text, '.') != null || parse(text, ',') != null;
  }

  /** Returns whether a text is a number with a currency or percent sign. */
  public static boolean hasSymbol(String text) {
    return text.length() <= LENGTH_MAX
        && text.chars().anyMatch(c -> c == '%' || Character.getType(c) == Character.CURRENCY_SYMBOL)
        && isNumber(SYMBOL.matcher(text).replaceFirst(""));
  }

  /** Returns whether a text has the form to which spreadsheets round long IDs: 4.00638E+12. */
  public static boolean isAbbreviated(String text) {
    return text.contains("E+") && ABBREVIATED.matcher(text).matches();
  }

  private static boolean isPlainInteger(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < '0' || text.charAt(i) > '9') {
        return false;
      }
    }
    return text.length() == 1 || text.charAt(0) != '0';
  }

  /** Converts the negative numbers of accountants, {@code (5)} and {@code 5-}. */
  private static String withLeadingSign(String text) {
    int last = text.length() - 1;
    if (text.startsWith("(") && text.endsWith(")")) {
      return "-" + text.substring(1, last);
    }
    return text.endsWith("-") ? "-" + text.substring(0, last) : text;
  }

  /** Removes separators and leading zeros. */
  private static String significant(String whole) {
    var digits = new StringBuilder();
    for (int i = 0; i < whole.length(); i++) {
      char c = whole.charAt(i);
      if ((c > '0' && c <= '9') || (c == '0' && !digits.isEmpty())) {
        digits.append(c);
      }
    }
    return digits.isEmpty() ? "0" : digits.toString();
  }
}
