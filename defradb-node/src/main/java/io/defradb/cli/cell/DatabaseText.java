package io.defradb.cli.cell;

import io.defradb.document.NumberLiteral;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the notations in which PostgreSQL and MySQL write values to text files. */
public final class DatabaseText {
  private static final Pattern BYTES = Pattern.compile("\\\\x(?:\\p{XDigit}{2})*+");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([\\\\tnrbfv0])");
  private static final Pattern ELEMENT =
      Pattern.compile("\\G(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|([^\\s{}\",\\\\]++))(?:,(?!})|}$)");
  private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?(e[-+]\\d+)?");

  private DatabaseText() {}

  /** Returns the hexadecimal digits of a {@code bytea}; {@code null} if the text is not one. */
  public static @Nullable String bytes(String text) {
    return BYTES.matcher(text).matches() ? text.substring(2) : null;
  }

  /**
   * Parses an array of one dimension, such as {@code {1,2}}; {@code null} if the text is not one.
   *
   * @param hasNumbers whether elements that look like numbers are numbers
   */
  public static @Nullable List<@Nullable Object> array(String text, boolean hasNumbers) {
    List<@Nullable Object> items = new ArrayList<>();
    if (!text.startsWith("{") || text.equals("{}")) {
      return text.equals("{}") ? items : null;
    }
    Matcher element = ELEMENT.matcher(text.substring(1));
    while (element.find()) {
      String bare = element.group(2);
      if (bare == null) {
        items.add(element.group(1).replaceAll("\\\\(.)", "$1"));
      } else {
        items.add(
            bare.equals("NULL")
                ? null
                : hasNumbers && NUMBER.matcher(bare).matches() ? new NumberLiteral(bare) : bare);
      }
      if (element.group().endsWith("}")) {
        return items;
      }
    }
    return null;
  }

  /** Returns whether a text ends with a backslash that escapes the delimiter after it. */
  public static boolean isContinued(String text) {
    int start = text.length();
    while (start > 0 && text.charAt(start - 1) == '\\') {
      start--;
    }
    return (text.length() - start) % 2 == 1;
  }

  /** Replaces the backslash sequences of a file with tabs, such as that for a line break. */
  public static String unescape(String cell) {
    return cell.indexOf('\\') < 0
        ? cell
        : ESCAPE
            .matcher(cell)
            .replaceAll(it ->
                Matcher.quoteReplacement(
                    String.valueOf("\\\t\n\r\b\f\013\0".charAt("\\tnrbfv0".indexOf(it.group(1))))));
  }
}
