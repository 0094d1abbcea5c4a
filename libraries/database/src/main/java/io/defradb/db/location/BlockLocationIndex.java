package io.defradb.db.location;

import io.defradb.db.keys.BlockLocation;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.CommitPack;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogReader;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Cid;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.storage.SortedChanges;
import io.defradb.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An index from the CID of a block to the change log entry that stores it, with recent locations in
 * memory and older ones on disk. A new document has seven blocks with random keys, the slowest case
 * for a sorted store. So new locations are collected in memory and written to their column family
 * in sorted files of {@value #TABLE_SIZE_MAX} entries. Locations that are missing after a crash are
 * read from the log, which contains the blocks.
 *
 * <p>At most two tables of 14 MB are in memory, and more only if transactions that are written
 * together have more blocks. One thread writes at a time; all others may read.
 */
public final class BlockLocationIndex implements AutoCloseable {
  private static final int TABLE_SIZE_MAX = 1 << 18;

  /**
   * The key of the end marker: the last log entry whose block locations are in the column family.
   * It sorts before all digests, and is always written together with those locations.
   */
  static final byte[] END = {0};

  private final KeyValueStore store;
  private final Executor background;
  private final int tableSizeMax;
  private volatile LocationMemtable recent = new LocationMemtable();

  /** The table that is being written to the column family. */
  private volatile @Nullable LocationMemtable full;

  private volatile int loads;
  private volatile boolean isSharing;

  /** Changes whenever stored locations are removed or overwritten. */
  private final AtomicLong displacements = new AtomicLong();

  /** The newest log entry whose locations may have been removed or overwritten. */
  private volatile long displacedSeq;

  private CompletableFuture<Void> loading = CompletableFuture.completedFuture(null);

  private BlockLocationIndex(KeyValueStore store, Executor background, int tableSizeMax) {
    this.store = store;
    this.background = background;
    this.tableSizeMax = tableSizeMax;
  }

  /**
   * Opens the index and reads locations from the log that are not in the column family yet.
   *
   * @param background runs one task at a time
   */
  public static BlockLocationIndex open(KeyValueStore store, Executor background) {
    return open(store, background, TABLE_SIZE_MAX);
  }

  static BlockLocationIndex open(KeyValueStore store, Executor background, int tableSizeMax) {
    var locations = new BlockLocationIndex(store, background, tableSizeMax);
    try (Snapshot snapshot = store.snapshot()) {
      readUnfiled(snapshot, locations::add);
    }
    return locations;
  }

  /** Reads the log values of a snapshot whose locations its column family lacks. */
  static void readUnfiled(Snapshot snapshot, BiConsumer<Long, CommitPack> action) {
    try (Cursor values = new LogReader(snapshot).valuesAfter(filedSeq(snapshot))) {
      while (values.next()) {
        action.accept(LogKeys.seq(values.key()), CommitPack.decode(values.value()));
      }
    }
  }

  private static long filedSeq(Snapshot snapshot) {
    byte[] end = snapshot.get(ColumnFamilies.CID, END);
    return end == null ? 0 : BlockLocation.decode(end).seq();
  }

  /**
   * Declares that several documents may store the same block. Writing and removing a location then
   * reads the block's other locations.
   */
  public void share() {
    isSharing = true;
  }

  /**
   * Removes the locations in log values that a batch deletes. Only the current writer may call it,
   * and must then call {@link #finishRemoval}, or {@link #cancelRemoval} if the batch is not
   * stored.
   *
   * @param values the blocks of each value, by its sequence number
   */
  public void remove(Map<Long, List<Cid>> values, WriteBatch batch) {
    finishLoading();
    displace(Collections.max(values.keySet()));
    List<byte[]> filed = new ArrayList<>();
    values.forEach(
        (seq, blocks) -> {
          if (!recent.setRemoved(seq, true)) {
            blocks.forEach(cid -> filed.add(BlockLocation.key(cid)));
          }
        });
    filed.sort(Arrays::compareUnsigned);
    for (byte[] digest : filed) {
      List<BlockLocation> others = BlockLocation.decodeAll(shared(digest));
      others.removeIf(location -> values.containsKey(location.seq()));
      if (others.isEmpty()) {
        batch.delete(ColumnFamilies.CID, digest);
      } else {
        batch.put(ColumnFamilies.CID, digest, BlockLocation.encode(others));
      }
    }
  }

  /** Reports a stored removal to the snapshots that were taken while it was written. */
  public void finishRemoval() {
    displacements.incrementAndGet();
  }

  private void displace(long seq) {
    displacedSeq = Math.max(displacedSeq, seq);
    displacements.incrementAndGet();
  }

  long displacements() {
    return displacements.get();
  }

  /**
   * Returns whether locations that were in memory when a snapshot was taken may have gone since.
   */
  boolean hasDisplaced(Snapshot snapshot, long displacementsBefore) {
    return displacements.get() != displacementsBefore && displacedSeq > filedSeq(snapshot);
  }

  /** Undoes {@link #remove}. */
  public void cancelRemoval(Set<Long> seqs) {
    seqs.forEach(seq -> recent.setRemoved(seq, false));
  }

  private byte @Nullable [] shared(byte[] digest) {
    return isSharing ? loaded(digest) : null;
  }

  private void add(long seq, CommitPack pack) {
    ensureCapacity(pack.size());
    for (int i = 0; i < pack.size(); i++) {
      add(pack.cid(i), new BlockLocation(seq, i));
    }
  }

  /**
   * Returns a snapshot that finds all its blocks.
   *
   * @param lastSeq the newest log entry that is certainly stored
   */
  public Snapshot snapshot(long lastSeq) {
    int loadsBefore = loads;
    long displacementsBefore = displacements.get();
    return new LocatedSnapshot(this, loadsBefore, displacementsBefore, store.snapshot(), lastSeq);
  }

  /**
   * Ensures that the memtable has capacity for more locations. Call it before locations are added;
   * it may wait until the store has taken a full table. Throws the store's exceptions.
   *
   * @param count of locations to be added
   */
  public void ensureCapacity(int count) {
    int size = recent.size();
    if (size == 0 || size + count <= tableSizeMax) {
      return;
    }
    finishLoading();
    handOver();
  }

  private void handOver() {
    full = recent;
    recent = new LocationMemtable();
    loading = CompletableFuture.runAsync(this::load, background);
  }

  /**
   * Starts to write the table in memory to the store, even if it is not full. Only the current
   * writer may call it.
   *
   * @return completes when the memory is free, or when the store has failed; then the next writer
   *     receives the exception
   */
  public CompletableFuture<Void> flush() {
    if (full == null && recent.size() > 0) {
      handOver();
    }
    return loading.exceptionally(failure -> null);
  }

  /**
   * Adds a location. Call it before the log entry is stored, so that every reader of the entry
   * finds its blocks.
   */
  public void add(Cid cid, BlockLocation location) {
    recent.add(BlockLocation.key(cid), location);
  }

  /**
   * Writes all locations in memory to the column family. Only the current writer may call it,
   * before it adds locations there directly. Throws the store's exceptions.
   */
  public void fileAll() {
    finishLoading();
    if (recent.size() > 0) {
      handOver();
      finishLoading();
    }
  }

  /**
   * Puts the end marker before locations that are to be written after {@link #fileAll}.
   *
   * @param lastSeq the last log entry with one of these locations
   */
  public SortedChanges filed(SortedChanges locations, long lastSeq) {
    if (isSharing) {
      displace(lastSeq); // these locations overwrite those of a dropped collection
    }
    return new SortedLocations(locations, lastSeq);
  }

  /** Removes the locations of log entries above {@code seq}, which were not stored. */
  public void removeAbove(long seq) {
    recent.removeAbove(seq);
  }

  /**
   * Waits for the background write, and repeats it if it failed, so that the caller receives the
   * exception.
   */
  private void finishLoading() {
    loading.exceptionally(failure -> null).join();
    load();
  }

  private void load() {
    LocationMemtable table = full;
    if (table != null) {
      store.bulkLoad(ColumnFamilies.CID, new MemtableCursor(table, this::shared));
      loads++;
      full = null;
    }
  }

  @Nullable BlockLocation inMemory(byte[] digest, LocationMemtable.Visibility reader) {
    BlockLocation location =
        recent.find(digest, reader); // first: full is set before recent is replaced
    LocationMemtable older = full;
    return location != null || older == null ? location : older.find(digest, reader);
  }

  /** Returns how many tables have been written to the column family. */
  int loads() {
    return loads;
  }

  /** Reads a location from the store's current state. */
  byte @Nullable [] loaded(byte[] digest) {
    try (Snapshot now = store.snapshot()) {
      return now.get(ColumnFamilies.CID, digest);
    }
  }

  /** Writes all locations, if possible, so that the next opening need not read the log. */
  @Override
  public void close() {
    try {
      fileAll();
    } catch (DefraException e) {
      // The log has all blocks: the next opening reads it, as after a crash.
    }
  }
}
