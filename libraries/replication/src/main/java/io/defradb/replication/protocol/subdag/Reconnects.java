package io.defradb.replication.protocol.subdag;

import io.defradb.cache.LruMap;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Waits for the next connection to a peer after a transfer was interrupted. Either side may open
 * it, because a peer behind NAT cannot be dialled. Used on the host's event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // if the dial fails, the peer may still connect
final class Reconnects implements ConnectionListener {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final Duration CHECK_PAUSE = Duration.ofMillis(250);
  private static final int PEERS_MAX = 1024;

  private final Host host;

  /** The times at which the last limited connections of peers ended. */
  private final Map<PeerId, Long> endedNanos = new LruMap<>(PEERS_MAX);

  Reconnects(Host host) {
    this.host = host;
  }

  @Override
  public void disconnected(Connection connection) {
    if (connection.isLimited()) {
      endedNanos.put(connection.remotePeer(), host.loop().nanoTime());
    }
  }

  /** Returns whether a peer's connections lead through a relay that ends them regularly. */
  boolean isExpected(PeerId peer) {
    Long ended = endedNanos.get(peer);
    return host.isLimited(peer)
        || (ended != null && host.loop().nanoTime() - ended < LIMIT.toNanos());
  }

  /** Completes with whether the peer has connected in time. Thread-safe. */
  CompletableFuture<Boolean> await(PeerId peer) {
    var isConnected = new CompletableFuture<Boolean>();
    long endNanos = host.loop().nanoTime() + LIMIT.toNanos();
    host.loop()
        .schedule(
            CHECK_PAUSE,
            () -> { // the old connection has left the host by then
              host.connect(new PeerAddresses(peer, List.of()));
              check(peer, endNanos, isConnected);
            });
    return isConnected;
  }

  private void check(PeerId peer, long endNanos, CompletableFuture<Boolean> isConnected) {
    boolean isOpen = !host.connections(peer).isEmpty();
    if (isOpen || host.loop().nanoTime() - endNanos >= 0) {
      isConnected.complete(isOpen);
    } else {
      host.loop().schedule(CHECK_PAUSE, () -> check(peer, endNanos, isConnected));
    }
  }
}
