package io.defradb.json;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Pretty-prints JSON with two spaces per level. Names, numbers and escapes stay as they are, and an
 * empty array or object stays on its line.
 */
public final class JsonIndent {
  private static final int PART_BYTES = 64 * 1024;

  private JsonIndent() {}

  /**
   * Writes one JSON value and a final newline. The output is written in parts, since it can be
   * several times as long as the input.
   */
  public static void write(byte[] json, OutputStream to) throws IOException {
    var out = new BufferedOutputStream(to, PART_BYTES);
    writeNested(json, 0, out);
    out.write('\n');
    out.flush();
  }

  /**
   * Writes a value that is part of a larger one, byte by byte.
   *
   * @param level minimum indentation of all lines except the first, in steps of two spaces
   */
  public static void writeNested(byte[] json, int level, OutputStream out) throws IOException {
    int depth = level;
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
