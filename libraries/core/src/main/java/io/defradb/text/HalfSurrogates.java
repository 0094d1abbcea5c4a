package io.defradb.text;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Finds and escapes unpaired UTF-16 surrogates. Java strings and the escapes of JSON and GraphQL
 * can contain them, but they are not characters and UTF-8 cannot encode them.
 */
public final class HalfSurrogates {
  /** The error message for input that contains an unpaired surrogate. */
  public static final String REJECTION =
      "the string contains half of a surrogate pair, which UTF-8 cannot store; cut strings between"
          + " whole characters";

  private static final int ESCAPE_CHARS = 6;
  private static final byte[] MASK = "\\ufffd".getBytes(StandardCharsets.US_ASCII);

  private HalfSurrogates() {}

  /** Returns whether the text has an unpaired surrogate. */
  public static boolean occurIn(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (Character.isBmpCodePoint(text.codePointAt(i))) {
          return true;
        }
        i++;
      }
    }
    return false;
  }

  /**
   * Returns {@code text} with each unpaired surrogate replaced by its escape, such as {@code
   * \ud800}, in lower case.
   */
  public static String escape(String text) {
    if (!occurIn(text)) {
      return text;
    }
    var escaped = new StringBuilder(text.length() + 8);
    int at = 0;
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
   * Returns a JSON text of equal length in which the escapes of unpaired surrogates stand for
   * U+FFFD, for parsers that reject them; the same array if it has none.
   */
  public static byte[] maskJson(byte[] json) {
    var text = new String(json, StandardCharsets.ISO_8859_1); // one char per byte
    byte[] masked = json;
    for (int at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', at)) {
      int half = surrogate(text, at);
      boolean isPair =
          half >= 0
              && half < Character.MIN_LOW_SURROGATE
              && surrogate(text, at + ESCAPE_CHARS) >= Character.MIN_LOW_SURROGATE;
      if (half >= 0 && !isPair) {
        masked = masked == json ? json.clone() : masked;
        System.arraycopy(MASK, 0, masked, at, ESCAPE_CHARS);
      }
      at += isPair ? 2 * ESCAPE_CHARS : half >= 0 ? ESCAPE_CHARS : 2;
    }
    return masked;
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
