package io.defradb.schedule;

import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates the tasks of one node, and runs their steps on its workers. A new task waits for its
 * first request. The name of a task is a constant for {@link TaskFailures}, such as "Pushing
 * commits". Thread-safe and non-blocking.
 */
public final class Scheduler implements Executor, AutoCloseable {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration NO_WORKER = Duration.ofSeconds(1);

  private final EventLoop loop;
  private final Executor workers;
  private final RandomGenerator random;
  private final TaskFailures failures;
  private final long startNanos;
  private volatile boolean isClosed;

  /** Creates a scheduler. {@code loop} provides time and timers, and {@code random} the jitter. */
  public Scheduler(EventLoop loop, Executor workers, RandomGenerator random) {
    this.loop = loop;
    this.workers = workers;
    this.random = random;
    this.failures = loop.taskFailures();
    this.startNanos = loop.nanoTime();
  }

  /** Creates a task of this node alone. Its exceptions are logged and counted. */
  public Task task(String name, Backoff backoff, Task.Job job) {
    return task(this, name, backoff, job);
  }

  /** Creates a task of this node alone that runs in a lane. */
  public Task task(Workers.Lane lane, String name, Backoff backoff, Task.Job job) {
    return task(step -> execute(lane.of(workers), step), name, backoff, job);
  }

  private Task task(Executor steps, String name, Backoff backoff, Task.Job job) {
    failures.register(name);
    return new Task(this, steps, backoff, job, outcome -> report(name, null, outcome));
  }

  /**
   * Creates a task for a peer. A {@link DefraException} is an ordinary result, and is not counted.
   */
  public Task task(String name, PeerId peer, Backoff backoff, Task.Job job) {
    return new Task(this, this, backoff, job, outcome -> report(name, peer, outcome));
  }

  /** Creates a task that runs again about {@code period} after each run, whatever its result. */
  public Task periodic(String name, Duration period, Runnable job) {
    return periodic(this, name, period, job);
  }

  /** Creates a periodic task that runs in a lane. */
  public Task periodic(Workers.Lane lane, String name, Duration period, Runnable job) {
    return periodic(step -> execute(lane.of(workers), step), name, period, job);
  }

  private Task periodic(Executor steps, String name, Duration period, Runnable job) {
    return task(
        steps,
        name,
        Backoff.intervals(List.of(period)),
        () -> {
          job.run();
          return new Outcome.Repeat(vary(period)).now();
        });
  }

  /** Shortens an interval at random, so that polls that begin at the same moment drift apart. */
  public Duration vary(Duration interval) {
    return Backoff.intervals(List.of(interval)).delay(0, random);
  }

  /**
   * Runs a step of a task on a worker. While the workers reject it, it is submitted again every
   * second, so callers keep a bounded number of steps open.
   */
  @Override
  public void execute(Runnable step) {
    execute(workers, step);
  }

  private void execute(Executor lane, Runnable step) {
    try {
      if (!isClosed) {
        lane.execute(step);
      }
    } catch (RejectedExecutionException full) {
      loop.schedule(NO_WORKER, () -> execute(lane, step));
    }
  }

  /** Logs the failure of a run, if it has failed with an exception. */
  public void report(String name, @Nullable PeerId peer, Outcome outcome) {
    if (outcome instanceof Outcome.Failed failed && failed.cause() != null) {
      Throwable cause = failed.cause();
      if (cause instanceof RejectedExecutionException
          || cause instanceof CancellationException
          || (peer != null && cause instanceof DefraException)) {
        LOG.atDebug()
            .addKeyValue("Peer", peer)
            .addKeyValue("Error", cause.getMessage())
            .log(name + " failed");
      } else {
        failures.record(name, cause);
      }
    }
  }

  /** Returns the failures of the tasks, and of the event loop. */
  public TaskFailures failures() {
    return failures;
  }

  public EventLoop loop() {
    return loop;
  }

  /** Returns the workers themselves, which reject the requests of peers when they are full. */
  public Executor workers() {
    return workers;
  }

  RandomGenerator random() {
    return random;
  }

  long now() {
    return loop.nanoTime() - startNanos;
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Closes all tasks. Does not wait for running steps. */
  @Override
  public void close() {
    isClosed = true;
  }
}
