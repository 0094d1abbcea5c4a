package io.defradb.http.scheduling;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.CallerQuota;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Limits how many long-running database queries execute at the same time and gives them time slices
 * in turn, so that they do not starve short HTTP requests. As many run at a time as there are
 * cores, one fewer while short requests arrive; the others wait for a turn in the order of arrival.
 * Safe for use by many threads.
 */
public final class LongQueryScheduler {
  /** The longest time until a waiting query notices that it was cancelled, or could run. */
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The time that a core stays reserved for the next short request. */
  private static final long FREE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final int cores;
  private final int queriesMax;
  private final AtomicInteger queries;
  private final WorkerPool workers;
  private final LongSupplier nanoClock;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private volatile long shortRequestNanos;
  private int running;

  private static final class Waiting {
    final Thread thread = Thread.currentThread();
    volatile boolean hasTurn;
  }

  /**
   * @param queriesMax queries that may run or wait, without the reserve of {@link CallerQuota}
   * @param queries counter of these queries
   * @param workers pool whose threads run the queries
   * @param nanoClock monotonic, in nanoseconds
   */
  public LongQueryScheduler(
      int cores,
      int queriesMax,
      AtomicInteger queries,
      WorkerPool workers,
      LongSupplier nanoClock) {
    this.cores = cores;
    this.queriesMax = queriesMax;
    this.queries = queries;
    this.workers = workers;
    this.nanoClock = nanoClock;
    this.shortRequestNanos = nanoClock.getAsLong();
  }

  /** Records the end of a request that was not a long query. */
  public void noteShortRequest() {
    shortRequestNanos = nanoClock.getAsLong();
  }

  private int runningMax() {
    boolean isCoreKept = nanoClock.getAsLong() - shortRequestNanos < FREE_NANOS;
    return isCoreKept ? Math.max(1, cores - 1) : cores;
  }

  /**
   * Waits for the first turn of a query. {@link #leave} must follow, unless this fails.
   *
   * @param check throws if the query was cancelled
   * @throws DefraException BUSY if too many queries run or wait
   */
  public void enter(CallerQuota quota, Runnable check) {
    Waiting self;
    synchronized (this) {
      if (!quota.allows(queries.get(), queriesMax)) {
        throw new DefraException(
            ErrorCode.BUSY, "the node runs too many long queries, try again", "Max", queriesMax);
      }
      queries.incrementAndGet();
      self = line();
    }
    workers.addThread();
    await(self, check);
  }

  /**
   * Ends the turn of a query and waits for its next one, which comes at once if no other query
   * waits.
   */
  public void pass(Runnable check) {
    Waiting self;
    synchronized (this) {
      running--;
      self = line();
    }
    await(self, check);
  }

  /** Ends a query. */
  public synchronized void leave() {
    running--;
    giveTurns();
    end();
  }

  private void end() {
    queries.decrementAndGet();
    workers.removeThread();
  }

  /** Adds the calling thread to the end of the queue. */
  private Waiting line() {
    var self = new Waiting();
    waiting.add(self);
    giveTurns();
    return self;
  }

  private synchronized void giveTurns() {
    int max = waiting.isEmpty() ? 0 : runningMax();
    while (running < max && !waiting.isEmpty()) {
      Waiting next = waiting.remove();
      running++;
      next.hasTurn = true;
      LockSupport.unpark(next.thread);
    }
  }

  private void await(Waiting self, Runnable check) {
    try {
      while (!self.hasTurn) {
        check.run();
        LockSupport.parkNanos(this, CHECK_NANOS);
        giveTurns();
      }
    } catch (RuntimeException | Error ended) {
      giveUp(self);
      throw ended;
    }
  }

  private synchronized void giveUp(Waiting self) {
    if (waiting.remove(self)) {
      end();
    } else {
      leave(); // its turn began meanwhile
    }
  }
}
