package io.defradb.storage.rocksdb;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the RocksDB store: cache size, memtable size, minimum free disk space and the
 * location of the native library.
 *
 * @param cacheBytes native memory for blocks, indexes and filters, and for the memtables, which
 *     displace these
 * @param memtableBytes memory for writes that are not in a table file yet, of all column families
 * @param reserveBytes minimum free disk space: writes are rejected below it, so that RocksDB can
 *     always complete its work
 * @param nativeDirectory where the native library is stored permanently; {@code null}: in a
 *     temporary file at every start, which takes about 0.1 s
 */
public record RocksDbSettings(
    long cacheBytes, long memtableBytes, long reserveBytes, @Nullable Path nativeDirectory) {
  private static final long MIB = 1024 * 1024;

  /** Uses about 150 MB of native memory under load. */
  public static final RocksDbSettings DEFAULT =
      new RocksDbSettings(64 * MIB, 64 * MIB, 64 * MIB, null);

  public RocksDbSettings withNativeDirectory(@Nullable Path directory) {
    return new RocksDbSettings(cacheBytes, memtableBytes, reserveBytes, directory);
  }

  public RocksDbSettings withCacheBytes(long bytes) {
    return new RocksDbSettings(bytes, memtableBytes, reserveBytes, nativeDirectory);
  }
}
