package io.defradb.text;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Replaces unpaired UTF-16 surrogates in strings and JSON with escape sequences, so that the text
 * can be encoded as UTF-8. JSON and GraphQL escapes can produce such surrogates, but they are not
 * characters and UTF-8 cannot encode them. Each one is replaced by the six characters of its
 * escape, so that no information is lost and different texts stay different.
 */
public final class HalfSurrogates {
  private static final int ESCAPE_CHARS = 6;

  private HalfSurrogates() {}

  /**
   * Returns {@code text} with each unpaired surrogate replaced by its escape, such as {@code
   * \ud800}, in lower case.
   */
  public static String escape(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return escape(text, i);
      }
    }
    return text;
  }

  private static String escape(String text, int first) {
    var escaped = new StringBuilder(text.length() + 8).append(text, 0, first);
    int at = first;
    while (at < text.length()) {
      int point = text.codePointAt(at);
      if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
        escaped.append(escape((char) point));
      } else {
        escaped.appendCodePoint(point);
      }
      at += Character.charCount(point);
    }
    return escaped.toString();
  }

  private static String escape(char half) {
    return String.format(Locale.ROOT, "\\u%04x", (int) half);
  }

  /**
   * Returns an equivalent JSON text in UTF-8 for parsers that reject unpaired surrogates; the same
   * array if it has none.
   */
  public static byte[] escapeJson(byte[] json) {
    var text = new String(json, StandardCharsets.ISO_8859_1); // one char per byte
    var escaped = new StringBuilder(json.length + 8);
    int copied = 0;
    for (int at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', at)) {
      int half = surrogate(text, at);
      boolean isPair =
          half >= 0
              && half < Character.MIN_LOW_SURROGATE
              && surrogate(text, at + ESCAPE_CHARS) >= Character.MIN_LOW_SURROGATE;
      if (half >= 0 && !isPair) {
        escaped.append(text, copied, at).append('\\').append(escape((char) half));
        copied = at + ESCAPE_CHARS;
      }
      at += isPair ? 2 * ESCAPE_CHARS : half >= 0 ? ESCAPE_CHARS : 2;
    }
    return copied == 0
        ? json
        : escaped
            .append(text, copied, text.length())
            .toString()
            .getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Returns the surrogate whose escape is at {@code at}; -1 if there is none. */
  private static int surrogate(String json, int at) {
    if (!json.startsWith("\\u", at) || at + ESCAPE_CHARS > json.length()) {
      return -1;
    }
    int code = 0;
    for (int i = at + 2; i < at + ESCAPE_CHARS; i++) {
      int digit = Character.digit(json.charAt(i), 16);
      if (digit < 0) {
        return -1;
      }
      code = code << 4 | digit;
    }
    return Character.isSurrogate((char) code) ? code : -1;
  }
}
