package io.defradb.libp2p;

import io.defradb.api.PublicApi;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.StreamHandler;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerKeys;
import io.defradb.libp2p.protocol.gossipsub.GossipSettings;
import io.defradb.libp2p.protocol.gossipsub.GossipSub;
import io.defradb.libp2p.protocol.kad.KadSettings;
import io.defradb.libp2p.protocol.ping.Ping;
import io.defradb.libp2p.protocol.relay.RelayLimits;
import io.defradb.libp2p.transport.websocket.WebSocketTls;
import io.defradb.multiformats.Bytes;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Configures and starts a {@link Libp2p} peer. Without any setting, the peer has a new key, does
 * not listen, and supports identify, ping and connections through relays.
 */
@PublicApi
public final class Libp2pBuilder {
  private static final int LOOPS_MAX = 4;

  private final SecureRandom random = new SecureRandom();
  private final InstantSource clock = InstantSource.system();
  private final List<Multiaddr> addresses = new ArrayList<>();
  private final List<PeerAddresses> relays = new ArrayList<>();
  private final Map<String, StreamHandler> handlers = new LinkedHashMap<>();
  private @Nullable PrivateKey key;
  private String agent = "defradb-libp2p";
  private WebSocketTls webSocketTls = WebSocketTls.DEFAULT;
  private boolean hasGossip;
  private boolean hasDht;
  private boolean hasMdns;
  private boolean hasPortMapping;
  private boolean isRelay;
  private boolean hasHolePunching = true;

  Libp2pBuilder() {}

  /**
   * Sets the private key, which determines the peer ID. Without it, every start has a new ID.
   *
   * @param encoded an Ed25519 or secp256k1 key from {@link Libp2p#newKey}, from {@code
   *     crypto.MarshalPrivateKey} of go-libp2p, or from {@code privateKeyToProtobuf} of js-libp2p
   */
  public Libp2pBuilder key(byte[] encoded) {
    key = PeerKeys.decodePrivate(Bytes.copyOf(encoded));
    return this;
  }

  /**
   * Adds an address to listen on, for example {@code /ip4/0.0.0.0/tcp/4001}, {@code
   * /ip4/0.0.0.0/udp/4001/quic-v1} for QUIC, or {@code /ip4/0.0.0.0/tcp/4002/ws} for WebSockets.
   * Port 0 selects a free port.
   */
  public Libp2pBuilder listen(String multiaddr) {
    addresses.add(Multiaddr.parse(multiaddr));
    return this;
  }

  /**
   * Sets the certificates of secure WebSockets ({@code /tls/ws}). Without it, the peer can dial
   * servers that the Java platform trusts, and cannot listen on such addresses.
   *
   * @param context has the certificate to listen with and the authorities for dialling
   */
  public Libp2pBuilder webSocketTls(SSLContext context) {
    webSocketTls = WebSocketTls.of(context);
    return this;
  }

  /**
   * Handles the streams that peers open for a protocol, like {@code host.SetStreamHandler} of
   * go-libp2p and {@code node.handle} of js-libp2p.
   *
   * @param protocol the protocol ID, for example {@code /chat/1.0.0}
   */
  public Libp2pBuilder handle(String protocol, StreamHandler handler) {
    handlers.put(protocol, handler);
    return this;
  }

  /** Sets the name and version of the program that identify reports to peers. */
  public Libp2pBuilder agent(String agentVersion) {
    agent = agentVersion;
    return this;
  }

  /** Enables publish/subscribe by gossipsub. See {@link Libp2p#gossip}. */
  public Libp2pBuilder gossip() {
    hasGossip = true;
    return this;
  }

  /**
   * Enables the Kademlia DHT, which finds the addresses of a peer by its ID. The peer is a client
   * of the public network, and client and server in local networks. It joins a network with its
   * first connection to a member.
   */
  public Libp2pBuilder dht() {
    hasDht = true;
    return this;
  }

  /**
   * Enables the search for peers in the local networks by multicast DNS. The peer announces its
   * addresses there and connects to the peers that it finds.
   */
  public Libp2pBuilder mdns() {
    hasMdns = true;
    return this;
  }

  /**
   * Makes the home router forward the ports on which the peer listens, by UPnP or NAT-PMP, like
   * {@code NATPortMap} of go-libp2p. The public addresses are in {@link Libp2p#addresses} once the
   * router has accepted.
   */
  public Libp2pBuilder portMapping() {
    hasPortMapping = true;
    return this;
  }

  /**
   * Makes the peer reachable through a relay, as home routers usually do not let others dial it.
   * The relayed address is in {@link Libp2p#addresses} once the relay has accepted.
   *
   * @param address the relay's address with its ID, {@code /ip4/…/tcp/…/p2p/12D3…}
   */
  public Libp2pBuilder relay(String address) {
    relays.add(PeerAddresses.parse(address));
    return this;
  }

  /** Relays connections between other peers, within {@link RelayLimits#DEFAULT}. */
  public Libp2pBuilder relayService() {
    isRelay = true;
    return this;
  }

  /**
   * Keeps relayed connections. Without this, they are replaced by direct ones if the routers
   * between the peers allow it.
   */
  public Libp2pBuilder noHolePunching() {
    hasHolePunching = false;
    return this;
  }

  /**
   * Starts the peer and returns once it listens. Its threads are daemons, so they do not keep the
   * process alive. Throws {@code ADDRESS_IN_USE} if an address cannot be bound.
   */
  public Libp2p start() {
    PrivateKey own = key == null ? PrivateKey.generate(KeyType.ED25519, random) : key;
    var tcp = new TcpHost(own, random, clock, LOOPS_MAX, Libp2pBuilder::threads, webSocketTls);
    NetworkHost host = tcp.host();
    var reach = new PeerReach.Settings(relays, isRelay, hasHolePunching);
    List<KadSettings> networks = hasDht ? List.of(KadSettings.lan(), KadSettings.wan()) : List.of();
    var base = BaseProtocols.serve(host, own, agent, reach, networks, random, clock);
    handlers.forEach((protocol, handler) -> host.handle(List.of(protocol), handler));
    GossipSub gossip = hasGossip ? gossip(host, own) : null;
    var peer = new Libp2p(tcp, base, new Ping(host, random), gossip);
    try {
      host.bind(addresses);
    } catch (RuntimeException failure) {
      peer.close();
      throw failure;
    }
    base.reach().start();
    if (hasMdns) {
      tcp.discover();
    }
    if (hasPortMapping) {
      tcp.mapPorts();
    }
    threads("tls").newThread(tcp::warmUp).start();
    return peer;
  }

  private GossipSub gossip(NetworkHost host, PrivateKey own) {
    Instant now = clock.instant();
    long firstSeqno = now.getEpochSecond() * 1_000_000_000L + now.getNano();
    return new GossipSub(host, own, firstSeqno, random, GossipSettings.DEFAULT);
  }

  private static ThreadFactory threads(String purpose) {
    var count = new AtomicInteger();
    return task -> {
      var thread = new Thread(task, "libp2p-" + purpose + "-" + count.incrementAndGet());
      thread.setDaemon(true);
      return thread;
    };
  }
}
