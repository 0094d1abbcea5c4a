package io.defradb.text;

/**
 * Formats the line and column of a JSON syntax error for an error message, with a hint at the
 * likely mistake, such as a trailing comma.
 */
public final class JsonErrorLocation {
  private static final String TYPOGRAPHIC_QUOTES = "\u201c\u201d\u201e\u2018\u2019\u00ab\u00bb";

  private JsonErrorLocation() {}

  /** Returns the position and the cause; empty for a short text, where the error is easy to see. */
  public static String of(String json, int at) {
    String place = TextPosition.of(json, at);
    return place.isEmpty() || at >= json.length() ? place : place + cause(json, at);
  }

  private static String cause(String json, int at) {
    char found = json.charAt(at);
    boolean isNamedNumber =
        json.startsWith("NaN", at)
            || json.startsWith("Infinity", at)
            || json.startsWith("Infinity", at - "Inf".length());
    if (isNamedNumber) {
      return ": JSON has no NaN and no infinity";
    }
    if (TYPOGRAPHIC_QUOTES.indexOf(found) >= 0) {
      return ": JSON has no typographic quotation marks";
    }
    return switch (found) {
      case '}', ']' ->
          json.substring(0, at).stripTrailing().endsWith(",")
              ? ": JSON has no comma before a closing bracket"
              : "";
      case '/', '#' -> ": JSON has no comments";
      case '\'' -> ": JSON has double quotation marks only";
      case '`' -> ": JSON has no Markdown";
      default -> "";
    };
  }
}
