package io.defradb.replication.job.check;

import io.defradb.cache.LruMap;
import io.defradb.db.Transaction;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.CheckOptions;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.schedule.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Checks and heals what the regular head exchange leaves out: flows, and replicators with a filter
 * or with evictions. A check runs soon after a peer has connected, and then every three to six
 * hours. A costly check delays the next one, which protects thin links and hubs with many devices.
 * Thread-safe and non-blocking.
 */
public final class SelfChecks implements ConnectionListener {
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(20);
  private static final Duration PAUSE = Duration.ofHours(6);
  private static final Duration BURDEN_MAX = Duration.ofDays(7);
  private static final Backoff FAILED = Backoff.doubling(Duration.ofMinutes(1), PAUSE);

  /** A check waits at most this many times for a backlog, whose documents it would all name. */
  private static final int POSTPONEMENTS_MAX = 180;

  private static final Duration POSTPONEMENT = Duration.ofSeconds(20);

  /** More unsent log entries are a backlog. Each makes the peer list a range of documents. */
  private static final int BACKLOG_ENTRIES = 8;

  /** A check may scan for this long and name this many documents without delaying the next one. */
  private static final Duration FREE_TIME = Duration.ofSeconds(5);

  private static final int FREE_DOCUMENTS = 500;

  /** Limits the checks of 1,000 devices to about a tenth of one core of their hub. */
  private static final int PAUSE_PER_TIME = 10_000;

  /** Naming a document takes about 60 bytes, so checks add under 2 kB per hour to a link. */
  private static final Duration PAUSE_PER_DOCUMENT = Duration.ofMinutes(2);

  /** A peer that keeps changing a withheld document causes at most one check in this time. */
  private static final Duration CONFLICT_PAUSE = Duration.ofMinutes(15);

  private static final int PEERS_MAX = 1024;

  private final CheckContext context;
  private final Scheduler scheduler;

  /** Seeded by the peer ID, which suffices to spread the checks of many devices. */
  private final Random random;

  /** The tasks of connected peers. Guarded by this, like {@link #schedules}. */
  private final Map<PeerId, Task> tasks = new HashMap<>();

  private final Map<PeerId, Schedule> schedules = new LruMap<>(PEERS_MAX);
  private final Map<PeerId, Long> conflictNanos = new LruMap<>(PEERS_MAX);

  /**
   * The plan for a peer, which outlasts its connections.
   *
   * @param scanTime the time for which the last check has read documents
   * @param burden the additional pause that the last check has earned
   * @param dueNanos the time of the next check on the event loop's clock
   */
  private record Schedule(Duration scanTime, Duration burden, long dueNanos) {}

  public SelfChecks(CheckContext context, Scheduler scheduler) {
    this.random = new Random(context.host().id().toString().hashCode());
    this.context = context;
    this.scheduler = scheduler;
  }

  /** Starts to check the peers that connect. */
  public void start() {
    context.followed().onCaughtUp(this::watch);
    context.host().listen(this);
  }

  /** A node with flows checks the peers that it follows, and not those that it only serves. */
  @Override
  public void identified(Connection connection, Set<String> protocols) {
    if (hasChecks(protocols) && !context.rules().flows().hasFlows()) {
      watch(connection.remotePeer());
    }
  }

  @Override
  public synchronized void disconnected(Connection connection) {
    if (!context.host().isConnected(connection.remotePeer())) {
      Optional.ofNullable(tasks.remove(connection.remotePeer())).ifPresent(Task::close);
    }
  }

  private synchronized void watch(PeerId peer) {
    if (tasks.containsKey(peer) || !context.host().isConnected(peer)) {
      return;
    }
    var postponements = new AtomicInteger();
    tasks.put(
        peer, scheduler.task("Checking a peer", peer, FAILED, () -> run(peer, postponements)));
    checkSoon(peer);
  }

  /**
   * Brings the next check of a watched peer forward, as far as the cost of its last check allows. A
   * commit that the peer returns can belong to a document that has left the flow since, and only a
   * check notices that.
   */
  public synchronized void checkSoon(PeerId peer) {
    Task task = tasks.get(peer);
    if (task == null) {
      return;
    }
    Schedule last = schedules.get(peer);
    Duration pause = jitter(FIRST_PAUSE);
    if (last != null) {
      Duration left = Duration.ofNanos(Math.max(0, last.dueNanos - now()));
      pause = pause.plus(min(left, jitter(last.burden)));
      schedules.put(peer, new Schedule(last.scanTime, last.burden, now() + pause.toNanos()));
    }
    task.request(pause);
  }

  /** Brings the check of flows forward, because one side has truncated or dropped a collection. */
  public void checkAfterRemoval(PeerId peer) {
    if (context.rules().flows().hasFlows()) {
      checkSoon(peer);
    }
  }

  /** Brings a check forward, because a withheld write may hide a change that a peer has sent. */
  public synchronized void checkAfterConflict(PeerId peer) {
    Long last = conflictNanos.get(peer);
    if (last == null || now() - last >= CONFLICT_PAUSE.toNanos()) {
      conflictNanos.put(peer, now());
      checkSoon(peer);
    }
  }

  private CompletionStage<Outcome> run(PeerId peer, AtomicInteger postponements) {
    if (!hasChecks(context.host().peers().protocols(peer))) {
      return Outcome.DONE.now();
    }
    List<CollectionCheck> checks = new ArrayList<>();
    boolean hasBacklog =
        context.followed().isBehind(peer)
            || (context.replicators().peers().contains(peer) && context.isRecovering().test(peer));
    try (Transaction transaction = context.gate().database().begin(true)) {
      var progress = new PushProgress(transaction, peer);
      var options = new CheckOptions(CheckOptions.Mode.HEAL, 0);
      for (CollectionVersion collection : transaction.catalog().active()) {
        Expectation expected = expectation(transaction, peer, collection, progress);
        if (expected != null) {
          checks.add(new CollectionCheck(context, peer, collection, expected, options));
          hasBacklog |= hasBacklog(transaction, progress, collection.collectionId());
        }
      }
    }
    if (hasBacklog && postponements.incrementAndGet() <= POSTPONEMENTS_MAX) {
      return new Outcome.Repeat(scheduler.vary(POSTPONEMENT)).now();
    }
    postponements.set(0);
    return runAll(peer, checks);
  }

  private static boolean hasBacklog(Transaction transaction, PushProgress progress, String id) {
    return progress.filters().containsKey(id)
        && (progress.backfill(id) != null
            || transaction.log().newestSeq() - progress.position(id) > BACKLOG_ENTRIES);
  }

  /** Returns {@code null} for a collection that is not checked. */
  private @Nullable Expectation expectation(
      Transaction transaction, PeerId peer, CollectionVersion collection, PushProgress progress) {
    Expectation flow = Expectation.ofFlow(context.rules(), peer, collection);
    String filter = progress.filters().get(collection.collectionId());
    if (flow.isFlow() && flow.sent().isEmpty() && flow.received().isEmpty()) {
      return hasDocuments(transaction, collection)
              || PeerChecks.hasUnreturned(transaction, collection)
          ? flow
          : null;
    }
    if (flow.isFlow()) {
      return filter == null && !flow.sent().isEmpty()
          ? new Expectation(flow.basis(), "", flow.received()) // the peer does not accept pushes
          : flow;
    }
    boolean hasEvicted = new Forgotten(transaction, collection).hasEvictedConfirmed();
    return filter != null && (hasEvicted || !filter.equals(Sharing.UNFILTERED))
        ? new Expectation(Expectation.Basis.REPLICATOR, filter, "")
        : null;
  }

  private static boolean hasDocuments(Transaction transaction, CollectionVersion collection) {
    var isFound = new AtomicBoolean();
    transaction
        .commits()
        .scanHeads(
            collection,
            ChainHeads.COLLECTION,
            null,
            (docId, heads) -> {
              isFound.set(true);
              return false;
            });
    return isFound.get();
  }

  /**
   * Runs the checks one after the other, also after a failure, and plans the next run. Documents
   * that were not repaired are checked again soon, because the cause may pass.
   */
  private CompletionStage<Outcome> runAll(PeerId peer, List<CollectionCheck> checks) {
    CompletionStage<Boolean> last = CompletableFuture.completedFuture(true);
    for (CollectionCheck check : checks) {
      last =
          last.thenCompose(
              isComplete ->
                  ExchangeProtocol.unlessUnknown(
                          check.run().thenApply(report -> isComplete && !check.hasUnrepaired()),
                          isComplete)
                      .exceptionally(
                          failure -> {
                            scheduler.report("Checking a peer", peer, Outcome.failed(failure));
                            return false;
                          }));
    }
    return last.thenApply(isComplete -> plan(peer, checks, isComplete));
  }

  private static Duration burden(Duration time, long namedDocuments) {
    long seconds = Math.max(0, time.minus(FREE_TIME).toSeconds());
    return min(
        BURDEN_MAX,
        Duration.ofSeconds(seconds * PAUSE_PER_TIME)
            .plus(PAUSE_PER_DOCUMENT.multipliedBy(Math.max(0, namedDocuments - FREE_DOCUMENTS))));
  }

  /** Counts the shorter of the last two scans, because a single slow scan may be a stalled link. */
  private synchronized Outcome plan(PeerId peer, List<CollectionCheck> checks, boolean isComplete) {
    Duration scanTime =
        checks.stream().map(CollectionCheck::scanTime).reduce(Duration.ZERO, Duration::plus);
    Schedule last = schedules.get(peer);
    Duration burden =
        burden(
            last == null ? Duration.ZERO : min(last.scanTime, scanTime),
            checks.stream().mapToLong(CollectionCheck::countNamed).sum());
    Duration pause = jitter(PAUSE.plus(burden));
    schedules.put(peer, new Schedule(scanTime, burden, now() + pause.toNanos()));
    return isComplete || !burden.isZero() ? new Outcome.Repeat(pause) : Outcome.RETRY;
  }

  /** A repair offers heads by the first version of the protocol. */
  private static boolean hasChecks(Set<String> protocols) {
    return protocols.contains(ExchangeProtocol.CHECK_ID) && protocols.contains(ExchangeProtocol.ID);
  }

  private Duration jitter(Duration pause) {
    return Backoff.of(pause).delay(0, random);
  }

  private long now() {
    return scheduler.loop().nanoTime();
  }

  private static Duration min(Duration first, Duration second) {
    return first.compareTo(second) <= 0 ? first : second;
  }
}
