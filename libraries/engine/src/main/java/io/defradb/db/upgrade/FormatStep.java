package io.defradb.db.upgrade;

import io.defradb.storage.KeyValueStore;

/**
 * A migration step that upgrades the keys and values of the database's store from one on-disk
 * format version to the next.
 */
@FunctionalInterface
public interface FormatStep {
  /**
   * Upgrades the store before anything else uses it. After a crash the step runs again from its
   * beginning, so it must accept entries that it has already changed. It must not change an empty
   * store. Writes need no sync, because the new version number is synced after them.
   */
  void run(KeyValueStore store);
}
