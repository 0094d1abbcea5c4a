package io.defradb.replication.sync;

import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.replicator.Backlog;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the documents of a collection whose commits a peer has acknowledged, but does not have
 * among its heads. Not thread-safe.
 */
final class PushCheck {
  private static final int UNMERGED_MAX = 10_000;

  private final SyncContext context;
  private final PeerId peer;
  private final CollectionVersion collection;
  private final long lastSeq;
  private final Set<DocId> unacknowledged;
  private final List<DocId> unmerged = new ArrayList<>();

  /** Records what the peer has acknowledged. Call it before requesting the peer's heads. */
  PushCheck(SyncContext context, PeerId peer, CollectionVersion collection) {
    this.context = context;
    this.peer = peer;
    this.collection = collection;
    try (Transaction transaction = context.database().begin(true)) {
      lastSeq = transaction.log().newestSeq();
      unacknowledged = context.backlog(transaction, peer).find(lastSeq, SyncStatus.PENDING_MAX);
    }
  }

  /** Checks documents. Protected documents are left out, because either side may withhold them. */
  void check(List<DocId> docIds, Map<DocId, List<Cid>> peerHeads) {
    if (collection.policy() != null || unacknowledged.size() == SyncStatus.PENDING_MAX) {
      return;
    }
    try (Transaction transaction = context.database().begin(true)) {
      Backlog backlog = context.backlog(transaction, peer);
      docIds.stream()
          .filter(docId -> !unacknowledged.contains(docId) && backlog.isPushed(collection, docId))
          .filter(docId -> lacksHead(transaction, docId, peerHeads.getOrDefault(docId, List.of())))
          .limit(UNMERGED_MAX - unmerged.size())
          .forEach(unmerged::add);
    }
  }

  /** Returns false if the peer has an unknown head, which may descend from the local heads. */
  private boolean lacksHead(Transaction transaction, DocId docId, List<Cid> peerHeads) {
    CommitReader commits = transaction.commits();
    return peerHeads.stream().allMatch(transaction.merger()::isApplied)
        && commits.tip(collection, docId).stream()
            .flatMap(tip -> tip.heads().stream())
            .filter(head -> !peerHeads.contains(head))
            .flatMap(head -> commits.entry(head).stream())
            .anyMatch(entry -> entry.seq() <= lastSeq);
  }

  List<DocId> unmerged() {
    return unmerged;
  }
}
