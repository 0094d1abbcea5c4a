package io.defradb.replication.job.replicator;

import io.defradb.db.local.RecordKind;
import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.LinkException;
import io.defradb.replication.gate.problem.PushFailures;
import io.defradb.replication.job.reconcile.Occasion;
import io.defradb.replication.job.reconcile.Question;
import io.defradb.replication.job.reconcile.Reconcilers;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The background task that replicates to one peer: pushes the existing documents and each new
 * commit of the node's log until it is stopped. Meanwhile a {@link RetryTask} retries failures. It
 * works in steps on worker threads; a backlog is read ahead within a {@link PushWindow}, and
 * results are stored in order. A document that fails or takes long becomes pending and does not
 * delay others. If the peer is unreachable, the delay between attempts grows.
 */
final class ReplicatorTask {
  /**
   * Maximum number of pending documents of a peer, to limit memory. At the limit the log is still
   * processed until another document fails; that part of the log is then pushed again later.
   */
  static final int PENDING_MAX = RecordKind.PENDING_PUSH.max();

  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** Time after which the last pushes of a batch are left to the {@link RetryTask}. */
  private static final Duration SLOW = Duration.ofSeconds(5);

  /** Longest wait before a rate limit is read again, because it can change. */
  private static final Duration RATE_PAUSE_MAX = Duration.ofSeconds(5);

  private static final RetryTask.Pace RETRY_PACE =
      new RetryTask.Pace(Duration.ofSeconds(1), Duration.ofMinutes(5));
  private static final Backoff UNREACHABLE =
      Backoff.of(
          Duration.ofSeconds(1),
          Duration.ofSeconds(2),
          Duration.ofSeconds(5),
          Duration.ofSeconds(10),
          Duration.ofSeconds(30));

  private final PeerId peer;
  private final ReplicatorStore store;
  private final BatchReader reader;
  private final PushTarget target;
  private final ReplicatorProgress progress;
  private final RetryTask retryTask;
  private final ReplicatorProblems problems;
  private final Reconcilers reconcilers;
  private final RejectionWatch rejectionWatch;
  private final Scheduler scheduler;
  private final Task task;
  private final PushWindow window = new PushWindow();

  /** Whether the connection broke during the last batch. Used by the running step only. */
  private boolean wasInterrupted;

  /** Whether the peer's disk was full at the last push. Used by the running step only. */
  private boolean wasPeerFull;

  /**
   * The services and settings shared by all replicators.
   *
   * @param retryIntervals delays between retries of pending documents; the last one repeats
   */
  record Setting(
      PushTarget target, Scheduler scheduler, InstantSource clock, List<Duration> retryIntervals) {}

  ReplicatorTask(
      PeerId peer,
      ReplicatorStore store,
      BatchReader reader,
      Setting setting,
      Reconcilers reconcilers) {
    this.reconcilers = reconcilers;
    this.peer = peer;
    this.store = store;
    this.reader = reader;
    this.target = setting.target();
    this.scheduler = setting.scheduler();
    Backoff backoff = UNREACHABLE.atMost(Backoff.intervals(setting.retryIntervals()));
    this.task = scheduler.task("Pushing commits", peer, backoff, this::step);
    var problemStore = new ProblemStore(store.database(), peer);
    this.problems = new ReplicatorProblems(problemStore, scheduler.loop()::nanoTime);
    var recheck = new Recheck(peer, store, problems, reader, setting, reconcilers);
    reconcilers.add(peer, Question.UNAPPLIED, recheck::pushAgain);
    reconcilers.add(peer, Question.PROBLEMS, recheck::requestProblems);
    this.progress =
        new ReplicatorProgress(
            peer,
            store,
            setting.clock(),
            problems,
            new DiscardedPushes(store.database(), peer, target::mayRepeatLost),
            () -> reconcilers.note(peer, Occasion.NOT_SHOWN),
            this::watchRejections);
    this.retryTask = new RetryTask(peer, progress, reader, setting, RETRY_PACE);
    this.rejectionWatch = new RejectionWatch(peer, progress, reader, setting, this::pushAgain);
    reconcilers.add(peer, Question.REJECTED, rejectionWatch::ask);
  }

  private void watchRejections() {
    if (rejectionWatch.hasRejections()) {
      reconcilers.note(peer, Occasion.REJECTION);
    }
  }

  private void pushAgain(Set<String> names) {
    if (task.isClosed()) {
      return;
    }
    retryTask.addFailed(names, () -> store.change(peer, state -> state, names, Set.of()));
    retryTask.pushSoon(names);
  }

  ReplicatorProgress progress() {
    return progress;
  }

  ReplicatorProblems problems() {
    return problems;
  }

  /** Pushes the rejected documents once more, and empties the list of problems. */
  void reconfigured() {
    problems.clear();
    progress.pushRejectedAgain();
  }

  /** Resumes from the stored state, without waiting for any delay. */
  void start() {
    retryTask.restart();
    watchRejections();
    reconcilers.note(peer, Occasion.REPLICATOR_STARTED);
    wake();
  }

  /** Requests a step. Call it when there may be something to push. */
  void wake() {
    task.request();
  }

  /** See {@link Task#connected}. */
  void connected() {
    retryTask.connected();
    reconcilers.note(peer, Occasion.REPLICATOR_STARTED);
    task.connected();
  }

  /** Stops pushing. Running pushes complete, but their results are not stored. */
  void stop() {
    task.close();
    retryTask.stop();
    reconcilers.remove(peer, Question.UNAPPLIED, Question.PROBLEMS, Question.REJECTED);
  }

  /** Stores the results that have arrived, and starts to deliver the next batch if it may. */
  private CompletionStage<Outcome> step() {
    return CompletableFuture.completedFuture(window)
        .thenCompose(same -> storeResults())
        .exceptionallyAsync(failure -> failed(Causes.of(failure)), scheduler);
  }

  private CompletionStage<Outcome> storeResults() {
    long now = scheduler.loop().nanoTime();
    for (var flight = window.takeEnded(now);
        flight != null && !task.isClosed();
        flight = window.takeEnded(now)) {
      BatchDelivery.Result result = flight.result().join();
      if (isRepeated(result)) {
        return failed(result.failure()).now();
      }
      store(flight.batch(), result);
      task.resetBackoff();
    }
    return canRead()
        ? reader.connect(scheduler).thenCompose(known -> pushNext())
        : Outcome.Step.WAIT.now();
  }

  private boolean canRead() {
    return !task.isClosed() && (window.isEmpty() || window.isOpen() && target.takesBatches(peer));
  }

  private CompletionStage<Outcome> pushNext() {
    ReplicatorState stored = store.find(peer).orElse(null);
    if (stored == null) {
      return Outcome.Step.WAIT.now();
    }
    ReplicatorState state = window.after(stored);
    return reader.prepare(state, scheduler).thenCompose(done -> pushNext(state, stored));
  }

  private CompletionStage<Outcome> pushNext(ReplicatorState state, ReplicatorState stored) {
    PushBatch batch = task.isClosed() ? null : reader.next(state, stored, this::awaitRate);
    if (batch == null) {
      return Outcome.Step.WAIT.now();
    }
    return batch.entering().isEmpty()
        ? deliver(batch).now()
        : target.connect(peer).thenApplyAsync(connection -> deliverNew(batch), scheduler);
  }

  private void awaitRate(Duration delay) {
    task.request(delay.compareTo(RATE_PAUSE_MAX) < 0 ? delay : RATE_PAUSE_MAX);
  }

  /**
   * Pushes a batch with documents that the peer does not have. They are stored first, so that the
   * peer learns when they cease to match, also after a crash of this node. A peer that is not
   * connected receives none of them, so nothing is stored then.
   */
  private Outcome deliverNew(PushBatch batch) {
    store.advance(peer, state -> state, Set.of(), Set.of(), batch.entering());
    return deliver(batch);
  }

  private Outcome deliver(PushBatch batch) {
    var delivery = new BatchDelivery(target, peer, batch.others(), LIMIT, task::isClosed);
    long now = scheduler.loop().nanoTime();
    CompletableFuture<BatchDelivery.Result> result = delivery.start(window.ended());
    window.add(new PushWindow.Flight(batch, delivery, result, now));
    EventLoop.Timer slow = scheduler.loop().schedule(SLOW, () -> leaveSlowPushes(delivery));
    var _ =
        result.thenRun(() -> {
          slow.cancel();
          wake();
        });
    return canRead() ? Outcome.Step.CONTINUE : Outcome.Step.WAIT;
  }

  /** Leaves the pushes to other implementations alone, because their stages would be repeated. */
  private void leaveSlowPushes(BatchDelivery delivery) {
    if (target.takesBlocks(peer) && !delivery.leaveSlowPushes()) {
      scheduler.loop().schedule(SLOW, () -> leaveSlowPushes(delivery));
    }
  }

  /**
   * Returns whether the replicator is active. Its pending documents are then only those with long
   * histories or large values.
   */
  private boolean isActive() {
    return store.find(peer).map(ReplicatorState::isActive).orElse(false);
  }

  /** Returns whether a batch has not reached the peer, and is pushed again as a whole. */
  private boolean isRepeated(BatchDelivery.Result result) {
    // A batch that breaks two connections may contain a document that cannot pass.
    boolean isInterruptedAgain = wasInterrupted && result.isInterrupted();
    wasInterrupted = result.isInterrupted();
    return result.isUnreachable()
        && !isInterruptedAgain
        && !LinkException.isCausedBy(result.failure(), LinkException.Reason.RELAY_LIMIT);
  }

  /** Stores the result of a batch, whose failed and slow documents become pending. */
  private void store(PushBatch pushBatch, BatchDelivery.Result result) {
    Set<String> pending = new HashSet<>(result.failed());
    pushBatch.longItems().forEach(pushItem -> pending.add(pushItem.name()));
    if (!store.canAdd(peer, pending, PENDING_MAX)) {
      throw new DefraException(ErrorCode.BUSY, "too many pending documents", "Max", PENDING_MAX);
    }
    progress.reported(pushBatch.others(), result);
    boolean isAll = result.failure() == null;
    boolean isUpToDate = isAll && (isActive() || store.pending(peer, "", 1).isEmpty());
    if (!isAll) {
      progress.setLastFailure(result.failure());
    }
    Runnable storeResult = () -> progress.pushed(pushBatch, pending, Set.of(), isUpToDate);
    if (pending.isEmpty()) {
      storeResult.run();
    } else {
      retryTask.addFailed(pending, storeResult);
      retryTask.pushSoon(result.unfinished());
    }
    retryIfDiskIsFreed(pushBatch, result);
  }

  /**
   * Ends the backoff of the pending documents when a peer with a full disk stores commits again.
   */
  private void retryIfDiskIsFreed(PushBatch pushBatch, BatchDelivery.Result result) {
    Throwable failure = result.failure();
    if (failure != null) {
      wasPeerFull |= PushFailures.isFullDisk(PushFailures.ofCommit(failure));
    } else if (wasPeerFull && result.failed().isEmpty() && !pushBatch.others().isEmpty()) {
      wasPeerFull = false;
      retryTask.restart();
    }
  }

  /**
   * Handles a step whose items could not be pushed or whose result could not be stored. All batches
   * in the window are repeated later.
   */
  private Outcome failed(@Nullable Throwable failure) {
    window.abandon();
    progress.unreachable(failure);
    return Outcome.failed(failure);
  }
}
