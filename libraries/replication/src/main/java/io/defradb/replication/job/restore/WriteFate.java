package io.defradb.replication.job.restore;

import java.util.function.BooleanSupplier;

/** The treatment of a field whose last write on this node was displaced by a returned commit. */
enum WriteFate {
  /** The document shows the written value anyway. */
  KEEP,
  WRITE_AGAIN,
  /** The write may be older than the returned commit, so only a person can decide. */
  REPORT;

  /**
   * Decides on a write.
   *
   * @param isLater whether it is certainly later than the returned commits
   * @param isSecret whether the field is protected. A report must not reveal that values are equal
   * @param isShown compares the written value with the document's value
   */
  static WriteFate of(boolean isLater, boolean isSecret, BooleanSupplier isShown) {
    if (isLater) {
      return isShown.getAsBoolean() ? KEEP : WRITE_AGAIN;
    }
    return !isSecret && isShown.getAsBoolean() ? KEEP : REPORT;
  }
}
