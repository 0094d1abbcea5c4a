package io.defradb.storage.rocksdb;

import io.defradb.file.OpenFileLimits;
import io.defradb.storage.ColumnFamily;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBufferManager;

/**
 * Creates and owns the native RocksDB options for the database and its column families, including
 * the block cache and the memtable budget. All column families share one cache and one memtable
 * budget, whose sum limits the native memory of a store. Opening reads only what it needs. Holds
 * native objects: close it after the database.
 */
final class RocksDbOptions implements AutoCloseable {
  private static final int KIB = 1024;
  private static final long MIB = 1024 * 1024;
  private static final double BLOOM_BITS_PER_KEY = 14;
  private static final int LEVEL0_FILES_MAX = 36;

  private static final long PENDING_COMPACTION_BYTES_MAX = 256 * 1024 * MIB;

  /** Fraction of a memtable that its filter uses, also while empty: eight bits for 100 bytes. */
  private static final double MEMTABLE_FILTER_RATIO = 0.01;

  /** Options without a setter. */
  private static final Properties MORE_OPTIONS = new Properties();

  static {
    // The delay is in seconds. RocksDB rewrites a file on the last level as soon as there is no
    // older snapshot, only to save a few bytes per key. For a log, that would rewrite everything.
    MORE_OPTIONS.setProperty("bottommost_file_compaction_delay", "86400");
    MORE_OPTIONS.setProperty("memtable_whole_key_filtering", "true"); // if there is a filter
  }

  private final List<AutoCloseable> owned = new ArrayList<>();
  private final RocksDbSettings settings;
  private final Cache cache;
  private final BloomFilter bloom;

  RocksDbOptions(RocksDbSettings settings) {
    this.settings = settings;
    this.cache = own(new LRUCache(settings.cacheBytes(), 2));
    this.bloom = own(new BloomFilter(BLOOM_BITS_PER_KEY));
  }

  /**
   * Returns the options of the database.
   *
   * @param areLogsChained whether each log describes the one before it, so that a gap is found
   */
  DBOptions database(WALRecoveryMode recovery, boolean areLogsChained) {
    var more = new Properties();
    more.setProperty("track_and_verify_wals", String.valueOf(areLogsChained));
    var memtables = own(new WriteBufferManager(settings.memtableBytes(), cache));
    return own(
        DBOptions.getDBOptionsFromProps(more)
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            .setWriteBufferManager(memtables)
            .setAtomicFlush(true) // the tables are consistent without the write-ahead log
            .setMaxTotalWalSize(settings.memtableBytes() * 3 / 4) // read again after a crash
            .setAvoidFlushDuringRecovery(true) // entries about runs need not be written at once
            .setAvoidFlushDuringShutdown(true) // only scratch stores bypass the log
            .setMaxBackgroundJobs(
                3) // one is for flushes, so that a large merge does not hold them up
            .setMaxOpenFiles(OpenFileLimits.ofProcess().tables())
            .setMaxFileOpeningThreads(1)
            .setSkipStatsUpdateOnDbOpen(true)
            .setStatsDumpPeriodSec(0)
            .setStatsPersistPeriodSec(0)
            .setAllowFAllocate(false) // a stop would have to free what each log has reserved
            .setBytesPerSync(MIB)
            .setWalRecoveryMode(recovery)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setMaxManifestFileSize(ManualCompaction.MANIFEST_BYTES)
            .setKeepLogFileNum(2)
            .setMaxLogFileSize(MIB));
  }

  /**
   * Returns the options of a column family.
   *
   * @param isSealed whether an encrypted store encrypts the values: then they are not compressed,
   *     which takes more space in an unencrypted store
   */
  ColumnFamilyOptions column(ColumnFamily.Access access, boolean isSealed) {
    var table =
        new BlockBasedTableConfig()
            .setBlockCache(cache)
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            .setPinTopLevelIndexAndFilter(true)
            .setFormatVersion(5);
    var options =
        ColumnFamilyOptions.getColumnFamilyOptionsFromProps(MORE_OPTIONS)
            .setWriteBufferSize(writeBufferBytes())
            .setMaxWriteBufferNumber(3)
            .setArenaBlockSize(128 * KIB) // minimum memory of a hardly used column family
            // Writers wait in RocksDbStore, which does not support slowing them down.
            .setLevel0SlowdownWritesTrigger(LEVEL0_FILES_MAX)
            .setLevel0StopWritesTrigger(LEVEL0_FILES_MAX)
            .setSoftPendingCompactionBytesLimit(PENDING_COMPACTION_BYTES_MAX)
            .setHardPendingCompactionBytesLimit(PENDING_COMPACTION_BYTES_MAX)
            .setLevelCompactionDynamicLevelBytes(true)
            .setTargetFileSizeBase(32 * MIB)
            .setMaxBytesForLevelBase(128 * MIB);
    switch (access) {
      case POINT, DERIVED, RETIRED, RUNS -> {
        if (access != ColumnFamily.Access.DERIVED) {
          table.setFilterPolicy(bloom).setPartitionFilters(true);
        }
        table
            .setBlockSize(4 * KIB)
            .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash)
            .setIndexType(IndexType.kTwoLevelIndexSearch);
        options
            .setCompressionType(CompressionType.NO_COMPRESSION)
            .setLevel0FileNumCompactionTrigger(12); // filters make many files cheap to search
        options.setDisableAutoCompactions(access == ColumnFamily.Access.RETIRED);
      }
      case SCAN -> {
        // An index leads to scattered documents, and each look-up loads a whole block.
        table.setFilterPolicy(bloom).setBlockSize(4 * KIB);
        options
            .setCompressionType(
                isSealed ? CompressionType.NO_COMPRESSION : CompressionType.LZ4_COMPRESSION)
            .setLevel0FileNumCompactionTrigger(8)
            .setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_RATIO); // new documents are looked up
      }
      case LOG -> {
        // Keys only grow, so no key is in two files, and filters are useless.
        table.setBlockSize(16 * KIB);
        options.setCompressionType(CompressionType.NO_COMPRESSION);
      }
    }
    return own(options.setTableFormatConfig(table));
  }

  private long writeBufferBytes() {
    return settings.memtableBytes() * 3 / 8;
  }

  /** Returns the memory of the filters of the active memtables, which never reaches the disk. */
  long memtableFilterBytes(List<ColumnFamily> columns) {
    long filtered = columns.stream().filter(it -> it.access() == ColumnFamily.Access.SCAN).count();
    return filtered * (long) (writeBufferBytes() * MEMTABLE_FILTER_RATIO);
  }

  <T extends AutoCloseable> T own(T closeable) {
    owned.add(closeable);
    return closeable;
  }

  /** Closes the objects in reverse order of creation. */
  @Override
  public void close() {
    for (AutoCloseable object : owned.reversed()) {
      try {
        object.close();
      } catch (Exception e) {
        throw new IllegalStateException("native objects close without exceptions", e);
      }
    }
    owned.clear();
  }
}
