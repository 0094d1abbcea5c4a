package io.defradb.libp2p.host;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a libp2p host connected to the peers that the operator configured, by redialling them with
 * backoff. They are dialled at the start and, after a loss, until {@value #CONNECTED_WANTED} of
 * them are connected. The delay between dials to an unreachable peer grows, and varies at random by
 * a third, so that hosts that lose a peer together do not return together. The state is used on the
 * host's event loop only.
 */
@PublicApi
public final class PersistentPeers implements AutoCloseable {
  private static final Logger LOG = Loggers.get("net");
  private static final int CONNECTED_WANTED = 4;
  private static final Duration STABLE_DURATION = Duration.ofSeconds(10);
  private static final List<Duration> RETRY_DELAYS =
      List.of(
          Duration.ofSeconds(1),
          Duration.ofSeconds(2),
          Duration.ofSeconds(5),
          Duration.ofSeconds(10),
          Duration.ofSeconds(30));

  private final Host host;
  private final RandomGenerator random;
  private final Map<PeerId, PeerState> peers = new LinkedHashMap<>();
  private final Set<PeerId> unattempted;
  private final CompletableFuture<Void> allAttempted = new CompletableFuture<>();
  private boolean isClosed;

  /** The connection state of one configured peer. */
  private static final class PeerState {
    private final PeerAddresses addresses;
    private int failures;
    private boolean isConnected;
    private long connectedSinceNanos;
    private boolean isDialling;
    private EventLoop.@Nullable Timer timer;

    PeerState(PeerAddresses addresses) {
      this.addresses = addresses;
    }
  }

  private PersistentPeers(Host host, List<PeerAddresses> configured) {
    this.host = host;
    this.random = new Random(host.id().toString().hashCode()); // it only has to differ among hosts
    for (PeerAddresses peer : configured) {
      if (!peer.id().equals(host.id())) {
        peers.put(peer.id(), new PeerState(peer));
      }
    }
    this.unattempted = new HashSet<>(peers.keySet());
  }

  /** Starts dialling the peers without waiting for them. */
  public static PersistentPeers keep(Host host, List<PeerAddresses> peers) {
    var persistentPeers = new PersistentPeers(host, peers);
    host.listen(persistentPeers.new Connections());
    if (persistentPeers.peers.isEmpty()) {
      persistentPeers.allAttempted.complete(null);
    }
    host.loop().execute(persistentPeers::dialMissing);
    return persistentPeers;
  }

  /** Completes when every peer was either identified or found unreachable once. Never fails. */
  public CompletionStage<Void> awaitConnected() {
    return allAttempted;
  }

  private void markAttempted(PeerId peer) {
    unattempted.remove(peer);
    if (unattempted.isEmpty()) {
      allAttempted.complete(null);
    }
  }

  private final class Connections implements ConnectionListener {
    @Override
    public void connected(Connection connection) {
      PeerState peer = peers.get(connection.remotePeer());
      if (peer != null) {
        connectionOpened(peer);
      }
    }

    @Override
    public void identified(Connection connection, Set<String> protocols) {
      markAttempted(connection.remotePeer());
    }

    @Override
    public void disconnected(Connection connection) {
      PeerId id = connection.remotePeer();
      PeerState peer = peers.get(id);
      if (peer != null && !isOpen(id)) {
        connectionLost(peer);
        dialMissing(); // another peer may replace it
      }
    }
  }

  private boolean isOpen(PeerId peer) {
    return host.connections().stream().anyMatch(it -> it.remotePeer().equals(peer));
  }

  private void connectionOpened(PeerState peer) {
    if (!peer.isConnected) {
      peer.isConnected = true;
      peer.connectedSinceNanos = host.loop().nanoTime();
    }
  }

  /**
   * Handles a lost connection. A peer that closes it within {@link #STABLE_DURATION}, for example
   * because it is full, counts as unreachable.
   */
  private void connectionLost(PeerState peer) {
    boolean wasStable =
        host.loop().nanoTime() - peer.connectedSinceNanos >= STABLE_DURATION.toNanos();
    peer.isConnected = false;
    peer.failures = wasStable ? 0 : peer.failures + 1;
    scheduleRetry(peer);
  }

  private void dialMissing() {
    long connected = peers.values().stream().filter(peer -> peer.isConnected).count();
    if (connected < CONNECTED_WANTED) {
      peers.values().forEach(this::dial);
    }
  }

  private void dial(PeerState peer) {
    if (isClosed || peer.isConnected || peer.isDialling || peer.timer != null) {
      return;
    }
    peer.isDialling = true;
    CompletableFuture.completedFuture(peer.addresses) // so that any exception leads to a retry
        .thenCompose(host::connect)
        .whenComplete((connection, failure) -> host.loop().execute(() -> dialled(peer, failure)));
  }

  private void dialled(PeerState peer, @Nullable Throwable failure) {
    peer.isDialling = false;
    if (failure == null) {
      if (isOpen(peer.addresses.id())) {
        connectionOpened(peer); // may have been connected before
      }
      LOG.atInfo().addKeyValue("PeerID", peer.addresses.id()).log("Connected to peer");
      return;
    }
    if (peer.failures == 0) { // log the first failure only
      LOG.atWarn()
          .addKeyValue("PeerID", peer.addresses.id())
          .addKeyValue("Error", Failures.unwrap(failure).getMessage())
          .log("Cannot connect to peer");
    }
    markAttempted(peer.addresses.id());
    peer.failures++;
    scheduleRetry(peer);
  }

  private void scheduleRetry(PeerState peer) {
    if (!isClosed && peer.timer == null) {
      Duration step = RETRY_DELAYS.get(Math.min(peer.failures, RETRY_DELAYS.size() - 1));
      Duration delay = step.plusMillis(random.nextLong(-step.toMillis() / 3, step.toMillis() / 3));
      peer.timer =
          host.loop()
              .schedule(
                  delay,
                  () -> {
                    peer.timer = null;
                    dialMissing();
                  });
    }
  }

  @Override
  public void close() {
    host.loop()
        .execute(() -> {
          isClosed = true;
          for (PeerState peer : peers.values()) {
            if (peer.timer != null) {
              peer.timer.cancel();
            }
          }
        });
  }
}
