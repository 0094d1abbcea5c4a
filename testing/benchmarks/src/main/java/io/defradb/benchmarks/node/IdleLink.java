package io.defradb.benchmarks.node;

import io.defradb.acp.Principal;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.db.Database;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.Value;
import io.defradb.engine.DatabaseEngine;
import io.defradb.engine.EngineSettings;
import io.defradb.engine.StoreLocation;
import io.defradb.event.EventBus;
import io.defradb.identity.Identity;
import io.defradb.libp2p.PeerReach;
import io.defradb.libp2p.host.HostSettings;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.muxer.yamux.Yamux;
import io.defradb.libp2p.muxer.yamux.YamuxSettings;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.noise.NoiseSecurity;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.service.PeerNetwork;
import io.defradb.replication.service.PeerPolicy;
import io.defradb.replication.service.PeerServices;
import io.defradb.replication.service.ReplicationSettings;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.v019.policy.PolicyText;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Measures the traffic between two idle nodes with a replicator, on a simulated network and clock.
 * Some timers take hours, so a short real period would not be representative.
 */
final class IdleLink {
  private static final Duration SETTLING = Duration.ofHours(1);
  private static final Duration MEASURED = Duration.ofHours(12);

  /** The TCP/IP headers of a packet with timestamps, and of its acknowledgement. */
  private static final int HEADER_BYTES = 2 * 52;

  private final Random random = new Random(1);
  private final MemoryNetwork network = new MemoryNetwork(random);
  private final InstantSource clock =
      () -> Instant.parse("2026-01-01T00:00:00Z").plusNanos(network.schedule().nanoTime());
  private long payload;
  private long packets;

  private IdleLink() {}

  static double bytesPerHour() {
    var link = new IdleLink();
    var deviceEvents = new EventBus();
    var hubEvents = new EventBus();
    try (DatabaseEngine device = link.open(deviceEvents);
        DatabaseEngine hub = link.open(hubEvents)) {
      PeerId target = link.start("hub", hub.database(), hubEvents).links().host().id();
      var peer = new PeerInfo(target.toString(), List.of(MemoryNetwork.address("hub").toString()));
      PeerServices sender = link.start("device", device.database(), deviceEvents);
      sender.replication().setReplicator(new ReplicatorTarget(peer, List.of(), List.of(), false));
      try (Transaction transaction = device.database().begin(false)) {
        transaction
            .writer(Principal.ANONYMOUS)
            .create(
                transaction.catalog().requireByName("Person"),
                Map.of("name", new Value.Text("Ann")),
                EncryptionChoice.NONE);
        transaction.commit();
      }
      link.run(SETTLING);
      double bytes = link.run(MEASURED);
      if (hub.database().lastSeq() != device.database().lastSeq() || sender.connections() == 0) {
        throw new IllegalStateException("the simulated nodes do not replicate");
      }
      return bytes / MEASURED.toHours();
    }
  }

  /** Returns the bytes of a period. Each task that sends something counts as one packet. */
  private long run(Duration period) {
    long before = payload + HEADER_BYTES * packets;
    network
        .schedule()
        .runUntil(
            () -> {
              long sent = network.sentBytes("device") + network.sentBytes("hub");
              packets += sent > payload ? 1 : 0;
              payload = sent;
              return false;
            },
            period);
    return payload + HEADER_BYTES * packets - before;
  }

  private DatabaseEngine open(EventBus events) {
    StoreLocation memory = StoreLocation.MEMORY;
    var settings =
        new EngineSettings(memory, Durability.OS, null, null, false, new PolicyText(), () -> {});
    DatabaseEngine engine =
        DatabaseEngine.open(memory.openFiles(false), settings, events, clock, new SecureRandom());
    try (Transaction transaction = engine.database().begin(false)) {
      new CollectionEditor().add(transaction, People.sdl("Person"));
      transaction.commit();
    }
    return engine;
  }

  private PeerServices start(String name, Database database, EventBus events) {
    Identity identity = Identity.generate(KeyType.ED25519, random);
    PrivateKey key = identity.privateKey();
    var host =
        new NetworkHost(
            PeerId.of(key.publicKey()),
            network.schedule(),
            List.of(network.transport(name)),
            List.of(new NoiseSecurity(key, random)),
            new Yamux(YamuxSettings.DEFAULT),
            HostSettings.DEFAULT);
    var services =
        new PeerServices(
            PeerNetwork.over(
                host,
                key,
                List.of(MemoryNetwork.address(name)),
                List.of(),
                PeerReach.Settings.DEFAULT,
                random,
                clock),
            new Workers(),
            new ReplicationSettings(
                ReplicationSettings.Topics.DEFAULT,
                List.of(Duration.ofSeconds(30)),
                new PeerPolicy(identity, true, false)),
            key,
            database,
            events,
            clock,
            random);
    services.listen();
    return services;
  }

  /** Runs the tasks of a node on the simulated clock. They end with the simulation. */
  private final class Workers extends AbstractExecutorService {
    @Override
    public void execute(Runnable task) {
      network.schedule().execute(task);
    }

    @Override
    public void shutdown() {}

    @Override
    public List<Runnable> shutdownNow() {
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return false;
    }
  }
}
