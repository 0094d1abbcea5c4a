package io.defradb.connect.iceberg.table;

import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.apache.iceberg.Table;

/** Repeats work on the latest version of a table until no other writer comes between. */
final class Commits {
  private static final int ATTEMPTS_MAX = 30;
  private static final long BACKOFF_MILLIS_MAX = 1_000;

  private final Table live;
  private final TableCounters counters;
  private final Turns turns;

  /**
   * Keeps the writer and the maintenance of one table from colliding, and counts their collisions
   * with others.
   */
  record Turns(Lock lock, AtomicInteger abandoned) {
    Turns() {
      this(new ReentrantLock(true), new AtomicInteger());
    }
  }

  /** Work that is planned on one version. */
  interface Attempt<T> {
    T on(TableVersion version) throws IOException;
  }

  Commits(Table live, TableCounters counters, Turns turns) {
    this.turns = turns;
    this.live = live;
    this.counters = counters;
  }

  /** Returns the catalog's table, whose updates follow concurrent commits. */
  Table live() {
    return live;
  }

  TableVersion latest() {
    return new TableVersion(live);
  }

  <T> T retry(Attempt<T> attempt) throws IOException {
    for (int number = 1; ; number++) {
      try {
        return inTurn(attempt);
      } catch (ConflictException e) {
        counters.conflicts().incrementAndGet();
        turns.abandoned.incrementAndGet();
        if (number == ATTEMPTS_MAX) {
          throw e;
        }
        pause(Math.min(BACKOFF_MILLIS_MAX, 50L * number));
      }
    }
  }

  private <T> T inTurn(Attempt<T> attempt) throws IOException {
    turns.lock.lock();
    try {
      return attempt.on(latest());
    } finally {
      turns.lock.unlock();
    }
  }

  /** Returns the number of attempts since {@link #resetAbandoned} that have left their files. */
  int abandoned() {
    return turns.abandoned.get();
  }

  void resetAbandoned() {
    turns.abandoned.set(0);
  }

  /** Commits a snapshot that changes only the position. */
  void update(UnaryOperator<Position> change) throws IOException {
    retry(version -> {
      version.commit(version.table().newFastAppend(), change.apply(version.position()));
      return version;
    });
  }

  private static void pause(long millisMax) throws IOException {
    try {
      Thread.sleep(ThreadLocalRandom.current().nextLong(millisMax));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("Interrupted between attempts to commit", e);
    }
  }
}
