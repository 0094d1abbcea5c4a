package io.defradb.libp2p;

import io.defradb.api.PublicApi;
import io.defradb.crypto.PrivateKey;
import io.defradb.error.DefraException;
import io.defradb.libp2p.host.DnsaddrResolver;
import io.defradb.libp2p.host.HostSettings;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.muxer.yamux.Yamux;
import io.defradb.libp2p.muxer.yamux.YamuxSettings;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.portmap.PortMapping;
import io.defradb.libp2p.protocol.mdns.MdnsDiscovery;
import io.defradb.libp2p.quic.QuicTransport;
import io.defradb.libp2p.security.noise.NoiseSecurity;
import io.defradb.libp2p.security.tls.TlsSecurity;
import io.defradb.libp2p.transport.tcp.TcpLoops;
import io.defradb.libp2p.transport.tcp.TcpSockets;
import io.defradb.libp2p.transport.tcp.TcpTransport;
import io.defradb.libp2p.transport.udp.UdpMulticastGroup;
import io.defradb.libp2p.transport.websocket.UpgradedConnection;
import io.defradb.libp2p.transport.websocket.WebSocketTls;
import io.defradb.libp2p.transport.websocket.WebSocketTransport;
import io.defradb.logging.Loggers;
import io.defradb.proxy.HttpProxy;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Assembles a libp2p host from the TCP, WebSocket and QUIC transports, TLS, Noise, Yamux and DNS
 * resolution, and owns its threads. It has no protocols yet. {@link Libp2p} adds the usual ones;
 * use this class to choose clock, threads and protocols.
 */
@PublicApi
public final class TcpHost implements AutoCloseable {
  private static final Logger LOG = Loggers.get("net");

  /** The IPv4 group and port of multicast DNS (RFC 6762). */
  private static final InetSocketAddress MDNS_GROUP = new InetSocketAddress("224.0.0.251", 5353);

  private static final int LOOKUP_THREADS = 2;
  private static final int LOOKUPS_WAITING_MAX = 256;

  private final TcpLoops loops;
  private final ThreadPoolExecutor lookups;
  private final TcpSockets sockets;
  private final WebSocketTransport webSockets;
  private final TlsSecurity tls;
  private final SecureRandom random;
  private final NetworkHost host;
  private final Function<String, ThreadFactory> threads;
  private @Nullable MdnsDiscovery discovery;
  private volatile @Nullable PortMapping portMapping;

  /**
   * Creates a host that does not listen yet. It cannot listen on secure WebSockets; see the next
   * constructor for the parameters.
   */
  public TcpHost(
      PrivateKey key,
      SecureRandom random,
      InstantSource clock,
      int loopsMax,
      Function<String, ThreadFactory> threads) {
    this(key, random, clock, loopsMax, threads, WebSocketTls.DEFAULT);
  }

  /**
   * Creates a host that does not listen yet.
   *
   * @param key the host's identity
   * @param loopsMax maximum number of event loops, which share the connections; there is at most
   *     one per core
   * @param threads returns the factory for the threads of a purpose: {@code net} for event loops,
   *     {@code lookup} for DNS queries, {@code portmap} for requests to the router
   * @param webSocketTls certificates of secure WebSockets
   */
  public TcpHost(
      PrivateKey key,
      SecureRandom random,
      InstantSource clock,
      int loopsMax,
      Function<String, ThreadFactory> threads,
      WebSocketTls webSocketTls) {
    this(key, random, clock, loopsMax, threads, webSocketTls, HostSettings.DEFAULT);
  }

  /** Creates a host with other limits than the defaults. It does not listen yet. */
  public TcpHost(
      PrivateKey key,
      SecureRandom random,
      InstantSource clock,
      int loopsMax,
      Function<String, ThreadFactory> threads,
      WebSocketTls webSocketTls,
      HostSettings settings) {
    this.random = random;
    this.threads = threads;
    int cores = Runtime.getRuntime().availableProcessors();
    loops = new TcpLoops(Math.min(cores, loopsMax), threads.apply("net"));
    lookups = lookups(threads.apply("lookup"));
    tls = new TlsSecurity(key, random, clock);
    sockets = new TcpSockets(loops, lookups);
    webSockets = new WebSocketTransport(sockets, lookups, webSocketTls);
    var self = PeerId.of(key.publicKey());
    var yamux = new Yamux(YamuxSettings.DEFAULT);
    host =
        new NetworkHost(
            self,
            loops.next(),
            List.of(new TcpTransport(sockets), webSockets),
            List.of(tls, new NoiseSecurity(key, random)),
            yamux,
            settings);
    host.add(new QuicTransport(loops, lookups, self, tls, yamux.limits(), random));
    host.resolveBy(new DnsaddrResolver(lookups, "dns:"));
  }

  private static ThreadPoolExecutor lookups(ThreadFactory threads) {
    var executor =
        new ThreadPoolExecutor(
            LOOKUP_THREADS,
            LOOKUP_THREADS,
            1,
            TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(LOOKUPS_WAITING_MAX),
            threads);
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  public NetworkHost host() {
    return host;
  }

  /**
   * Lets TCP and WebSocket dials use the proxy of {@code HTTPS_PROXY} and {@code NO_PROXY}. A proxy
   * that cannot be used is logged and ignored.
   */
  public void useProxy(Map<String, String> environment) {
    try {
      HttpProxy.of(environment).ifPresent(sockets::dialThrough);
    } catch (DefraException invalid) {
      LOG.atWarn().addKeyValue("Error", invalid.getMessage()).log("Ignoring HTTPS_PROXY");
    }
  }

  /** Accepts a peer whose WebSocket an HTTP server has received. Call it on that event loop. */
  public void adopt(UpgradedConnection connection) {
    webSockets.adopt(connection, host::accept);
  }

  /**
   * Prepares TLS, which takes up to a second in a new process. The host uses only Noise until this
   * is done.
   */
  public void warmUp() {
    tls.rehearse();
  }

  /**
   * Announces the host in the local networks by multicast DNS and connects it to the peers there,
   * until it is closed. Call it once, after the host listens. If the network does not allow it, a
   * warning is logged.
   */
  public void discover() {
    try {
      var group = UdpMulticastGroup.join(loops, MDNS_GROUP, UdpMulticastGroup::isLocalNetwork);
      discovery = MdnsDiscovery.start(host, group, random);
    } catch (DefraException unavailable) {
      LOG.atWarn()
          .addKeyValue("Error", unavailable.getMessage())
          .log("Cannot search for peers in the local network");
    }
  }

  /**
   * Makes the router of the local network forward the ports of the host, by UPnP or NAT-PMP, until
   * it is closed. Call it once, after the host listens.
   */
  public void mapPorts() {
    portMapping = PortMapping.start(host, random, threads.apply("portmap"));
  }

  /** Returns the result of {@link #mapPorts}, or nothing if it was not called. */
  public Optional<PortMapping.State> portMapping() {
    return Optional.ofNullable(portMapping).map(PortMapping::state);
  }

  /** Closes the host and stops its threads. */
  @Override
  public void close() {
    if (discovery != null) {
      discovery.close();
    }
    Optional.ofNullable(portMapping).ifPresent(PortMapping::close);
    host.close();
    loops.close();
    lookups.shutdown();
  }
}
