package io.defradb.replication.replicator;

import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The background task that retries failed pushes of commits to one peer, in parallel with new
 * pushes. Each retry pushes the current state of a document. Long histories are pushed only here.
 *
 * <p>Timeouts are long, because some peers fetch a long history commit by commit, which can take
 * minutes. They keep what they have received when they give up, so the next attempt gets further.
 * If a round takes longer than the interval after it, the next round follows almost immediately.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are handled at the end of the chain
final class RetryTask {
  private static final int PER_ROUND = 256;
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  private final PeerId peer;
  private final RetryQueue retryQueue;
  private final BatchReader reader;
  private final ReplicatorTask.Setting setting;
  private final Pace pace;

  /**
   * Held while pending names are added, read or removed, so that these operations do not overlap.
   * Holders may wait for storage, so it must not be acquired while holding the monitor.
   */
  private final Object pendingLock = new Object();

  private final Set<String> failedMeanwhile = new HashSet<>();

  /**
   * The last name pushed in the current pass over all pending names; empty at the start of a pass.
   */
  private String last = "";

  private final Backoff backoff;

  /** Pending names that have not failed, and are pushed during the pause of those that have. */
  private final Set<String> urgent = new TreeSet<>();

  private boolean isRefusedInPass;
  private boolean isRunning;
  private boolean isStopped;

  /** Whether names may have become pending since the running round has read them. */
  private boolean isWoken;

  private EventLoop.@Nullable Timer timer;

  /** Whether the timer waits for postponed names only, so that new ones need not wait for it. */
  private boolean isTimerForPostponed;

  /** Names that are pushed together: a part of a pass, or urgent ones during a pause. */
  private record Round(List<String> names, Instant begun, boolean isUrgent) {}

  /**
   * The timing of the retries.
   *
   * @param initialDelay delay before a new pending name is pushed, so that several changes share
   *     one push
   * @param limit timeout of one push; extended for long histories
   */
  record Pace(Duration initialDelay, Duration limit) {}

  RetryTask(
      PeerId peer,
      RetryQueue retryQueue,
      BatchReader reader,
      ReplicatorTask.Setting setting,
      Pace pace) {
    this.peer = peer;
    this.retryQueue = retryQueue;
    this.reader = reader;
    this.setting = setting;
    this.pace = pace;
    this.backoff = new Backoff(setting.loop()::nanoTime);
  }

  /** Pushes the pending names, unless that is already running or scheduled. */
  void wake() {
    synchronized (this) {
      isWoken = true;
      if (isRunning || isStopped || timer != null) {
        return;
      }
      if (urgent.isEmpty() && !backoff.left().isZero()) {
        awaitBackoff();
        return;
      }
      isRunning = true;
    }
    begin();
  }

  private void begin() {
    setting
        .target()
        .awaitIdentified(peer)
        .whenComplete(
            (identified, failure) ->
                setting.onWorker(
                    this::failed, () -> reader.identify(setting, this::failed, this::pushNext)));
  }

  /** Retries immediately, and forgets earlier failures. */
  void restart() {
    synchronized (this) {
      backoff.reset();
    }
    connected();
  }

  /** Retries as soon as the {@link Backoff} allows it, because the peer has connected. */
  void connected() {
    synchronized (this) {
      cancelTimer();
      backoff.connected();
    }
    wake();
  }

  /** Lets pending names that have not failed be pushed without waiting for those that have. */
  synchronized void pushSoon(Set<String> names) {
    names.stream().limit(PER_ROUND - urgent.size()).forEach(urgent::add);
    if (!names.isEmpty() && !isRunning && !backoff.left().isZero()) {
      awaitBackoff();
    }
  }

  /**
   * Adds names that have just failed. A running attempt pushes their earlier state, so its success
   * does not remove them.
   *
   * @param storePending stores the names as pending
   */
  void addFailed(Set<String> names, Runnable storePending) {
    synchronized (pendingLock) {
      synchronized (this) {
        failedMeanwhile.addAll(names);
      }
      storePending.run();
    }
    synchronized (this) {
      if (isRunning) {
        return;
      }
      if (timer == null || isTimerForPostponed) {
        await(pace.initialDelay());
      }
    }
  }

  synchronized void stop() {
    isStopped = true;
    cancelTimer();
  }

  private synchronized boolean isStopped() {
    return isStopped;
  }

  private synchronized void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  private void pushNext() {
    Round round = next();
    List<String> names = round.names();
    if (names.isEmpty()) {
      end();
      return;
    }
    List<DocId> longHistories = reader.longHistories(names);
    if (longHistories.isEmpty()) {
      deliver(round, Map.of());
    } else {
      setting
          .target()
          .heads(peer, longHistories)
          .thenAccept(heads -> setting.onWorker(this::failed, () -> deliver(round, heads)));
    }
  }

  /** Returns the next names of the pass, so that failing ones do not delay the others. */
  private Round next() {
    Instant now = setting.clock().instant();
    synchronized (pendingLock) {
      synchronized (this) {
        failedMeanwhile.clear();
        isWoken = false;
        List<String> waiting = List.copyOf(urgent);
        urgent.clear();
        if (!waiting.isEmpty() && !backoff.left().isZero()) {
          return new Round(waiting, now, true);
        }
      }
      List<String> names = retryQueue.pending(last, PER_ROUND);
      if (names.isEmpty()) { // the rest of the pass is no longer pending
        names = retryQueue.pending("", PER_ROUND);
      }
      last = names.isEmpty() ? "" : names.get(names.size() - 1);
      return new Round(names, now, false);
    }
  }

  private void deliver(Round round, Map<DocId, List<Cid>> peerHeads) {
    List<PushItem> items = reader.pending(round.names(), peerHeads);
    new BatchDelivery(setting.target(), peer, items, pace.limit(), this::isStopped)
        .start()
        .whenComplete(
            (result, failure) ->
                setting.onWorker(this::failed, () -> delivered(round, items, result)));
  }

  private void delivered(Round round, List<PushItem> items, BatchDelivery.Result result) {
    if (isStopped()) {
      return;
    }
    if (result.isUnreachable() && !result.isInterrupted()) {
      retryQueue.unreachable(result.failure());
      awaitNext(round.begun(), result.failure());
      return;
    }
    retryQueue.reported(items, result);
    Set<String> acknowledged = new HashSet<>(round.names());
    acknowledged.removeAll(result.failed());
    boolean isPassOver;
    synchronized (pendingLock) {
      synchronized (this) {
        acknowledged.removeAll(failedMeanwhile);
      }
      if (!round.isUrgent()) {
        last = lastTried(round, result);
      }
      isPassOver = retryQueue.pending(last, 1).isEmpty();
      last = isPassOver ? "" : last;
      boolean isAll =
          (isPassOver || round.isUrgent())
              && acknowledged.containsAll(retryQueue.pending("", acknowledged.size() + 1));
      retryQueue.acknowledged(items, acknowledged, isAll);
    }

    if (!result.failed().isEmpty()) {
      retryQueue.failed(result.failed(), result.failure());
      isRefusedInPass |= !round.isUrgent();
    }
    if (round.isUrgent()) {

      awaitBackoff();
    } else if (!isPassOver && result.isInterrupted() && acknowledged.isEmpty()) {
      awaitNext(round.begun(), result.failure());
    } else if (!isPassOver) {
      begin();
    } else if (isRefusedInPass) {
      isRefusedInPass = false;
      if (retryQueue.postponed() == null) {
        awaitNext(round.begun(), result.failure());
      } else {
        awaitOthers();
      }
    } else {
      endPass(acknowledged.size() < round.names().size());
    }
  }

  /** Returns the name after which the pass continues, so that untried names come next. */
  private static String lastTried(Round round, BatchDelivery.Result result) {
    return round.names().stream()
        .takeWhile(name -> !result.unfinished().contains(name))
        .reduce(round.names().get(0), (earlier, later) -> later);
  }

  /**
   * Ends a pass in which all pushes succeeded. {@code isMore} is true if some names have new
   * changes.
   */
  private void endPass(boolean isMore) {
    synchronized (this) {
      backoff.reset();
      if (isMore) {
        isRunning = false;
        await(pace.initialDelay());
        return;
      }
    }
    begin();
  }

  private void end() {
    Duration postponed = retryQueue.postponed();
    synchronized (this) {
      isRunning = false;
      if (timer == null && (isWoken || !failedMeanwhile.isEmpty())) {
        await(pace.initialDelay());
      } else if (timer == null && postponed != null) {
        await(postponed);
        isTimerForPostponed = true;
      }
    }
  }

  /**
   * Pauses briefly after a pass whose failed names are postponed, to limit the rate of failures.
   */
  private synchronized void awaitOthers() {
    backoff.reset();
    isRunning = false;
    await(SHORTEST);
  }

  private synchronized void awaitNext(Instant begun, @Nullable Throwable failure) {
    int rounds = backoff.failures();
    List<Duration> intervals = setting.retryIntervals();
    Duration interval =
        rounds == 0 ? SHORTEST : intervals.get(Math.min(rounds - 1, intervals.size() - 1));

    Duration left = interval.minus(Duration.between(begun, setting.clock().instant()));
    backoff.failed(left.compareTo(SHORTEST) < 0 ? SHORTEST : left, failure);
    awaitBackoff();
  }

  private synchronized void awaitBackoff() {
    isRunning = false;
    Duration left = backoff.left();
    await(urgent.isEmpty() || left.compareTo(pace.initialDelay()) < 0 ? left : pace.initialDelay());
  }

  private synchronized void await(Duration delay) {
    if (!isStopped) {
      cancelTimer();
      isTimerForPostponed = false;
      timer = setting.loop().schedule(delay, this::due);
    }
  }

  private void due() {
    synchronized (this) {
      timer = null;
    }
    wake();
  }

  private void failed(RuntimeException failure) {
    retryQueue.unreachable(failure);
    awaitNext(setting.clock().instant(), failure);
  }
}
