package io.defradb.node;

import io.defradb.crypto.PrivateKey;
import io.defradb.event.EventBus;
import io.defradb.fleet.rollout.Rollout;
import io.defradb.fleet.service.FleetServices;
import io.defradb.fleet.service.LocalNode;
import io.defradb.replication.gate.AdmittedPeers;
import io.defradb.replication.service.PeerNetwork;
import io.defradb.replication.service.PeerServices;
import io.defradb.replication.service.ServedDatabase;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Opens, starts and closes a node's replication together with its fleet. */
record NetworkServices(PeerServices peers, FleetServices fleet, AdmittedPeers admitted)
    implements AutoCloseable {
  /** Creates the services; no peer is contacted before {@link #listen}. */
  static NetworkServices open(
      NodeConfig config,
      NodeKeys keys,
      PrivateKey peerKey,
      DatabaseServices database,
      EventBus events,
      SecureRandom random) {
    NodeConfig.Store store = config.store();
    var node =
        new LocalNode(
            peerKey,
            keys.identity(),
            store.isInMemory() || config.keys().hasKeyring(),
            keys.fleet(),
            () -> store.isInMemory() ? -1 : store.directory().toFile().getUsableSpace());
    var fleet = new FleetServices(database.database(), node);
    var network =
        PeerNetwork.open(
            PeerSettings.network(config.net()), peerKey, random, InstantSource.system());
    var admitted = new AdmittedPeers(database.database(), network.host(), fleet::rules);
    var peers =
        new PeerServices(
            network,
            PeerServices.newWorkers(),
            PeerSettings.replication(config.net(), keys.identity()),
            admitted::rules,
            peerKey,
            new ServedDatabase(
                database.database(),
                events,
                database.retention(),
                database.erasures(),
                database.feedId()),
            InstantSource.system(),
            random);
    try {

      peers.attach(admitted);
      fleet.attach(peers.links(), new Rollout(database.database()));
      fleet.watch(database.engine().taskFailures());

    } catch (RuntimeException | Error failure) {
      peers.close();
      throw failure;
    }
    return new NetworkServices(peers, fleet, admitted);
  }

  /**
   * Binds the addresses, and joins a fleet if there is a token. Throws {@code ADDRESS_IN_USE}, and
   * {@code INVALID_CONFIG} or {@code FORBIDDEN} for a token that cannot be used.
   */
  void listen(@Nullable String joinToken) {
    CompletionStage<Void> joined = joinToken == null ? null : fleet.join(joinToken);
    peers.listen();
    fleet.start();
    if (joined != null) {
      FleetServices.awaitBriefly(joined);
    }
    peers.links().catchUpAfterRestore();
  }

  @Override
  public void close() {
    try {
      fleet.close();
    } finally {
      peers.close();
    }
  }
}
