package io.defradb.query.filter;

import java.util.ArrayList;
import java.util.List;

/**
 * A compiled pattern of the query filter operator {@code _like}. {@code %} matches any text, and
 * {@code [%%]} a percent sign. All other characters are literal, also {@code _} and the backslash,
 * which are common in identifiers and paths.
 */
public final class LikePattern {
  private static final char WILDCARD = '%';
  private static final String PERCENT_SIGN = "[%%]";

  /** The literal texts before, between and after the wildcards. */
  private final List<String> parts = new ArrayList<>();

  public LikePattern(String pattern) {
    var part = new StringBuilder();
    int position = 0;
    while (position < pattern.length()) {
      boolean isPercentSign = pattern.startsWith(PERCENT_SIGN, position);
      char next = isPercentSign ? WILDCARD : pattern.charAt(position);
      position += isPercentSign ? PERCENT_SIGN.length() : 1;
      if (isPercentSign || next != WILDCARD) {
        part.append(next);
      } else if (parts.isEmpty() || !part.isEmpty()) { // adjacent wildcards count as one
        parts.add(part.toString());
        part.setLength(0);
      }
    }
    parts.add(part.toString());
  }

  /** Returns the text with which all matches begin. */
  public String prefix() {
    return parts.getFirst();
  }

  /** Tests a text without backtracking: the first occurrence of a part leaves most for the rest. */
  boolean matches(String text) {
    String first = parts.get(0);
    int lastIndex = parts.size() - 1;
    if (lastIndex == 0) {
      return text.equals(first);
    }
    String last = parts.get(lastIndex);
    if (!text.startsWith(first) || !text.endsWith(last)) {
      return false;
    }
    int position = first.length();
    for (int i = 1; i < lastIndex; i++) {
      int found = text.indexOf(parts.get(i), position);
      if (found < 0) {
        return false;
      }
      position = found + parts.get(i).length();
    }
    return position <= text.length() - last.length();
  }
}
