package io.defradb.replication.testing;

import io.defradb.acp.Principal;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.identity.Identity;
import io.defradb.libp2p.PeerReach;
import io.defradb.libp2p.host.HostSettings;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.muxer.yamux.Yamux;
import io.defradb.libp2p.muxer.yamux.YamuxSettings;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.noise.NoiseSecurity;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.FlowSettings.Pacing;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.Admission;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.service.PeerNetwork;
import io.defradb.replication.service.PeerPolicy;
import io.defradb.replication.service.PeerServices;
import io.defradb.replication.service.ReplicationSettings;
import io.defradb.schema.CollectionVersion;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A simulated node with encrypted connections and one signature per commit, whose pacing a test can
 * change. It has the collections Reading and Alarm.
 */
public final class MeteredNode implements FlowSettings {
  private static final String FIELDS =
      "{ name: String age: Int points: Float verified: Boolean city: String }";

  public final Replica replica;
  public final NetworkHost host;
  public final PeerServices services;

  /** By the name of a collection. */
  public final Map<String, Pacing> pacing = new HashMap<>();

  private final String name;
  private int writes;
  private int created;

  public MeteredNode(MemoryNetwork network, String name) {
    this.name = name;
    var random = new Random(name.hashCode());
    var process = new SimulatedProcess(network.schedule(), random);
    InstantSource clock = () -> Instant.parse("2026-01-01T00:00:00Z").plusNanos(process.nanoTime());
    PrivateKey key = MemoryHosts.key(name);
    Identity identity = Identity.generate(KeyType.SECP256K1, random);
    replica =
        new Replica(
            "type Reading " + FIELDS + " type Alarm " + FIELDS,
            WriteRandom.of(random),
            identity.privateKey());
    replica.database().signWholeCommits(true);
    var counter =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int from, int length) {
            writes++;
          }
        };
    host =
        new NetworkHost(
            PeerId.of(key.publicKey()),
            process,
            List.of(new WireTap(network.transport(name), counter)),
            List.of(new NoiseSecurity(key, random)),
            new Yamux(YamuxSettings.DEFAULT),
            HostSettings.DEFAULT);
    services =
        new PeerServices(
            PeerNetwork.over(
                host,
                key,
                addresses().addresses(),
                List.of(),
                PeerReach.Settings.DEFAULT,
                random,
                clock),
            process.workers(),
            new ReplicationSettings(
                ReplicationSettings.Topics.DEFAULT,
                List.of(Duration.ofSeconds(2)),
                new PeerPolicy(identity, true, false)),
            () -> new OpenRules(Sharing.ALL, Admission.OPEN, this),
            key,
            new SimulatedRetention(process, replica, clock, new Random(1)).served,
            clock,
            random);
    services.listen();
  }

  public PeerAddresses addresses() {
    return new PeerAddresses(host.id(), List.of(MemoryNetwork.address(name)));
  }

  /** Returns the number of encrypted records that the node has sent. */
  public int writes() {
    return writes;
  }

  public void replicateTo(MeteredNode other) {
    var peer =
        new PeerInfo(
            other.host.id().toString(), List.of(MemoryNetwork.address(other.name).toString()));
    services.replication().setReplicator(new ReplicatorTarget(peer, List.of(), List.of(), false));
  }

  public DocId create(String collection) {
    int number = created++;
    String json =
        "{\"name\":\"Person "
            + number
            + "\",\"age\":"
            + number % 100
            + ",\"points\":"
            + (number + 0.5) / 1_003
            + ",\"verified\":"
            + (number % 2 == 0)
            + ",\"city\":\"City "
            + number % 97
            + "\"}";
    return replica.create(collection, json, EncryptionChoice.NONE);
  }

  public void create(String collection, int count) {
    for (int i = 0; i < count; i++) {
      create(collection);
    }
  }

  public CollectionVersion collection(String collection) {
    try (Transaction transaction = replica.database().begin(true)) {
      return transaction.catalog().requireByName(collection);
    }
  }

  public int count(String collection) {
    int count = 0;
    try (Transaction transaction = replica.database().begin(true);
        var documents =
            transaction.documents(Principal.NODE).scan(collection(collection), null, false)) {
      while (documents.next() != null) {
        count++;
      }
    }
    return count;
  }

  public boolean isCaughtUp() {
    return services.replication().status().stream()
        .allMatch(peer -> peer.lag() == 0 && peer.owedDocuments() == 0);
  }

  @Override
  public Pacing pacing(PeerId peer, CollectionVersion collection) {
    return pacing.getOrDefault(collection.name(), Pacing.NONE);
  }
}
