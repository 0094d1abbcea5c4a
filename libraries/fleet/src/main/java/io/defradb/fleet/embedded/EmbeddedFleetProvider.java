package io.defradb.fleet.embedded;

import io.defradb.crypto.PrivateKey;
import io.defradb.embedded.spi.FleetProvider;
import io.defradb.embedded.spi.SyncedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncSettings;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.hub.FleetKeys;
import io.defradb.fleet.rollout.Rollout;
import io.defradb.fleet.service.FleetServices;
import io.defradb.fleet.service.LocalNode;
import io.defradb.replication.service.DeviceServices;
import io.defradb.replication.service.PeerPolicy;
import io.defradb.replication.service.sync.RunningSync;
import io.defradb.replication.service.sync.Signal;
import io.defradb.replication.service.sync.SyncStore;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Starts the sync of an embedded database as a device of a fleet. It only dials, and never listens.
 */
public final class EmbeddedFleetProvider implements FleetProvider {
  @Override
  public Sync start(SyncedDatabase database, SyncSettings settings, Runnable onClose) {
    PrivateKey peerKey = new SyncStore(database.database()).peerKey(settings);
    Path directory = database.directory();
    var node =
        new LocalNode(
            peerKey,
            database.identity(),
            true,
            FleetKeys.inMemory(),
            () -> directory == null ? -1 : directory.toFile().getUsableSpace());
    var fleet = new FleetServices(database.database(), node);
    String token = settings.joinToken();
    if (token == null && !fleet.isMember()) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "the database has joined its fleet with other keys; use the signingKey and peerKey of"
              + " that time, or join with a new token");
    }
    var services =
        new DeviceServices(
            database,
            peerKey,
            new PeerPolicy(database.identity(), true, settings.hasKeyExchange()),
            fleet::rules);

    try {
      // A typed collection adds its own type before the join, and objects are found by their keys.
      fleet.attach(services.links(), new Rollout(database.database(), true));
      fleet.watch(database.taskFailures());
      var changes = new Signal();
      fleet.progress().onChange(changes::raise);
      connect(fleet, services, token);
      return new RunningSync(services, new FleetDriver(services.links(), fleet), changes, onClose);
    } catch (RuntimeException | Error failure) {
      fleet.close();
      services.close();
      throw failure;
    }
  }

  private static void connect(
      FleetServices fleet, DeviceServices services, @Nullable String token) {
    CompletionStage<Void> joined = token == null ? null : fleet.join(token);
    services.start(List.of(), false);
    fleet.progress().applyStored(); // so that the first status counts the pending documents
    fleet.start();
    if (joined != null) {
      FleetServices.awaitBriefly(joined);
    }
  }
}
