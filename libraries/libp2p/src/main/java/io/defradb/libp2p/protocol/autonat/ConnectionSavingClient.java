package io.defradb.libp2p.protocol.autonat;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Wraps an AutoNAT client and stops sending reachability checks to peers that close the connection
 * instead of responding, as js-libp2p does for AutoNAT v1. Each new connection to such a peer would
 * otherwise end after a few seconds. Thread-safe.
 */
final class ConnectionSavingClient implements DialBackClient {
  /** Time until a peer is asked again, since its connection may have ended for another reason. */
  private static final Duration PAUSE = Duration.ofHours(6);

  private static final int PEERS_MAX = 256;

  private final DialBackClient client;

  /** The last request of each peer that failed, the oldest first. */
  private final SequencedMap<PeerId, FailedRequest> failed = new LinkedHashMap<>();

  private record FailedRequest(Connection connection, long nanos) {}

  ConnectionSavingClient(DialBackClient client) {
    this.client = client;
  }

  @Override
  public String protocol() {
    return client.protocol();
  }

  @Override
  public CompletionStage<Map<Multiaddr, Boolean>> check(
      Connection server, List<Multiaddr> addresses) {
    if (hasClosedBefore(server)) {
      return CompletableFuture.completedStage(Map.of());
    }
    return client
        .check(server, addresses)
        .whenComplete((results, failure) -> record(server, failure == null));
  }

  private synchronized boolean hasClosedBefore(Connection server) {
    FailedRequest last = failed.get(server.remotePeer());
    return last != null
        && !last.connection.isOpen()
        && server.loop().nanoTime() - last.nanos < PAUSE.toNanos();
  }

  private synchronized void record(Connection server, boolean hasResponded) {
    failed.remove(server.remotePeer());
    if (!hasResponded) {
      failed.put(server.remotePeer(), new FailedRequest(server, server.loop().nanoTime()));
      if (failed.size() > PEERS_MAX) {
        failed.pollFirstEntry();
      }
    }
  }
}
