package io.defradb.replication.replicator;

import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads from the stored replicators which collections and documents the head exchange offers. */
public final class ReplicatorTargets {
  /** Number of log entries by which a replicator may be behind while heads are exchanged. */
  private static final int BACKLOG_MAX = 20_000;

  private ReplicatorTargets() {}

  /**
   * Returns whether a replicator pushes a document to the peer. Of a filtered collection these are
   * the documents that the peer has already.
   */
  static boolean isPushed(
      Transaction transaction,
      PeerId peer,
      @Nullable ReplicatorState state,
      String collectionId,
      DocId docId) {
    return state != null
        && state.covers(collectionId, docId)
        && (!state.isFiltered(collectionId)
            || state.docIds().contains(docId.text())
            || SentDocuments.find(transaction.local(), peer, collectionId, docId.text()) != null);
  }

  /**
   * Returns the IDs of the collections whose heads are exchanged with the peer: those that a
   * replicator pushes completely, without those whose existing documents it is still pushing for
   * the first time. Returns none while the replicator is far behind.
   *
   * @param isFilteredIncluded whether collections with a filter are returned, too
   */
  public static Set<String> collections(
      Transaction transaction, PeerId peer, boolean isFilteredIncluded) {
    ReplicatorState state = ReplicatorStore.read(transaction.local(), peer);
    if (state == null || transaction.log().newestSeq() - state.cursor() > BACKLOG_MAX) {
      return Set.of();
    }
    Set<String> collectionIds = new TreeSet<>(state.collectionIds());
    collectionIds.removeAll(state.backfill().keySet());
    collectionIds.removeIf(id -> !isFilteredIncluded && state.isFiltered(id));
    return collectionIds;
  }

  /** Returns the IDs of all collections that replicators push completely to any peer. */
  public static Set<String> collections(Transaction transaction) {
    return ReplicatorStore.all(transaction.local()).values().stream()
        .flatMap(state -> state.collectionIds().stream().filter(id -> !state.isFiltered(id)))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the DocIDs and collection IDs that the head exchange must not offer: those whose
   * current heads the peer has rejected, and those that the replicator is about to push. On a slow
   * link the latter would be transferred twice.
   */
  public static Set<String> withheld(Transaction transaction, PeerId peer) {
    Set<String> names = new HashSet<>(ReplicatorStore.rejected(transaction.local(), peer));
    ReplicatorState state = ReplicatorStore.read(transaction.local(), peer);
    if (state != null && transaction.log().newestSeq() - state.cursor() <= BACKLOG_MAX) {
      try (LogReader.Entries entries = transaction.log().after(state.cursor())) {
        for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
          DocId docId = entry.docId();
          if (docId != null) {
            names.add(docId.text());
          } else {
            transaction
                .catalog()
                .byVersionId(entry.schemaVersionId())
                .ifPresent(version -> names.add(version.collectionId()));
          }
        }
      }
    }
    return Set.copyOf(names);
  }
}
