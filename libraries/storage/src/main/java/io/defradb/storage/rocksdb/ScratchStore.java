package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.file.FileTrees;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.RocksDBException;

/**
 * A temporary RocksDB instance that holds the writes of a transaction that is too large for memory.
 * It has its own folder inside the main store's directory. It is deleted when it is closed. It has
 * no write-ahead log, because nothing in it is needed after a crash.
 */
final class ScratchStore implements KeyValueStore {
  static final String FOLDER = "scratch";
  private static final long MIB = 1 << 20;
  private static final RocksDbSettings SETTINGS = new RocksDbSettings(8 * MIB, 32 * MIB, 0, null);

  private final Path folder;
  private final RocksDbInstance instance;
  private final SpaceGuard space;

  private ScratchStore(Path folder, RocksDbInstance instance, SpaceGuard space) {
    this.folder = folder;
    this.instance = instance;
    this.space = space;
  }

  /** Opens an empty scratch store for the store in {@code directory}. */
  static ScratchStore open(Path directory, List<ColumnFamily> columns, SpaceGuard space) {
    space.check(0);
    try {
      Files.createDirectories(directory.resolve(FOLDER));
      Path folder = Files.createTempDirectory(directory.resolve(FOLDER), "");
      var opener = new RocksDbOpener(folder, columns, SETTINGS, new StoreFailures());
      try {
        return new ScratchStore(folder, opener.openWritable(), space);
      } catch (DefraException e) {
        FileTrees.delete(folder);
        throw e;
      }
    } catch (IOException e) {
      throw RocksDbErrors.translate("cannot open a scratch store", directory, e);
    }
  }

  /** Deletes scratch stores that a killed process has left in {@code directory}. */
  static void clear(Path directory) throws IOException {
    FileTrees.delete(directory.resolve(FOLDER));
  }

  @Override
  public Snapshot snapshot() {
    return instance.snapshot();
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    byte[] encoded = instance.encode(batch);
    space.check(encoded.length);
    try {
      instance.writeUnlogged(encoded);
    } catch (RocksDBException e) {
      throw RocksDbErrors.translate(e);
    }
  }

  @Override
  public long sizeBytes() {
    return instance.sizeBytes();
  }

  @Override
  public void close() {
    instance.close();
    instance.awaitFreed();
    try {
      FileTrees.delete(folder);
    } catch (IOException e) {
      // The next opening of the store deletes it.
    }
  }
}
