package io.defradb.libp2p.host;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.peer.PeerStore;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Traffic;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The libp2p host: listens, dials peers and opens protocol streams. Thread-safe and non-blocking.
 * Stages complete on an event loop, so their dependent actions must not block either; they fail
 * with {@code DefraException}s.
 */
@PublicApi
public interface Host extends AutoCloseable {
  PeerId id();

  /**
   * Returns the addresses at which peers can reach the host, without {@code /p2p}: those on which
   * it listens, with wildcards replaced by the addresses of this machine, then those that peers
   * observe, and those of relays. They can change while the host runs.
   */
  List<Multiaddr> addresses();

  /** Returns the known addresses and protocols of other peers. */
  PeerStore peers();

  /**
   * Returns the host's own event loop, which calls every {@link ConnectionListener}. Protocols use
   * it for timers and for state that spans connections.
   */
  EventLoop loop();

  /**
   * Registers the handler for streams of the given protocols. Connected peers are notified of the
   * change; to avoid that, register before the host listens.
   */
  void handle(List<String> protocols, StreamHandler handler);

  void removeHandler(String protocol);

  /**
   * Returns an open connection to the peer, or dials the given addresses and those in {@link
   * #peers()}. Concurrent calls for one peer share a dial. Fails with {@code PEER_UNREACHABLE}, or
   * with {@code INVALID_ARGUMENT} if the target is this host.
   */
  CompletionStage<Connection> connect(PeerAddresses target);

  /**
   * Returns an open connection to the address, or dials it and accepts any peer there. Fails with
   * {@code PEER_UNREACHABLE}, or with {@code INVALID_ARGUMENT} if the target is this host or no
   * transport supports the address.
   */
  CompletionStage<Connection> connect(Multiaddr address);

  /**
   * Opens a stream to the peer, over an open connection or a new one, in the first of {@code
   * protocols} that the peer supports. If no known address works, the host's peer routing searches
   * for the peer. Fails with {@code PEER_UNREACHABLE}, {@code PROTOCOL_NOT_SPOKEN} or {@code
   * PEER_TIMEOUT}.
   */
  CompletionStage<Stream> open(PeerId peer, List<String> protocols);

  void listen(ConnectionListener listener);

  /**
   * Makes a gate check every further connection. Open connections stay open. The default
   * implementation throws {@code UnsupportedOperationException}.
   */
  void guard(ConnectionGate gate);

  /** Returns a snapshot of the open connections. A peer may have more than one. */
  Collection<Connection> connections();

  /** Returns the number of connected peers, without listing them. */
  default int countPeers() {
    return connectedPeers().size();
  }

  /** Returns each peer with an open connection once. */
  default List<PeerId> connectedPeers() {
    return connections().stream().map(Connection::remotePeer).distinct().toList();
  }

  /** Returns whether there is an open connection to the peer, direct or relayed. */
  default boolean isConnected(PeerId peer) {
    return connections().stream().anyMatch(open -> open.remotePeer().equals(peer));
  }

  /**
   * Returns how near a peer is, which determines which addresses from it can be usable. A peer
   * without a connection counts as public.
   */
  default AddressReach reach(PeerId peer) {
    return connections().stream()
        .filter(open -> open.remotePeer().equals(peer))
        .map(open -> open.remoteAddress().reach())
        .min(Comparator.naturalOrder())
        .orElse(AddressReach.PUBLIC);
  }

  /** Returns the connections to a peer. */
  default List<Connection> connections(PeerId peer) {
    return connections().stream().filter(open -> open.remotePeer().equals(peer)).toList();
  }

  /** Returns the least {@link Connection#sinceProgress} of a peer, empty if it is not connected. */
  default Optional<Duration> sinceProgress(PeerId peer) {
    return connections(peer).stream().map(Connection::sinceProgress).min(Comparator.naturalOrder());
  }

  /** Returns whether a peer is connected, but only through relays that limit their connections. */
  default boolean isLimited(PeerId peer) {
    List<Connection> open = connections(peer);
    return !open.isEmpty() && open.stream().allMatch(Connection::isLimited);
  }

  /** Returns the totals of sent and received bytes. An implementation may count nothing. */
  default Traffic traffic() {
    return new Traffic();
  }

  /** Closes every connection to the peer. */
  void disconnect(PeerId peer);

  /** Closes all connections and stops listening, without waiting for either. Idempotent. */
  @Override
  void close();
}
