package io.defradb.backup;

import io.defradb.error.DefraException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Writes one backup to a stream, as a tar archive of the files that a {@link FolderTarget} would
 * have.
 */
public final class TarTarget implements BackupTarget {
  private static final int OWNER_ONLY = 0600;
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int OBJECT_BYTES_MAX = 64 << 20;

  private final OutputStream out;
  private final TarArchiveOutputStream tar;
  private final Instant time;
  private final List<Item> items = new ArrayList<>();

  /** Creates a target whose files have the modification time {@code time}. */
  public TarTarget(OutputStream out, Instant time) {
    this.out = new BufferedOutputStream(out, BUFFER_BYTES);
    this.tar = new TarArchiveOutputStream(this.out, StandardCharsets.UTF_8.name());
    tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
    this.time = time;
  }

  /**
   * Copies the objects of an archive into another target, and ignores other entries.
   *
   * @throws DefraException CORRUPT
   */
  public static void unpack(InputStream in, BackupTarget target) throws IOException {
    var tar = new TarReader(in);
    for (String name = tar.nextName(); name != null; name = tar.nextName()) {
      if (tar.getCurrentEntry().getRealSize() > OBJECT_BYTES_MAX) {
        throw TarReader.corrupt("damaged");
      }
      if (BackupRepository.isObject(name)) {
        target.put(name, tar.readAllBytes());
      }
    }
    in.transferTo(OutputStream.nullOutputStream()); // the writer of a pipe must not fail
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    var entry = new TarArchiveEntry(name);
    entry.setMode(OWNER_ONLY);
    entry.setSize(content.length);
    entry.setModTime(time.toEpochMilli());
    tar.putArchiveEntry(entry);
    tar.write(content);
    tar.closeArchiveEntry();
    out.flush();
    items.add(new Item(name, content.length, time));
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
      tar.finish();
      out.flush();
    }
  }
}
