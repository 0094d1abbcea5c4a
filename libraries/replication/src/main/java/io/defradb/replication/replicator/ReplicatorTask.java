package io.defradb.replication.replicator;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.LinkException;
import io.defradb.replication.Problem;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The background task that replicates to one peer: pushes the existing documents and each new
 * commit of the node's log until it is stopped. Meanwhile a {@link RetryTask} retries failures. It
 * works in steps on worker threads; a backlog is read ahead within a {@link PushWindow}, and
 * results are stored in order. A document that fails or takes long becomes pending and does not
 * delay others. If the peer is unreachable, the delay between attempts grows.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are handled at the end of the chain
final class ReplicatorTask {
  /**
   * Maximum number of pending documents of a peer, to limit memory. At the limit the log is still
   * processed until another document fails; that part of the log is then pushed again later.
   */
  static final int PENDING_MAX = 100_000;

  private static final Duration NO_WORKER = Duration.ofSeconds(1);
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** Time after which the last pushes of a batch are left to the {@link RetryTask}. */
  private static final Duration SLOW = Duration.ofSeconds(5);

  /** Longest wait before a rate limit is read again, because it can change. */
  private static final Duration RATE_PAUSE_MAX = Duration.ofSeconds(5);

  private static final RetryTask.Pace RETRY_PACE =
      new RetryTask.Pace(Duration.ofSeconds(1), Duration.ofMinutes(5));
  private static final List<Duration> UNREACHABLE =
      List.of(
          Duration.ofSeconds(1),
          Duration.ofSeconds(2),
          Duration.ofSeconds(5),
          Duration.ofSeconds(10),
          Duration.ofSeconds(30));

  private final PeerId peer;
  private final ReplicatorStore store;
  private final BatchReader reader;
  private final Setting setting;
  private final ReplicatorProgress progress;
  private final RetryTask retryTask;
  private final ReplicatorProblems problems;
  private final RecheckTask recheckTask;
  private final RejectionWatch rejectionWatch;
  private final Backoff backoff;
  private final PushWindow window = new PushWindow();

  /** Whether the connection broke during the last batch. Used by the running step only. */
  private boolean wasInterrupted;

  private boolean isStepRunning;
  private boolean isWoken;
  private boolean isStopped;

  private EventLoop.@Nullable Timer timer;

  /** Wakes the task when a rate limit allows more. */
  private EventLoop.@Nullable Timer rateTimer;

  private long rateDueNanos;

  /**
   * The services and settings shared by all replicators.
   *
   * @param retryIntervals delays between retries of pending documents; the last one repeats
   */
  record Setting(
      PushTarget target,
      Executor workers,
      EventLoop loop,
      InstantSource clock,
      List<Duration> retryIntervals) {

    /**
     * Runs {@code task} on a worker and passes its exceptions to {@code failed}. If no worker is
     * available, it is retried later without storing a failure: the caller may be a commit that
     * woke this task, and would wait for itself.
     */
    void onWorker(Consumer<RuntimeException> failed, Runnable task) {
      try {
        workers.execute(
            () -> {
              try {
                task.run();
              } catch (RuntimeException failure) {
                failed.accept(failure);
              }
            });
      } catch (RejectedExecutionException full) {
        loop.schedule(NO_WORKER, () -> onWorker(failed, task));
      }
    }
  }

  ReplicatorTask(
      PeerId peer,
      ReplicatorStore store,
      ProblemStore problemStore,
      BatchReader reader,
      Setting setting) {
    this.peer = peer;
    this.store = store;
    this.reader = reader;
    this.setting = setting;
    this.backoff = new Backoff(setting.loop()::nanoTime);
    this.problems = new ReplicatorProblems(problemStore, setting.loop()::nanoTime);
    this.recheckTask = new RecheckTask(peer, store, problems, reader, setting);
    this.progress =
        new ReplicatorProgress(
            peer, store, setting.clock(), problems, recheckTask::wake, this::watchRejections);
    this.retryTask = new RetryTask(peer, progress, reader, setting, RETRY_PACE);
    this.rejectionWatch = new RejectionWatch(peer, progress, reader, setting, this::pushAgain);
  }

  private void watchRejections() {
    rejectionWatch.wake();
  }

  private void pushAgain(Set<String> names) {
    retryTask.addFailed(names, () -> store.change(peer, state -> state, names, Set.of()));
    retryTask.pushSoon(names);
  }

  @Nullable Instant lastSuccess() {
    return progress.lastSuccess();
  }

  @Nullable String lastFailure() {
    return progress.lastFailure();
  }

  List<Problem> problems() {
    return progress.problems();
  }

  void warn(Problem problem) {
    problems.warn(problem);
  }

  /** Returns the number of documents that the peer has stored and does not show. */
  int countUnshown() {
    return problems.countUnshown();
  }

  /** Pushes the rejected documents once more, and empties the list of problems. */
  void reconfigured() {
    problems.clear();
    progress.pushRejectedAgain();
  }

  int countRejected() {
    return progress.countRejected();
  }

  /** Resumes from the stored state, without waiting for any delay. */
  void start() {
    retryTask.restart();
    rejectionWatch.wake();
    recheckTask.connected();
    wake();
  }

  /** Starts a step if none is running. Call it when there may be something to push. Thread-safe. */
  void wake() {
    synchronized (this) {
      isWoken = true;
      if (isStepRunning || isStopped || timer != null) {
        return;
      }
      isStepRunning = true;
      isWoken = false;
    }
    begin();
  }

  /** Starts a step, which first stores the results that have arrived. */
  private void begin() {
    if (window.isEmpty()) {
      identify();
    } else {
      setting.onWorker(this::failed, this::storeResults);
    }
  }

  private void storeResults() {
    long now = setting.loop().nanoTime();
    for (var flight = window.takeEnded(now); flight != null; flight = window.takeEnded(now)) {
      if (isStopped() || !delivered(flight.batch(), flight.result().join())) {
        return;
      }
    }
    if (canRead()) {
      identify();
    } else {
      endStep();
    }
  }

  private boolean canRead() {
    return window.isEmpty() || window.isOpen() && setting.target().takesBatches(peer);
  }

  /** Continues when the peer's protocols are known, as they determine how to push. */
  private void identify() {
    setting
        .target()
        .awaitIdentified(peer)
        .whenComplete(
            (identified, failure) ->
                setting.onWorker(
                    this::failed, () -> reader.identify(setting, this::failed, this::step)));
  }

  /** Resumes as soon as the {@link Backoff} allows it, because the peer has connected. */
  void connected() {
    synchronized (this) {
      cancelTimer();
      backoff.connected();
      if (!backoff.left().isZero() && !isStopped) {
        timer = setting.loop().schedule(backoff.left(), this::due);
      }
    }
    retryTask.connected();
    recheckTask.connected();
    wake();
  }

  /** Stops pushing. Running pushes complete, but their results are not stored. */
  synchronized void stop() {
    isStopped = true;
    cancelTimer();
    retryTask.stop();
    recheckTask.stop();
    rejectionWatch.stop();
  }

  /** Returns the delay after a failure, at most the configured interval for pending documents. */
  private Duration pause(int failures) {
    List<Duration> intervals = setting.retryIntervals();
    Duration standard = UNREACHABLE.get(Math.min(failures, UNREACHABLE.size() - 1));
    Duration configured = intervals.get(Math.min(failures, intervals.size() - 1));
    return standard.compareTo(configured) < 0 ? standard : configured;
  }

  private synchronized void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  private void step() {
    ReplicatorState stored = store.find(peer).orElse(null);
    PushBatch pushBatch =
        stored == null || isStopped()
            ? null
            : reader.next(window.after(stored), stored, this::awaitRate);
    if (pushBatch == null) {
      endStep();
    } else if (pushBatch.entering().isEmpty()) {
      deliver(pushBatch);
    } else {
      setting
          .target()
          .connect(peer)
          .whenComplete(
              (done, failure) ->
                  setting.onWorker(this::failed, () -> deliverNew(pushBatch, failure)));
    }
  }

  private synchronized void awaitRate(Duration delay) {
    Duration pause = delay.compareTo(RATE_PAUSE_MAX) < 0 ? delay : RATE_PAUSE_MAX;
    long dueNanos = setting.loop().nanoTime() + pause.toNanos();
    if (rateTimer == null || dueNanos - rateDueNanos < 0) {
      if (rateTimer != null) {
        rateTimer.cancel();
      }
      rateDueNanos = dueNanos;
      rateTimer = setting.loop().schedule(pause, this::rateDue);
    }
  }

  private void rateDue() {
    synchronized (this) {
      rateTimer = null;
    }
    wake();
  }

  /**
   * Pushes a batch with documents that the peer does not have. They are stored first, so that the
   * peer learns when they cease to match, also after a crash of this node. A peer that is not
   * connected receives none of them, so nothing is stored then.
   */
  private void deliverNew(PushBatch pushBatch, @Nullable Throwable failure) {
    if (failure != null) {
      failed(BatchDelivery.cause(failure));
      return;
    }
    store.change(peer, state -> state, Set.of(), Set.of(), pushBatch.entering());
    deliver(pushBatch);
  }

  private void deliver(PushBatch pushBatch) {
    var delivery =
        new BatchDelivery(setting.target(), peer, pushBatch.others(), LIMIT, this::isStopped);
    long now = setting.loop().nanoTime();
    CompletableFuture<BatchDelivery.Result> result = delivery.start(window.ended());
    window.add(new PushWindow.Flight(pushBatch, delivery, result, now));
    EventLoop.Timer slow = setting.loop().schedule(SLOW, () -> leaveSlowPushes(delivery));
    result.thenRun(
        () -> {
          slow.cancel();
          wake();
        });
    if (canRead()) {
      begin();
    } else {
      endStep();
    }
  }

  /** Leaves the pushes to other implementations alone, because their stages would be repeated. */
  private void leaveSlowPushes(BatchDelivery delivery) {
    if (setting.target().takesBlocks(peer) && !delivery.leaveSlowPushes()) {
      setting.loop().schedule(SLOW, () -> leaveSlowPushes(delivery));
    }
  }

  private synchronized boolean isStopped() {
    return isStopped;
  }

  /**
   * Returns whether the replicator is active. Its pending documents are then only those with long
   * histories or large values.
   */
  private boolean isActive() {
    return store.find(peer).map(ReplicatorState::isActive).orElse(false);
  }

  /** Stores the result of a batch. Returns false if the step has failed instead. */
  private boolean delivered(PushBatch pushBatch, BatchDelivery.Result result) {
    // A batch that breaks two connections may contain a document that cannot pass.
    boolean isInterruptedAgain = wasInterrupted && result.isInterrupted();
    wasInterrupted = result.isInterrupted();
    if (result.isUnreachable()
        && !isInterruptedAgain
        && !LinkException.isCausedBy(result.failure(), LinkException.Reason.RELAY_LIMIT)) {
      failed(result.failure());
      return false;
    }
    Set<String> pending = new HashSet<>(result.failed());
    pushBatch.longItems().forEach(pushItem -> pending.add(pushItem.name()));
    if (!store.canAdd(peer, pending, PENDING_MAX)) {
      failed(new DefraException(ErrorCode.BUSY, "too many pending documents", "Max", PENDING_MAX));
      return false;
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

    synchronized (this) {
      backoff.reset();
    }
    return true;
  }

  /**
   * Handles a step whose items could not be pushed or whose result could not be stored. All batches
   * in the window are repeated later.
   */
  private void failed(@Nullable Throwable failure) {
    window.abandon();
    progress.unreachable(failure);
    synchronized (this) {
      isStepRunning = false;
      if (!isStopped) {
        cancelTimer();
        backoff.failed(pause(backoff.failures()), failure);
        timer = setting.loop().schedule(backoff.left(), this::due);
      }
    }
  }

  private void due() {
    synchronized (this) {
      timer = null;
    }
    wake();
  }

  private void endStep() {
    boolean isMore;
    synchronized (this) {
      isStepRunning = false;
      isMore = isWoken && !isStopped;
    }
    if (isMore) {
      wake();
    }
  }
}
