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
import io.defradb.replication.docsync.PeerHeads;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.schema.SchemaPuller;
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
  private final PeerContext context;
  private final GossipServices gossip;
  private final BlockServices blocks;
  private final ReceivingServices receiving;
  private final PushingServices pushing;
  private final LinkServices links;

  /** Creates the services; no peer is contacted yet. */
  public DeviceServices(
      SyncedDatabase database, PrivateKey key, PeerPolicy policy, Supplier<PeerRules> rules) {
    var random = new SecureRandom();
    InstantSource clock = InstantSource.system();
    tcp = new TcpHost(key, random, clock, 1, DaemonThreads::new);
    NetworkHost host = tcp.host();
    Identify.serve(host, key, PeerNetwork.AGENT, clock);
    Ping.serve(host);
    RelayTransport.serve(host);
    var settings =
        new ReplicationSettings(ReplicationSettings.Topics.DEFAULT, RETRY_INTERVALS, policy);
    var workers = PeerContext.newWorkers();
    context =
        new PeerContext(
            host,
            workers,
            settings,
            rules,
            key,
            new ServedDatabase(
                database.database(), database.events(), database.retention(), database.erasures()),
            clock,
            random,
            new Scheduler(host.loop(), workers, random));
    gossip = new GossipServices(context);
    blocks = new BlockServices(context, gossip);
    receiving = new ReceivingServices(context, gossip, blocks, true);
    pushing = new PushingServices(context, gossip, blocks, receiving);
    links = new LinkServices(context, receiving, pushing, blocks.protocols);
  }

  /**
   * Binds the addresses and starts the services. Throws {@code ADDRESS_IN_USE}.
   *
   * @param hasDiscovery whether to search the local network, unless only this machine can connect
   */
  public void start(List<Multiaddr> addresses, boolean hasDiscovery) {
    tcp.host().bind(addresses);
    receiving.start();

    context.maintain("Retrying pending commits", receiving.receiver::retryPendingCommits);
    context.maintain("Looking for lost commits", pushing.recovery::poll);
    context.maintain(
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
    gossip.commitTopics.join(
        collectionId,
        message ->
            ReceivedCollections.check(context, message.sender(), message.data())
                .thenCompose(accepted -> receiving.receiveAnnounced(message)));
  }

  /** Imports a type from a connected peer, see {@link SchemaPuller#pull}. */
  public CompletionStage<SchemaImport.Result> pullType(
      PeerId peer, String name, Predicate<CollectionVersion> movesDocuments) {
    String did = context.settings().policy().did();
    var request =
        new SchemaImport.Request(
            List.of(name),
            movesDocuments,
            did.isEmpty() ? Principal.ANONYMOUS : new Principal(did));
    return new SchemaPuller(context.host(), context.database(), context.workers())
        .pull(peer, request)
        .thenApplyAsync(
            result -> {
              links.forget(result.droppedIds());
              return result;
            },
            context.workers());
  }

  public PeerHeads peerHeads() {
    return gossip.heads;
  }

  @Override
  public void close() {
    context.scheduler().close();
    receiving.close();
    pushing.close();
    blocks.close();
    gossip.close();
    tcp.close();
    context.close();
  }
}
