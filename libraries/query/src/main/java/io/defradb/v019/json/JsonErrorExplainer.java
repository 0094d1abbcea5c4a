package io.defradb.v019.json;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.text.JsonErrorLocation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Produces the syntax error message for invalid JSON in an HTTP request or CLI argument, worded
 * like Go's {@code encoding/json} for compatibility.
 */
public final class JsonErrorExplainer {
  /** The message for a text that ends inside a value. */
  public static final String CUT_SHORT = "unexpected end of JSON input";

  /** The message for a text without a syntax error. */
  private static final String NO_FAULT = "invalid JSON";

  private static final Pattern LIMIT_SOURCE = Pattern.compile(", from `[^`]*`");

  private static final int DEPTH_MAX = 10_000;

  private final String text;

  /** The containers around the position, innermost first: true for objects, false for arrays. */
  private final Deque<Boolean> open = new ArrayDeque<>();

  private int at;

  private static final class Found extends DefraException {
    private static final long serialVersionUID = 1L;

    Found(String message) {
      super(ErrorCode.INVALID_JSON, message);
    }
  }

  private JsonErrorExplainer(String text) {
    this.text = text;
  }

  /**
   * Returns the error message for a text that the parser rejected. A valid text can exceed the
   * parser's limits, for example that of nested values.
   */
  public static String explain(byte[] json, IOException rejection) {
    String fault = explain(json);
    return fault.equals(NO_FAULT) && rejection instanceof StreamConstraintsException limit
        ? fault + ": " + LIMIT_SOURCE.matcher(limit.getOriginalMessage()).replaceAll("")
        : fault;
  }

  /**
   * Returns the error message. For texts longer than one line it includes the position and the
   * usual cause. Non-ASCII characters are reported byte by byte.
   */
  public static String explain(byte[] json) {
    var scan = new JsonErrorExplainer(new String(json, StandardCharsets.ISO_8859_1));
    String fault = scan.fault();
    if (fault.equals(CUT_SHORT) || fault.equals(NO_FAULT)) {
      return fault;
    }
    int at = new String(json, 0, Math.max(scan.at - 1, 0), StandardCharsets.UTF_8).length();
    return fault + JsonErrorLocation.of(new String(json, StandardCharsets.UTF_8), at);
  }

  private String fault() {
    try {
      value();
      skipBlanks();
      if (at < text.length()) {
        throw invalid(raw(), "after top-level value");
      }
      return NO_FAULT;
    } catch (Found found) {
      return String.valueOf(found.getMessage());
    }
  }

  /** Reads one value with everything inside it, without recursion: texts can be nested deeply. */
  private void value() {
    boolean hasNext = true;
    while (hasNext) {
      hasNext = start(next()) || advance();
    }
  }

  /**
   * Reads a simple value, or a container up to its first value.
   *
   * @return whether the position is before a value inside the container
   */
  private boolean start(int c) {
    switch (c) {
      case '{' -> {
        open(c);
        int first = next();
        if (first != '}') {
          key(first);
          return true;
        }
        open.pop();
      }
      case '[' -> {
        open(c);
        skipBlanks();
        if (peek() != ']') {
          return true;
        }
        at++;
        open.pop();
      }
      case '"' -> string();
      case 't' -> literal("true");
      case 'f' -> literal("false");
      case 'n' -> literal("null");
      default -> {
        if (c != '-' && (c < '0' || c > '9')) {
          throw invalid(c, "looking for beginning of value");
        }
        number((char) c);
      }
    }
    return false;
  }

  private void open(int bracket) {
    if (open.size() == DEPTH_MAX) {
      throw invalid(bracket, "exceeded max depth");
    }
    open.push(bracket == '{');
  }

  /**
   * Reads from the end of a value to the next value in the same container or in an outer one.
   *
   * @return whether there is one; false if all containers are closed
   */
  private boolean advance() {
    while (!open.isEmpty()) {
      boolean isObject = open.element();
      int c = next();
      if (c == ',') {
        if (isObject) {
          key(next());
        }
        return true;
      }
      if (c != (isObject ? '}' : ']')) {
        throw invalid(c, isObject ? "after object key:value pair" : "after array element");
      }
      open.pop();
    }
    return false;
  }

  /** Reads a key and the colon after it. */
  private void key(int first) {
    if (first != '"') {
      throw invalid(first, "looking for beginning of object key string");
    }
    string();
    int c = next();
    if (c != ':') {
      throw invalid(c, "after object key");
    }
  }

  private void string() {
    while (true) {
      int c = raw();
      if (c == '"') {
        return;
      }
      if (c < 0x20) {
        throw invalid(c, "in string literal");
      }
      if (c == '\\') {
        escape();
      }
    }
  }

  private void escape() {
    int c = raw();
    if (c == 'u') {
      for (int i = 0; i < 4; i++) {
        int digit = raw();
        if (Character.digit(digit, 16) < 0) {
          throw invalid(digit, "in \\u hexadecimal character escape");
        }
      }
    } else if ("\"\\/bfnrt".indexOf(c) < 0) {
      throw invalid(c, "in string escape code");
    }
  }

  private void literal(String word) {
    for (int i = 1; i < word.length(); i++) {
      int c = raw();
      if (c != word.charAt(i)) {
        throw invalid(c, "in literal " + word + " (expecting '" + word.charAt(i) + "')");
      }
    }
  }

  private void number(char first) {
    int c = first;
    if (c == '-') {
      c = raw();
      if (c < '0' || c > '9') {
        throw invalid(c, "in numeric literal");
      }
    }
    if (c != '0') {
      digits();
    }
    if (peek() == '.') {
      at++;
      int digit = raw();
      if (digit < '0' || digit > '9') {
        throw invalid(digit, "after decimal point in numeric literal");
      }
      digits();
    }
    if (peek() == 'e' || peek() == 'E') {
      at++;
      if (peek() == '+' || peek() == '-') {
        at++;
      }
      int digit = raw();
      if (digit < '0' || digit > '9') {
        throw invalid(digit, "in exponent of numeric literal");
      }
      digits();
    }
  }

  private void digits() {
    while (peek() >= '0' && peek() <= '9') {
      at++;
    }
  }

  private int peek() {
    return at < text.length() ? text.charAt(at) : -1;
  }

  private int raw() {
    if (at >= text.length()) {
      throw new Found(CUT_SHORT);
    }
    return text.charAt(at++);
  }

  private int next() {
    skipBlanks();
    return raw();
  }

  private void skipBlanks() {
    while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
      at++;
    }
  }

  private static boolean isUnseen(int c) {
    return c >= 0x80 && c <= 0xa0 || c == 0xad;
  }

  private static Found invalid(int c, String context) {
    String shown =
        switch (c) {
          case '\'' -> "'\\''";
          case '"' -> "'\"'";
          case '\n' -> "'\\n'";
          case '\t' -> "'\\t'";
          case '\r' -> "'\\r'";
          default ->
              c < 0x20 || c == 0x7f
                  ? "'\\x" + String.format(Locale.ROOT, "%02x", c) + "'"
                  : isUnseen(c)
                      ? "'\\u" + String.format(Locale.ROOT, "%04x", c) + "'"
                      : "'" + (char) c + "'";
        };
    return new Found("invalid character " + shown + " " + context);
  }
}
