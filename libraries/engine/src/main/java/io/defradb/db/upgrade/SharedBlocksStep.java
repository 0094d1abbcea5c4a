package io.defradb.db.upgrade;

import io.defradb.db.catalog.CatalogStore;
import io.defradb.db.location.FormerIndex;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;

/**
 * Upgrades a store to {@link FormatVersion#SHARED_BLOCKS}. The index of format 1 has only the first
 * location of a block, which is that of the dropped document if a collection was dropped, added
 * again and synced again. The step deletes such an index, so that the opening indexes the whole
 * log.
 */
final class SharedBlocksStep implements FormatStep {
  @Override
  public void run(KeyValueStore store) {
    try (Snapshot snapshot = store.snapshot()) {
      if (FormerIndex.end(snapshot) > 0 && CatalogStore.load(snapshot).hasRecreated()) {
        store.write(FormerIndex.delete(new WriteBatch()), Durability.OS);
      }
    }
  }
}
