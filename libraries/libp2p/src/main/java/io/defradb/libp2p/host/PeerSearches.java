package io.defradb.libp2p.host;

import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Looks up a libp2p peer by peer routing (the DHT) and connects to it when its known addresses do
 * not work, with one search per peer at a time. Concurrent callers share one search, which also
 * ends when the peer connects by itself. Thread-safe.
 */
final class PeerSearches {
  private final Map<PeerId, CompletableFuture<Connection>> running = new ConcurrentHashMap<>();

  /**
   * Searches for a peer and connects to it.
   *
   * @param finder finds the peer's addresses
   * @param connect connects to the addresses found, or fails
   */
  CompletionStage<Connection> search(
      PeerId peer,
      PeerRouting finder,
      Function<PeerAddresses, CompletionStage<Connection>> connect) {
    var search = new CompletableFuture<Connection>();
    CompletableFuture<Connection> earlier = running.putIfAbsent(peer, search);
    if (earlier != null) {
      return earlier;
    }
    var _ = search.whenComplete((connection, end) -> running.remove(peer, search));
    finder
        .find(peer)
        .thenCompose(connect)
        .whenComplete((connection, failure) -> {
          if (failure == null) {
            search.complete(connection);
          } else {
            DefraException cause = Failures.unwrap(failure);
            search.completeExceptionally(cause);
          }
        });
    return search;
  }

  /** Ends the search for a peer that has connected. */
  void connected(Connection connection) {
    CompletableFuture<Connection> search = running.get(connection.remotePeer());
    if (search != null) {
      search.complete(connection);
    }
  }
}
