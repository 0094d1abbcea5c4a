package io.defradb.storage;

/**
 * An atomic write of any size to the key-value store, which is applied completely or not at all.
 * Added changes are read immediately and need not fit in memory. Not thread-safe.
 */
public interface BulkWrite extends AutoCloseable {
  /** Adds changes of a column family, which override those added before. The caller closes them. */
  void add(ColumnFamily columnFamily, SortedChanges changes);

  /**
   * Applies all changes; they become visible at once. When it returns, they and all earlier writes
   * survive a power failure.
   *
   * @throws io.defradb.error.DefraException STORAGE_FULL, STORAGE_FAILED: nothing was applied
   */
  void commit();

  /** Discards uncommitted changes. */
  @Override
  void close();
}
