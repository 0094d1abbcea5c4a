package io.defradb.replication.service.sync;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.embedded.sync.SyncSettings;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.job.replicator.Backlog;
import io.defradb.replication.service.DeviceServices;
import io.defradb.replication.service.LinkServices;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts that all links of one sync share.
 *
 * @param changes is raised when the status may have changed
 */
record SyncContext(
    Database database,
    SyncSettings settings,
    DeviceServices services,
    SyncStore store,
    SyncPeers admitted,
    Signal changes) {
  LinkServices links() {
    return services.links();
  }

  /** Returns the named collections that exist, sorted by name. */
  List<CollectionVersion> collections() {
    return database.read(transaction ->
        settings.collections().stream()
            .flatMap(name -> transaction.catalog().activeByName(name).stream())
            .toList());
  }

  boolean isPushed(CollectionVersion collection) {
    return settings.pushed().containsKey(collection.name());
  }

  /** Returns the filter of the pulled documents; empty if the collection is not pulled. */
  String pullFilter(CollectionVersion collection) {
    return settings.pulled().getOrDefault(collection.name(), "");
  }

  Backlog backlog(Transaction transaction, @Nullable PeerId peer) {
    return links().accounting().backlog(transaction, peer, settings.pushed());
  }
}
