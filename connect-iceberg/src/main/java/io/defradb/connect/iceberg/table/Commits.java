package io.defradb.connect.iceberg.table;

import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import org.apache.iceberg.Table;

/** Repeats work on the latest version of a table until no other writer comes between. */
final class Commits {
  private static final int ATTEMPTS_MAX = 30;
  private static final long BACKOFF_MILLIS_MAX = 1_000;

  private final Table live;
  private final TableCounters counters;
  private int abandoned;

  /** Work that is planned on one version. */
  interface Attempt<T> {
    T on(TableVersion version) throws IOException;
  }

  Commits(Table live, TableCounters counters) {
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
        return attempt.on(latest());
      } catch (ConflictException e) {
        counters.conflicts().incrementAndGet();
        abandoned++;
        if (number == ATTEMPTS_MAX) {
          throw e;
        }
        pause(Math.min(BACKOFF_MILLIS_MAX, 50L * number));
      }
    }
  }

  /** Returns the number of attempts since {@link #resetAbandoned} that have left their files. */
  int abandoned() {
    return abandoned;
  }

  void resetAbandoned() {
    abandoned = 0;
  }

  /** Commits a snapshot that changes only the position. */
  void update(UnaryOperator<Position> change) throws IOException {
    retry(
        version -> {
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
