package io.defradb.db.order;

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
}
