package io.defradb.replication.pull;

/** Limits the work for one page, and its size. Not thread-safe. */
final class PageBudget {
  private int examinationsLeft = 10_000;
  private int headsLeft = PullRequest.DOCUMENTS_MAX;

  /** Returns whether one more document or log entry may be examined. */
  boolean tryExamine() {
    return headsLeft > 0 && examinationsLeft-- > 0;
  }

  void listed(int heads) {
    headsLeft -= heads;
  }
}
