package io.defradb.db.order;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.storage.Snapshot;

/**
 * The sizes that bound the work and the memory of index orders.
 *
 * @param documentsMin the size from which a collection gets orders; smaller ones are scanned
 * @param lagMin the number of new log entries from which a run is written without delay
 * @param bufferBytes the memory for entries that are not in a run, per writer or tail
 * @param passSize the number of DocIDs that a query sorts at a time
 */
public record OrderLimits(int documentsMin, int lagMin, int bufferBytes, int passSize) {
  public static final OrderLimits DEFAULT = new OrderLimits(256, 256, 4 << 20, 32_768);

  /**
   * Returns the number of new log entries that never justify a scan, which also reads all deleted
   * documents.
   */
  long rebuildLag() {
    return 1024L * lagMin;
  }

  /**
   * Returns the number of log entries that a query reads itself, instead of requesting an update.
   */
  long tailLag(long orderSize) {
    return Math.max(lagMin, Math.min(orderSize, 256L * lagMin));
  }

  /** Returns whether a collection is large enough to get orders. */
  boolean isSorted(Snapshot snapshot, int collection) {
    return KeyCounts.estimate(
            snapshot, ColumnFamilies.STATE, DocumentKey.range(collection), documentsMin)
        >= documentsMin;
  }

  /** Returns the length from which the log gets orders; a shorter log is read whole. */
  long logMin() {
    return 16L * lagMin;
  }
}
