package io.defradb.db.backup;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Writes and reads the history file that a JSON export carries, as a list of Base64 strings. See
 * docs/formats/history.md.
 */
final class JsonHistory {
  /** A key of the export. No collection can have this name. */
  static final String KEY = "@history";

  /** The key of the list, inside {@link #KEY}. */
  static final String CAR = "car";

  private static final int PART_BYTES = 48 << 10;

  private JsonHistory() {}

  /** Writes the strings of the list. Closing it writes the last one, and leaves its target open. */
  static final class Writer extends OutputStream {
    private final OutputStream out;
    private final byte[] separator;
    private final ByteBuffer part = ByteBuffer.allocate(PART_BYTES);

    Writer(OutputStream out, String separator) {
      this.out = out;
      this.separator = separator.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void write(int octet) throws IOException {
      write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
      for (int done = 0; done < count; ) {
        if (!part.hasRemaining()) {
          writePart();
          out.write(separator);
        }
        int length = Math.min(count - done, part.remaining());
        part.put(bytes, from + done, length);
        done += length;
      }
    }

    private void writePart() throws IOException {
      ByteBuffer text = Base64.getEncoder().encode(part.flip());
      out.write('"');
      out.write(text.array(), 0, text.limit());
      out.write('"');
      part.clear();
    }

    @Override
    public void close() throws IOException {
      writePart();
    }
  }

  /** Returns whether a file has the key. The import of its values reports invalid JSON. */
  static boolean isIn(BackupSource file) throws IOException {
    try (InputStream in = file.open();
        JsonParser json = BackupReader.MAPPER.createParser(in)) {
      json.nextToken();
      return enter(json, KEY);
    } catch (JacksonException invalid) {
      return false;
    }
  }

  /** Moves from the start of an object to the value of a key. Returns false if there is none. */
  private static boolean enter(JsonParser json, String key) throws IOException {
    if (json.currentToken() == JsonToken.START_OBJECT) {
      for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
        json.nextToken();
        if (name.equals(key)) {
          return true;
        }
        json.skipChildren();
      }
    }
    return false;
  }

  /** Reads the history file of an export. Throws INVALID_ARGUMENT if its strings are damaged. */
  static final class Reader extends InputStream {
    private final JsonParser json;
    private ByteBuffer part = ByteBuffer.allocate(0);

    /** Creates a reader, which closes {@code export}. */
    Reader(InputStream export) throws IOException {
      this.json = BackupReader.MAPPER.createParser(export);
    }

    @Override
    public int read() throws IOException {
      return fill() ? part.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] bytes, int from, int count) throws IOException {
      if (count > 0 && !fill()) {
        return -1;
      }
      int length = Math.min(count, part.remaining());
      part.get(bytes, from, length);
      return length;
    }

    /** Returns false at the end of the list. */
    private boolean fill() throws IOException {
      try {
        if (!json.hasCurrentToken()) {
          json.nextToken();
          if (!enter(json, KEY) || !enter(json, CAR) || !json.isExpectedStartArrayToken()) {
            throw CarReader.corrupt(KEY + " lacks its commits");
          }
        }
        while (!part.hasRemaining()
            && json.currentToken() != JsonToken.END_ARRAY
            && json.nextToken() != JsonToken.END_ARRAY) {
          part = ByteBuffer.wrap(json.getBinaryValue());
        }
        return part.hasRemaining();
      } catch (JacksonException damaged) {
        throw CarReader.corrupt(KEY + " is truncated or damaged");
      }
    }

    @Override
    public void close() throws IOException {
      json.close();
    }
  }
}
