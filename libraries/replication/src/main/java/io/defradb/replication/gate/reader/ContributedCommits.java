package io.defradb.replication.gate.reader;

import io.defradb.db.Transaction;
import io.defradb.db.account.NewestCommit;
import io.defradb.db.log.LogEntry;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.Gate;
import io.defradb.replication.gate.PeerView;
import io.defradb.schema.CollectionVersion;
import java.util.List;

/** Tells a peer which of its own commits this node has. Thread-safe; its method blocks. */
public final class ContributedCommits {
  private final Gate gate;

  public ContributedCommits(Gate gate) {
    this.gate = gate;
  }

  /** Returns the commits that this node lacks, and those of which the peer may not know. */
  public List<NewestCommit> absent(PeerId peer, List<NewestCommit> commits) {
    try (Transaction transaction = gate.database().begin(true)) {
      PeerView view = gate.views().of(transaction, peer);
      return commits.stream().filter(commit -> !has(view, commit)).toList();
    }
  }

  private static boolean has(PeerView view, NewestCommit commit) {
    Transaction transaction = view.transaction();
    LogEntry entry = transaction.commits().entry(commit.cid()).orElse(null);
    CollectionVersion collection =
        transaction.catalog().activeByName(commit.collection()).orElse(null);
    if (collection == null) {
      return false;
    }
    if (entry != null) {
      return view.hasContributed(entry) || view.mayKnow(collection, entry);
    }
    return view.mayKnowRemoved(collection, commit.docId())
        && transaction
            .merger()
            .select(collection.collectionId(), commit.docId())
            .contains(commit.cid());
  }
}
