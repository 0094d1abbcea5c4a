package io.defradb.http.endpoint.graphql;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the most common body of a GraphQL request, {@code {"query": "..."}} in ASCII, and
 * extracts its query without a JSON parser and a tree. It never rejects a body: all others,
 * including invalid ones, are left to the parser.
 */
final class QueryOnlyBody {
  private static final byte[] HEAD = "{\"query\":".getBytes(StandardCharsets.US_ASCII);

  /** Longer bodies are not worth a second pass if they turn out to have another form. */
  private static final int BYTES_MAX = 4096;

  private QueryOnlyBody() {}

  /** Returns the query, or {@code null} if the body has another form. */
  static @Nullable String query(byte[] body) {
    int end = body.length - 2;
    if (end <= HEAD.length
        || body.length > BYTES_MAX
        || body[end] != '"'
        || body[end + 1] != '}'
        || !Arrays.equals(body, 0, HEAD.length, HEAD, 0, HEAD.length)) {
      return null;
    }
    int quote = body[HEAD.length] == ' ' ? HEAD.length + 1 : HEAD.length;
    return quote < end && body[quote] == '"' ? unescape(body, quote + 1, end) : null;
  }

  private static @Nullable String unescape(byte[] body, int from, int end) {
    byte[] text = new byte[end - from];
    int length = 0;
    int at = from;
    while (at < end) {
      int next = body[at++];
      if (next == '\\') {
        next = at < end ? escaped(body[at++]) : -1;
      } else if (next < ' ' || next == '"') {
        next = -1;
      }
      if (next < 0) {
        return null;
      }
      text[length++] = (byte) next;
    }
    return new String(text, 0, length, StandardCharsets.ISO_8859_1);
  }

  /** Returns the character that a common escape stands for, or -1. */
  private static int escaped(byte letter) {
    return switch (letter) {
      case '"', '\\' -> letter;
      case 'n' -> '\n';
      case 't' -> '\t';
      default -> -1;
    };
  }
}
