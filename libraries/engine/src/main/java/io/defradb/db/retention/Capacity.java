package io.defradb.db.retention;

import io.defradb.db.Transaction;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.db.retention.removal.Footprint;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Lets a fetch of many documents respect the size limit of their collection. Thread-safe. */
public final class Capacity {
  /** The share of the limit that a fetch may fill, which leaves room for markers and new writes. */
  private static final double SHARE = 0.5;

  private static final int SAMPLED_ENTRIES = 2_000;

  /** The assumed size of a document if the end of the log creates none. */
  private static final long DOCUMENT_BYTES = 1_000;

  private static final long COMMIT_BYTES = 500;
  private static final long COMMITS_MIN = 1_000;

  private final RetentionContext context;

  Capacity(RetentionContext context) {
    this.context = context;
  }

  /**
   * Estimates how many documents a fetch may bring; empty if the collection has no size limit, or
   * only evicts the documents of a filter. Reads the store.
   */
  public OptionalLong documents(CollectionVersion collection) {
    try (Transaction transaction = context.database().begin(true);
        Snapshot snapshot = context.store().snapshot()) {
      RetentionPolicy policy = new RetentionRecords(transaction, collection).policy();
      if (policy == null || policy.maxBytes() == 0 || !policy.filter().isEmpty()) {
        return OptionalLong.empty();
      }
      List<Footprint> sample = new ArrayList<>();
      new StorageScan(context, transaction, snapshot)
          .scanLog(
              Math.max(0, transaction.log().newestSeq() - SAMPLED_ENTRIES),
              (id, footprint) -> {
                if (id.equals(collection.collectionId())) {
                  sample.add(footprint);
                }
              });
      long created = sample.stream().filter(it -> it.state() > 0).count();
      long each =
          created == 0
              ? DOCUMENT_BYTES
              : sample.stream().mapToLong(Footprint::total).sum() / created;
      return OptionalLong.of(
          Math.max(1, (long) (policy.maxBytes() * SHARE) / CollectionSizes.withReserve(each)));
    }
  }

  /** Returns whether a collection has a size limit. Reads the store. */
  public boolean isLimited(CollectionVersion collection) {
    RetentionPolicy policy =
        context.database().read(it -> new RetentionRecords(it, collection).policy());
    return policy != null && policy.maxBytes() > 0;
  }

  /**
   * Returns the number of a document's new commits above which a policy would cut them at once, so
   * that a summary serves as well; empty if it keeps them, or cannot do without them.
   */
  public static OptionalLong commits(CollectionVersion collection, RetentionPolicy policy) {
    if (policy.maxBytes() == 0
        || policy.keepFor() != null
        || !policy.connector().isEmpty()
        || collection.isBranchable()
        || collection.fields().stream().anyMatch(StoredFields::isFloatCounter)) {
      return OptionalLong.empty();
    }
    long fitting = (long) (policy.maxBytes() * Rule.CUTTING_FROM) / COMMIT_BYTES;
    return OptionalLong.of(Math.max(COMMITS_MIN, Math.max(fitting, policy.keepCommits())));
  }

  /** Returns whether a collection is close to its limit, and space is expected soon. */
  public boolean isFreeing(CollectionVersion collection) {
    return context.database().sizeLimits().isFreeing(collection.collectionId());
  }

  /**
   * Counts the absent documents up to a time as evicted, as if their markers had expired. Writes
   * the store.
   */
  public void forgetUntil(CollectionVersion collection, long epochSecond) {
    context
        .database()
        .remove(removal -> {
          var records = new RetentionRecords(removal.transaction(), collection);
          if (epochSecond > records.get(Figure.UNMARKED_UNTIL)) {
            records.set(Figure.UNMARKED_UNTIL, epochSecond);
            removal.noteDigestChange();
          }
          return true;
        });
  }
}
