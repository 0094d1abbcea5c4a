package io.defradb.embedded;

import io.defradb.db.ConflictRetry;
import io.defradb.db.account.UnseenConflicts;
import io.defradb.embedded.spi.FleetProvider;
import io.defradb.embedded.spi.SyncProvider;
import io.defradb.embedded.spi.SyncedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncSettings;
import io.defradb.engine.DatabaseEngine;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.logging.Loggers;
import java.nio.file.Path;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Starts the sync of an embedded database, and closes it with the database. Only one sync runs at a
 * time, because the database has one peer ID. Thread-safe.
 */
final class SyncStarter implements OpenResources.Resource {
  private static final int PEERS_MAX = 16;

  private final DatabaseEngine engine;
  private final EventBus events;
  private final DatabaseIdentity identity;
  private final @Nullable Path directory;
  private volatile @Nullable Sync running;

  SyncStarter(
      DatabaseEngine engine, EventBus events, DatabaseIdentity identity, @Nullable Path directory) {
    this.engine = engine;
    this.events = events;
    this.identity = identity;
    this.directory = directory;
  }

  synchronized Sync start(SyncSettings settings) {
    SyncProvider provider =
        settings.joinToken() != null || identity.isMember()
            ? fleetProvider(settings)
            : plainProvider(settings);
    if (running != null) {
      throw new IllegalStateException(
          "the database syncs already; close that sync, or name all peers and collections in one");
    }
    if (settings.joinToken() != null) {
      identity.generateIfMissing(); // unsigned commits could not be revoked, nor documents owned
    }
    recordConflicts();
    var synced =
        new SyncedDatabase(
            engine.database(),
            events,
            identity.current(),
            directory,
            engine.retention(),
            engine.erasures(),
            engine.taskFailures());
    Sync sync = provider.start(synced, settings, () -> running = null);
    running = sync;
    return sync;
  }

  private void recordConflicts() {
    try {
      ConflictRetry.OWN.commit(
          engine.database(), transaction -> new UnseenConflicts(transaction.local()).enable());
    } catch (DefraException failure) {
      if (!failure.code().isStoreFailure()) {
        throw failure;
      }
      // A full disk must not keep the backlog from its peers.
      Loggers.get("db")
          .warn("The store has failed, so the status lacks conflicts until the sync starts again");
    }
  }

  private static SyncProvider fleetProvider(SyncSettings settings) {
    require(
        !hasPeers(settings) && settings.collections().isEmpty(),
        "a member of a fleet syncs only with its hubs, as the fleet's description says; start the"
            + " sync without peers, listen addresses and collections, or use another database");
    return load(
        FleetProvider.class, "a member of a fleet needs the library io.defradb:defradb-fleet");
  }

  private static SyncProvider plainProvider(SyncSettings settings) {
    require(
        hasPeers(settings),
        "a sync needs a peer; call with(), withLocalPeers() or listen(), or join() a fleet");
    require(
        settings.peers().size() <= PEERS_MAX, "a sync has at most " + PEERS_MAX + " named peers");
    require(
        !settings.collections().isEmpty(),
        "a sync needs a collection; call pushAndPull(), push() or pull()");
    return load(SyncProvider.class, "sync needs the library io.defradb:defradb-replication");
  }

  private static boolean hasPeers(SyncSettings settings) {
    return !settings.peers().isEmpty() || !settings.listenAddresses().isEmpty();
  }

  private static SyncProvider load(Class<? extends SyncProvider> service, String need) {
    return ServiceLoader.load(service, service.getClassLoader())
        .findFirst()
        .orElseThrow(
            () -> new DefraException(ErrorCode.UNSUPPORTED, need + "; add it to the dependencies"));
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new DefraException(ErrorCode.INVALID_CONFIG, message);
    }
  }

  @Override
  public void close() {
    Sync sync = running;
    if (sync != null) {
      sync.close();
    }
  }
}
