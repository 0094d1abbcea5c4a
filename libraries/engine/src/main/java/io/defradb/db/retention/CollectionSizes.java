package io.defradb.db.retention;

import io.defradb.db.Transaction;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.db.retention.policy.SizeLimit;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the sizes of the collections that have a limit. It follows the log, and corrects its
 * estimates by an occasional scan. For one thread, except {@link #get}, {@link #isStuck} and {@link
 * #invalidate}.
 */
final class CollectionSizes {
  /** The pause between scans grows with the store, so that they take a small share of the time. */
  private static final long SCANNED_PER_ROUND = 2_000_000 / Retention.ROUNDS_PER_SECOND;

  private static final int SCAN_ROUNDS_MIN = 10 * Retention.ROUNDS_PER_SECOND;

  /** A smaller collection is scanned at each start. */
  private static final long STORED_MIN = 16 << 20;

  /** A collection stays above this share of its limit only if nothing can be evicted. */
  private static final double STUCK_FROM = 0.85;

  /** The time in which retention undoes a sudden growth, as by a new index. */
  private static final Duration STUCK_AFTER = Duration.ofSeconds(30);

  private final RetentionContext context;
  private final Map<String, Instant> highSince = new ConcurrentHashMap<>();
  private final Map<String, Long> bytes = new ConcurrentHashMap<>();
  private volatile boolean isValid;
  private long position;
  private long scanRound;
  private long changedBytes;
  private long scannedBytes;

  /** The {@link #changedBytes} of the stored estimates; negative if they must be stored again. */
  private long storedChangedBytes;

  private boolean hasStarted;

  CollectionSizes(RetentionContext context) {
    this.context = context;
  }

  /** Returns the size that is compared with a limit. */
  static long withReserve(long bytes) {
    return (long) (bytes * SizeLimit.RESERVE);
  }

  long get(CollectionVersion collection) {
    return withReserve(bytes.getOrDefault(collection.collectionId(), 0L));
  }

  /** Returns whether a collection has stayed close to its limit, so that nothing is removable. */
  boolean isStuck(CollectionVersion collection) {
    Instant since = highSince.get(collection.collectionId());
    return since != null && since.plus(STUCK_AFTER).isBefore(context.clock().instant());
  }

  void add(CollectionVersion collection, long amount) {
    add(collection.collectionId(), amount);
    if (amount != 0) {
      storedChangedBytes = Long.MIN_VALUE;
    }
  }

  private void add(String collectionId, long amount) {
    if (bytes.computeIfPresent(collectionId, (id, before) -> before + amount) != null) {
      changedBytes += Math.abs(amount);
    }
  }

  /** Makes the next update scan the store. */
  void invalidate() {
    isValid = false;
  }

  /** Brings the sizes of the limited collections up to date. */
  void update(Map<CollectionVersion, Long> limits, long round) {
    if (limits.isEmpty()) {
      return;
    }
    try (Transaction transaction = context.database().begin(true);
        Snapshot snapshot = context.store().snapshot()) {
      var scan = new StorageScan(context, transaction, snapshot);
      if (!hasStarted) {
        hasStarted = true;
        isValid = load(transaction, limits.keySet());
        scanRound = nextScan(round);
      }

      // A full collection gets no writes, but shrinks by erasures and by the expiry of images.
      boolean isFull =
          limits.entrySet().stream().anyMatch(limit -> get(limit.getKey()) >= limit.getValue());
      if (isValid && (round < scanRound || (changedBytes <= scannedBytes / 10 && !isFull))) {
        scan.scanLog(position, (id, footprint) -> add(id, footprint.total()));
      } else {
        measure(scan, List.copyOf(limits.keySet()), round);
      }
      position = transaction.log().newestSeq();
    }
    highSince.keySet().retainAll(bytes.keySet());
    limits.forEach((collection, limit) -> {
      if (get(collection) > limit * STUCK_FROM) {
        highSince.putIfAbsent(collection.collectionId(), context.clock().instant());
      } else {
        highSince.remove(collection.collectionId());
      }
    });
    if (Collections.max(bytes.values()) >= STORED_MIN
        && changedBytes > storedChangedBytes + Math.max(scannedBytes, STORED_MIN) / 100) {
      store(limits.keySet());
    }
  }

  private void measure(StorageScan scan, List<CollectionVersion> collections, long round) {
    isValid = true;
    List<StorageReport.Usage> usages;
    try {
      usages = scan.measure(collections);
    } catch (RuntimeException failure) {
      isValid = false;
      throw failure;
    }
    bytes.clear();
    for (int i = 0; i < collections.size(); i++) {
      bytes.put(collections.get(i).collectionId(), usages.get(i).totalBytes());
    }
    scannedBytes = Collections.min(bytes.values());
    changedBytes = 0;
    storedChangedBytes = Long.MIN_VALUE;
    scanRound = nextScan(round);
  }

  private long nextScan(long round) {
    return round + SCAN_ROUNDS_MIN + context.store().sizeBytes() / SCANNED_PER_ROUND;
  }

  /** Takes over the estimates of the last process, and returns whether all of them are usable. */
  private boolean load(Transaction transaction, Set<CollectionVersion> collections) {
    Set<Long> positions = new HashSet<>();
    for (CollectionVersion collection : collections) {
      var records = new RetentionRecords(transaction, collection);
      bytes.put(collection.collectionId(), records.get(Figure.SIZE));
      changedBytes = records.get(Figure.SIZE_DRIFT);
      position = records.get(Figure.SIZE_SEQ);
      positions.add(
          records.get(Figure.SIZE_REMOVED_AT) == records.get(Figure.REMOVED_AT) ? position : 0);
    }
    scannedBytes = Collections.min(bytes.values());
    storedChangedBytes = changedBytes;
    return positions.equals(Set.of(position))
        && position > 0
        && position <= transaction.log().newestSeq();
  }

  private void store(Set<CollectionVersion> collections) {
    storedChangedBytes = changedBytes;
    context
        .database()
        .remove(removal -> {
          for (CollectionVersion collection : collections) {
            var records = new RetentionRecords(removal.transaction(), collection);
            records.set(
                Figure.SIZE, Math.max(0, bytes.getOrDefault(collection.collectionId(), 0L)));
            records.set(Figure.SIZE_SEQ, position);
            records.set(Figure.SIZE_DRIFT, changedBytes);
            records.set(Figure.SIZE_REMOVED_AT, records.get(Figure.REMOVED_AT));
          }
          return true;
        });
  }
}
