package io.defradb.embedded.spi;

import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncSettings;

/** Implements sync for embedded databases. It is found by {@link java.util.ServiceLoader}. */
public interface SyncProvider {
  /**
   * Starts a sync without waiting for a peer.
   *
   * @param onClose runs when the sync has stopped using the database
   */
  Sync start(SyncedDatabase database, SyncSettings settings, Runnable onClose);
}
