package io.defradb.cli.cell;

/**
 * A value of a CSV file. It stays a text until the type of its field is known.
 *
 * @param isGuarded whether an apostrophe, or blanks that must be kept, mark it as text
 */
public record Cell(String text, boolean isGuarded) {
  /**
   * Returns the text from which a number, date or boolean is read. It has no blanks around it, with
   * which spreadsheets align amounts even inside quotes, and no non-breaking ones.
   */
  public String bare() {
    int start = 0;
    int end = text.length();
    while (start < end && isBlank(text.charAt(start))) {
      start++;
    }
    while (start < end && isBlank(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  private static boolean isBlank(char c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c);
  }
}
