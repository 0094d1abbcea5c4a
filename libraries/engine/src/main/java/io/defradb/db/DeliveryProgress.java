package io.defradb.db;

import io.defradb.db.log.LogEntry;
import io.defradb.schema.CollectionVersion;
import java.util.function.Predicate;

/** Tells the database which of its commits have not reached their destination. Thread-safe. */
@FunctionalInterface
public interface DeliveryProgress {
  /**
   * The undelivered commits of one collection.
   *
   * @param afterSeq no commit up to this log position is among them
   * @param test tests the entry of a later commit
   */
  record Undelivered(long afterSeq, Predicate<LogEntry> test) {
    /** The commits of a collection without a destination. */
    public static final Undelivered NONE = new Undelivered(Long.MAX_VALUE, entry -> false);
  }

  /** Returns the undelivered own commits. The result is usable while {@code snapshot} is open. */
  Undelivered undelivered(Transaction snapshot, CollectionVersion collection);

  /**
   * Returns the received commits that a peer lacks, and that only this node accounts for, because
   * they count as delivered for their senders.
   */
  default Undelivered unrelayed(Transaction snapshot, CollectionVersion collection, String peerId) {
    return Undelivered.NONE;
  }
}
