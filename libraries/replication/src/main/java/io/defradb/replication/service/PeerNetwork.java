package io.defradb.replication.service;

import io.defradb.crypto.PrivateKey;
import io.defradb.engine.DaemonThreads;
import io.defradb.file.OpenFileLimits;
import io.defradb.libp2p.BaseProtocols;
import io.defradb.libp2p.PeerReach;
import io.defradb.libp2p.TcpHost;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.HostSettings;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.PersistentPeers;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.protocol.kad.KadSettings;
import io.defradb.libp2p.protocol.kad.Kademlia;
import io.defradb.libp2p.transport.websocket.UpgradedConnection;
import io.defradb.libp2p.transport.websocket.WebSocketTls;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Cid;
import io.defradb.replication.NetworkReach;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.job.provider.BlockProviders;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates, starts and closes the node's libp2p host with its general-purpose protocols, such as
 * identify and the DHT. Further protocols are registered between {@link #open} and {@link #listen}.
 */
public final class PeerNetwork implements AutoCloseable {
  private static final Logger LOG = Loggers.get("net");

  /** The version that this software reports to peers. */
  public static final String VERSION = "0.5.0";

  static final String AGENT = "defradb-jvm@" + VERSION;
  private static final int LOOPS_MAX = 4;

  private final NetworkHost host;
  private final BaseProtocols base;
  private final NetworkSettings settings;

  /** The operating system's sockets; empty on a simulated network. */
  private final Optional<TcpHost> sockets;

  private final CompletableFuture<Void> peersExpected = new CompletableFuture<>();
  private @Nullable PersistentPeers persistentPeers;

  private PeerNetwork(
      NetworkHost host, BaseProtocols base, NetworkSettings settings, Optional<TcpHost> sockets) {
    this.host = host;
    this.base = base;
    this.settings = settings;
    this.sockets = sockets;
  }

  /** Creates the host, which is not reachable yet. */
  public static PeerNetwork open(
      NetworkSettings settings, PrivateKey key, SecureRandom random, InstantSource clock) {
    NetworkSettings.Certificate certificate = settings.certificate();
    SSLContext trust = settings.trust();
    var tls =
        new WebSocketTls(
            trust == null ? WebSocketTls.DEFAULT.client() : () -> trust,
            certificate == null ? null : certificate.engines());
    var limits = HostSettings.forConnections(OpenFileLimits.ofProcess().peerConnections());
    var tcp = new TcpHost(key, random, clock, LOOPS_MAX, DaemonThreads::new, tls, limits);
    tcp.useProxy(System.getenv());
    List<KadSettings> networks = List.of(KadSettings.lan(), KadSettings.wan());
    var base =
        BaseProtocols.serve(tcp.host(), key, AGENT, settings.reach(), networks, random, clock);
    return new PeerNetwork(tcp.host(), base, settings, Optional.of(tcp));
  }

  /**
   * Creates a network on an existing host. Other hosts may be on this machine.
   *
   * @param addresses addresses to listen on
   * @param peers peers that are dialled at the start, and again after a disconnect
   * @param reachSettings how peers that cannot dial this node reach it
   */
  public static PeerNetwork over(
      NetworkHost host,
      PrivateKey key,
      List<Multiaddr> addresses,
      List<PeerAddresses> peers,
      PeerReach.Settings reachSettings,
      RandomGenerator random,
      InstantSource clock) {
    List<KadSettings> networks =
        List.of(KadSettings.lan().withUsable(address -> true), KadSettings.wan());
    var base = BaseProtocols.serve(host, key, AGENT, reachSettings, networks, random, clock);
    var settings = new NetworkSettings(addresses, peers, reachSettings, false, false, null, null);
    return new PeerNetwork(host, base, settings, Optional.empty());
  }

  public Host host() {
    return host;
  }

  /** Returns the peers of the configuration. */
  List<PeerAddresses> configuredPeers() {
    return settings.peers();
  }

  /** See {@link TcpHost#adopt}. */
  void adopt(UpgradedConnection connection) {
    sockets.orElseThrow().adopt(connection);
  }

  /** Returns the providers of blocks in the DHT. */
  public BlockProviders providers() {
    Kademlia dht = base.dht().orElseThrow();
    return new BlockProviders() {
      @Override
      public CompletionStage<Integer> provide(Cid cid) {
        return dht.provide(cid);
      }

      @Override
      public CompletionStage<List<PeerAddresses>> providers(Cid cid, int max) {
        return dht.providers(cid, max);
      }
    };
  }

  /** Returns the peer ID and addresses for the API. */
  public PeerInfo info() {
    peersExpected.complete(null);
    return new PeerInfo(
        host.id().toString(), host.addresses().stream().map(Multiaddr::toString).toList());
  }

  /** Returns how peers can reach this node, for the API. */
  NetworkReach reach() {
    return ReachReport.of(
        base.reach(), host.listenAddresses(), sockets.flatMap(TcpHost::portMapping).orElse(null));
  }

  /**
   * Binds the addresses and starts dialling the configured peers. It searches for others in the
   * local network if they could reach this node. Throws {@code ADDRESS_IN_USE}.
   */
  public void listen() {
    host.listen(
        new ConnectionListener() {
          @Override
          public void connected(Connection connection) {
            peersExpected.complete(null);
          }
        });
    host.bind(settings.addresses());
    LOG.atInfo()
        .addKeyValue("PeerId", host.id())
        .addKeyValue("Address", host.addresses())
        .log("Created LibP2P host");
    persistentPeers = PersistentPeers.keep(host, settings.peers());
    base.reach().start();
    if (settings.hasPortMapping()) {
      sockets.ifPresent(TcpHost::mapPorts);
    }
    if (settings.hasDiscovery() && host.listensBeyondLoopback()) {
      sockets.ifPresent(TcpHost::discover);
    }
  }

  /**
   * Runs code once for which the first peer would otherwise have to wait. This takes a while; peers
   * can connect meanwhile.
   */
  void warmUp() {
    sockets.ifPresent(TcpHost::warmUp);
  }

  /** Completes when a peer has connected, or a client has asked for the node's addresses. */
  public CompletableFuture<Void> peersExpected() {
    return peersExpected;
  }

  /** Loads the certificate of secure WebSockets again if its files have changed. Blocks. */
  public void refreshCertificate() {
    Optional.ofNullable(settings.certificate()).ifPresent(files -> files.refresh().run());
  }

  /** Waits until every configured peer is connected or has failed, at most {@code limit}. */
  void awaitPeers(Duration limit) {
    if (persistentPeers != null) {
      try {
        persistentPeers
            .awaitConnected()
            .toCompletableFuture()
            .get(limit.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException late) {
        LOG.info("Some configured peers have not responded yet");
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      } catch (ExecutionException never) {
        throw new IllegalStateException(never);
      }
    }
  }

  @Override
  public void close() {
    if (persistentPeers != null) {
      persistentPeers.close();
    }
    base.close();
    host.close();
    sockets.ifPresent(TcpHost::close);
  }
}
