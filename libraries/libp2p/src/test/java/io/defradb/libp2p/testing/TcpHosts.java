package io.defradb.libp2p.testing;

import io.defradb.crypto.PrivateKey;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.HostSettings;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.muxer.yamux.Yamux;
import io.defradb.libp2p.muxer.yamux.YamuxSettings;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.protocol.ping.Ping;
import io.defradb.libp2p.quic.QuicTransport;
import io.defradb.libp2p.security.Security;
import io.defradb.libp2p.security.noise.NoiseSecurity;
import io.defradb.libp2p.security.tls.TlsSecurity;
import io.defradb.libp2p.transport.tcp.TcpLoops;
import io.defradb.libp2p.transport.tcp.TcpSockets;
import io.defradb.libp2p.transport.tcp.TcpTransport;
import io.defradb.libp2p.transport.websocket.WebSocketTls;
import io.defradb.libp2p.transport.websocket.WebSocketTransport;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Hosts on loopback sockets, with TCP, WebSocket, QUIC, identify and ping. Closing this object
 * closes them all.
 */
public final class TcpHosts implements AutoCloseable {
  private static final long PATIENCE_SECONDS = 120;

  private final TcpLoops loops = new TcpLoops(2, Thread::new);
  private final TcpSockets sockets = new TcpSockets(loops, Runnable::run);
  private final WebSocketTls webSocketTls;
  private final List<NetworkHost> hosts = new ArrayList<>();

  public TcpHosts() {
    this(WebSocketTls.DEFAULT);
  }

  /** Creates hosts with certificates for secure WebSockets. */
  public TcpHosts(WebSocketTls webSocketTls) {
    this.webSocketTls = webSocketTls;
  }

  /** Creates a host with Noise. */
  public NetworkHost host(String name) {
    return host(name, key -> List.of(new NoiseSecurity(key, new SecureRandom())));
  }

  /** Creates a host with its own limits. */
  public NetworkHost host(String name, Yamux yamux) {
    return host(name, key -> List.of(new NoiseSecurity(key, new SecureRandom())), yamux);
  }

  /** Creates a host that does not listen yet, so that protocols can be registered first. */
  public NetworkHost host(String name, Function<PrivateKey, List<Security>> securities) {
    return host(name, securities, new Yamux(YamuxSettings.DEFAULT));
  }

  private NetworkHost host(
      String name, Function<PrivateKey, List<Security>> securities, Yamux yamux) {
    PrivateKey key = MemoryHosts.key(name);
    var id = PeerId.of(key.publicKey());
    var host =
        new NetworkHost(
            id,
            loops.next(),
            List.of(
                new TcpTransport(sockets),
                new WebSocketTransport(sockets, Runnable::run, webSocketTls)),
            securities.apply(key),
            yamux,
            HostSettings.DEFAULT);
    var random = new SecureRandom();
    var tls = new TlsSecurity(key, random, InstantSource.system());
    host.add(new QuicTransport(loops, Runnable::run, id, tls, yamux.limits(), random));
    Identify.serve(host, key, "test", InstantSource.system());
    Ping.serve(host);
    hosts.add(host);
    return host;
  }

  public static NetworkHost listening(NetworkHost host) {
    host.bind(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0")));
    return host;
  }

  public static PeerAddresses addresses(NetworkHost host) {
    return new PeerAddresses(host.id(), host.addresses());
  }

  public static <T> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    hosts.forEach(NetworkHost::close);
    loops.close();
  }
}
