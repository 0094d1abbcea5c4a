package io.defradb.cli.rows;

import io.defradb.cli.command.CommandException;
import io.defradb.error.FileReason;
import io.defradb.text.TextEncoding;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The text of an input file. Unicode is recognized by its first bytes. Other encodings must be
 * named, because they cannot be told apart. Bytes that are invalid in the encoding are an error.
 */
public final class InputText {
  private static final int ROW_CHARS_MAX = 16 << 20;
  private static final int SAMPLE_CHARS = 1 << 18;
  private static final String INVALID = "\uffff";

  /** The beginning of rejected rows in JSON, which are UTF-8 whatever their source was. */
  private static final String JSON_REJECTS = "{\"" + Row.REASON + "\"";

  private final InputFile file;
  private final TextEncoding encoding;

  private InputText(InputFile file, TextEncoding encoding) {
    this.file = file;
    this.encoding = encoding;
  }

  /**
   * Finds the encoding of a file.
   *
   * @param named applies if the file has no byte-order mark; {@code null} = UTF-8 or UTF-16
   */
  public static InputText of(InputFile file, @Nullable Charset named) {
    byte[] first;
    try (InputStream content = file.content()) {
      first = content.readNBytes(JSON_REJECTS.length());
    } catch (IOException e) {
      throw unreadable(file, e);
    }
    String start = HexFormat.of().formatHex(first, 0, Math.min(4, first.length));
    if (start.matches("504b0304|d0cf11e0")) {
      throw new CommandException(
          file.name() + " is a workbook or a zip archive: save the sheet as CSV, or unpack it");
    }
    if (start.matches("28b52ffd|fd377a58|425a683.|50415231")) {
      throw new CommandException(
          file.name() + " is Parquet, or compressed with another method than gzip: convert it");
    }
    TextEncoding detected = TextEncoding.of(first);
    boolean isRejects = new String(first, StandardCharsets.ISO_8859_1).equals(JSON_REJECTS);
    return new InputText(
        file,
        named == null || isRejects || detected.markBytes() > 0
            ? detected
            : new TextEncoding(named, 0));
  }

  /** The first characters of a text. */
  public record Sample(String text, boolean isComplete) {}

  /** Returns the beginning, from which the format is recognized. */
  public Sample sample() throws IOException {
    var chars = new char[SAMPLE_CHARS];
    int length = 0;
    try (Reader reader = open()) {
      for (int count = 0; count >= 0 && length < chars.length; ) {
        count = reader.read(chars, length, chars.length - length);
        length += Math.max(count, 0);
      }
    }
    return new Sample(new String(chars, 0, length), length < chars.length);
  }

  /** Returns the name of the file for messages. */
  public String name() {
    return file.name();
  }

  /** Returns the text from its beginning. */
  RowReader open() throws IOException {
    return new RowReader(reader(encoding.charset().newDecoder()));
  }

  private Reader reader(CharsetDecoder decoder) throws IOException {
    InputStream content = file.content();
    content.skipNBytes(encoding.markBytes());
    return new InputStreamReader(content, decoder);
  }

  private CommandException undecodable() throws IOException {
    CharsetDecoder lenient =
        encoding
            .charset()
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .onUnmappableCharacter(CodingErrorAction.REPLACE)
            .replaceWith(INVALID);
    long line = 1;
    try (var text = new BufferedReader(reader(lenient))) {
      for (int c = text.read(), last = 0; c >= 0 && c != INVALID.charAt(0); c = text.read()) {
        line += c == '\r' || (c == '\n' && last != '\r') ? 1 : 0;
        last = c;
      }
    }
    return new CommandException(
        ("%s, line %s is not valid %s: name the file's encoding, such as --encoding windows-1252"
                + " for the CSV of Excel in Western Europe and America")
            .formatted(file.name(), line, encoding.charset().name()));
  }

  private static CommandException unreadable(InputFile file, IOException e) {
    String reason = e instanceof EOFException ? "the gzip data is truncated" : FileReason.of(e);
    return new CommandException("read " + file.name() + ": " + reason, e);
  }

  /** Reads the text, explains its errors, and limits the length of a row. */
  final class RowReader extends Reader {
    private final Reader decoded;
    private long lastLine;
    private long rowChars;

    private RowReader(Reader decoded) {
      this.decoded = decoded;
    }

    /** Notes that the row which began in a line has ended. */
    void endRow(long line) {
      lastLine = line;
      rowChars = 0;
    }

    @Override
    public int read(char[] chars, int offset, int length) throws IOException {
      if (rowChars > ROW_CHARS_MAX) {
        throw new CommandException(
            "%s: the row after line %s has more than 16 million characters; is a quote not closed?"
                .formatted(file.name(), lastLine));
      }
      try {
        int count = decoded.read(chars, offset, length);
        rowChars += count;
        return count;
      } catch (CharacterCodingException invalid) {
        throw undecodable();
      } catch (IOException e) {
        throw unreadable(file, e);
      }
    }

    @Override
    public void close() throws IOException {
      decoded.close();
    }
  }
}
