package io.defradb.embedded;

import io.defradb.embedded.spi.SyncProvider;
import io.defradb.embedded.spi.SyncedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncSettings;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Starts the sync of an embedded database, and closes it with the database. Only one sync runs at a
 * time, because the database has one peer ID. Thread-safe.
 */
final class SyncStarter implements OpenResources.Resource {
  private final SyncedDatabase database;
  private volatile @Nullable Sync running;

  SyncStarter(SyncedDatabase database) {
    this.database = database;
  }

  synchronized Sync start(SyncSettings settings) {
    if (running != null) {
      throw new IllegalStateException(
          "the database syncs already; close that sync, or name all peers and collections in one");
    }
    Sync sync = provider().start(database, settings, () -> running = null);
    running = sync;
    return sync;
  }

  private static SyncProvider provider() {
    return ServiceLoader.load(SyncProvider.class, SyncProvider.class.getClassLoader())
        .findFirst()
        .orElseThrow(
            () ->
                new DefraException(
                    ErrorCode.UNSUPPORTED,
                    "sync needs the library io.defradb:defradb-replication; add it to the dependencies"));
  }

  @Override
  public void close() {
    Sync sync = running;
    if (sync != null) {
      sync.close();
    }
  }
}
