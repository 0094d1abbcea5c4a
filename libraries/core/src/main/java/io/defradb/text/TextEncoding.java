package io.defradb.text;

import com.fasterxml.jackson.core.ErrorReportConfiguration;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.io.ContentReference;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.json.ByteSourceJsonBootstrapper;
import com.fasterxml.jackson.core.util.BufferRecycler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The Unicode encoding of input text, as Jackson detects it. Editors, spreadsheets and shells save
 * text with or without a byte-order mark, and UTF-16 is the default of PowerShell. Other encodings
 * are rejected, because they cannot be identified reliably.
 *
 * @param markBytes the length of the byte-order mark; 0 = none
 */
public record TextEncoding(Charset charset, int markBytes) {
  private static final String BYTE_ORDER_MARK = "\ufeff";
  private static final String REMEDY = "; save it as UTF-8";

  /** Returns the encoding of a text that begins with these bytes. */
  public static TextEncoding of(byte[] text) {
    byte[] head = {' ', ' ', ' ', ' '}; // Jackson needs four bytes
    System.arraycopy(text, 0, head, 0, Math.min(text.length, head.length));
    var context =
        new IOContext(
            StreamReadConstraints.defaults(),
            StreamWriteConstraints.defaults(),
            ErrorReportConfiguration.defaults(),
            new BufferRecycler(),
            ContentReference.unknown(),
            false);
    try {
      var detector = new ByteSourceJsonBootstrapper(context, head, 0, head.length);
      Charset charset = Charset.forName(detector.detectEncoding().getJavaName());
      byte[] mark = BYTE_ORDER_MARK.getBytes(charset);
      return new TextEncoding(
          charset, Arrays.equals(mark, Arrays.copyOf(head, mark.length)) ? mark.length : 0);
    } catch (IOException binary) {
      return new TextEncoding(StandardCharsets.UTF_8, 0); // its reader reports the invalid bytes
    }
  }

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
    byte[] utf8 = toUncheckedUtf8(text);
    int invalid = Utf8.firstInvalid(utf8);
    if (invalid >= 0) {
      throw new MalformedTextException(
          "not valid UTF-8 in line "
              + new String(utf8, 0, invalid + 1, StandardCharsets.ISO_8859_1).lines().count()
              + ", probably saved or typed in another encoding such as Windows-1252"
              + REMEDY);
    }
    return utf8;
  }

  /**
   * Converts like {@link #toUtf8}, but passes invalid UTF-8 on. It is for parsers that check or
   * ignore such bytes, such as those of JSON and of certificates.
   */
  public static byte[] toUncheckedUtf8(byte[] text) {
    TextEncoding encoding = of(text);
    int start = encoding.markBytes;
    if (encoding.charset.equals(StandardCharsets.UTF_8)) {
      return start == 0 ? text : Arrays.copyOfRange(text, start, text.length);
    }
    try {
      ByteBuffer content = ByteBuffer.wrap(text, start, text.length - start);
      return encoding
          .charset
          .newDecoder()
          .decode(content)
          .toString()
          .getBytes(StandardCharsets.UTF_8);
    } catch (CharacterCodingException e) {
      throw new MalformedTextException(
          "neither valid UTF-8 nor valid " + encoding.charset + REMEDY);
    }
  }

  /** Returns {@code text} without its byte-order mark, which a shell can pass on in an argument. */
  public static String withoutMark(String text) {
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }
}
