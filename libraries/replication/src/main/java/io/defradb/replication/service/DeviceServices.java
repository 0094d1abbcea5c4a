package io.defradb.replication.service;

import io.defradb.acp.Principal;
import io.defradb.crypto.PrivateKey;
import io.defradb.ddl.SchemaImport;
import io.defradb.embedded.spi.SyncedDatabase;
import io.defradb.engine.DaemonThreads;
import io.defradb.libp2p.TcpHost;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.protocol.ping.Ping;
import io.defradb.libp2p.protocol.relay.RelayTransport;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.protocol.docsync.PeerHeads;
import io.defradb.schedule.Scheduler;
import io.defradb.schema.CollectionVersion;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Wires, starts and closes replication for an embedded database. Unlike a node, it joins no DHT,
 * announces no commits and resumes no stored replicators, so it contacts only the peers that its
 * caller names.
 */
public final class DeviceServices implements AutoCloseable {
  private static final List<Duration> RETRY_INTERVALS =
      List.of(
          Duration.ofSeconds(2),
          Duration.ofSeconds(10),
          Duration.ofSeconds(30),
          Duration.ofMinutes(2));

  private final TcpHost tcp;
  private final LinkServices links;

  /** Creates the services; no peer is contacted yet. */
  public DeviceServices(
      SyncedDatabase database, PrivateKey key, PeerPolicy policy, Supplier<PeerRules> rules) {
    var random = new SecureRandom();
    InstantSource clock = InstantSource.system();
    tcp = new TcpHost(key, random, clock, 1, DaemonThreads::new);
    tcp.useProxy(System.getenv());
    NetworkHost host = tcp.host();
    Identify.serve(host, key, PeerNetwork.AGENT, clock);
    Ping.serve(host);
    RelayTransport.serve(host);
    var settings =
        new ReplicationSettings(ReplicationSettings.Topics.DEFAULT, RETRY_INTERVALS, policy);
    var workers = PeerServices.newWorkers();
    var context =
        new PeerContext(
            host,
            workers,
            settings,
            rules,
            key,
            new ServedDatabase(
                database.database(),
                database.events(),
                database.retention(),
                database.erasures(),
                ""),
            clock,
            random,
            new Scheduler(host.loop(), workers, random));
    links = new LinkServices(context, true);
  }

  /**
   * Binds the addresses and starts the services. Throws {@code ADDRESS_IN_USE}.
   *
   * @param hasDiscovery whether to search the local network, unless only this machine can connect
   */
  public void start(List<Multiaddr> addresses, boolean hasDiscovery) {
    tcp.host().bind(addresses);
    links.receiving.start();
    links.start();
    links.context.maintain(
        "Refreshing addresses", () -> tcp.host().loop().execute(tcp.host()::refreshAddresses));
    if (hasDiscovery && tcp.host().listensBeyondLoopback()) {
      tcp.discover();
    }
  }

  public LinkServices links() {
    return links;
  }

  /** Receives the commits of a collection that connected peers announce by gossip. Idempotent. */
  public void subscribe(String collectionId) {
    links.transport.commitTopics.join(collectionId, links.receiving::receiveIfAdmitted);
  }

  /** Imports a type from a connected peer, see {@link LinkServices#pullTypes}. */
  public CompletionStage<SchemaImport.Result> pullType(
      PeerId peer, String name, Predicate<CollectionVersion> movesDocuments) {
    String did = links.context.settings().policy().did();
    Principal writer = did.isEmpty() ? Principal.ANONYMOUS : new Principal(did);
    return links.pullTypes(peer, new SchemaImport.Request(List.of(name), movesDocuments, writer));
  }

  public PeerHeads peerHeads() {
    return links.transport.heads;
  }

  @Override
  public void close() {
    links.close(tcp::close);
  }
}
