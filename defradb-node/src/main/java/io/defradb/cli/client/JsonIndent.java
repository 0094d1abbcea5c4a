package io.defradb.cli.client;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Pretty-prints a node's JSON response for the command line. It indents by two spaces per level and
 * changes nothing else: keys, numbers and escapes stay as the node wrote them.
 */
final class JsonIndent {
  private static final int PART_BYTES = 64 * 1024;

  private JsonIndent() {}

  /**
   * Writes one JSON value and a final newline. The output is written in parts, since it can be
   * several times as long as the input.
   */
  static void write(byte[] json, OutputStream to) throws IOException {
    var out = new BufferedOutputStream(to, PART_BYTES);
    int depth = 0;
    boolean isText = false;
    for (int i = 0; i < json.length; i++) {
      byte b = json[i];
      if (isText) {
        out.write(b);
        if (b == '\\' && i + 1 < json.length) {
          out.write(json[++i]);
        } else if (b == '"') {
          isText = false;
        }
        continue;
      }
      switch (b) {
        case ' ', '\n', '\r', '\t' -> {}
        case '"' -> {
          isText = true;
          out.write(b);
        }
        case '{', '[' -> {
          int next = skipBlanks(json, i + 1);
          out.write(b);
          if (next < json.length && (json[next] == '}' || json[next] == ']')) {
            out.write(json[next]);
            i = next;
          } else {
            newLine(out, ++depth);
          }
        }
        case '}', ']' -> {
          newLine(out, --depth);
          out.write(b);
        }
        case ',' -> {
          out.write(b);
          newLine(out, depth);
        }
        case ':' -> {
          out.write(b);
          out.write(' ');
        }
        default -> out.write(b);
      }
    }
    out.write('\n');
    out.flush();
  }

  private static int skipBlanks(byte[] json, int from) {
    int at = from;
    while (at < json.length && " \n\r\t".indexOf(json[at]) >= 0) {
      at++;
    }
    return at;
  }

  private static void newLine(OutputStream out, int depth) throws IOException {
    out.write(("\n" + "  ".repeat(Math.max(depth, 0))).getBytes(StandardCharsets.US_ASCII));
  }
}
