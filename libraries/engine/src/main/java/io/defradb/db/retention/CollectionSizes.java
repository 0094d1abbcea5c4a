package io.defradb.db.retention;

import io.defradb.db.Transaction;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Snapshot;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the sizes of the collections that have a limit. It follows the log, and corrects its
 * estimates by an occasional scan. For one thread, except {@link #invalidate}.
 */
final class CollectionSizes {
  /** A size includes room for the removed entries that wait for a compaction. */
  private static final double RESERVE = 1.25;

  /** The pause between scans grows with the store, so that they take a small share of the time. */
  private static final long SCANNED_PER_ROUND = 2_000_000 / Retention.ROUNDS_PER_SECOND;

  private static final int SCAN_ROUNDS_MIN = 10 * Retention.ROUNDS_PER_SECOND;

  private final RetentionContext context;
  private final Map<String, Long> bytes = new HashMap<>();
  private volatile boolean isValid;
  private long position;
  private long scanRound;
  private long changedBytes;
  private long scannedBytes;

  CollectionSizes(RetentionContext context) {
    this.context = context;
  }

  /** Returns the size that is compared with a limit. */
  static long withReserve(long bytes) {
    return (long) (bytes * RESERVE);
  }

  long get(CollectionVersion collection) {
    return withReserve(bytes.getOrDefault(collection.collectionId(), 0L));
  }

  void add(CollectionVersion collection, long amount) {
    add(collection.collectionId(), amount);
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
    scanRound = round + SCAN_ROUNDS_MIN + context.store().sizeBytes() / SCANNED_PER_ROUND;
  }
}
