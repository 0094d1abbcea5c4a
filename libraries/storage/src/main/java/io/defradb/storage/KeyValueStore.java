package io.defradb.storage;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The database's storage engine interface: an ordered key-value store with column families,
 * snapshots and atomic write batches. Keys are compared as unsigned bytes. Keys and values must not
 * be modified after they were passed to the store or returned by it. Thread-safe.
 */
public interface KeyValueStore extends AutoCloseable {
  /**
   * The message of a write that fails because the disk is full. Peers recognize the cause by it.
   */
  String FULL_DISK = "no space left on device";

  /** The failures that a write survives when it returns. */
  enum Durability {
    /**
     * A crash of the process. The write counts as acknowledged only from the next sync on, so its
     * earlier loss is not {@linkplain #hasLostWrites reported}.
     */
    DEFERRED,
    /** A crash of the process. */
    OS,
    /** A power failure, too. */
    SYNC
  }

  /** Returns a consistent view of all column families. It is cheap; close it. */
  Snapshot snapshot();

  /**
   * Applies the whole batch or nothing; all changes become visible at once.
   *
   * @throws DefraException STORAGE_FULL, STORAGE_FAILED: nothing was applied
   */
  void write(WriteBatch batch, Durability durability);

  /**
   * Makes all writes that a snapshot can see survive a power failure. Writers do not wait for it,
   * concurrent callers share one sync, and it costs nothing if {@link #isSynced}.
   *
   * @throws DefraException STORAGE_FULL, STORAGE_FAILED: {@link #failure} then reports it, too
   */
  default void sync() {}

  /** Returns whether {@link #sync} has nothing to do. It does not block. */
  default boolean isSynced() {
    return true;
  }

  /**
   * Writes a small batch that describes this run of the program, with sync. A store that cannot
   * write at present, such as one on a full disk, returns normally and applies the batch before its
   * next write. So a program can start and read on such a store.
   */
  default void writeBeforeOthers(WriteBatch batch) {
    write(batch, Durability.SYNC);
  }

  /** Begins a write of any size. Only one at a time. */
  default BulkWrite beginBulk() {
    return new BatchedBulk(this);
  }

  /** Returns whether {@link #openScratch} is supported. Stores in memory do not need it. */
  default boolean hasScratch() {
    return false;
  }

  /**
   * Opens an empty temporary store with the same column families, for data that does not fit in
   * memory. Its content is lost when it is closed; close it before this one.
   */
  default KeyValueStore openScratch() {
    throw new UnsupportedOperationException("there is no scratch store");
  }

  /**
   * Copies the store's files with all acknowledged writes. Other calls continue meanwhile. Close
   * the result before the store.
   *
   * @throws DefraException UNSUPPORTED if there are no files; STORAGE_FULL, STORAGE_FAILED
   */
  default StoreCheckpoint checkpoint() {
    throw new DefraException(
        ErrorCode.UNSUPPORTED, "a store in memory has no files to back up: use backup export");
  }

  /**
   * Flushes the store, which frees memory and duplicate data in the log. Call it while the store is
   * idle; concurrent writes are safe.
   */
  default void flush() {}

  /**
   * Returns why the store does not work fully, or nothing if it does: STORAGE_FULL and
   * STORAGE_FAILED can end, CORRUPT remains.
   */
  default Optional<DefraException> failure() {
    return Optional.empty();
  }

  /**
   * Looks for failures of background work, and resumes writing if the cause of a failure has ended.
   * Call it about once per second.
   */
  default void recover() {}

  /**
   * Returns whether an opening has found acknowledged writes missing, since the last call of {@link
   * #forgetLostWrites}.
   */
  default boolean hasLostWrites() {
    return false;
  }

  /** Ends the report of {@link #hasLostWrites}, also for later openings. */
  default void forgetLostWrites() {}

  /** Returns whether the entries outlive the process. */
  default boolean isPersistent() {
    return true;
  }

  /**
   * Rewrites the files of some ranges without the deleted entries that no snapshot needs. Other
   * calls continue meanwhile.
   *
   * @return false if an older snapshot was open, so that deleted entries may remain
   * @throws java.util.concurrent.CancellationException after {@link #cancelCompactions}
   */
  default boolean compact(List<ColumnRange> ranges) {
    return true;
  }

  /**
   * Compacts the store so that no file contains a key or value that was deleted before this call.
   *
   * @throws DefraException BUSY if an older snapshot stays open
   */
  default void scrub() {}

  /** Does what {@link #scrub()} does, for the entries of some column families. */
  default void scrub(List<ColumnFamily> columns) {}

  /** Returns a folder in which a repair has left the former files, which no scrub changes. */
  default Optional<Path> damagedCopy() {
    return Optional.empty();
  }

  /** Ends running and later calls of {@link #compact} and {@link #scrub}. */
  default void cancelCompactions() {}

  /** Lists the files that have the flushed entries. */
  default List<StoreFile> files() {
    return List.of();
  }

  /** Returns the approximate size in bytes: on disk, or in memory if there is no disk. */
  long sizeBytes();

  @Override
  void close();
}
