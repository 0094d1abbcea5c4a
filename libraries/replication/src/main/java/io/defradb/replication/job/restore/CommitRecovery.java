package io.defradb.replication.job.restore;

import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.db.Transaction;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.LogPosition;
import io.defradb.replication.gate.reader.SentPage;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.job.replicator.Replicators;
import io.defradb.replication.protocol.docsync.SentCommits;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.replication.protocol.rpc.RpcException;
import io.defradb.schedule.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the target of each replicator, after every start of the node, for the commits that it has
 * received from this node or that this node has signed, and fetches the missing ones. A node cannot
 * tell whether its store was replaced by an older copy while it was stopped. A hub of a fleet also
 * lists the commits of the devices that this node replaces. Thread-safe and non-blocking.
 *
 * <p>To keep this cheap, the node stores a position in the log of each target, up to which it has
 * all these commits. An older copy of the store has an older position.
 *
 * <pre>
 * 'h' | peer ID text -> position, in the space of replicators
 * 'h' | peer ID text | '/' | number of predecessors | '/' | scope -> position of a replacing device
 * </pre>
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are handled at the end of the chain
public final class CommitRecovery implements ConnectionListener {

  /** The backoff after a pass that could not fetch everything. */
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(40), Duration.ofHours(1));

  /** Longest time for which the position stays after a change of this node. */
  private static final Duration POSITION_PAUSE = Duration.ofMinutes(10);

  /** Time after which the position advances although this node has not changed. */
  private static final Duration IDLE_PAUSE = Duration.ofHours(2);

  /** Number of pushed log entries after which the position advances at the next poll. */
  private static final int POSITION_ENTRIES = 64;

  /** Longest time for which pushes wait for the end of a target's log. */
  private static final Duration START_LIMIT = Duration.ofSeconds(3);

  private final Database database;
  private final Host host;
  private final Replicators replicators;
  private final SentCommits sentCommits;
  private final SignedHeads signedHeads;
  private final CommitReturn commitReturn;
  private final Executor workers;
  private final Scheduler scheduler;
  private final long startSeq;
  private final ReturnedDeletions deletions;
  private final Map<PeerId, Target> targets = new ConcurrentHashMap<>();
  private volatile Consumer<PeerId> onFetched = peer -> {};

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
    this.sentCommits = sentCommits;
    this.signedHeads = signedHeads;
    this.commitReturn = commitReturn;
    this.workers = scheduler.workers();
    this.scheduler = scheduler;
    this.startSeq = database.read(transaction -> transaction.log().newestSeq());
    this.deletions = new ReturnedDeletions(database, startSeq);
  }

  /** Sets the listener for each fetch of commits that a target has listed. It must not block. */
  public void onFetched(Consumer<PeerId> listener) {
    onFetched = listener;
  }

  /** Continues with all targets. Call it at the start of the node and then periodically. */
  public void poll() {
    Set<PeerId> peers = replicators.peers();
    // A suspended replicator keeps its target, which would otherwise list this run's commits.
    targets.keySet().removeIf(peer -> !replicators.exists(peer));
    peers.forEach(peer -> target(peer).task.request());
    for (Target target : targets.values()) {
      if (target.isReplacing() || (target.hasPassed && !target.isRecovered)) {
        FlowSettings flows = commitReturn.views().rules().flows();
        replicators.takeLostWrites(
            target.peer,
            target.isReplacing(),
            lost -> InheritedLosses.record(database, flows, lost));
      }
    }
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
    Target target = targets.get(peer);
    return target == null || target.isAwaited;
  }

  /** Returns whether the write at a log position may equal one that a restore has removed. */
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

  private Target target(PeerId peer) {
    return targets.computeIfAbsent(peer, Target::new);
  }

  /**
   * Returns the newest stored position in the log of any target. This node has lost no commit that
   * is older, so a hub that it meets for the first time need not list all that it has ever signed.
   */
  private Bytes newestPosition() {
    return database
        .read(
            transaction -> transaction.local().list(LocalState.Space.REPLICATOR, new byte[] {'h'}))
        .stream()
        .map(entry -> Bytes.wrap(entry.value()))
        .max(Comparator.comparing(LogPosition::time))
        .orElse(Bytes.EMPTY);
  }

  /** Requests the pages of one pass. */
  private interface Listing {
    CompletionStage<SentPage> pageAfter(Bytes position);
  }

  /** The recovery from one peer. */
  private final class Target {
    private final PeerId peer;
    private final SignedHeads.Search search;
    private final Task task;
    private final CompletableFuture<Boolean> started = new CompletableFuture<>();

    /** A later target, and a later pass, can also list commits of this run. */
    private volatile boolean listsEarlierRunsOnly = !deletions.hasEnded();

    /**
     * Whether this node has everything that the peer has from it. This lasts until the node stops.
     */
    private volatile boolean isRecovered;

    /**
     * Whether the peer cannot list commits, so that its heads are searched while it is connected.
     */
    private volatile boolean isSearched;

    /** The DIDs of the devices that this node replaces, as the peer knows them. */
    private volatile List<String> predecessors = List.of();

    /** Identifies which of their commits the peer lists. A position is valid for one scope. */
    private volatile long scope;

    /** Whether the flows may have changed since the peer has last named the scope. */
    private volatile boolean isScopeDue;

    /** A failed attempt also ends the wait, because only an eviction may remove its cause. */
    private volatile boolean isAwaited = true;

    private volatile boolean hasPassed;
    private volatile long advancedSeq;

    /** The end of the peer's log when this run first reached it; {@code null} = not requested. */
    private volatile @Nullable Bytes firstEnd;

    /** The {@link #newestPosition} when the first pass began; {@code null} = it has not begun. */
    private volatile @Nullable Bytes newest;

    private volatile long advancedNanos = host.loop().nanoTime();

    Target(PeerId peer) {
      this.peer = peer;
      this.search = signedHeads.new Search(peer, startSeq);
      this.task = scheduler.task("Looking for lost commits", peer, BACKOFF, this::run);
    }

    /** Returns whether this node replaces a device, and has tried to fetch its commits. */
    boolean isReplacing() {
      return hasPassed && !predecessors.isEmpty();
    }

    void resume() {
      isSearched = false; // the peer may have been upgraded
      isScopeDue = !predecessors.isEmpty();
      task.requestUrgently(Duration.ZERO);
    }

    private CompletionStage<Outcome> run() {
      if (isRecovered) {
        deletions.end(); // the disk may have been full at the end of the recovery
      }
      if (!replicators.peers().contains(peer)
          || ((isRecovered || isSearched) && !host.isConnected(peer))) {
        return Outcome.Step.WAIT.now();
      }
      CompletionStage<Outcome> attempt =
          isRecovered
              ? advanceIfDue().thenCompose(done -> isRecovered ? Outcome.DONE.now() : recover())
              : recover();
      return attempt.exceptionally(this::awaitPoll);
    }

    /** Lets the next poll repeat an attempt that has failed, as with an unreachable peer. */
    private Outcome awaitPoll(Throwable failure) {
      scheduler.report("Looking for lost commits", peer, Outcome.failed(failure));
      return Outcome.Step.WAIT;
    }

    private CompletionStage<Void> advanceIfDue() {
      long seq = database.read(transaction -> new PushProgress(transaction, peer).cursor());
      long now = host.loop().nanoTime();
      Duration interval =
          seq == advancedSeq && predecessors.isEmpty() ? IDLE_PAUSE : POSITION_PAUSE;
      if (!isScopeDue
          && seq - advancedSeq < POSITION_ENTRIES
          && now - advancedNanos < interval.toNanos()) {
        return CompletableFuture.completedFuture(null);
      }
      isScopeDue = false;
      return sentCommits
          .end(peer)
          .thenComposeAsync(this::advance, workers)
          .whenComplete(
              (done, failure) -> {
                if (failure == null) {
                  advancedSeq = seq;
                  advancedNanos = now;
                } else {
                  isScopeDue = !predecessors.isEmpty();
                }
              });
    }

    /**
     * Stores the position of the peer's end, unless the peer lists other commits by now. It may
     * have received further commits of the predecessors from another hub, which are fetched first.
     */
    private CompletionStage<Void> advance(SentPage end) {
      if (!hasSameScope(end)) {
        beginAgain();
      } else if (predecessors.isEmpty()) {
        store(end.position());
      } else if (!end.position().equals(stored())) {
        isAwaited = true;
        return readPages(from -> sentCommits.inherited(peer, from, end.position()), stored(), true)
            .whenComplete((isComplete, failure) -> isAwaited = false)
            .thenAccept(
                isComplete -> {
                  if (!isComplete) {
                    beginAgain();
                  }
                });
      }
      return CompletableFuture.completedFuture(null);
    }

    private void beginAgain() {
      firstEnd = null;
      isRecovered = false;
    }

    private boolean hasSameScope(SentPage page) {
      return page.predecessors().size() == predecessors.size() && page.scope() == scope;
    }

    private Bytes begin(SentPage end) {
      scope = end.scope();
      predecessors = end.predecessors();
      return end.position();
    }

    private CompletionStage<Outcome> recover() {
      return host.connect(new PeerAddresses(peer, List.of()))
          .thenComposeAsync(connection -> recoverConnected(), workers);
    }

    private CompletionStage<Outcome> recoverConnected() {
      Set<String> protocols = host.peers().protocols(peer);
      if (protocols.isEmpty()) {
        return Outcome.Step.WAIT.now(); // resumed when they are known
      }
      isAwaited = true;
      boolean isListed = !isSearched && protocols.contains(ExchangeProtocol.ID);
      return CompletableFuture.completedFuture(isListed)
          .thenCompose(canList -> canList ? fetchListed() : searchHeads())
          .whenComplete(
              (outcome, failure) -> isAwaited = failure != null && !host.isConnected(peer))
          .thenApplyAsync(this::endRecovery, workers);
    }

    private Outcome endRecovery(Outcome outcome) {
      if (outcome.equals(Outcome.DONE)) {
        deletions.end();
      }
      return outcome;
    }

    private CompletionStage<Outcome> fetchListed() {
      // The peer's later entries from this node are of this run, and may be a large backlog.
      Bytes end = firstEnd;
      return (end == null
              ? sentCommits.end(peer).thenApply(this::begin)
              : CompletableFuture.completedFuture(end))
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
      // Another target can end the recovery, and then only this list reveals a repeated creation.
      if (!listsEarlierRunsOnly || targets.size() == 1) {
        started.complete(true);
      }
      if (newest == null) {
        newest = newestPosition();
      }
      Bytes signedFrom = newest;
      return readPages(from -> sentCommits.between(peer, from, end, signedFrom), stored(), true);
    }

    /**
     * Fetches what is lost of all pages after a position. The stored position stays before the
     * first commit that did not return. Returns whether all have returned.
     */
    private CompletionStage<Boolean> readPages(
        Listing listing, Bytes position, boolean wasComplete) {
      return listing
          .pageAfter(position)
          .thenComposeAsync(
              page ->
                  commitReturn
                      .replacing(predecessors)
                      .fetch(peer, commitReturn.wanted(page))
                      .thenComposeAsync(
                          hasAll -> continueAfter(page, position, listing, wasComplete && hasAll),
                          workers),
              workers);
    }

    private CompletionStage<Boolean> continueAfter(
        SentPage page, Bytes position, Listing listing, boolean isComplete) {
      if (listsEarlierRunsOnly) {
        deletions.noteCreations(page);
      }
      CommitReturn returns = commitReturn.replacing(predecessors);
      deletions.recordLosses(
          peer, page.commits().stream().filter(it -> !returns.isOfOtherMember(it)).toList());
      if (!page.commits().isEmpty()) {
        onFetched.accept(peer);
      }
      if (!hasSameScope(page)) {
        firstEnd = null;
        resume();
        return CompletableFuture.completedFuture(false);
      }
      if (isComplete) {
        store(page.position());
      }
      return page.isMore()
              && !page.position().equals(position)
              && replicators.peers().contains(peer)
          ? readPages(listing, page.position(), isComplete)
          : CompletableFuture.completedFuture(isComplete && !page.isMore());
    }

    private Outcome passed(boolean isComplete) {
      isRecovered = isComplete;
      hasPassed = true;
      if (firstEnd != null) { // all pages were read
        listsEarlierRunsOnly = false;
      }
      started.complete(true);
      return isComplete ? Outcome.DONE : Outcome.RETRY;
    }

    private CompletionStage<Outcome> searchHeads() {
      isSearched = true;
      started.complete(true);
      return search
          .next()
          .thenComposeAsync(own -> commitReturn.fetch(peer, own), workers)
          .thenApply(hasAll -> Outcome.DONE);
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
          LocalState local = transaction.local();
          byte[] scoped = ("h" + peer + "/").getBytes(StandardCharsets.US_ASCII);
          local
              .list(LocalState.Space.REPLICATOR, scoped)
              .forEach(old -> local.delete(LocalState.Space.REPLICATOR, old.key()));
          local.put(LocalState.Space.REPLICATOR, key(), position.unsafeArray());
          transaction.commit();
        }
      }
    }

    private byte[] key() {
      return ("h" + peer + (predecessors.isEmpty() ? "" : "/" + predecessors.size() + "/" + scope))
          .getBytes(StandardCharsets.US_ASCII);
    }
  }

  /** Returns whether a hub has told this node that it replaces another device. */
  public static boolean isReplacing(LocalState local) {
    return local.list(LocalState.Space.REPLICATOR, new byte[] {'h'}).stream()
        .anyMatch(it -> new String(it.key(), StandardCharsets.US_ASCII).contains("/"));
  }
}
