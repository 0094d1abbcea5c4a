package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.file.FileTrees;
import io.defradb.multiformats.Sha256;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Snapshot;
import io.defradb.storage.StoreCheckpoint;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;

/**
 * A RocksDB checkpoint in a folder inside the store's directory. Its tables are hard links, so they
 * need space only after a compaction has replaced them. It has no write-ahead log: a checkpoint
 * flushes the store, and the tables alone are consistent.
 */
final class RocksDbCheckpoint implements StoreCheckpoint {
  static final String FOLDER = "checkpoints";
  private static final Pattern NEEDED = Pattern.compile("CURRENT|MANIFEST-\\d+|\\d+\\.sst");
  private static final long MIB = 1 << 20;
  private static final RocksDbSettings SETTINGS = new RocksDbSettings(8 * MIB, 8 * MIB, 0, null);

  /** A table ends with its properties, which name the run that wrote it and its number there. */
  private static final int TAIL_BYTES = 16 << 10;

  private final Path parent;
  private final Path folder;
  private final List<ColumnFamily> columns;
  private final List<Part> parts = new ArrayList<>();

  /** Makes a scrub wait, because the links keep deleted entries on the disk. */
  private final Snapshot pin;

  private RocksDbCheckpoint(Path parent, List<ColumnFamily> columns, Snapshot pin) {
    this.parent = parent;
    this.folder = parent.resolve("store");
    this.columns = columns;
    this.pin = pin;
  }

  static RocksDbCheckpoint create(RocksDbStore store, RocksDbOpener opener) {
    Path directory = opener.directory();
    try {
      Path all = Files.createDirectories(directory.resolve(FOLDER));
      var checkpoint =
          new RocksDbCheckpoint(
              Files.createTempDirectory(all, ""), opener.columns(), store.snapshot());
      try {
        store.betweenLargeWrites(checkpoint::link);
        checkpoint.listParts();
        return checkpoint;
      } catch (IOException | RuntimeException | Error e) {
        checkpoint.close();
        throw e;
      }
    } catch (IOException e) {
      throw RocksDbErrors.translate("cannot create a checkpoint", directory, e);
    }
  }

  /** Deletes the checkpoints that a killed process has left in {@code directory}. */
  static void clear(Path directory) throws IOException {
    FileTrees.delete(directory.resolve(FOLDER));
  }

  private void link(RocksDbInstance instance) {
    try (Checkpoint checkpoint = Checkpoint.create(instance.database())) {
      checkpoint.createCheckpoint(folder.toString());
    } catch (RocksDBException e) {
      throw RocksDbErrors.translate(e); // the store itself has not failed
    }
  }

  private void listParts() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.sorted().toList()) {
        String name = file.getFileName().toString();
        if (NEEDED.matcher(name).matches()) {
          long size = Files.size(file);
          parts.add(new Part(file, size, name.endsWith(".sst") ? id(file, size) : ""));
        } else {
          Files.delete(file);
        }
      }
    }
  }

  private static String id(Path table, long size) throws IOException {
    try (InputStream in = Files.newInputStream(table)) {
      in.skipNBytes(Math.max(0, size - TAIL_BYTES));
      return HexFormat.of().formatHex(Sha256.hash(in.readAllBytes()), 0, 16) + "-" + size;
    }
  }

  @Override
  public List<Part> parts() {
    return List.copyOf(parts);
  }

  @Override
  public void requireIntact(String name) {
    if (name.endsWith(".sst")) { // opening the copy checks the other files
      new TableFile(folder.resolve(name))
          .check()
          .ifPresent(damage -> {
            throw new DefraException(
                ErrorCode.CORRUPT,
                "the store is damaged: run `defradb repair` before a backup",
                "Detail",
                damage);
          });
    }
  }

  @Override
  public <T> T read(Function<Snapshot, T> reader) {
    var opener = new RocksDbOpener(folder, columns, SETTINGS, new StoreFailures());
    try (RocksDbInstance instance = opener.openReadOnly(WALRecoveryMode.PointInTimeRecovery);
        Snapshot snapshot = instance.snapshot()) {
      return reader.apply(snapshot);
    }
  }

  @Override
  public void close() {
    try (pin) {
      FileTrees.delete(parent);
    } catch (IOException e) {
      // The next opening of the store deletes it.
    }
  }
}
