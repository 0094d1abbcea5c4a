package io.defradb.db.upgrade;

import io.defradb.db.catalog.CatalogState;
import io.defradb.db.catalog.CatalogStore;
import io.defradb.db.keys.BlockLocation;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.location.BlockLocationIndex;
import io.defradb.db.log.CommitPack;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogReader;
import io.defradb.logging.Loggers;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.util.Collections;
import java.util.List;

/**
 * Upgrades format 1 to 2, in which a block has a location for each document that has stored it.
 * Format 1 has only the first location, which is that of the dropped document if a collection was
 * dropped, added again and synced again.
 */
final class SharedBlocksStep implements FormatStep {
  @Override
  public void run(KeyValueStore store) {
    try (Snapshot snapshot = store.snapshot()) {
      CatalogState catalog = CatalogStore.load(snapshot);
      if (!catalog.hasRecreated()) {
        return;
      }
      Loggers.get("db").info("Upgrading the locations of blocks to store format 2");
      long firstDrop = Collections.min(catalog.removedUpTo().values());
      try (BlockLocationIndex locations = BlockLocationIndex.open(store, Runnable::run)) {
        locations.share();
        locations.fileAll();
      }
      try (Cursor values = new LogReader(snapshot).valuesAfter(firstDrop)) {
        while (values.next()) {
          addLocations(store, LogKeys.seq(values.key()), CommitPack.decode(values.value()));
        }
      }
    }
  }

  private static void addLocations(KeyValueStore store, long seq, CommitPack pack) {
    var batch = new WriteBatch();
    try (Snapshot now = store.snapshot()) {
      for (int place = 0; place < pack.size(); place++) {
        byte[] key = BlockLocation.key(pack.cid(place));
        List<BlockLocation> locations = BlockLocation.decodeAll(now.get(ColumnFamilies.CID, key));
        var location = new BlockLocation(seq, place);
        if (!locations.contains(location)) {
          locations.add(location);
          batch.put(ColumnFamilies.CID, key, BlockLocation.encode(locations));
        }
      }
    }
    if (!batch.isEmpty()) {
      store.write(batch, Durability.OS);
    }
  }
}
