package io.defradb.db.retention.reclaim;

import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.location.FormerIndex;
import io.defradb.db.log.LogKeys;
import io.defradb.db.retention.marker.MarkerIndex;
import io.defradb.db.retention.removal.Garbage;
import io.defradb.db.retention.removal.TouchedRanges;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.upgrade.FormatVersion;
import io.defradb.db.upgrade.FramesStep;
import io.defradb.logging.Loggers;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.WriteBatch;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Completes the upgrade to {@link FormatVersion#FRAMES} while the store is in use: it replaces the
 * index of blocks, hides the digests in markers, and removes both from the files. Each step can be
 * repeated after a crash. For one thread.
 */
final class FormatConversion {
  private static final Logger LOG = Loggers.get("db");
  private static final int PAGE = 4_096;

  private final StoreDatabase database;
  private final KeyValueStore store;
  private final Runnable check;
  private boolean hasBegun;
  private boolean isDone;
  private boolean areEntriesConverted;

  FormatConversion(StoreDatabase database, KeyValueStore store, Runnable check) {
    this.database = database;
    this.store = store;
    this.check = check;
  }

  /** Returns when nothing is left to convert. */
  void complete() {
    while (!isDone) {
      step();
    }
  }

  /** Converts the next part, so that other work need not wait for the end. */
  void step() {
    isDone = isDone || !isPending();
    if (isDone) {
      return;
    }
    if (!hasBegun) {
      LOG.info("Converting the index of blocks to store format {}", FormatVersion.FRAMES.number());
      hasBegun = true;
    }
    if (!areEntriesConverted) {
      if (!database.blockIndex().convert(check)) {
        return;
      }
      WriteBatch deletion = FormerIndex.delete(new WriteBatch());
      deletion.setFreeingSpace(true);
      store.write(deletion, Durability.OS);
      hideMarkers();
      areEntriesConverted = true;
    }
    store.scrub(
        List.of(
            ColumnFamilies.CID,
            ColumnFamilies.PENDING,
            ColumnFamilies.INDEX,
            ColumnFamilies.LOCAL));
    database.remove(removal -> {
      Transaction transaction = removal.transaction();
      FramesStep.CONVERSION.delete(transaction.local());
      locateGarbage(transaction);
      return true;
    });
    isDone = true;
    LOG.info("The files no longer have the former index of blocks");
  }

  /** Format 2 has counted the removed bytes, but has not recorded where they are. */
  private static void locateGarbage(Transaction transaction) {
    if (Garbage.bytes(transaction.local()) > 0) {
      var touched = new TouchedRanges();
      byte[] end = LogKeys.seq(transaction.log().newestSeq());
      touched.add(LogKeys.ENTRIES, LogKeys.seq(0), end).add(LogKeys.IMAGES, LogKeys.seq(0), end);
      shortIds(transaction.catalog()).forEach(touched::addCollection);
      Garbage.add(transaction.local(), 0, touched);
    }
  }

  private static List<Integer> shortIds(Catalog catalog) {
    return catalog.all().stream()
        .map(CollectionVersion::collectionId)
        .distinct()
        .filter(id -> !catalog.isRemoved(id))
        .map(catalog::shortId)
        .toList();
  }

  private boolean isPending() {
    try (Transaction transaction = database.begin(true)) {
      return FramesStep.CONVERSION.exists(transaction.local());
    }
  }

  private void hideMarkers() {
    for (int shortId : database.read(transaction -> shortIds(transaction.catalog()))) {
      var from = new AtomicReference<byte @Nullable []>(MarkerIndex.all(shortId).from());
      for (byte[] next = from.get(); next != null; next = from.get()) {
        check.run();
        byte[] start = next;
        database.remove(removal -> {
          from.set(removal.transaction().markers().hideDigests(shortId, start, PAGE));
          return true;
        });
      }
    }
  }
}
