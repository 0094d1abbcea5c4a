package io.defradb.backup;

import static io.defradb.backup.TarReader.BLOCK;
import static io.defradb.backup.TarReader.CHECKSUM;
import static io.defradb.backup.TarReader.MAGIC;
import static io.defradb.backup.TarReader.SIZE;
import static io.defradb.backup.TarReader.TYPE;

import io.defradb.error.DefraException;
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
  private static final int MODE = 100;
  private static final int TIME = 136;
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
    var tar = new TarReader(in);
    for (TarReader.Entry entry = tar.next(); entry != null; entry = tar.next()) {
      if (entry.size() > OBJECT_BYTES_MAX) {
        throw TarReader.damaged();
      }
      if (BackupRepository.isObject(entry.name())) {
        target.put(entry.name(), tar.readAllBytes());
      }
    }
    in.transferTo(OutputStream.nullOutputStream()); // the writer of a pipe must not fail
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
    set(header, CHECKSUM, "%06o\0 ".formatted(TarReader.checksum(header)));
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
