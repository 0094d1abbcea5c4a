package io.defradb.replication.gate.digest;

import io.defradb.db.CommitReader;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Slice;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Cid;
import io.defradb.schedule.Workers;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Computes the sums of hashes by which two nodes find the documents in which they differ. Each sum
 * covers the heads (newest commits) of a range of documents. The first use of a collection reads
 * all its documents; later uses read only the ranges that changed. Long reads are divided, so that
 * a small collection does not wait for a large one. Thread-safe and non-blocking.
 */
public final class HeadSets implements AutoCloseable {
  private static final Logger LOG = Loggers.get("net");

  private static final int CHAINS_PER_TURN = 10_000;

  /**
   * Each time slice is 1/32 longer than the last, so that a scan finishes under continuous writes.
   */
  private static final int TURN_GROWTH = 32;

  /** Smaller collections are read again after a start, which takes a fraction of a second. */
  private static final long STORED_FROM = 50_000;

  private final Database database;
  private final Executor workers;
  private final TurnExecutor turns;
  private final int chainsPerTurn;
  private final SumIndexes indexes;
  private volatile boolean isClosed;

  /** Creates the cache. {@code workers} reads the store. */
  public HeadSets(Database database, Executor workers) {
    this(database, workers, CHAINS_PER_TURN, STORED_FROM);
  }

  /**
   * Creates the cache.
   *
   * @param chainsPerTurn number of documents that a task reads before the next task continues
   * @param storedFrom see {@link SumIndexes}
   */
  HeadSets(Database database, Executor workers, int chainsPerTurn, long storedFrom) {
    this.chainsPerTurn = chainsPerTurn;
    this.indexes = new SumIndexes(storedFrom);
    this.database = database;
    this.workers = workers;
    this.turns = new TurnExecutor(Workers.Lane.CHECKS.of(workers));
  }

  /** Runs a short query on a worker. Fails with BUSY if too many tasks are waiting. */
  public <T> CompletionStage<T> query(Function<Transaction, T> query) {
    try {
      return CompletableFuture.supplyAsync(
          () -> {
            checkOpen();
            return database.read(query);
          },
          workers);
    } catch (RejectedExecutionException full) {
      return CompletableFuture.failedFuture(busy(full));
    }
  }

  /**
   * Runs a task on a worker with the selected heads, as one transaction sees them. Fails with BUSY
   * if too many are waiting.
   *
   * @param selection can be called several times, each time with a newer transaction
   */
  public <T> CompletionStage<T> read(
      Function<Transaction, HeadSelection> selection, Function<HeadSet, T> task) {
    var reading = new Reading<>(selection, task);
    try {
      turns.execute(reading);
    } catch (RejectedExecutionException full) {
      return CompletableFuture.failedFuture(busy(full));
    }
    return reading.result;
  }

  private static DefraException busy(RejectedExecutionException full) {
    return new DefraException(ErrorCode.BUSY, "too many comparisons are waiting", full);
  }

  private void checkOpen() {
    if (isClosed) {
      throw new CancellationException("the node is closing");
    }
  }

  /** Removes what is stored about deleted collections. */
  public void forget(Set<String> collectionIds) {
    ConflictRetry.OWN.commit(
        database,
        transaction -> collectionIds.forEach(id -> StoredSums.delete(transaction.local(), id)));
  }

  /** Ends running scans, so that the store can be closed. */
  @Override
  public void close() {
    isClosed = true;
  }

  /** Reads what is missing in the sums of one selection, and then runs the task. */
  private final class Reading<T> implements TurnExecutor.Task {
    private final Function<Transaction, HeadSelection> selection;
    private final Function<HeadSet, T> task;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private int chainsMax = chainsPerTurn;

    Reading(Function<Transaction, HeadSelection> selection, Function<HeadSet, T> task) {
      this.selection = selection;
      this.task = task;
    }

    @Override
    public boolean runTurn() {
      T value;
      try (Transaction transaction = database.begin(true)) {
        checkOpen();
        if (!indexes.followLog(transaction)) {
          return false;
        }
        HeadSelection selected = selection.apply(transaction);
        SumIndex index = indexes.get(transaction, selected);
        HeadScan heads = new SelectedHeads(transaction, selected, HeadSets.this::checkOpen);
        if (!index.refresh(heads, chainsMax)) {
          chainsMax += 1 + chainsMax / TURN_GROWTH;
          return false;
        }
        value = task.apply(new HeadSet(index, heads, selected.isListed()));
      } catch (RuntimeException | Error failure) {
        result.completeExceptionally(failure);
        return true;
      }
      result.complete(value);
      store();
      return true;
    }
  }

  private void store() {
    try {
      if (!isClosed) {
        indexes.storeLarge(database);
      }
    } catch (DefraException unavailable) {
      LOG.atWarn()
          .addKeyValue("Error", unavailable.getMessage())
          .log("Storing the fingerprints of a collection failed");
    }
  }

  /** Reads the heads of a selection in one transaction. */
  private record SelectedHeads(Transaction transaction, HeadSelection selected, Runnable checkOpen)
      implements HeadScan {

    @Override
    public boolean isVisible(DocId docId) {
      return selected.isVisible().test(docId);
    }

    @Override
    public void scan(DocIdRange range, Predicate<ChainHeads> visitor) {
      CommitReader commits = transaction.commits();
      if (range.contains(ChainHeads.COLLECTION)) {
        List<Cid> own = commits.collectionHeads(selected.collection());
        if (!own.isEmpty() && !visitor.test(new ChainHeads(ChainHeads.COLLECTION, own))) {
          return;
        }
      }
      Predicate<ChainHeads> checked =
          chain -> {
            checkOpen.run();
            return visitor.test(chain);
          };
      List<Slice> slices = selected.slices();
      if (slices == null) {
        EvictedHeads.scan(transaction, selected.collection(), range, checked);
      } else {
        transaction
            .slices()
            .scanHeads(
                selected.collection(),
                slices,
                range.from(),
                range.to(),
                (docId, heads) -> checked.test(new ChainHeads(docId, heads)));
      }
    }
  }
}
