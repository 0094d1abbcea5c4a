package io.defradb.replication.job.replicator;

import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.PushedDocuments;
import io.defradb.replication.job.replicator.SentDocuments.SentDocument;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the stored progress of a peer's replicator from one snapshot. Not thread-safe. */
public final class PushProgress implements PushedDocuments {
  private static final int EXAMINED_MAX = 2048;
  private static final int BACKLOG_ENTRIES = 256;

  /** Number of log entries by which a replicator may be behind while heads are exchanged. */
  private static final int EXCHANGED_BACKLOG_MAX = 20_000;

  private final Transaction transaction;
  private final PeerId peer;
  private final @Nullable ReplicatorState state;

  /** Reads the state. A peer without a replicator has no collections and the position 0. */
  public PushProgress(Transaction transaction, PeerId peer) {
    this.transaction = transaction;
    this.peer = peer;
    this.state = ReplicatorStore.read(transaction.local(), peer);
  }

  /** States that the peer has the commits within a filter up to a log position. */
  public record Delivered(String filter, long seq) {}

  /** Returns the peers that have a replicator. */
  public static List<PeerId> peers(Transaction transaction) {
    return List.copyOf(ReplicatorStore.all(transaction.local()).keySet());
  }

  /** Returns what was delivered of a collection; empty if it is not pushed. */
  public Optional<Delivered> delivered(String collectionId) {
    if (state == null || !state.collectionIds().contains(collectionId)) {
      return Optional.empty();
    }
    long seq = new UnconfirmedDocuments(transaction, peer, state).confirmedSeq(collectionId);
    return Optional.of(new Delivered(state.filter(collectionId), seq));
  }

  /** Returns the filters as JSON, by the IDs of the pushed collections. */
  public Map<String, String> filters() {
    Map<String, String> filters = new TreeMap<>();
    if (state != null) {
      state.collectionIds().forEach(id -> filters.put(id, state.filter(id)));
    }
    return filters;
  }

  /** Returns whether the replicator pushes anything besides these collections. */
  public boolean hasOthers(Set<String> collectionIds) {
    return state != null
        && (!state.docIds().isEmpty() || !collectionIds.containsAll(state.collectionIds()));
  }

  /** Returns the log position that all collections have reached. */
  public long cursor() {
    return state == null ? 0 : state.cursor();
  }

  /** Returns the log position that a collection has reached. */
  public long position(String collectionId) {
    return state == null ? 0 : state.position(collectionId);
  }

  /**
   * Returns the DocID after which the existing documents of a collection were not pushed: empty if
   * none was pushed, {@code null} if all were.
   */
  public @Nullable String backfill(String collectionId) {
    return state != null && state.collectionIds().contains(collectionId)
        ? state.backfill().get(collectionId)
        : "";
  }

  /** Returns whether a document is replicated, and is not among the existing ones still to come. */
  public boolean hasReached(String collectionId, DocId docId) {
    String last = backfill(collectionId);
    return (last == null || docId.text().compareTo(last) <= 0) && contains(collectionId, docId);
  }

  /** Returns whether the replicator has log entries, existing documents or retries left. */
  public boolean isBehind() {
    return state != null
        && (state.cursor() < transaction.log().newestSeq()
            || !state.backfill().isEmpty()
            || countUnconfirmed() > 0);
  }

  /** Returns whether a collection has existing documents or many log entries left to push. */
  public boolean hasBacklog(String collectionId) {
    return state != null
        && state.collectionIds().contains(collectionId)
        && (state.backfill().containsKey(collectionId)
            || transaction.log().newestSeq() - state.position(collectionId) > BACKLOG_ENTRIES);
  }

  /** Returns the number of documents that have failed, are rejected or are not applied. */
  public int countUnconfirmed() {
    return ReplicatorStore.unconfirmed(transaction.local(), peer).size();
  }

  /** Returns a log position up to which the peer has acknowledged everything; 0 if unknown. */
  public long acknowledgedSeq() {
    List<String> names = ReplicatorStore.unconfirmed(transaction.local(), peer);
    if (state == null || !state.backfill().isEmpty() || names.size() > EXAMINED_MAX) {
      return 0;
    }
    CommitReader commits = transaction.commits();
    return names.stream()
        .mapToLong(name ->
            commits.compositeHeads(new DocId(name)).stream()
                .flatMap(List::stream)
                .flatMap(head -> commits.entry(head).stream())
                .mapToLong(entry -> entry.seq() - 1)
                .min()
                .orElse(0))
        .reduce(state.cursor(), Math::min);
  }

  /**
   * Returns the log position up to which a collection was pushed, apart from {@link #unconfirmed};
   * empty if the replicator pushes none of its documents.
   */
  public OptionalLong deliveredSeq(String collectionId) {
    if (state == null || !state.collectionIds().contains(collectionId)) {
      return state == null || state.docIds().isEmpty()
          ? OptionalLong.empty()
          : OptionalLong.of(state.cursor());
    }
    return OptionalLong.of(
        state.backfill().containsKey(collectionId) ? 0 : state.position(collectionId));
  }

  /** Returns the documents that have failed, are rejected or are not applied. */
  public Set<String> unconfirmed() {
    return Set.copyOf(ReplicatorStore.unconfirmed(transaction.local(), peer));
  }

  /** Returns the IDs of all collections that replicators push completely to any peer. */
  public static Set<String> unfiltered(Transaction transaction) {
    return ReplicatorStore.all(transaction.local()).values().stream()
        .flatMap(state -> state.collectionIds().stream().filter(id -> !state.isFiltered(id)))
        .collect(Collectors.toSet());
  }

  /**
   * Returns whether the heads of a collection are exchanged with the peer: the replicator pushes it
   * completely, is not pushing its existing documents for the first time, and is not far behind.
   *
   * @param isFilteredIncluded whether a collection with a filter counts, too
   */
  public boolean exchangesHeads(String collectionId, boolean isFilteredIncluded) {
    return state != null
        && backfill(collectionId) == null
        && (isFilteredIncluded || !state.isFiltered(collectionId))
        && !isFarBehind();
  }

  private boolean isFarBehind() {
    return transaction.log().newestSeq() - cursor() > EXCHANGED_BACKLOG_MAX;
  }

  /**
   * Returns the DocIDs and collection IDs that the head exchange must not offer: those whose
   * current heads the peer has rejected, and those that the replicator is about to push. On a slow
   * link the latter would be transferred twice.
   */
  public Set<String> withheld() {
    Set<String> names = new HashSet<>(ReplicatorStore.rejected(transaction.local(), peer));
    if (state != null && !isFarBehind()) {
      try (LogReader.Entries entries = transaction.log().after(cursor())) {
        for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
          DocId docId = entry.docId();
          names.add(docId == null ? LoggedCollection.id(transaction, entry) : docId.text());
        }
      }
    }
    return Set.copyOf(names);
  }

  @Override
  public boolean isTrusted() {
    return state != null && state.isTrusted();
  }

  /** Includes a document of a filtered collection only if the peer already has it. */
  @Override
  public boolean contains(String collectionId, @Nullable DocId docId) {
    if (state == null || !state.covers(collectionId, docId)) {
      return false;
    }
    return !state.isFiltered(collectionId)
        || docId != null
            && (state.docIds().contains(docId.text())
                || SentDocuments.find(transaction.local(), peer, collectionId, docId.text())
                    != null);
  }

  @Override
  public String filter(String collectionId) {
    return state == null ? CollectionFilter.NONE : state.filter(collectionId);
  }

  @Override
  public Optional<String> describeTrust(String collectionId) {
    if (state == null || !state.isTrusted()) {
      return Optional.empty();
    }
    boolean isCovered = state.covers(collectionId, null);
    return isCovered || !state.docIds().isEmpty()
        ? Optional.of((isCovered ? filter(collectionId) : "") + state.docIds())
        : Optional.empty();
  }

  @Override
  public boolean isUpdating(String collectionId, DocId docId) {
    if (state == null || !state.isFiltered(collectionId)) {
      return state != null && state.covers(collectionId, docId);
    }
    SentDocument sent = SentDocuments.find(transaction.local(), peer, collectionId, docId.text());
    return sent != null && sent.isUpdated();
  }
}
