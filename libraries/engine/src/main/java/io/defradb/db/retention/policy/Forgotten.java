package io.defradb.db.retention.policy;

import io.defradb.db.Transaction;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Says what this node has forgotten of a collection, and so what it knows of a document. Other
 * packages ask this class, and do not read the counters of retention. For one transaction.
 */
public final class Forgotten {
  private final Transaction transaction;
  private final CollectionVersion collection;
  private final RetentionRecords records;

  /** The knowledge of this node about one document. */
  public enum Knowledge {
    STORED,
    /** It is stored without a part of its history. */
    CUT,
    EVICTED,
    ERASED,
    NEVER_SEEN,
    /** It is absent, and may have gone for one of the {@link Forgotten#causes}. */
    UNKNOWN
  }

  /** A way in which documents leave no trace. */
  public enum Cause {
    /** They were evicted, and their markers have expired or were never written. */
    EXPIRY,
    TRUNCATION,
    /** The type was dropped, and then added again. */
    DROP
  }

  public Forgotten(Transaction transaction, CollectionVersion collection) {
    this.transaction = transaction;
    this.collection = collection;
    this.records = new RetentionRecords(transaction, collection);
  }

  /** Returns what this node knows of a document. A partly returned document counts as evicted. */
  public Knowledge of(DocId docId) {
    DocumentMarkers markers = transaction.markers().of(collection.collectionId(), docId);
    if (markers.eviction() != null) {
      return Knowledge.EVICTED;
    }
    if (transaction.commits().tip(collection, docId).isPresent()) {
      return markers.cut() == null ? Knowledge.STORED : Knowledge.CUT;
    }
    if (markers.isErased()) {
      return Knowledge.ERASED;
    }
    return causes().isEmpty() ? Knowledge.NEVER_SEEN : Knowledge.UNKNOWN;
  }

  /** Returns why documents may have gone without a trace, and may since be created again. */
  public List<Cause> causes() {
    return Stream.of(Cause.values()).filter(this::has).toList();
  }

  public boolean has(Cause cause) {
    return cause == Cause.DROP ? droppedSeq().isPresent() : until(cause) > 0;
  }

  /** Returns the epoch second up to which documents have gone for a cause; 0 if none is known. */
  public long until(Cause cause) {
    return switch (cause) {
      case EXPIRY -> records.get(Figure.UNMARKED_UNTIL);
      case TRUNCATION -> records.get(Figure.TRUNCATED_AT);
      case DROP ->
          droppedSeq()
              .flatMap(transaction.log()::next)
              .map(drop -> drop.time().getEpochSecond())
              .orElse(0L);
    };
  }

  /**
   * Returns the epoch second up to which a pull may list documents whose markers have expired. The
   * markers that expire while it catches up do not count: they have the time of their arrival, and
   * would make the rest of the backlog look old.
   */
  public long untilPulled() {
    long noted = records.get(Figure.UNMARKED_WHEN_PULLED);
    return noted == 0 ? until(Cause.EXPIRY) : noted - 1;
  }

  /** Returns whether {@link #notePull} is due after a page of a pull. */
  public boolean isPullUnnoted(boolean isCaughtUp) {
    long noted = records.get(Figure.UNMARKED_WHEN_PULLED);
    return noted == 0 || (isCaughtUp && noted - 1 != until(Cause.EXPIRY));
  }

  public void notePull() {
    records.set(Figure.UNMARKED_WHEN_PULLED, until(Cause.EXPIRY) + 1);
  }

  /** Returns whether all documents were once removed, so that keys have lost their histories. */
  public boolean wasEmptied() {
    return has(Cause.TRUNCATION) || has(Cause.DROP);
  }

  /** Returns whether markers of keys have expired, so that a key may be created a second time. */
  public boolean hasExpiredKeys() {
    return collection.identity().hasKey() && records.hasLastingExpired();
  }

  /** Returns whether the policy promises that no evicted document or key is written again. */
  public boolean isWriteOnce() {
    RetentionPolicy policy = records.policy();
    return policy != null && policy.options().contains(RetentionPolicy.Option.WRITE_ONCE);
  }

  /** Returns whether a later write can create a forgotten document again, and needs its heads. */
  public boolean areKeysRewritten() {
    return collection.identity().hasKey() && !isWriteOnce();
  }

  /** Returns the epoch second up to which the lasting markers have expired; 0 if none has. */
  public long untilLasting() {
    return records.get(Figure.LASTING_EXPIRED_UNTIL);
  }

  /** Returns a number that grows with each transaction of a truncation. */
  public long truncationSteps() {
    return records.get(Figure.TRUNCATION_STEPS);
  }

  /** Returns when documents or commits were last removed; empty if no such time is recorded. */
  public Optional<Instant> lastRemoval() {
    return Optional.of(records.time(Figure.REMOVED_AT)).filter(Instant.EPOCH::isBefore);
  }

  /** Returns the epoch second since which the keepers show this node other documents; 0 = never. */
  public long readableSince() {
    return records.get(Figure.READABLE_SINCE);
  }

  /** Returns whether a document was evicted that only some of the keepers had confirmed. */
  public boolean hasReliedOnSomeKeepers() {
    return records.get(Figure.FEWEST_COPIES) > 0;
  }

  /** Returns whether documents were ever evicted after a confirmation. */
  public boolean hasEvictedConfirmed() {
    return records.get(Figure.EVICTED_DOCUMENTS) > 0;
  }

  /** Returns whether documents were ever evicted, with or without a confirmation. */
  public boolean hasEvicted() {
    return hasEvictedConfirmed() || records.get(Figure.DROPPED_DOCUMENTS) > 0;
  }

  public boolean hasCut() {
    return records.get(Figure.CUT_COMMITS) > 0;
  }

  /**
   * Returns whether evicted documents have not returned. Documents whose markers have expired count
   * until the collection is truncated.
   */
  public boolean lacksEvicted() {
    return transaction.markers().hasEvicted(collection.collectionId())
        || (hasEvictedConfirmed() && until(Cause.EXPIRY) > until(Cause.TRUNCATION));
  }

  private Optional<Long> droppedSeq() {
    return Optional.ofNullable(transaction.catalog().removedUpTo().get(collection.collectionId()));
  }
}
