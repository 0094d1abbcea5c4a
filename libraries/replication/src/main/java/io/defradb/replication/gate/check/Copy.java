package io.defradb.replication.gate.check;

import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.marker.ForgottenCommits;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.ChangeAge;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** This node's copy of one document, or of a collection's own commits, in one snapshot. */
public final class Copy {
  private final Transaction transaction;
  private final DocId docId;
  private final ForgottenCommits forgotten;
  private final Presence presence;
  private final List<Cid> heads;
  private final long seq;

  /** The ordinals are sent to peers. */
  public enum Presence {
    ABSENT,
    STORED,
    /** Only a marker with the heads is left. */
    EVICTED,
    ERASED
  }

  /** Says whether a node has, or has had, some commits. The ordinals are sent to peers. */
  public enum Holding {
    ALL,
    NOT_ALL,
    /** The commits may belong to a history that the node has removed. */
    UNKNOWN
  }

  /** Reads a document. {@link ChainHeads#COLLECTION} names the collection's own commits. */
  public Copy(Transaction transaction, CollectionVersion collection, DocId docId) {
    this.transaction = transaction;
    this.docId = docId;
    this.forgotten =
        ForgottenCommits.of(transaction.markers().of(collection.collectionId(), docId));
    CommitReader.Tip tip = tip(transaction.commits(), collection, docId);
    Eviction marker = forgotten.eviction();
    if (tip != null) {
      presence = Presence.STORED;
      heads = tip.heads();
      seq = tip.seq();
    } else if (marker != null && !marker.heads().isEmpty()) {
      presence = Presence.EVICTED;
      heads = marker.heads();
      seq = marker.seq();
    } else {
      presence = forgotten.isErased() ? Presence.ERASED : Presence.ABSENT;
      heads = List.of();
      seq = 0;
    }
  }

  private static CommitReader.@Nullable Tip tip(
      CommitReader commits, CollectionVersion collection, DocId docId) {
    if (!docId.equals(ChainHeads.COLLECTION)) {
      return commits.tip(collection, docId).orElse(null);
    }
    List<Cid> heads = commits.collectionHeads(collection);
    return heads.stream()
        .flatMap(head -> commits.entry(head).stream())
        .map(LogEntry::seq)
        .max(Long::compare)
        .map(last -> new CommitReader.Tip(heads, 0, last))
        .orElse(null);
  }

  /** Returns the time up to which documents were removed without a marker; empty if none were. */
  public static Optional<Instant> unmarkedUntil(
      Transaction transaction, CollectionVersion collection) {
    long until = new Forgotten(transaction, collection).until(Forgotten.Cause.EXPIRY);
    return until == 0 ? Optional.empty() : Optional.of(Instant.ofEpochSecond(until));
  }

  /** Returns the {@link ChangeAge} in whole seconds, and at least 1. */
  public static long ageSeconds(Instant then, Instant now) {
    return Math.max(
        1,
        ChangeAge.of(then.truncatedTo(ChronoUnit.SECONDS), now.truncatedTo(ChronoUnit.SECONDS))
            .toSeconds());
  }

  public Presence presence() {
    return presence;
  }

  /** Returns the newest commits, also of an evicted document. */
  public List<Cid> heads() {
    return heads;
  }

  /** Returns the last log entry of the document; 0 if it has no heads. */
  public long seq() {
    return seq;
  }

  /** Returns whether the document was evicted after Kafka had it. */
  public boolean isInKafka() {
    Eviction marker = forgotten.eviction();
    return presence == Presence.EVICTED && marker != null && marker.isDelivered();
  }

  /**
   * Returns whether the document was evicted before a change of what the keepers show to this node.
   */
  public boolean mayBeHidden(CollectionVersion collection) {
    Eviction marker = forgotten.eviction();
    return marker != null
        && !isKnownLost()
        && marker.mayBeHidden(new Forgotten(transaction, collection).readableSince());
  }

  /** Returns whether the document was evicted, and has stayed with the hubs of another group. */
  public boolean isWithFormerHubs() {
    Eviction marker = forgotten.eviction();
    return marker != null && marker.custody() == Eviction.Custody.LEFT;
  }

  /** Returns whether the account has the document as evicted and lost. */
  public boolean isKnownLost() {
    Eviction marker = forgotten.eviction();
    return marker != null && marker.custody() == Eviction.Custody.LOST;
  }

  /** Returns when the document was last changed, evicted or erased; empty if that is not known. */
  public Optional<Instant> time(String collectionId) {
    return switch (presence) {
      case STORED -> transaction.log().entry(seq).map(LogEntry::time);
      case EVICTED ->
          Optional.ofNullable(forgotten.eviction())
              .map(marker -> Instant.ofEpochSecond(marker.epochSecond()));
      case ERASED -> transaction.markers().erasedAt(collectionId, docId);
      case ABSENT -> Optional.empty();
    };
  }

  /** Returns whether the document is stored, and the log entries of all its heads pass a test. */
  public boolean hasOnlyHeads(Predicate<LogEntry> test) {
    return presence == Presence.STORED
        && heads.stream().allMatch(head -> entry(head).filter(test).isPresent());
  }

  /** Returns the heads that have come from peers. */
  public List<Cid> receivedHeads() {
    return heads.stream()
        .filter(head -> entry(head).filter(it -> it.origin() instanceof Origin.Remote).isPresent())
        .toList();
  }

  /** Returns whether this node has, or has had, some commits of the document. */
  public Holding holding(List<Cid> commits) {
    return holding(commits, _ -> true, true);
  }

  /** Returns the holding of the stored commits that pass a test, and optionally of removed ones. */
  Holding holding(List<Cid> commits, Predicate<LogEntry> isCounted, boolean countsRemoved) {
    Eviction marker = forgotten.eviction();
    for (Cid commit : commits) {
      boolean isStored =
          entry(commit).filter(isCounted).isPresent() && transaction.merger().isApplied(commit);
      boolean isRemoved =
          forgotten.cutHeight(commit) > 0 || (marker != null && marker.contains(commit));
      if (!isStored && !(isRemoved && countsRemoved)) {
        return presence == Presence.EVICTED || hasUnknownCut() ? Holding.UNKNOWN : Holding.NOT_ALL;
      }
    }
    return Holding.ALL;
  }

  /** Returns whether commits were cut without leaving their fingerprints. */
  private boolean hasUnknownCut() {
    HistoryCut cut = forgotten.cut();
    return cut != null && !cut.horizon().isEmpty();
  }

  private Optional<LogEntry> entry(Cid commit) {
    return transaction
        .commits()
        .entry(commit)
        .filter(it -> docId.equals(Objects.requireNonNullElse(it.docId(), ChainHeads.COLLECTION)));
  }
}
