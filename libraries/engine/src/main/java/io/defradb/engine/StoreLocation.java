package io.defradb.engine;

import io.defradb.db.feed.FeedState;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.upgrade.StoreFormat;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.BootId;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.memory.MemoryStore;
import io.defradb.storage.rocksdb.FormatFile;
import io.defradb.storage.rocksdb.LossPolicy;
import io.defradb.storage.rocksdb.RocksDbSettings;
import io.defradb.storage.rocksdb.RocksDbStore;
import io.defradb.storage.rocksdb.StoreFolder;
import io.defradb.storage.sealed.SealedStore;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Specifies where the database's key-value store is, in a folder on disk or in memory, and opens
 * it. A store in memory is never encrypted.
 *
 * @param directory {@code null} = in memory
 * @param nativeDirectory where the native library is unpacked once; {@code null} = at every start
 * @param cacheBytes the native memory of the store
 */
public record StoreLocation(
    @Nullable Path directory, @Nullable Path nativeDirectory, long cacheBytes) {
  public static final long CACHE_BYTES_MIN = RocksDbSettings.DEFAULT.cacheBytes();
  public static final StoreLocation MEMORY = new StoreLocation(null, null);

  /** The column families of all components, without that of the encryption. */
  public static final List<ColumnFamily> COLUMNS =
      Stream.concat(ColumnFamilies.ALL.stream(), Stream.of(FeedState.COLUMN)).toList();

  /** Throws INVALID_CONFIG if the cache could not even hold the memtables. */
  public StoreLocation(@Nullable Path directory, @Nullable Path nativeDirectory, long cacheBytes) {
    if (cacheBytes < CACHE_BYTES_MIN) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "the cache of the store must have at least 64MiB",
          "Bytes",
          cacheBytes);
    }
    this.directory = directory;
    this.nativeDirectory = nativeDirectory;
    this.cacheBytes = cacheBytes;
  }

  /** Specifies a store with the smallest cache. */
  public StoreLocation(@Nullable Path directory, @Nullable Path nativeDirectory) {
    this(directory, nativeDirectory, CACHE_BYTES_MIN);
  }

  /**
   * Checks the folder and changes nothing.
   *
   * @throws io.defradb.error.DefraException FOREIGN_STORE, NEWER_STORE, CORRUPT: the folder must
   *     not be opened
   */
  public void requireUsable() {
    if (directory != null) {
      StoreFolder.requireUsable(directory);
      StoreFormat.CURRENT.requireReadable(FormatFile.read(directory));
    }
  }

  /**
   * Opens the files, which needs no key. {@link #unseal} must follow.
   *
   * @throws io.defradb.error.DefraException STORAGE_LOCKED, STORAGE_FAILED; CORRUPT, also if
   *     acknowledged writes are missing
   */
  public KeyValueStore openFiles() {
    return openFiles(false);
  }

  /**
   * Opens the files like {@link #openFiles()}.
   *
   * @param isLossAccepted whether a store that has lost acknowledged writes is opened with the
   *     earlier ones; it then gets a new change feed
   */
  public KeyValueStore openFiles(boolean isLossAccepted) {
    if (directory == null) {
      return new MemoryStore();
    }
    return RocksDbStore.open(
        directory,
        allColumns(),
        settings(),
        new LossPolicy(BootId.read(), isLossAccepted, FeedState.renewal()));
  }

  /**
   * Decrypts the store and upgrades it to the current format. Closes {@code files} if the key is
   * wrong.
   *
   * @param encryptionKey {@code null} = the store is not encrypted
   * @throws io.defradb.error.DefraException ENCRYPTION_KEY_MISMATCH
   */
  public KeyValueStore unseal(
      KeyValueStore files, @Nullable Bytes encryptionKey, SecureRandom random) {
    Path folder = directory;
    if (folder == null) {
      return files;
    }
    try {
      KeyValueStore unsealed =
          encryptionKey == null
              ? SealedStore.openPlain(files)
              : SealedStore.open(files, encryptionKey, random);
      StoreFormat.CURRENT.upgrade(unsealed, version -> FormatFile.write(folder, version));
      return unsealed;
    } catch (RuntimeException failure) {
      files.close();
      throw failure;
    }
  }

  static List<ColumnFamily> allColumns() {
    var columns = new ArrayList<>(COLUMNS);
    columns.add(SealedStore.COLUMN);
    return columns;
  }

  RocksDbSettings settings() {
    return RocksDbSettings.DEFAULT.withNativeDirectory(nativeDirectory).withCacheBytes(cacheBytes);
  }
}
