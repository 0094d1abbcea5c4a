package io.defradb.replication.job.replicator;

import io.defradb.acp.Principal;
import io.defradb.db.account.Notice;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.pacing.FlowPacer;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.push.Receipt;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The network operations that a replicator performs on the peer to which it replicates: pushing
 * commits, and querying the peer's identity and newest commits.
 */
public interface PushTarget {
  /**
   * Pushes a commit. Completes when the peer has stored it with everything below it, with the
   * problems that the peer reports. Fails with the error of the call, and with PEER_TIMEOUT after
   * the limit.
   */
  CompletionStage<List<Problem>> push(PeerId peer, PushLog log, Duration limit);

  /** Returns whether a connected peer has applied a commit; false if that is unknown. */
  CompletionStage<Boolean> hasApplied(PeerId peer, PushLog log, Duration limit);

  /**
   * Returns the first problems that a connected peer has with this node's commits of a collection.
   * Fails with the error of the call.
   */
  CompletionStage<List<Problem>> unapplied(PeerId peer, String collectionId);

  /**
   * Pushes a commit to make the peer fetch what is below it. Completes when the peer has requested
   * all of {@code last}, which cancels the call, or has stored everything. Fails with the error of
   * the call, and with PEER_TIMEOUT after the limit.
   */
  CompletionStage<Void> stage(PeerId peer, PushLog log, Collection<Cid> last, Duration limit);

  /**
   * Makes the peer merge a commit without traversing what is below it, which the peer must have
   * already: the call is cancelled as soon as the peer has requested the commit's own parts.
   * Completes when the peer reports the commit among its heads. Fails with PEER_TIMEOUT if it does
   * not, or with the error of the call.
   *
   * @param limit timeout of the call, and again of the merge
   */
  CompletionStage<Void> merge(PeerId peer, PushLog log, Duration limit);

  /**
   * Returns the heads of documents on the peer, without documents that it lacks. Empty if the peer
   * does not respond. Never fails.
   */
  CompletionStage<Map<DocId, List<Cid>>> heads(PeerId peer, Collection<DocId> docIds);

  /**
   * Completes when the peer's protocols are known or the peer is currently unreachable. Never
   * fails.
   */
  CompletionStage<Void> awaitIdentified(PeerId peer);

  /**
   * Returns whether the write at a log position may equal one that this node has sent and then lost
   * by a restore.
   */
  boolean mayRepeatLost(long seq);

  /**
   * Returns the time up to which the peer has removed documents of a collection without a marker;
   * empty if it never has, or cannot tell. Fails if the peer is unreachable.
   */
  CompletionStage<Optional<Instant>> unmarkedUntil(PeerId peer, String collectionId);

  /** Names a document in the node's status until an operator acknowledges it. */
  void warn(Notice cause, String collection, DocId docId, String detail);

  /** Returns whether the peer currently accepts {@link #pushAll}. */
  boolean takesBatches(PeerId peer);

  /**
   * Pushes many commits at once, and returns the receipt of each. A receipt fails like {@link
   * #push} if the peer is unreachable, busy or does not respond. Call it on a worker.
   */
  List<CompletionStage<Receipt>> pushAll(PeerId peer, List<PushLog> logs, Duration limit);

  /** Returns the priorities and rate limits of the collections. */
  FlowPacer pacer();

  /** Returns what each peer may obtain. */
  Views views();

  /** Completes when the peer is connected. Fails if it is unreachable. */
  CompletionStage<?> connect(PeerId peer);

  /**
   * Returns the identity that the peer proves, or the anonymous one. Fails if the peer cannot be
   * asked now.
   */
  CompletionStage<Principal> identity(PeerId peer);

  /**
   * Returns whether the peer uses blocks sent along with a commit, and fetches a long history as
   * fast as it can be sent.
   */
  boolean takesBlocks(PeerId peer);
}
