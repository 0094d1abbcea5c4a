package io.defradb.schedule;

import io.defradb.libp2p.transport.EventLoop;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Runs a job on request, never twice at a time. A request during a run causes another run, and a
 * run that fails in any way is repeated after a backoff. Thread-safe and non-blocking.
 */
public final class Task implements AutoCloseable {
  private final Scheduler scheduler;
  private final Executor executor;
  private final TaskState state;
  private final Job job;
  private final Consumer<Outcome> onFinished;
  private EventLoop.Timer timer = () -> {};
  private long timerDue = TaskState.NEVER;

  /** The work of a task. It starts on a worker, and ends when its stage completes. */
  @FunctionalInterface
  public interface Job {
    CompletionStage<Outcome> run();
  }

  Task(
      Scheduler scheduler,
      Executor executor,
      Backoff backoff,
      Job job,
      Consumer<Outcome> onFinished) {
    this.scheduler = scheduler;
    this.executor = executor;
    this.state = new TaskState(backoff, scheduler.random());
    this.job = job;
    this.onFinished = onFinished;
  }

  /** Requests a run as soon as the backoff allows it. */
  public void request() {
    update(state::request);
  }

  /** Requests a run after a delay and the backoff. A run that starts earlier serves the request. */
  public void request(Duration delay) {
    update(now -> state.request(now + delay.toNanos()));
  }

  /** Requests a run after a delay, even during the backoff. */
  public void requestUrgently(Duration delay) {
    update(now -> state.requestUrgently(now + delay.toNanos()));
  }

  /**
   * Requests a run because the peer has connected. That ends the backoff if the peer was only
   * unreachable, and otherwise shortens it.
   */
  public void connected() {
    update(state::connected);
  }

  /** Forgets the failures, so that the next request need not wait. */
  public void resetBackoff() {
    update(now -> state.resetBackoff());
  }

  /** Returns the number of runs that have failed in a row. */
  public synchronized int failures() {
    return state.failures();
  }

  public synchronized boolean isBackingOff() {
    return state.isBackingOff(scheduler.now());
  }

  /** Returns whether no run is requested or running. */
  public synchronized boolean isIdle() {
    return state.isIdle();
  }

  public synchronized boolean isClosed() {
    return state.isClosed() || scheduler.isClosed();
  }

  /** Starts no further run. Does not wait for the running one. */
  @Override
  public void close() {
    update(now -> state.close());
  }

  /** Changes the state, and then starts a run or sets the timer as the state demands. */
  private void update(LongConsumer change) {
    boolean isStarted;
    synchronized (this) {
      long now = scheduler.now();
      change.accept(now);
      isStarted = state.tryStart(now);
      if (state.due() != timerDue) {
        timer.cancel();
        timerDue = state.due();
        if (timerDue != TaskState.NEVER) {
          timer = scheduler.loop().schedule(Duration.ofNanos(timerDue - now), this::expired);
        }
      }
    }
    if (isStarted) {
      executor.execute(this::run);
    }
  }

  private void expired() {
    update(now -> timerDue = TaskState.NEVER);
  }

  private void run() {
    if (!isClosed()) {
      var _ =
          CompletableFuture.completedFuture(job)
              .thenCompose(Job::run)
              .exceptionally(Outcome::failed)
              .thenAccept(this::finish);
    }
  }

  private void finish(Outcome outcome) {
    update(now -> state.finish(now, outcome));
    if (!isClosed()) {
      onFinished.accept(outcome);
    }
  }
}
