package io.defradb.document;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.text.HalfSurrogates;
import io.defradb.text.JsonErrorLocation;
import io.defradb.text.Quotation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses the JSON of input documents into a syntax tree, keeping numbers as written so that they
 * can be converted to each field's type later. It also preserves the escapes of unpaired
 * surrogates, and accepts {@code nan} and {@code inf} in upper or lower case. The last one of
 * repeated keys wins. Nesting is limited.
 */
final class JsonText {
  private static final int DEPTH_MAX = 300;

  private static final int TAIL_SHOWN_MAX = 80;

  /** A parsed value. */
  sealed interface Item {
    /** Returns the name of the type in error messages. */
    String type();
  }

  record ObjectItem(Map<String, Item> members) implements Item {
    @Override
    public String type() {
      return "object";
    }
  }

  record ArrayItem(List<Item> items) implements Item {
    @Override
    public String type() {
      return "array";
    }
  }

  record StringItem(String text) implements Item {
    @Override
    public String type() {
      return "string";
    }
  }

  /**
   * A number.
   *
   * @param text the number as written
   * @param isExact whether {@link #float64} rounds correctly, with an exponent, too
   */
  record NumberItem(String text, boolean isExact) implements Item {
    double float64() {
      return isExact ? JsonNumbers.exactFloat64(text) : JsonNumbers.float64(text);
    }

    @Override
    public String type() {
      return "number";
    }
  }

  record WordItem(String word) implements Item {
    @Override
    public String type() {
      return word;
    }
  }

  private final String text;
  private final boolean isExact;
  private int at;

  private JsonText(String text, boolean isExact) {
    this.text = text;
    this.isExact = isExact;
  }

  static Item parse(byte[] json) {
    return parse(new String(json, StandardCharsets.UTF_8));
  }

  static Item parse(String json) {
    return parse(json, false);
  }

  /** Parses a text whose floats are rounded correctly. */
  static Item parseExact(byte[] json) {
    return parse(new String(json, StandardCharsets.UTF_8), true);
  }

  private static Item parse(String json, boolean isExact) {
    var parser = new JsonText(json, isExact);
    parser.skipBlanks();
    Item item;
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

  private Item item(int depth) {
    if (depth > DEPTH_MAX) {
      throw new Malformed("too big depth for the nested JSON; it exceeds " + DEPTH_MAX);
    }
    if (at >= text.length()) {
      throw new Malformed("cannot parse empty string");
    }
    return switch (text.charAt(at)) {
      case '{' -> object(depth);
      case '[' -> array(depth);
      case '"' -> new StringItem(string("cannot parse string"));
      case 't' -> word("true");
      case 'f' -> word("false");
      case 'n' -> text.regionMatches(true, at, "nan", 0, 3) ? number() : word("null");
      default -> number();
    };
  }

  private Item object(int depth) {
    at++;
    Map<String, Item> members = new LinkedHashMap<>();
    skipBlanks();
    if (at >= text.length()) {
      throw new Malformed("cannot parse object: missing '}'");
    }
    if (isNext('}')) {
      return new ObjectItem(members);
    }
    while (true) {
      skipBlanks();
      if (at >= text.length() || text.charAt(at) != '"') {
        throw new Malformed("cannot parse object: cannot find opening '\"\" for object key");
      }
      String key = string("cannot parse object: cannot parse object key");
      skipBlanks();
      if (!isNext(':')) {
        throw new Malformed("cannot parse object: missing ':' after object key");
      }
      skipBlanks();
      try {
        Item value = item(depth + 1);
        members.remove(key);
        members.put(key, value);
      } catch (Malformed e) {
        throw e.in("cannot parse object: cannot parse object value");
      }
      skipBlanks();
      if (isNext('}')) {
        return new ObjectItem(members);
      }
      requireComma("object");
    }
  }

  private Item array(int depth) {
    at++;
    List<Item> items = new ArrayList<>();
    skipBlanks();
    if (at >= text.length()) {
      throw new Malformed("cannot parse array: missing ']'");
    }
    if (isNext(']')) {
      return new ArrayItem(items);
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
        return new ArrayItem(items);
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
    return HalfSurrogates.escape(out.toString());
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

  private Item word(String word) {
    if (!text.startsWith(word, at)) {
      throw new Malformed("unexpected value found: " + Quotation.of(text.substring(at)));
    }
    at += word.length();
    return new WordItem(word);
  }

  /**
   * Reads all characters that can belong to a number. Whether the number is valid depends on the
   * kind of the field.
   */
  private Item number() {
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
    return new NumberItem(number, isExact);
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
