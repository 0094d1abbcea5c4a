package io.defradb.db.location;

import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.LogRecord;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongPredicate;

/** Merges, prunes and converts the runs of the index, one task at a time. Thread-safe. */
final class RunUpkeep {
  private final KeyValueStore store;
  private final StoredRuns runs;
  private final int tableSizeMax;
  private final Runnable pause;

  /** {@code pause} runs between the batches of a new run, and throws to cancel it. */
  RunUpkeep(KeyValueStore store, StoredRuns runs, int tableSizeMax, Runnable pause) {
    this.store = store;
    this.runs = runs;
    this.tableSizeMax = tableSizeMax;
    this.pause = pause;
  }

  /** Runs the merges that are due. */
  synchronized void merge() {
    while (mergeIn(runs.manifest().current()) || mergeIn(runs.manifest().converted())) {
      pause.run();
    }
  }

  private boolean mergeIn(List<IndexRun> oldestFirst) {
    RunMerge merge = RunMerge.dueIn(oldestFirst);
    if (!merge.runs().isEmpty()) {
      rewrite(merge, seq -> true);
    }
    return !merge.runs().isEmpty();
  }

  private void rewrite(RunMerge merge, LongPredicate isKept) {
    runs.write(
        merge.base(),
        pause,
        run -> merge.writeTo(run, store, isKept),
        (manifest, run) -> manifest.withMerged(merge.runs(), run));
  }

  /** See {@link BlockIndex#prune}. */
  synchronized void prune(long fromSeq, long toSeq, Runnable check) {
    for (IndexRun run : runs.manifest().runs()) {
      long from = Math.max(fromSeq, run.base + 1);
      long to = Math.min(toSeq, run.lastSeq);
      if (from <= to) {
        BitSet stored = storedRecords(from, to, check);
        rewrite(
            new RunMerge(List.of(run)),
            seq -> seq < from || seq > to || stored.get((int) (seq - from)));
      }
    }
    merge();
  }

  private BitSet storedRecords(long from, long to, Runnable check) {
    var stored = new BitSet();
    try (Snapshot snapshot = store.snapshot();
        LogReader.Records records = new LogReader(snapshot).records(from - 1)) {
      for (LogRecord next = records.next();
          next != null && next.seq() <= to;
          next = records.next()) {
        check.run();
        stored.set((int) (next.seq() - from));
      }
    }
    return stored;
  }

  /** See {@link BlockIndex#convert}. */
  boolean convert(Runnable check) {
    if (runs.manifest().formerSeq() > 0) {
      convertNext(check);
      merge();
    }
    return runs.manifest().formerSeq() == 0;
  }

  private synchronized void convertNext(Runnable check) {
    IndexManifest before = runs.manifest();
    long end = before.formerSeq();
    IndexTable table;
    try (Snapshot snapshot = store.snapshot();
        LogReader.Records records = new LogReader(snapshot).records(before.convertedSeq())) {
      LogRecord next = records.next();
      table = new IndexTable(next == null ? end : next.seq() - 1);
      for (; next != null && next.seq() <= end; next = records.next()) {
        if (table.size() >= tableSizeMax || !table.reaches(next.seq())) {
          end = next.seq() - 1;
          break;
        }
        check.run();
        for (EncodedBlock block : next.blocks()) {
          table.add(IndexEntry.hash(block.cid()), next.seq());
        }
      }
    }
    long convertedSeq = end;
    runs.write(
        table.base,
        pause,
        table::writeTo,
        (manifest, run) -> manifest.withConverted(run, convertedSeq));
  }
}
