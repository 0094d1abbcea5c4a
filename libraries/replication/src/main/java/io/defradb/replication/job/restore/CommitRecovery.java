package io.defradb.replication.job.restore;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.local.LocalState;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.job.replicator.Replicators;
import io.defradb.replication.protocol.docsync.SentCommits;
import io.defradb.schedule.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Asks the target of each replicator, after every start of the node, for the commits that it has
 * received from this node or that this node has signed, and fetches the missing ones. A node cannot
 * tell whether its store was replaced by an older copy while it was stopped. A hub of a fleet also
 * lists the commits of the devices that this node replaces. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are handled at the end of the chain
public final class CommitRecovery implements ConnectionListener {

  /** Longest time for which pushes wait for the end of a target's log. */
  private static final Duration START_LIMIT = Duration.ofSeconds(3);

  private final Database database;
  private final Host host;
  private final Replicators replicators;
  private final SignedHeads signedHeads;
  private final CommitReturn commitReturn;
  private final TargetRecovery.Node node;
  private final long startSeq;
  private final ReturnedDeletions deletions;
  private final Map<PeerId, TargetRecovery> targets = new ConcurrentHashMap<>();
  private volatile Consumer<PeerId> onDoubt = peer -> {};

  public CommitRecovery(
      Database database,
      Host host,
      Replicators replicators,
      SentCommits sentCommits,
      SignedHeads signedHeads,
      CommitReturn commitReturn,
      Scheduler scheduler) {
    this.database = database;
    this.host = host;
    this.replicators = replicators;
    this.signedHeads = signedHeads;
    this.commitReturn = commitReturn;
    this.startSeq = database.read(transaction -> transaction.log().newestSeq());
    this.deletions = new ReturnedDeletions(database, startSeq);
    this.node =
        new TargetRecovery.Node(
            host,
            sentCommits,
            commitReturn,
            deletions,
            scheduler,
            () -> targets.size() == 1,
            peer -> onDoubt.accept(peer));
  }

  /**
   * Sets the listener that checks a target soon. It is called after each fetch of commits that the
   * target has listed, and after a write has lost there. It must not block.
   */
  public void onDoubt(Consumer<PeerId> listener) {
    onDoubt = listener;
  }

  /** Continues with all targets. Call it at the start of the node and then periodically. */
  public void poll() {
    Set<PeerId> peers = replicators.peers();
    // A suspended replicator keeps its target, which would otherwise list this run's commits.
    targets.keySet().removeIf(peer -> !replicators.exists(peer));
    peers.forEach(peer -> target(peer).task.request());
    FlowSettings flows = commitReturn.views().rules().flows();
    for (TargetRecovery target : targets.values()) {
      if (target.state.hasPassed()) {
        replicators.takeLostWrites(
            target.peer,
            lost -> {
              if (OneWayLosses.record(database, flows, lost)) {
                onDoubt.accept(target.peer);
              }
            });
      }
    }
    // A node without any target has no recovery whose start it would have to remember.
    if (!database.read(replicators::awaitedPeers).isEmpty()) {
      deletions.begin();
    }
  }

  /** Continues with a target without waiting for the end of a backoff. */
  public void resume(PeerId peer) {
    if (replicators.peers().contains(peer)) {
      target(peer).resume();
    }
  }

  /**
   * Completes when this run knows where it begins in a connected target's log, or after a few
   * seconds. The target lists all pushes that reach it earlier back to this node. A node with
   * several targets also waits for the list.
   */
  public CompletionStage<?> awaitStart(PeerId peer) {
    if (!host.isConnected(peer) || !replicators.peers().contains(peer)) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> started = target(peer).started;
    if (!started.isDone()) {
      host.loop().schedule(START_LIMIT, () -> started.complete(true));
    }
    return started;
  }

  /** Returns whether this run has not asked a target yet, or is fetching what it has listed. */
  public boolean isRecovering(PeerId peer) {
    TargetRecovery target = targets.get(peer);
    return target == null || target.state.isAwaited();
  }

  /**
   * Returns whether evictions wait for a target. They do not wait for a target that is added after
   * the recovery of the node, because a device that changes its hub must keep writing.
   */
  public boolean holdsEvictions(PeerId peer) {
    TargetRecovery target = targets.get(peer);
    return target == null ? !deletions.hasEnded() : target.isFirst && target.state.isAwaited();
  }

  /** Returns the log position up to which own writes precede all commits that may be lost. */
  public long restoredSeq(Transaction transaction) {
    return isReplacing(transaction.local()) ? 0 : commitReturn.lostWrites().restoredSeq();
  }

  /**
   * Returns whether the write at a log position may equal a write that a restore has removed. A
   * peer that has deleted its document then knows the commit, which does not prove that this write
   * was delivered before the deletion.
   */
  public boolean mayRepeatLost(long seq) {
    return deletions.mayRepeatLost(seq);
  }

  ReturnedDeletions deletions() {
    return deletions;
  }

  @Override
  public void identified(Connection connection, Set<String> protocols) {
    resume(connection.remotePeer());
  }

  private TargetRecovery target(PeerId peer) {
    return targets.computeIfAbsent(
        peer, _ -> new TargetRecovery(node, peer, signedHeads.new Search(peer, startSeq)));
  }

  /** Returns whether this node has stored a position in a list of a predecessor's commits. */
  public static boolean isReplacing(LocalState local) {
    return new RecoveryRecords(local).hasPredecessors();
  }
}
