package io.defradb.db.retention;

import io.defradb.api.PublicApi;
import io.defradb.db.policy.RetentionPolicy;
import java.util.List;
import java.util.Map;

/**
 * What a policy has removed from a collection, what it would remove now, and what waits.
 *
 * @param sizeBytes the size that is compared with the limit; 0 if the policy has no limit
 * @param droppedDocuments the documents that were removed without a confirmation
 * @param ready what is confirmed, and goes next
 * @param waiting what the rules select and cannot go yet, by the reason
 * @param isComplete false if the figures cover only the oldest part of a large collection
 * @param problems keepers that cannot confirm, a policy that no longer fits, and the entries of the
 *     account about evicted documents that no keeper has
 */
@PublicApi
public record RetentionStatus(
    String collection,
    RetentionPolicy policy,
    long sizeBytes,
    long evictedDocuments,
    long cutCommits,
    long droppedDocuments,
    Amount ready,
    Map<String, Amount> waiting,
    boolean isComplete,
    List<String> problems) {
  /**
   * An amount of data.
   *
   * @param documents to evict
   * @param commits to cut from other documents
   * @param bytes an estimate
   */
  public record Amount(long documents, long commits, long bytes) {
    static final Amount NONE = new Amount(0, 0, 0);

    Amount plus(Amount other) {
      return new Amount(documents + other.documents, commits + other.commits, bytes + other.bytes);
    }
  }

  /** Returns whether writes are rejected. */
  public boolean isFull() {
    return policy.maxBytes() > 0 && sizeBytes >= policy.maxBytes();
  }
}
