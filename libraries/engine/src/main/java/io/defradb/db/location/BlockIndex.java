package io.defradb.db.location;

import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.LogRecord;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * The index from the CID of a block to the record of the log that has it. New entries are collected
 * in a table in memory, which is stored as a sorted run when it is full. The entries that a crash
 * has taken are read from the log. At most two tables of 4 MB are in memory, unless the store
 * cannot write at its opening. Thread-safe.
 */
public final class BlockIndex implements AutoCloseable {
  private static final int TABLE_SIZE_MAX = 1 << 18;

  private final KeyValueStore store;
  private final LongSupplier committedSeq;
  private final Executor background;
  private final int tableSizeMax;
  private final StoredRuns runs;
  private final RunUpkeep upkeep;
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  /** Held while a table is stored. */
  private final Object filing = new Object();

  /** The oldest first. Only the last table gets entries. Changes require the monitor. */
  private volatile List<IndexTable> tables;

  private volatile boolean isClosed;

  private BlockIndex(
      KeyValueStore store,
      IndexManifest manifest,
      LongSupplier committedSeq,
      Executor background,
      int tableSizeMax) {
    this.store = store;
    this.committedSeq = committedSeq;
    this.background = background;
    this.tableSizeMax = tableSizeMax;
    this.runs = new StoredRuns(store, manifest);
    this.upkeep = new RunUpkeep(store, runs, tableSizeMax, this::pauseUpkeep);
    this.tables = List.of(new IndexTable(manifest.filedSeq()));
  }

  /**
   * Opens the index, and reads the records that no run covers.
   *
   * @param committedSeq returns the end of the log. Only later records may be added
   * @param background runs one task at a time
   */
  public static BlockIndex open(
      KeyValueStore store, LongSupplier committedSeq, Executor background) {
    return open(store, committedSeq, background, TABLE_SIZE_MAX);
  }

  static BlockIndex open(
      KeyValueStore store, LongSupplier committedSeq, Executor background, int tableSizeMax) {
    try (Snapshot snapshot = store.snapshot()) {
      IndexManifest manifest = IndexManifest.load(snapshot);
      var index = new BlockIndex(store, manifest, committedSeq, background, tableSizeMax);
      try (LogReader.Records records = new LogReader(snapshot).records(manifest.filedSeq())) {
        for (LogRecord record = records.next(); record != null; record = records.next()) {
          index.recover(record);
        }
      }
      return index;
    }
  }

  private void recover(LogRecord record) {
    if (!hasRoom(record.seq())) {
      beginTable(record.firstSeq() - 1);
      try {
        fileFull();
        upkeep.merge();
      } catch (DefraException readOnly) {
        // The tables stay in memory.
      }
    }
    for (EncodedBlock block : record.blocks()) {
      newest().add(IndexEntry.hash(block.cid()), record.seq());
    }
  }

  private IndexTable newest() {
    List<IndexTable> all = tables;
    return all.getLast();
  }

  private boolean hasRoom(long seq) {
    IndexTable table = newest();
    return table.size() < tableSizeMax && table.reaches(seq);
  }

  /** Ends the newest table. No later entry may be for a record up to {@code coveredSeq}. */
  private synchronized void beginTable(long coveredSeq) {
    List<IndexTable> more = new ArrayList<>(tables);
    more.add(new IndexTable(Math.max(coveredSeq, newest().base)));
    tables = List.copyOf(more);
  }

  /**
   * Adds a block before its record is stored, so that every reader of the record finds it. It may
   * wait until the store has taken a full table, and throws the store's exceptions.
   */
  public void add(Cid cid, long seq) {
    add(new IndexBatch().add(cid, seq));
  }

  /** Adds several blocks like {@link #add(Cid, long)}. */
  public void add(IndexBatch blocks) {
    for (int added = addIfRoom(blocks, 0); added < blocks.size(); ) {
      fileFull();
      synchronized (this) {
        if (!hasRoom(blocks.seq(added))) {
          beginTable(committedSeq.getAsLong());
        }
        int before = added;
        added = addIfRoom(blocks, before);
        if (added == before) {
          throw new DefraException(ErrorCode.TOO_LARGE, "a transaction is too large");
        }
      }
      schedule();
    }
  }

  private synchronized int addIfRoom(IndexBatch blocks, int from) {
    return newest().add(blocks, from, tableSizeMax);
  }

  /** Returns a snapshot of the store in which all blocks can be found. */
  public IndexSnapshot snapshot() {
    while (true) {
      List<IndexTable> before = tables; // first: a table is dropped after its run was added
      IndexManifest manifest = runs.manifest();
      Snapshot snapshot = store.snapshot();
      if (isUnchanged(before, manifest)) {
        return new IndexSnapshot(snapshot, before, manifest);
      }
      snapshot.close();
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private boolean isUnchanged(List<IndexTable> before, IndexManifest manifest) {
    return before == tables && manifest == runs.manifest();
  }

  private void schedule() {
    if (isScheduled.compareAndSet(false, true)) {
      background.execute(() -> {
        isScheduled.set(false);
        try {
          pauseUpkeep();
          upkeep.merge();
        } catch (DefraException | CancellationException e) {
          // A writer that needs the memory repeats the step, and receives the exception.
        }
      });
    }
  }

  /** Stores the tables that get no more entries. */
  private void fileFull() {
    synchronized (filing) {
      for (List<IndexTable> all = tables; all.size() > 1; all = tables) {
        IndexTable table = all.get(0);
        long filedSeq = all.get(1).base;
        runs.write(
            table.base,
            () -> {},
            table::writeTo,
            (manifest, run) -> manifest.withFiled(run, filedSeq));
        synchronized (this) {
          tables = List.copyOf(tables.subList(1, tables.size()));
        }
      }
    }
  }

  /** Runs between the steps of long work, so that writers need not wait for its end. */
  private void pauseUpkeep() {
    if (isClosed) {
      throw new CancellationException();
    }
    fileFull();
  }

  private void fileAll() {
    synchronized (this) {
      if (newest().size() > 0) {
        beginTable(committedSeq.getAsLong());
      }
    }
    fileFull();
  }

  /** Stores the entries in memory. Throws the store's exceptions. */
  public void flush() {
    fileAll();
    schedule();
  }

  /**
   * Removes the entries of the records between two numbers, inclusive, that the log no longer has.
   *
   * @param check runs often, and throws to cancel the work
   */
  public void prune(long fromSeq, long toSeq, Runnable check) {
    fileAll();
    upkeep.prune(fromSeq, toSeq, check);
  }

  /**
   * Indexes the next records that only the index of store format 2 covers, and returns whether none
   * is left. Readers use that index until then. It continues after a restart.
   *
   * @param check runs often, and throws to cancel the work
   */
  public boolean convert(Runnable check) {
    boolean isDone = upkeep.convert(check);
    if (isDone) {
      fileAll();
    }
    return isDone;
  }

  /**
   * Returns the keys of the runs that were deleted since the last result, unless they have had
   * fewer bytes than {@code bytesMin}. A compaction of these keys frees their space.
   */
  public Optional<KeyRange> takeObsolete(long bytesMin) {
    return runs.takeObsolete(bytesMin);
  }

  /** Stores all entries, if possible, so that the next opening need not read the log. */
  @Override
  public void close() {
    isClosed = true;
    try {
      try {
        fileAll();
      } finally {
        upkeep.merge(); // waits for a running task; a large merge ends at its first pause
      }
    } catch (DefraException | CancellationException e) {
      // The log has all blocks: the next opening reads it, as after a crash.
    }
  }
}
