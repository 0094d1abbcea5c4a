package io.defradb.document;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.text.JsonErrorLocation;
import io.defradb.text.Quotation;
import io.defradb.text.TextPosition;
import io.defradb.text.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses JSON into the input of a {@link ValueConverter}, with numbers as {@link NumberLiteral}. It
 * accepts {@code nan} and {@code inf} in upper or lower case, so that the converter can name their
 * field. It rejects invalid UTF-8 and repeated keys. Nesting is limited.
 */
public final class JsonText {
  private static final int DEPTH_MAX = 300;

  private static final int TAIL_SHOWN_MAX = 80;

  private final String text;
  private int at;

  private JsonText(String text) {
    this.text = text;
  }

  /**
   * Parses one value in UTF-8.
   *
   * @throws DefraException INVALID_JSON
   */
  public static @Nullable Object parse(byte[] json) {
    var text = new String(json, StandardCharsets.UTF_8);
    int invalid = text.indexOf('\ufffd') < 0 ? -1 : Utf8.firstInvalid(json);
    if (invalid >= 0) {
      String before = new String(json, 0, invalid, StandardCharsets.UTF_8);
      throw new DefraException(
          ErrorCode.INVALID_JSON,
          "cannot parse JSON: not valid UTF-8"
              + TextPosition.of(text, before.length())
              + ", probably saved in another encoding such as Windows-1252",
          "After",
          Quotation.of(shortened(before)));
    }
    return parse(text);
  }

  /** Parses one value; throws INVALID_JSON. */
  public static @Nullable Object parse(String json) {
    var parser = new JsonText(json);
    parser.skipBlanks();
    Object item;
    try {
      item = parser.item(1);
    } catch (Malformed e) {
      throw new DefraException(
          ErrorCode.INVALID_JSON,
          "cannot parse JSON: "
              + e.text()
              + "; unparsed tail: "
              + Quotation.of(shortened(json.substring(parser.at)))
              + parser.place());
    }
    parser.skipBlanks();
    if (parser.at < json.length()) {
      throw new DefraException(
          ErrorCode.INVALID_JSON,
          "unexpected tail: "
              + Quotation.of(shortened(json.substring(parser.at)))
              + parser.place());
    }
    return item;
  }

  private String place() {
    return JsonErrorLocation.of(text, at);
  }

  /** Thrown for a syntax error. Each enclosing value adds its context to the message. */
  private static final class Malformed extends DefraException {
    private static final long serialVersionUID = 1L;

    Malformed(String text) {
      super(ErrorCode.INVALID_JSON, text);
    }

    Malformed in(String where) {
      return new Malformed(where + ": " + text());
    }
  }

  private @Nullable Object item(int depth) {
    if (depth > DEPTH_MAX) {
      throw new Malformed("too big depth for the nested JSON; it exceeds " + DEPTH_MAX);
    }
    if (at >= text.length()) {
      throw new Malformed("cannot parse empty string");
    }
    return switch (text.charAt(at)) {
      case '{' -> object(depth);
      case '[' -> array(depth);
      case '"' -> string("cannot parse string");
      case 't' -> word("true", true);
      case 'f' -> word("false", false);
      case 'n' -> text.regionMatches(true, at, "nan", 0, 3) ? number() : word("null", null);
      default -> number();
    };
  }

  private Object object(int depth) {
    at++;
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    skipBlanks();
    if (at >= text.length()) {
      throw new Malformed("cannot parse object: missing '}'");
    }
    if (isNext('}')) {
      return members;
    }
    while (true) {
      skipBlanks();
      if (at >= text.length() || text.charAt(at) != '"') {
        throw new Malformed("cannot parse object: cannot find opening '\"\" for object key");
      }
      int keyAt = at;
      String key = string("cannot parse object: cannot parse object key");
      if (members.containsKey(key)) {
        throw new DefraException(
            ErrorCode.INVALID_JSON,
            "a key occurs twice in one object" + TextPosition.of(text, keyAt) + "; remove one",
            "Key",
            InputText.excerpt(key));
      }
      skipBlanks();
      if (!isNext(':')) {
        throw new Malformed("cannot parse object: missing ':' after object key");
      }
      skipBlanks();
      try {
        members.put(key, item(depth + 1));
      } catch (Malformed e) {
        throw e.in("cannot parse object: cannot parse object value");
      }
      skipBlanks();
      if (isNext('}')) {
        return members;
      }
      requireComma("object");
    }
  }

  private Object array(int depth) {
    at++;
    List<@Nullable Object> items = new ArrayList<>();
    skipBlanks();
    if (at >= text.length()) {
      throw new Malformed("cannot parse array: missing ']'");
    }
    if (isNext(']')) {
      return items;
    }
    while (true) {
      skipBlanks();
      try {
        items.add(item(depth + 1));
      } catch (Malformed e) {
        throw e.in("cannot parse array: cannot parse array value");
      }
      skipBlanks();
      if (isNext(']')) {
        return items;
      }
      requireComma("array");
    }
  }

  private void requireComma(String container) {
    if (at >= text.length()) {
      throw new Malformed("cannot parse " + container + ": unexpected end of " + container);
    }
    if (!isNext(',')) {
      throw new Malformed(
          "cannot parse " + container + ": missing ',' after " + container + " value");
    }
  }

  /**
   * Parses a string from its opening quote on.
   *
   * @param where context for the error message if there is no closing quote
   */
  private String string(String where) {
    int from = at + 1;
    int end = from;
    boolean hasEscapes = false;
    while (end < text.length() && text.charAt(end) != '"') {
      boolean isEscape = text.charAt(end) == '\\';
      hasEscapes |= isEscape;
      end += isEscape ? 2 : 1;
    }
    at = Math.min(end + 1, text.length());
    if (end >= text.length()) {
      throw new Malformed(where + ": missing closing '\"'");
    }
    String raw = text.substring(from, end);
    return hasEscapes ? unescaped(raw) : raw;
  }

  /** Replaces escapes. Invalid escapes stay as they are. */
  private static String unescaped(String raw) {
    var out = new StringBuilder(raw.length());
    int at = 0;
    while (at < raw.length()) {
      char c = raw.charAt(at++);
      if (c != '\\') {
        out.append(c);
        continue;
      }
      char escape = raw.charAt(at++);
      switch (escape) {
        case '"', '\\', '/' -> out.append(escape);
        case 'b' -> out.append('\b');
        case 'f' -> out.append('\f');
        case 'n' -> out.append('\n');
        case 'r' -> out.append('\r');
        case 't' -> out.append('\t');
        case 'u' -> at = unicode(raw, at, out);
        default -> out.append('\\').append(escape);
      }
    }
    return out.toString();
  }

  /**
   * Appends the character with the four digits at {@code at}, or the start of an invalid escape.
   * Returns the index after it.
   */
  private static int unicode(String raw, int at, StringBuilder out) {
    int code = hex(raw, at);
    if (code < 0) {
      out.append("\\u");
      return at;
    }
    out.append((char) code);
    return at + 4;
  }

  /** Returns the value of four hexadecimal digits, or -1 if there are fewer. */
  private static int hex(String raw, int from) {
    if (from + 4 > raw.length()) {
      return -1;
    }
    int value = 0;
    for (int i = from; i < from + 4; i++) {
      char c = raw.charAt(i);
      int digit = c < 0x80 ? Character.digit(c, 16) : -1;
      if (digit < 0) {
        return -1;
      }
      value = value << 4 | digit;
    }
    return value;
  }

  private @Nullable Object word(String word, @Nullable Boolean value) {
    if (!text.startsWith(word, at)) {
      throw new Malformed("unexpected value found: " + Quotation.of(text.substring(at)));
    }
    at += word.length();
    return value;
  }

  /**
   * Reads all characters that can belong to a number. Whether the number is valid depends on the
   * kind of the field.
   */
  private Object number() {
    int end = at;
    while (end < text.length() && isNumeric(text.charAt(end))) {
      end++;
    }
    boolean isSignAtMost =
        end == at || (end == at + 1 && (text.charAt(at) == '-' || text.charAt(at) == '+'));
    boolean isNamed =
        isSignAtMost
            && (text.regionMatches(true, end, "inf", 0, 3)
                || text.regionMatches(true, end, "nan", 0, 3));
    if (isNamed) {
      end += 3;
    }
    if (end == at) {
      String found = text.substring(at, text.offsetByCodePoints(at, 1));
      throw new Malformed("cannot parse number: unexpected char: " + Quotation.of(found));
    }
    String number = text.substring(at, end);
    at = end;
    return new NumberLiteral(number);
  }

  private static boolean isNumeric(char c) {
    return (c >= '0' && c <= '9') || c == '-' || c == '+' || c == '.' || c == 'e' || c == 'E';
  }

  private boolean isNext(char c) {
    if (at < text.length() && text.charAt(at) == c) {
      at++;
      return true;
    }
    return false;
  }

  private void skipBlanks() {
    while (at < text.length() && isBlank(text.charAt(at))) {
      at++;
    }
  }

  private static boolean isBlank(char c) {
    return c == ' ' || c == '\n' || c == '\r' || c == '\t';
  }

  /** Shortens a long text to its start and end. */
  private static String shortened(String text) {
    if (text.length() <= TAIL_SHOWN_MAX) {
      return text;
    }
    int kept = TAIL_SHOWN_MAX / 2;
    return text.substring(0, kept) + "..." + text.substring(text.length() - kept);
  }
}
