package io.defradb.connect.sink.write;

/**
 * Adapts the number of records that the Kafka sink sends to the node in one request: halves it
 * after failures and doubles it after successes. A batch can be too large for the node, the link,
 * or a proxy. After a failed increase the next attempt comes later and later, so that few batches
 * are sent in vain. Safe for use by many threads.
 */
final class AdaptiveBatchSize {
  private static final int SUCCESSES_MAX = 256;

  private final int max;
  private int records;
  private int passed;
  private int successesNeeded = 1;
  private boolean isGrowthTested;

  AdaptiveBatchSize(int max) {
    this.max = max;
    this.records = max;
  }

  synchronized int records() {
    return records;
  }

  /**
   * Records a successful batch. Small batches say nothing about larger ones.
   *
   * @param sent number of records
   */
  synchronized void passed(int sent) {
    if (sent < records) {
      return;
    }
    isGrowthTested = false;
    if (records == max) {
      successesNeeded = 1;
    } else if (++passed >= successesNeeded) {
      records = Math.min(2 * records, max);
      passed = 0;
      isGrowthTested = true;
    }
  }

  synchronized void failed(int sent) {
    if (isGrowthTested) {
      successesNeeded = Math.min(2 * successesNeeded, SUCCESSES_MAX);
    }
    isGrowthTested = false;
    records = Math.min(records, (sent + 1) / 2);
    passed = 0;
  }

  /** Restores the size after a failure that was caused by a single large record. */
  synchronized void restore() {
    records = max;
  }
}
