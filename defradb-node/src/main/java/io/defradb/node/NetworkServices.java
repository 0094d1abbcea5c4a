package io.defradb.node;

import io.defradb.crypto.PrivateKey;
import io.defradb.error.DefraException;
import io.defradb.event.EventBus;
import io.defradb.fleet.rollout.Rollout;
import io.defradb.fleet.service.FleetServices;
import io.defradb.fleet.service.LocalNode;
import io.defradb.logging.Loggers;
import io.defradb.replication.service.PeerServices;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Opens, starts and closes a node's replication together with its fleet. */
record NetworkServices(PeerServices peers, FleetServices fleet) implements AutoCloseable {
  private static final Logger LOG = Loggers.get("node");

  /** A start waits this long for the hub of a token. The node then joins in the background. */
  private static final Duration JOIN_WAIT = Duration.ofSeconds(10);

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
            store.isInMemory() || config.keys().keyring() != null,
            keys.fleet(),
            () -> store.isInMemory() ? -1 : store.directory().toFile().getUsableSpace());
    var fleet = new FleetServices(database.database(), node);
    var peers =
        new PeerServices(
            PeerSettings.network(config.net()),
            PeerSettings.replication(config.net(), keys.identity()),
            fleet.sharing(),
            peerKey,
            database.database(),
            events,
            InstantSource.system(),
            random);
    try {
      fleet.attach(peers.links(), new Rollout(database.database()));
    } catch (RuntimeException | Error failure) {
      peers.close();
      throw failure;
    }
    return new NetworkServices(peers, fleet);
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
      await(joined);
    }
  }

  private static void await(CompletionStage<Void> joined) {
    try {
      joined.toCompletableFuture().get(JOIN_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      LOG.warn("The node has not joined its fleet yet, and keeps trying in the background");
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof DefraException rejection) {
        throw rejection;
      }
      throw new IllegalStateException(failure.getCause());
    }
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
