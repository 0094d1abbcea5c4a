package io.defradb.db.txn;

import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.heap.HeapLimits;
import io.defradb.lens.Lenses;
import io.defradb.storage.KeyValueStore.Durability;
import java.util.concurrent.Executor;

/**
 * The options with which a {@link StoreDatabase} is opened.
 *
 * @param lenses run migrations between versions of a collection
 * @param background runs work that no writer should wait for, one task at a time
 * @param syncing runs the syncs that {@link StoreDatabase#whenSynced} requests
 */
public record DatabaseOptions(
    Durability durability,
    WriteSettings writes,
    Lenses lenses,
    Executor background,
    Executor syncing,
    TransactionLimits limits) {

  /** Returns options without lenses or a background thread, with limits that suit the heap size. */
  public static DatabaseOptions of(Durability durability, WriteSettings writes) {
    var limits = TransactionLimits.of(HeapLimits.ofProcess());
    return new DatabaseOptions(
        durability, writes, Lenses.NONE, Runnable::run, Runnable::run, limits);
  }

  public DatabaseOptions withLenses(Lenses newLenses) {
    return new DatabaseOptions(durability, writes, newLenses, background, syncing, limits);
  }

  public DatabaseOptions withBackground(Executor executor) {
    return new DatabaseOptions(durability, writes, lenses, executor, syncing, limits);
  }

  public DatabaseOptions withSyncing(Executor executor) {
    return new DatabaseOptions(durability, writes, lenses, background, executor, limits);
  }

  public DatabaseOptions withLimits(TransactionLimits newLimits) {
    return new DatabaseOptions(durability, writes, lenses, background, syncing, newLimits);
  }
}
