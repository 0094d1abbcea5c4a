package io.defradb.libp2p;

import io.defradb.api.PublicApi;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.peer.PeerKeys;
import io.defradb.libp2p.protocol.gossipsub.GossipSub;
import io.defradb.libp2p.protocol.gossipsub.PubSub;
import io.defradb.libp2p.protocol.ping.Ping;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A running libp2p peer: listens, dials other peers and opens streams to them. Thread-safe.
 *
 * <p>No method but {@link #close} blocks. The futures fail with {@code DefraException}s and
 * complete on an event loop, so actions that depend on them must not block.
 */
@PublicApi
public final class Libp2p implements AutoCloseable {
  private final TcpHost tcp;
  private final BaseProtocols base;
  private final Ping ping;
  private final @Nullable GossipSub gossip;
  private volatile boolean isClosed;

  Libp2p(TcpHost tcp, BaseProtocols base, Ping ping, @Nullable GossipSub gossip) {
    this.tcp = tcp;
    this.base = base;
    this.ping = ping;
    this.gossip = gossip;
  }

  /** Returns a builder, which starts the peer. */
  public static Libp2pBuilder builder() {
    return new Libp2pBuilder();
  }

  /**
   * Generates an Ed25519 private key for {@link Libp2pBuilder#key}. Store it as a secret to keep
   * the peer ID. go-libp2p and js-libp2p can read it, too.
   */
  public static byte[] newKey() {
    return PeerKeys.encode(PrivateKey.generate(KeyType.ED25519, new SecureRandom())).toArray();
  }

  /** Returns the ID of this peer, which other peers verify when they connect. */
  public PeerId id() {
    return host().id();
  }

  /**
   * Returns the addresses at which other peers can dial this one, for example {@code
   * /ip4/192.0.2.1/tcp/4001/p2p/12D3…}: those on which it listens and those of relays.
   */
  public List<String> addresses() {
    return host().addresses().stream().map(address -> id().in(address).toString()).toList();
  }

  /**
   * Connects to a peer, or returns an open connection to it. If the address ends with {@code
   * /p2p/ID}, the peer must have this ID. Throws {@code INVALID_ARGUMENT} for a malformed address;
   * fails with {@code PEER_UNREACHABLE}.
   */
  public CompletableFuture<Connection> connect(String address) {
    Multiaddr target = Multiaddr.parse(address);
    if (isClosed) {
      return CompletableFuture.failedFuture(
          new DefraException(ErrorCode.PEER_UNREACHABLE, "the host is closed"));
    }
    boolean isNamed = target.last().protocol() == AddressProtocol.P2P;
    return (isNamed ? host().connect(PeerAddresses.parse(address)) : host().connect(target))
        .toCompletableFuture();
  }

  /**
   * Opens a stream to a peer and connects first if necessary, like {@code NewStream} of go-libp2p
   * and {@code dialProtocol} of js-libp2p. With the address {@code /p2p/ID} alone, the peer is
   * searched in the DHT if that is enabled. Fails like {@link #connect}, and with {@code
   * PROTOCOL_NOT_SPOKEN} if the peer does not support the protocol.
   *
   * @param protocol the protocol ID, for example {@code /chat/1.0.0}
   */
  public CompletableFuture<Stream> open(String address, String protocol) {
    List<String> protocols = List.of(protocol);
    Multiaddr target = Multiaddr.parse(address);
    boolean isOnlyNamed =
        target.parts().size() == 1 && target.last().protocol() == AddressProtocol.P2P;
    return isOnlyNamed
        ? host().open(PeerAddresses.parse(address).id(), protocols).toCompletableFuture()
        : connect(address).thenCompose(connection -> connection.open(protocols));
  }

  /** Measures the round-trip time to a peer. Fails with {@code PEER_TIMEOUT} after 10 seconds. */
  public CompletableFuture<Duration> ping(String address) {
    return connect(address).thenCompose(connection -> ping.ping(connection.remotePeer()));
  }

  /**
   * Returns publish/subscribe. Throws {@code IllegalStateException} unless {@link
   * Libp2pBuilder#gossip} enabled it.
   */
  public PubSub gossip() {
    if (gossip == null) {
      throw new IllegalStateException("gossip is not enabled");
    }
    return gossip;
  }

  /** Returns how other peers can reach this one, and which are connected through relays. */
  public PeerReach reach() {
    return base.reach();
  }

  /** Returns the host, which has events of connections, known peers and further handlers. */
  public Host host() {
    return tcp.host();
  }

  /** Closes all connections and stops the threads. */
  @Override
  public void close() {
    isClosed = true;
    base.close();
    if (gossip != null) {
      gossip.close();
    }
    tcp.close();
  }
}
