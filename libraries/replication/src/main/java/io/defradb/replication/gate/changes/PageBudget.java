package io.defradb.replication.gate.changes;

/** Limits the work for one page, and its size. Not thread-safe. */
final class PageBudget {
  static final int EXAMINATIONS_MAX = 10_000;

  private int examinationsLeft = EXAMINATIONS_MAX;
  private int headsLeft = PullRequest.DOCUMENTS_MAX;
  private int groupMax;
  private int groupHeads;

  /** Limits the heads of the next group of collections. */
  void beginGroup(int headsMax) {
    groupMax = headsMax;
    groupHeads = 0;
  }

  /** Returns the number of heads that the current group has listed. */
  int countListed() {
    return groupHeads;
  }

  boolean hasHeads() {
    return headsLeft > 0 && groupHeads < groupMax;
  }

  /** Returns whether one more log entry may be read, which may be of another group. */
  boolean tryRead() {
    return headsLeft > 0 && examinationsLeft-- > 0;
  }

  /** Returns whether one more document may be examined. */
  boolean tryExamine() {
    return hasHeads() && tryRead();
  }

  void listed(int heads) {
    headsLeft -= heads;
    groupHeads += heads;
  }
}
