package io.defradb.replication.job.replicator;

import io.defradb.document.DocId;
import io.defradb.error.Causes;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/**
 * The background task that retries failed pushes of commits to one peer, in parallel with new
 * pushes. Each retry pushes the current state of a document. Long histories are pushed only here.
 *
 * <p>Timeouts are long, because some peers fetch a long history commit by commit, which can take
 * minutes. They keep what they have received when they give up, so the next attempt gets further.
 * If a round takes longer than the interval after it, the next round follows almost immediately.
 */
final class RetryTask {
  private static final int PER_ROUND = 256;
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  private final PeerId peer;
  private final RetryQueue retryQueue;
  private final BatchReader reader;
  private final ReplicatorTask.Setting setting;
  private final Pace pace;
  private final Task task;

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

  /** Pending names that have not failed, and are pushed during the backoff of those that have. */
  private final Set<String> urgent = new TreeSet<>();

  private boolean isRejectedInPass;

  /** Names that are pushed together: a part of a pass, or urgent ones during the backoff. */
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
    List<Duration> steps = new ArrayList<>(List.of(SHORTEST));
    steps.addAll(setting.retryIntervals());
    this.task =
        setting.scheduler().task("Retrying pushes", peer, Backoff.intervals(steps), this::run);
  }

  /** Retries immediately, and forgets earlier failures. */
  void restart() {
    task.resetBackoff();
    task.request();
  }

  /** See {@link Task#connected}. */
  void connected() {
    task.connected();
  }

  /** Lets pending names that have not failed be pushed without waiting for those that have. */
  synchronized void pushSoon(Set<String> names) {
    names.stream().limit(PER_ROUND - urgent.size()).forEach(urgent::add);
    if (!names.isEmpty()) {
      task.requestUrgently(pace.initialDelay());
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
    task.request(pace.initialDelay());
  }

  void stop() {
    task.close();
  }

  private CompletionStage<Outcome> run() {
    return reader
        .connect(setting.scheduler())
        .thenCompose(known -> push(next()))
        .exceptionallyAsync(this::failed, setting.scheduler());
  }

  private CompletionStage<Outcome> push(Round round) {
    if (round.isUrgent() && round.names().isEmpty()) {
      return Outcome.Step.CONTINUE.now();
    }
    if (round.names().isEmpty()) {
      Duration postponed = retryQueue.postponed();
      return (postponed == null ? Outcome.DONE : new Outcome.Repeat(postponed)).now();
    }
    List<DocId> longHistories = reader.longHistories(round.names());
    return longHistories.isEmpty()
        ? deliver(round, Map.of())
        : setting
            .target()
            .heads(peer, longHistories)
            .thenComposeAsync(heads -> deliver(round, heads), setting.scheduler());
  }

  /** Returns the next names of the pass, so that failing ones do not delay the others. */
  private Round next() {
    Instant now = setting.clock().instant();
    synchronized (pendingLock) {
      synchronized (this) {
        failedMeanwhile.clear();
        List<String> waiting = List.copyOf(urgent);
        urgent.clear();
        if (task.isBackingOff()) {
          return new Round(waiting, now, true);
        }
      }
      List<String> names = retryQueue.pending(last, PER_ROUND);
      if (names.isEmpty()) { // the rest of the pass is no longer pending
        names = retryQueue.pending("", PER_ROUND);
      }
      last = names.isEmpty() ? "" : names.getLast();
      return new Round(names, now, false);
    }
  }

  private CompletionStage<Outcome> deliver(Round round, Map<DocId, List<Cid>> peerHeads) {
    List<PushItem> items = reader.pending(round.names(), peerHeads);
    return new BatchDelivery(setting.target(), peer, items, pace.limit(), task::isClosed)
        .start()
        .thenApplyAsync(result -> delivered(round, items, result), setting.scheduler());
  }

  private Outcome delivered(Round round, List<PushItem> items, BatchDelivery.Result result) {
    if (task.isClosed()) {
      return Outcome.DONE;
    }
    Outcome failed =
        new Outcome.Failed(
            result.failure(), Duration.between(round.begun(), setting.clock().instant()));
    if (result.isUnreachable() && !result.isInterrupted()) {
      retryQueue.unreachable(result.failure());
      return failed;
    }
    retryQueue.reported(items, result);
    Set<String> acknowledged = new HashSet<>(round.names());
    acknowledged.removeAll(result.failed());
    boolean isPassOver;
    synchronized (pendingLock) {
      Set<String> changed = new HashSet<>(acknowledged);
      synchronized (this) {
        changed.retainAll(failedMeanwhile);
      }
      acknowledged.removeAll(changed);
      retryQueue.advanced(changed);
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
      isRejectedInPass |= !round.isUrgent();
    }
    if (round.isUrgent()) {
      return Outcome.Step.CONTINUE;
    }
    if (!isPassOver) {
      return result.isInterrupted() && acknowledged.isEmpty() ? failed : Outcome.Step.CONTINUE;
    }
    if (isRejectedInPass) {
      isRejectedInPass = false;
      // If the queue postpones the failed names, a short pause limits the rate of failures.
      return retryQueue.postponed() == null ? failed : continueAfter(SHORTEST);
    }
    boolean hasNewChanges = acknowledged.size() < round.names().size();
    return hasNewChanges ? continueAfter(pace.initialDelay()) : Outcome.AGAIN;
  }

  /** Returns the name after which the pass continues, so that untried names come next. */
  private static String lastTried(Round round, BatchDelivery.Result result) {
    return round.names().stream()
        .takeWhile(name -> !result.unfinished().contains(name))
        .reduce(round.names().getFirst(), (earlier, later) -> later);
  }

  private Outcome continueAfter(Duration pause) {
    task.request();
    return new Outcome.Pause(pause);
  }

  private Outcome failed(Throwable failure) {
    retryQueue.unreachable(Causes.of(failure));
    return Outcome.failed(failure);
  }
}
