package io.defradb.backup;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes one backup to a stream, as a tar archive of the files that a {@link FolderTarget} would
 * have.
 */
public final class TarTarget implements BackupTarget {
  private static final int BLOCK = 512;
  private static final int NAME_BYTES = 100;
  private static final int MODE = 100;
  private static final int SIZE = 124;
  private static final int TIME = 136;
  private static final int CHECKSUM = 148;
  private static final int TYPE = 156;
  private static final int MAGIC = 257;
  private static final int OBJECT_BYTES_MAX = 64 << 20;

  private final OutputStream out;
  private final Instant time;
  private final List<Item> items = new ArrayList<>();

  /** Creates a target whose files have the modification time {@code time}. */
  public TarTarget(OutputStream out, Instant time) {
    this.out = out;
    this.time = time;
  }

  /**
   * Copies the objects of an archive into another target, and ignores other entries.
   *
   * @throws DefraException CORRUPT
   */
  public static void unpack(InputStream in, BackupTarget target) throws IOException {
    for (byte[] header = read(in, BLOCK); header[0] != 0; header = read(in, BLOCK)) {
      long size = octal(header, SIZE, 12);
      if (octal(header, CHECKSUM, 8) != checksum(header) || size < 0 || size > OBJECT_BYTES_MAX) {
        throw new DefraException(ErrorCode.CORRUPT, "the input is not a backup, or is damaged");
      }
      String name = text(header, 0, NAME_BYTES).replaceFirst("^\\./", "");
      byte[] content = read(in, (int) size);
      read(in, padding(content));
      if (BackupRepository.isObject(name)) {
        target.put(name, content);
      }
    }
    in.transferTo(OutputStream.nullOutputStream()); // the writer of a pipe must not fail
  }

  private static byte[] read(InputStream in, int count) throws IOException {
    byte[] bytes = in.readNBytes(count);
    if (bytes.length < count) {
      throw new DefraException(ErrorCode.CORRUPT, "the input is not a backup, or is truncated");
    }
    return bytes;
  }

  private static String text(byte[] header, int at, int length) {
    return new String(header, at, length, StandardCharsets.US_ASCII).trim();
  }

  /** Returns a number of the header, or -1 if it is malformed. */
  private static long octal(byte[] header, int at, int length) {
    String digits = text(header, at, length);
    return digits.matches("[0-7]+") ? Long.parseLong(digits, 8) : -1;
  }

  private static long checksum(byte[] header) {
    long sum = 0;
    for (int i = 0; i < BLOCK; i++) {
      sum += i >= CHECKSUM && i < TYPE ? ' ' : header[i] & 0xff;
    }
    return sum;
  }

  private static int padding(byte[] content) {
    return Math.floorMod(-content.length, BLOCK);
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    byte[] header = new byte[BLOCK];
    set(header, 0, name);
    set(header, MODE, String.join("\0", "0000600", "0000000", "0000000"));
    set(header, SIZE, "%011o".formatted(content.length));
    set(header, TIME, "%011o".formatted(time.getEpochSecond()));
    set(header, TYPE, "0");
    set(header, MAGIC, String.join("\0", "ustar", "00"));
    set(header, CHECKSUM, "%06o\0 ".formatted(checksum(header)));
    out.write(header);
    out.write(content);
    out.write(new byte[padding(content)]);
    items.add(new Item(name, content.length, time));
  }

  private static void set(byte[] header, int at, String text) {
    System.arraycopy(text.getBytes(StandardCharsets.US_ASCII), 0, header, at, text.length());
  }

  @Override
  public byte[] get(String name) throws IOException {
    throw new IOException("a stream cannot be read back");
  }

  @Override
  public List<Item> list(String folder) {
    return items.stream().filter(item -> item.name().startsWith(folder + "/")).toList();
  }

  @Override
  public boolean delete(String name) throws IOException {
    throw new IOException("nothing can be deleted from a stream");
  }

  /** Ends the archive if it has a complete backup. Otherwise tar reports it as truncated. */
  @Override
  public void close() throws IOException {
    if (!list(BackupRepository.MANIFESTS).isEmpty()) {
      out.write(new byte[2 * BLOCK]);
    }
    out.flush();
  }
}
