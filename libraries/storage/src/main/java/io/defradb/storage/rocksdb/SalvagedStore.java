package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyGaps;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.storage.StoreFile;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.rocksdb.AcknowledgedWrites.Mark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WALRecoveryMode;

/**
 * Reads what is left of a stopped store, however damaged, and changes no file. The caller holds
 * {@link StoreFolder#whileLocked}. A read returns the current value of a key or fails; only {@link
 * #scanTables} can return an outdated value. For one thread.
 */
public final class SalvagedStore implements KeyValueStore {
  private final Path directory;
  private final List<String> damage = new ArrayList<>();
  private @Nullable RocksDbInstance instance;
  private boolean hasLostWrites;

  /** Opens a store. Throws only for errors that are not damage, such as a missing permission. */
  public SalvagedStore(
      Path directory, List<ColumnFamily> columns, RocksDbSettings settings, String bootId) {
    this.directory = directory;
    NativeLibrary.load(settings.nativeDirectory());
    var opener = new RocksDbOpener(directory, columns, settings, StoreFailures.unlogged());
    RocksDbInstance opened =
        attempt(() -> opener.openReadOnly(WALRecoveryMode.PointInTimeRecovery));
    instance = opened == null ? attempt(opener::openDamaged) : opened;
    RocksDbInstance reader = instance;
    if (reader != null
        && !columns.stream()
            .allMatch(column ->
                reader.hasFamily(column.name())
                    || column.access() == ColumnFamily.Access.DERIVED)) {
      damage.add("the manifest lacks a column family");
      close();
    }
    hasLostWrites = lacksWrites(bootId);
  }

  private @Nullable RocksDbInstance attempt(Supplier<RocksDbInstance> open) {
    try {
      return open.get();
    } catch (DefraException failure) {
      if (!KeyGaps.isDamage(failure)
          && failure.getCause() instanceof RocksDBException cause
          && RocksDbErrors.isIoError(cause)) {
        throw failure;
      }
      if (damage.isEmpty()) {
        damage.add(failure.getMessage());
      }
      return null;
    }
  }

  private boolean lacksWrites(String bootId) {
    try {
      Mark mark = AcknowledgedWrites.read(directory);
      boolean isLost =
          instance != null && mark != null && instance.sequence() < mark.required(bootId);
      if (isLost) {
        damage.add("acknowledged writes are missing: a file *.log or the manifest is damaged");
      }
      return isLost || instance == null || LargeWrite.isDecided(directory);
    } catch (IOException e) {
      throw RocksDbErrors.translate("cannot open store", directory, e);
    }
  }

  /** Returns the damage that keeps a node from starting. */
  public List<String> damage() {
    return List.copyOf(damage);
  }

  /**
   * Returns whether the manifest could be read, without which only {@link #scanTables} reads
   * entries.
   */
  public boolean isOpen() {
    return instance != null;
  }

  /** Returns whether the latest writes may be missing. */
  public boolean hasLostWrites() {
    return hasLostWrites;
  }

  /**
   * Passes the readable entries of a column family to a visitor, and returns the unreadable ranges.
   */
  public List<KeyRange> scan(ColumnFamily column, BiConsumer<byte[], byte[]> visitor) {
    if (instance == null) {
      return List.of(KeyRange.ALL);
    }
    try (Snapshot snapshot = snapshot()) {
      return KeyGaps.scan(range -> snapshot.cursor(column, range, false), KeyRange.ALL, visitor);
    }
  }

  /**
   * Passes the entries of a range in each table file to a visitor. They include deleted and
   * overwritten entries, in no particular order.
   */
  public void scanTables(ColumnFamily column, KeyRange range, BiConsumer<byte[], byte[]> visitor) {
    StoreFolder.tables(directory)
        .forEach(table -> new TableFile(table).scan(column, range, visitor));
  }

  /** Returns whether all table files in the folder are intact. */
  public boolean areTablesIntact() {
    return StoreFolder.tables(directory).stream()
        .allMatch(table -> new TableFile(table).check().isEmpty());
  }

  @Override
  public List<StoreFile> files() {
    RocksDbInstance reader = instance;
    return reader == null ? List.of() : LiveFile.all(directory, reader::tables);
  }

  @Override
  public Snapshot snapshot() {
    if (instance == null) {
      throw new DefraException(ErrorCode.CORRUPT, "the store cannot be opened");
    }
    return instance.snapshot();
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    throw new DefraException(ErrorCode.READ_ONLY_TXN, "the store is open for reading only");
  }

  /** Discards the batch, because no write follows it. */
  @Override
  public void writeBeforeOthers(WriteBatch batch) {}

  @Override
  public long sizeBytes() {
    return StoreFolder.tables(directory).stream().mapToLong(table -> table.toFile().length()).sum();
  }

  /** Closes the store. {@link #scanTables} still works. */
  @Override
  public void close() {
    if (instance != null) {
      instance.close();
      instance.awaitFreed();
      instance = null;
    }
  }
}
