package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A temporary RocksDB instance that holds the writes of a transaction that is too large for memory.
 * It has its own folder inside the main store's directory. It is deleted when it is closed. It has
 * no write-ahead log, because nothing in it is needed after a crash.
 */
final class ScratchStore implements KeyValueStore {
  private static final String FOLDER = "scratch";
  private static final long MIB = 1 << 20;
  private static final long CACHE_BYTES = 8 * MIB;
  private static final long MEMTABLE_BYTES = 32 * MIB;

  private final Path folder;
  private final RocksDbStore store;

  private ScratchStore(Path folder, RocksDbStore store) {
    this.folder = folder;
    this.store = store;
  }

  /** Opens an empty scratch store for the store in {@code directory}. */
  static ScratchStore open(Path directory, List<ColumnFamily> columns, RocksDbSettings settings) {
    try {
      Files.createDirectories(directory.resolve(FOLDER));
      Path folder = Files.createTempDirectory(directory.resolve(FOLDER), "");
      var own =
          new RocksDbSettings(
              CACHE_BYTES, MEMTABLE_BYTES, settings.reserveBytes(), settings.nativeDirectory());
      return new ScratchStore(folder, RocksDbStore.open(folder, columns, own));
    } catch (IOException e) {
      throw new DefraException(ErrorCode.STORAGE_FAILED, "cannot open a scratch store", e);
    }
  }

  /** Deletes scratch stores that a killed process has left in {@code directory}. */
  static void clear(Path directory) throws IOException {
    delete(directory.resolve(FOLDER));
  }

  private static void delete(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return;
    }
    Files.walkFileTree(
        folder,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure)
              throws IOException {
            Files.delete(visited);
            return FileVisitResult.CONTINUE;
          }
        });
  }

  @Override
  public Snapshot snapshot() {
    return store.snapshot();
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    store.writeUnlogged(batch);
  }

  @Override
  public long sizeBytes() {
    return store.sizeBytes();
  }

  @Override
  public void close() {
    store.discard();
    try {
      delete(folder);
    } catch (IOException e) {
      // The next opening of the store deletes it.
    }
  }
}
