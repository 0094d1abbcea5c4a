package io.defradb.text;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Detects the character encoding of input text and decodes it: UTF-8 with or without a byte-order
 * mark, or UTF-16. Editors, spreadsheets and shells save text in these forms; UTF-16 is the default
 * of PowerShell. Other encodings are rejected, because they cannot be identified reliably.
 */
public final class TextEncoding {
  /** The mark that editors put before a text; it is not part of the text. */
  private static final char BYTE_ORDER_MARK = '\ufeff';

  private static final int MARK_BYTES = 3;

  private TextEncoding() {}

  /** Reads a whole file. An unsupported encoding fails with an {@link IOException}. */
  public static String read(Path file) throws IOException {
    try {
      return decode(Files.readAllBytes(file));
    } catch (MalformedTextException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Returns the text without its byte-order mark.
   *
   * @throws MalformedTextException if the encoding is not supported
   */
  public static String decode(byte[] text) {
    return new String(toUtf8(text), StandardCharsets.UTF_8);
  }

  /**
   * Returns the text in UTF-8 without a byte-order mark; the same array if nothing has to change.
   *
   * @throws MalformedTextException if the encoding is not supported
   */
  public static byte[] toUtf8(byte[] text) {
    if (text.length > 1) {
      int first = (text[0] & 0xff) << 8 | text[1] & 0xff;
      if (first == 0xfeff || first != 0 && first >>> 8 == 0) {
        return ofUtf16(text, StandardCharsets.UTF_16BE);
      }
      if (first == 0xfffe || first != 0 && (first & 0xff) == 0) {
        return ofUtf16(text, StandardCharsets.UTF_16LE);
      }
    }
    int invalid = Utf8.firstInvalid(text);
    if (invalid >= 0) {
      throw new MalformedTextException(
          "not valid UTF-8 in line "
              + line(text, invalid)
              + ", probably saved or typed in another encoding such as Windows-1252");
    }
    boolean isMarked =
        text.length >= MARK_BYTES
            && text[0] == (byte) 0xef
            && text[1] == (byte) 0xbb
            && text[2] == (byte) 0xbf;
    return isMarked ? Arrays.copyOfRange(text, MARK_BYTES, text.length) : text;
  }

  /** Converts text to UTF-8 and returns binary files, such as certificates, unchanged. */
  public static byte[] toUtf8IfText(byte[] file) {
    try {
      return toUtf8(file);
    } catch (MalformedTextException binary) {
      return file;
    }
  }

  /** Returns {@code text} without its byte-order mark, which a shell can pass on in an argument. */
  public static String withoutMark(String text) {
    return text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
  }

  private static byte[] ofUtf16(byte[] text, Charset order) {
    try {
      String decoded = order.newDecoder().decode(ByteBuffer.wrap(text)).toString();
      return withoutMark(decoded).getBytes(StandardCharsets.UTF_8);
    } catch (CharacterCodingException notUtf16) {
      throw new MalformedTextException("neither valid UTF-8 nor valid UTF-16");
    }
  }

  private static int line(byte[] text, int offset) {
    int line = 1;
    for (int at = 0; at < offset; at++) {
      line += text[at] == '\n' ? 1 : 0;
    }
    return line;
  }
}
