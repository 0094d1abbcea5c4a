package io.defradb.replication.job.replicator;

import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.local.LocalState;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.check.Transit;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells from one snapshot which documents a replicator is about to push. Not thread-safe. */
public final class PushesUnderway implements Transit {
  private final LocalState local;
  private final PeerId peer;
  private final CollectionVersion collection;
  private final PushProgress progress;
  private final boolean isStarting;

  /** The replicators that have a flow's collection while the peer has none, as after a failover. */
  private final List<PushesUnderway> others;

  private @Nullable Boolean isFailing;

  /**
   * Reads the progress of a collection.
   *
   * @param flowFilter the filter with which a flow will configure the replicator; empty = none
   */
  public PushesUnderway(
      Transaction transaction, PeerId peer, CollectionVersion collection, String flowFilter) {
    this.local = transaction.local();
    this.peer = peer;
    this.collection = collection;
    this.progress = new PushProgress(transaction, peer);
    this.isStarting =
        !flowFilter.isEmpty()
            && !flowFilter.equals(progress.filters().get(collection.collectionId()));
    this.others =
        isStarting && !hasCollection()
            ? PushProgress.peers(transaction).stream()
                .map(other -> new PushesUnderway(transaction, other, collection, ""))
                .filter(PushesUnderway::hasCollection)
                .toList()
            : List.of();
  }

  private boolean hasCollection() {
    return progress.filters().containsKey(collection.collectionId());
  }

  @Override
  public Stage of(DocId docId, long seq) {
    String id = collection.collectionId();
    String name = docId.equals(ChainHeads.COLLECTION) ? id : docId.text();
    if (PeerEntries.REJECTED.of(peer).contains(local, name)
        || PeerEntries.UNAPPLIED.of(peer).contains(local, name)) {
      return Stage.STUCK;
    }
    if (PeerEntries.PENDING.of(peer).contains(local, name)) {
      return isFailing() ? Stage.STUCK : Stage.UNDERWAY;
    }
    if (isStarting) {
      boolean isStuck = others.stream().anyMatch(other -> other.of(docId, seq) == Stage.STUCK);
      return isStuck ? Stage.STUCK : Stage.UNDERWAY;
    }
    if (!hasCollection()) {
      return Stage.DONE;
    }
    String last = progress.backfill(id);
    boolean isExisting = last != null && (name.equals(id) || name.compareTo(last) > 0);
    return isExisting || seq > progress.position(id) ? Stage.UNDERWAY : Stage.DONE;
  }

  /** Returns whether pushes of the collection have reached the peer, and have failed. */
  private boolean isFailing() {
    if (isFailing == null) {
      isFailing =
          PeerEntries.PROBLEMS.of(peer).all(local).values().stream()
              .flatMap(List::stream)
              .anyMatch(problem ->
                  problem.collection().equals(collection.name())
                      && problem.cause() != Notice.UNREACHABLE
                      && !problem.cause().isHarmless());
    }
    return isFailing;
  }
}
