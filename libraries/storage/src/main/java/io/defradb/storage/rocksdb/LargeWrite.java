package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.file.FileSync;
import io.defradb.storage.BulkWrite;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.SortedChanges;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;

/**
 * Implements an atomic, crash-safe bulk write to RocksDB by ingesting SST files into several column
 * families. RocksDB adds files to one column family at a time. So a list of all files is written
 * first. From then on the write is decided: if the process is killed, the next opening of the store
 * adds the remaining files.
 *
 * <pre>
 * large/COLUMN.NUMBER   table file, until the store has taken it
 * large/decided         a line for each file, in the order of their numbers: its name
 * </pre>
 */
final class LargeWrite implements BulkWrite {
  private static final String FOLDER = "large";
  private static final String DECIDED = "decided";
  private static final long FILE_BYTES_MAX = 64L << 20;
  private static final int LOOK_EVERY_BYTES = 1 << 20;

  private final RocksDbStore store;
  private final Path directory;
  private final SpaceGuard space;
  private final List<Part> parts = new ArrayList<>();

  private record Part(String family, Path path) {
    void addTo(RocksDbInstance instance) throws RocksDBException {
      SstFile.add(instance.database(), instance.family(family), path);
    }
  }

  private LargeWrite(RocksDbStore store, Path directory, SpaceGuard space) {
    this.store = store;
    this.directory = directory;
    this.space = space;
  }

  /**
   * Begins a write.
   *
   * @param directory that of {@code store}
   */
  static LargeWrite begin(RocksDbStore store, Path directory, SpaceGuard space) {
    try {
      clear(directory);
      Files.createDirectories(directory.resolve(FOLDER));
      return new LargeWrite(store, directory, space);
    } catch (IOException e) {
      throw failed(directory, e);
    }
  }

  private static DefraException failed(Path directory, IOException cause) {
    return RocksDbErrors.translate("a large write failed", directory, cause);
  }

  @Override
  public void add(ColumnFamily columnFamily, SortedChanges changes) {
    boolean isMore = changes.next();
    while (isMore) {
      Path path = directory.resolve(FOLDER).resolve(columnFamily.name() + "." + parts.size());
      try (var options = store.optionsOf(columnFamily)) {
        var file = new SstFile(path, options);
        try {
          isMore = fill(file, changes);
        } finally {
          file.release();
        }
      } catch (RocksDBException e) {
        throw RocksDbErrors.translate(e);
      } catch (IOException e) {
        throw failed(directory, e);
      }
      parts.add(new Part(columnFamily.name(), path));
    }
  }

  /** Writes one file. Returns whether there are more changes. */
  private boolean fill(SstFile file, SortedChanges changes) throws RocksDBException {
    long bytes = 0;
    int unchecked = LOOK_EVERY_BYTES;
    boolean isMore = true;
    file.open();
    while (isMore && bytes < FILE_BYTES_MAX) {
      byte[] key = changes.key();
      byte[] value = changes.value();
      file.add(key, value);
      int length = key.length + (value == null ? 0 : value.length);
      bytes += length;
      unchecked += length;
      if (unchecked >= LOOK_EVERY_BYTES) {
        space.check(unchecked);
        unchecked = 0;
      }
      isMore = changes.next();
    }
    file.finish();
    return isMore;
  }

  @Override
  public void commit() {
    store.flush(); // the files bypass the log, so they must not depend on entries that are only
    // there
    store.change(instance -> {
      try {
        decide();
        store.whileUnreadable(instance, this::apply);
      } catch (IOException e) {
        if (isDecided(directory)) {
          store.markUnusable(); // nothing else may be written until an opening completes it
        }
        throw e;
      }
    });
  }

  /** Returns whether the store in {@code directory} must still complete a write. */
  static boolean isDecided(Path directory) {
    return Files.exists(directory.resolve(FOLDER).resolve(DECIDED));
  }

  /** Decides the write: all files will be added, by this process or by the next one. */
  void decide() throws IOException {
    Path folder = directory.resolve(FOLDER);
    List<String> names = parts.stream().map(part -> part.path.getFileName().toString()).toList();
    Path undecided = folder.resolve(DECIDED + ".part");
    Files.write(undecided, names, StandardCharsets.UTF_8);
    try (var file = FileChannel.open(undecided, StandardOpenOption.WRITE)) {
      file.force(true);
    }
    Files.move(undecided, folder.resolve(DECIDED), StandardCopyOption.ATOMIC_MOVE);
    FileSync.sync(folder);
  }

  /**
   * Adds the files. If one fails after another was added, the store becomes unusable, and its next
   * opening completes the write.
   */
  private void apply(RocksDbInstance instance) throws RocksDBException, IOException {
    for (int i = 0; i < parts.size(); i++) {
      try {
        parts.get(i).addTo(instance);
      } catch (RocksDBException e) {
        if (i == 0) {
          clear(directory);
        } else {
          store.markUnusable();
        }
        throw e;
      }
    }
    Path folder = directory.resolve(FOLDER);
    try {
      Files.deleteIfExists(folder.resolve(DECIDED));
      FileSync.sync(folder); // it must not reappear after a power failure
    } catch (IOException e) {
      store.markUnusable(); // all files were added, but the caller gets an error
      throw e;
    }
    close(); // remaining files are harmless
  }

  /** Adds only the first files, like a process that is then killed. */
  void applyFirst(int count) {
    for (Part part : parts.subList(0, count)) {
      store.change(part::addTo);
    }
  }

  @Override
  public void close() {
    if (!isDecided(directory)) {
      try {
        clear(directory);
      } catch (IOException e) {
        // The next write, or the next opening of the store, deletes the files.
      }
    }
  }

  /** Deletes the remains of a write into the store in {@code directory}. */
  static void clear(Path directory) throws IOException {
    Path folder = directory.resolve(FOLDER);
    if (!Files.exists(folder)) {
      return;
    }
    Files.deleteIfExists(folder.resolve(DECIDED)); // first: without it the files are ignored
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
    Files.delete(folder);
  }

  /**
   * Completes a write that a killed process had decided. A missing file was already added. If a
   * file was added but still exists, it is added again, which changes nothing.
   */
  static void recover(Path directory, RocksDbInstance instance)
      throws RocksDBException, IOException {
    Path folder = directory.resolve(FOLDER);
    Path decided = folder.resolve(DECIDED);
    if (Files.exists(decided)) {
      for (String name : Files.readAllLines(decided, StandardCharsets.UTF_8)) {
        String family = name.substring(0, name.lastIndexOf('.'));
        if (!instance.hasFamily(family)) {
          throw new IOException("no column family for " + name);
        }
        Path path = folder.resolve(name);
        if (Files.exists(path)) {
          new Part(family, path).addTo(instance);
        }
      }
      clear(directory);
    }
  }
}
