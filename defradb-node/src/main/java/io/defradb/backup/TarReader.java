package io.defradb.backup;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a tar archive. As a stream, it returns the content of the current entry. Its methods throw
 * a {@link DefraException} with CORRUPT if the archive is damaged or truncated.
 */
public final class TarReader extends InputStream {
  static final int BLOCK = 512;
  static final int SIZE = 124;
  static final int CHECKSUM = 148;
  static final int TYPE = 156;
  static final int MAGIC = 257;
  private static final int NAME_BYTES = 100;
  private static final int EXTENSION_BYTES_MAX = 1 << 16;
  private static final Pattern PATH = Pattern.compile("(?m)^\\d+ path=(.*)$");

  private final InputStream in;
  private long remaining;
  private int padding;

  /** The header of an entry. */
  public record Entry(String name, long size) {}

  public TarReader(InputStream in) {
    this.in = in;
  }

  /** Returns whether the first bytes of a file, read as ISO 8859-1, are those of an archive. */
  public static boolean isArchive(String head) {
    return head.startsWith("ustar", MAGIC);
  }

  /** Skips the rest of the current entry, and returns the next; {@code null} = the end. */
  public @Nullable Entry next() throws IOException {
    String longName = null;
    for (byte[] header = nextHeader(); header != null; header = nextHeader()) {
      if (header[TYPE] == 'L') { // GNU tar
        longName = new String(readNBytes(EXTENSION_BYTES_MAX), StandardCharsets.UTF_8).trim();
      } else if (header[TYPE] == 'x') { // POSIX
        Matcher path =
            PATH.matcher(new String(readNBytes(EXTENSION_BYTES_MAX), StandardCharsets.UTF_8));
        longName = path.find() ? path.group(1) : longName;
      } else {
        String name = longName == null ? text(header, 0, NAME_BYTES) : longName;
        return new Entry(name.replaceFirst("^\\./", ""), remaining);
      }
    }
    return null;
  }

  private byte @Nullable [] nextHeader() throws IOException {
    transferTo(OutputStream.nullOutputStream());
    readExactly(padding);
    byte[] header = readExactly(BLOCK);
    if (header[0] == 0) {
      return null;
    }
    remaining = octal(header, SIZE, 12);
    if (octal(header, CHECKSUM, 8) != checksum(header) || remaining < 0) {
      throw damaged();
    }
    padding = Math.floorMod(-remaining, BLOCK);
    return header;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (remaining == 0) {
      return length == 0 ? 0 : -1;
    }
    int count = in.read(bytes, offset, (int) Math.min(length, remaining));
    if (count < 0) {
      throw truncated();
    }
    remaining -= count;
    return count;
  }

  private byte[] readExactly(int count) throws IOException {
    byte[] bytes = in.readNBytes(count);
    if (bytes.length < count) {
      throw truncated();
    }
    return bytes;
  }

  static DefraException damaged() {
    return new DefraException(ErrorCode.CORRUPT, "the input is not a backup, or is damaged");
  }

  private static DefraException truncated() {
    return new DefraException(ErrorCode.CORRUPT, "the input is not a backup, or is truncated");
  }

  private static String text(byte[] header, int at, int length) {
    return new String(header, at, length, StandardCharsets.US_ASCII).trim();
  }

  /** Returns a number of the header, or -1 if it is malformed. */
  private static long octal(byte[] header, int at, int length) {
    String digits = text(header, at, length);
    return digits.matches("[0-7]+") ? Long.parseLong(digits, 8) : -1;
  }

  static long checksum(byte[] header) {
    long sum = 0;
    for (int i = 0; i < BLOCK; i++) {
      sum += i >= CHECKSUM && i < TYPE ? ' ' : header[i] & 0xff;
    }
    return sum;
  }
}
