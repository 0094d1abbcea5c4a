package io.defradb.replication.restore;

import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.db.Transaction;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.headexchange.HeadExchange;
import io.defradb.replication.replicator.PushProgress;
import io.defradb.replication.replicator.Replicators;
import io.defradb.replication.rpc.RpcException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Asks the target of each replicator, after every start of the node, for the commits that it has
 * received from this node, and fetches the missing ones. A node cannot tell whether its store was
 * replaced by an older copy while it was stopped. Thread-safe and non-blocking.
 *
 * <p>To keep this cheap, the node stores a position in the log of each target, up to which it has
 * all these commits. An older copy of the store has an older position.
 *
 * <pre>
 * 'h' | peer ID text -> position, in the space of replicators
 * </pre>
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are handled at the end of the chain
public final class CommitRecovery implements ConnectionListener {
  private static final Logger LOG = Loggers.get("net");

  /** Pause after a pass that could not fetch everything; it doubles each time. */
  private static final Duration PAUSE_MIN = Duration.ofSeconds(20);

  private static final Duration PAUSE_MAX = Duration.ofHours(1);

  /** Longest time for which the position stays after a change of this node. */
  private static final Duration POSITION_PAUSE = Duration.ofMinutes(10);

  /** Time after which the position advances although this node has not changed. */
  private static final Duration IDLE_PAUSE = Duration.ofHours(2);

  /** Number of pushed log entries after which the position advances at the next poll. */
  private static final int POSITION_ENTRIES = 64;

  private final Database database;
  private final Host host;
  private final Replicators replicators;
  private final SentCommits sentCommits;
  private final SignedHeads signedHeads;
  private final CommitReturn commitReturn;
  private final Executor workers;
  private final long startSeq;
  private final Map<PeerId, Target> targets = new ConcurrentHashMap<>();

  public CommitRecovery(
      Database database,
      Host host,
      Replicators replicators,
      SentCommits sentCommits,
      SignedHeads signedHeads,
      CommitReturn commitReturn,
      Executor workers) {
    this.database = database;
    this.host = host;
    this.replicators = replicators;
    this.sentCommits = sentCommits;
    this.signedHeads = signedHeads;
    this.commitReturn = commitReturn;
    this.workers = workers;
    try (Transaction transaction = database.begin(true)) {
      this.startSeq = transaction.log().newestSeq();
    }
  }

  /** Continues with all targets. Call it at the start of the node and then periodically. */
  public void poll() {
    Set<PeerId> peers = replicators.peers();
    // A suspended replicator keeps its target, which would otherwise list this run's commits.
    targets.keySet().removeIf(peer -> !replicators.exists(peer));
    peers.forEach(peer -> target(peer).run());
  }

  /** Continues with a target without waiting for the end of a pause. */
  public void resume(PeerId peer) {
    if (replicators.peers().contains(peer)) {
      target(peer).resume();
    }
  }

  @Override
  public void identified(Connection connection, Set<String> protocols) {
    resume(connection.remotePeer());
  }

  private Target target(PeerId peer) {
    return targets.computeIfAbsent(peer, Target::new);
  }

  /** The recovery from one peer. It runs one attempt at a time. */
  private final class Target {
    private final PeerId peer;
    private final SignedHeads.Search search;

    /**
     * Whether this node has everything that the peer has from it. This lasts until the node stops.
     */
    private volatile boolean isRecovered;

    /**
     * Whether the peer cannot list commits, so that its heads are searched while it is connected.
     */
    private volatile boolean isSearched;

    private boolean isRunning;
    private boolean isResumed;
    private long dueNanos = host.loop().nanoTime();
    private Duration pause = PAUSE_MIN;
    private volatile long advancedSeq;

    /** The end of the peer's log when this run first reached it; {@code null} = not requested. */
    private volatile @Nullable Bytes firstEnd;

    private volatile long advancedNanos = host.loop().nanoTime();

    Target(PeerId peer) {
      this.peer = peer;
      this.search = signedHeads.new Search(peer, startSeq);
    }

    void resume() {
      synchronized (this) {
        isResumed = !isRecovered;
        isSearched = false; // the peer may have been upgraded
      }
      run();
    }

    void run() {
      synchronized (this) {
        boolean isDue = isResumed || host.loop().nanoTime() - dueNanos >= 0;
        if (isRunning || !isDue || ((isRecovered || isSearched) && !host.isConnected(peer))) {
          return;
        }
        isRunning = true;
        isResumed = false;
      }
      CompletionStage<Duration> attempt = isRecovered ? advance() : recover();
      attempt.whenComplete(this::ended);
    }

    /** Ends an attempt. After a failure, such as an unreachable peer, the next poll repeats it. */
    private void ended(@Nullable Duration delay, @Nullable Throwable failure) {
      if (failure != null) {
        LOG.atDebug()
            .addKeyValue("Peer", peer)
            .addKeyValue("Error", failure.getMessage())
            .log("Looking for lost commits failed");
      }
      boolean isAgain;
      synchronized (this) {
        isRunning = false;
        dueNanos = host.loop().nanoTime() + (delay == null ? 0 : delay.toNanos());
        isResumed &= !isRecovered;
        isAgain = isResumed;
      }
      if (isAgain) {
        run();
      }
    }

    private CompletionStage<Duration> advance() {
      return CompletableFuture.completedFuture(peer)
          .thenComposeAsync(any -> advanceIfDue(), workers)
          .thenApply(stored -> Duration.ZERO);
    }

    private CompletionStage<Void> advanceIfDue() {
      long seq;
      try (Transaction transaction = database.begin(true)) {
        seq = new PushProgress(transaction, peer).cursor();
      }
      long now = host.loop().nanoTime();
      Duration interval = seq == advancedSeq ? IDLE_PAUSE : POSITION_PAUSE;
      if (seq - advancedSeq < POSITION_ENTRIES && now - advancedNanos < interval.toNanos()) {
        return CompletableFuture.completedFuture(null);
      }
      return sentCommits
          .end(peer)
          .thenAcceptAsync(this::store, workers)
          .thenRun(
              () -> {
                advancedSeq = seq;
                advancedNanos = now;
              });
    }

    private CompletionStage<Duration> recover() {
      return host.connect(new PeerAddresses(peer, List.of()))
          .thenComposeAsync(connection -> recoverConnected(), workers);
    }

    private CompletionStage<Duration> recoverConnected() {
      Set<String> protocols = host.peers().protocols(peer);
      if (protocols.isEmpty()) {
        return CompletableFuture.completedFuture(Duration.ZERO); // resumed when they are known
      }
      if (isSearched || !protocols.contains(HeadExchange.PROTOCOL)) {
        return searchHeads();
      }
      // The peer's later entries from this node are of this run, and may be a large backlog.
      Bytes end = firstEnd;
      return (end == null ? sentCommits.end(peer) : CompletableFuture.completedFuture(end))
          .thenComposeAsync(this::readPages, workers)
          .thenApply(this::passed)
          .exceptionallyComposeAsync(
              failure ->
                  RpcException.isUnknownMethod(failure)
                      ? searchHeads()
                      : CompletableFuture.failedFuture(failure),
              workers);
    }

    private CompletionStage<Boolean> readPages(Bytes end) {
      firstEnd = end;
      var isComplete = new CompletableFuture<Boolean>();
      readPages(stored(), end, true, isComplete);
      return isComplete;
    }

    /**
     * Fetches what is lost of all pages after a position. The stored position stays before the
     * first commit that did not return.
     */
    private void readPages(
        Bytes position, Bytes end, boolean wasComplete, CompletableFuture<Boolean> result) {
      sentCommits
          .between(peer, position, end)
          .thenComposeAsync(
              page ->
                  commitReturn
                      .fetch(peer, page.commits())
                      .thenAcceptAsync(
                          hasAll -> {
                            boolean isComplete = wasComplete && hasAll;
                            if (isComplete) {
                              store(page.position());
                            }
                            if (page.isMore()
                                && !page.position().equals(position)
                                && replicators.peers().contains(peer)) {
                              readPages(page.position(), end, isComplete, result);
                            } else {
                              result.complete(isComplete && !page.isMore());
                            }
                          },
                          workers),
              workers)
          .exceptionally(
              failure -> {
                result.completeExceptionally(failure);
                return null;
              });
    }

    private synchronized Duration passed(boolean isComplete) {
      isRecovered = isComplete;
      Duration delay = isComplete ? Duration.ZERO : pause;
      pause = pause.multipliedBy(2).compareTo(PAUSE_MAX) < 0 ? pause.multipliedBy(2) : PAUSE_MAX;
      return delay;
    }

    private CompletionStage<Duration> searchHeads() {
      isSearched = true;
      return search
          .next()
          .thenComposeAsync(own -> commitReturn.fetch(peer, own), workers)
          .thenApply(hasAll -> Duration.ZERO);
    }

    private Bytes stored() {
      try (Transaction transaction = database.begin(true)) {
        byte[] position = transaction.local().get(LocalState.Space.REPLICATOR, key());
        return position == null ? Bytes.EMPTY : Bytes.wrap(position);
      }
    }

    private void store(Bytes position) {
      if (!position.equals(stored())) {
        try (Transaction transaction = database.begin(false)) {
          transaction.local().put(LocalState.Space.REPLICATOR, key(), position.unsafeArray());
          transaction.commit();
        }
      }
    }

    private byte[] key() {
      return ("h" + peer).getBytes(StandardCharsets.US_ASCII);
    }
  }
}
