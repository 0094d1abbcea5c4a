package io.defradb.text;

import java.util.Locale;

/**
 * Escapes control characters that a terminal would interpret: C0 and C1 controls, DEL, line and
 * paragraph separators, and characters that change the text direction. The result uses JSON
 * escapes, so a JSON text stays valid.
 */
public final class ControlCharacters {
  private ControlCharacters() {}

  /** Returns whether {@code c} is such a character, which includes line breaks and tabs. */
  public static boolean contains(int c) {
    if (c < 0x2028) {
      return c < 0x20 || c >= 0x7f && c <= 0x9f;
    }
    return c <= 0x202e || c >= 0x2066 && c <= 0x2069;
  }

  /** Returns {@code text} on one line, with these characters escaped. */
  public static String escape(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (contains(text.charAt(i))) {
        return escape(text, i);
      }
    }
    return text;
  }

  private static String escape(String text, int first) {
    var escaped = new StringBuilder(text.length() + 16).append(text, 0, first);
    for (int i = first; i < text.length(); i++) {
      char c = text.charAt(i);
      if (contains(c)) {
        escaped.append(escape(c));
      } else {
        escaped.append(c);
      }
    }
    return escaped.toString();
  }

  /** Returns the escape of one character, such as {@code \n} or {@code \u001b}. */
  public static String escape(char c) {
    return switch (c) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> String.format(Locale.ROOT, "\\u%04x", (int) c);
    };
  }
}
