package io.defradb.connect.iceberg.table;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the work on the tables of one writer. Safe for use by many threads. */
public record TableCounters(
    AtomicLong commits,
    AtomicLong conflicts,
    AtomicLong compactions,
    AtomicLong purges,
    AtomicLong staleEvents,
    AtomicLong sweptRows,
    AtomicLong unmarkedSnapshots) {
  public TableCounters() {
    this(
        new AtomicLong(),
        new AtomicLong(),
        new AtomicLong(),
        new AtomicLong(),
        new AtomicLong(),
        new AtomicLong(),
        new AtomicLong());
  }
}
