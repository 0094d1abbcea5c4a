package io.defradb.replication.job.announce;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.protocol.push.PushLog;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/**
 * The interface through which the publisher of new commits on pub/sub topics checks the
 * capabilities of connected peers, awaits their block requests and pushes commits to them directly.
 * Thread-safe and non-blocking.
 */
public interface ConnectedSubscribers {
  /** Returns the number of connected peers. */
  int count();

  /** Returns the rules that decide who may learn of a commit. */
  PeerRules rules();

  /** Returns whether a document is or was within the scope of a peer. */
  boolean isShared(Transaction transaction, PeerId peer, DocId docId);

  /**
   * Returns whether any peer traverses the whole history at each commit and requests every block of
   * it.
   */
  boolean hasSlowPeers();

  /** Returns whether the peer traverses only what it lacks. */
  boolean fetchesOnlyMissing(PeerId peer);

  /**
   * Completes when the peer has requested all of these blocks from this node. Complete the future
   * to stop waiting.
   */
  CompletableFuture<Void> awaitRequested(PeerId peer, Collection<Cid> cids);

  /**
   * Schedules a push to one peer of the current state of the document or collection that {@code
   * log} belongs to. Completes when the peer has acknowledged it. Fails with BUSY if too many
   * pushes to the peer are pending. Remains incomplete if the push is given up, because the peer
   * has disconnected or no longer subscribes.
   */
  CompletableFuture<Void> call(PeerId peer, PushLog log);
}
