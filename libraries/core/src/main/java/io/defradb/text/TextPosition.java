package io.defradb.text;

/** Formats the line and column of a syntax error for an error message. */
public final class TextPosition {
  /** Shorter lines need no position, because the error is easy to see. */
  private static final int SHORT_MAX = 80;

  private TextPosition() {}

  /**
   * Returns {@code " in line 3, column 5"}, or an empty string if the text is one short line.
   *
   * @param at offset of the error in {@code text}
   */
  public static String of(String text, int at) {
    if (text.length() < SHORT_MAX && text.stripTrailing().indexOf('\n') < 0) {
      return "";
    }
    int line = 1;
    int start = 0;
    for (int end = text.indexOf('\n'); end >= 0 && end < at; end = text.indexOf('\n', start)) {
      line++;
      start = end + 1;
    }
    return named(line, text.codePointCount(start, at) + 1);
  }

  /**
   * Formats a position from a parser that does not know the length of the text.
   *
   * @param line line number, from 1
   * @param column column number, from 1
   */
  public static String of(int line, int column) {
    return line == 1 && column < SHORT_MAX ? "" : named(line, column);
  }

  private static String named(int line, int column) {
    return " in line " + line + ", column " + column;
  }
}
