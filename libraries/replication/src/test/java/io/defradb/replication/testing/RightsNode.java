package io.defradb.replication.testing;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.acp.Principal;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.identity.Identity;
import io.defradb.libp2p.PeerReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.HostSettings;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.muxer.yamux.Yamux;
import io.defradb.libp2p.muxer.yamux.YamuxSettings;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.plain.PlainSecurity;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.Admission;
import io.defradb.replication.gate.FleetRules;
import io.defradb.replication.gate.Members;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.service.PeerNetwork;
import io.defradb.replication.service.PeerPolicy;
import io.defradb.replication.service.PeerServices;
import io.defradb.replication.service.ReplicationSettings;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A simulated node with protected notes, whose decisions on sharing a test sets directly. */
public final class RightsNode implements Sharing, Admission, FlowSettings, Members {
  public static final String NOTE = "Note";

  private static final String SDL =
      "type Note @policy(id: \"POLICY\", resource: \"note\") { site: String text: String }"
          + " type Plain { text: String }";
  private static final String POLICY =
      """
      {"name": "p", "resources": {"note": {
        "permissions": {"read": {"expr": "owner + reader"}, "update": {"expr": "owner + editor"},
          "delete": {"expr": "owner"}},
        "relations": {"owner": {"types": ["actor"]}, "reader": {"types": ["actor"]},
          "editor": {"types": ["actor"]}}}}}
      """;

  /** The role of this node in the fleet, as all nodes see it. */
  public boolean isHub;

  public boolean isMember = true;
  public boolean mayWrite = true;

  /** The filter of the documents that this node may read; {@code null} = it reads none. */
  public @Nullable String readable = Sharing.UNFILTERED;

  /** The filter of the notes that this member may write. */
  public String writable = Sharing.UNFILTERED;

  public final String name;
  public final Identity identity;
  public final SimulatedDisk disk = new SimulatedDisk();
  private final Map<PeerId, RightsNode> nodes;
  private final MemoryNetwork network;
  private final Random random;
  private final InstantSource clock;
  private @Nullable Running running;

  private record Running(
      SimulatedProcess process, Replica replica, NetworkHost host, PeerServices services) {}

  /** Creates a node with a wrong clock, and adds it to {@code nodes}. */
  public RightsNode(MemoryNetwork network, Map<PeerId, RightsNode> nodes, String name, long seed) {
    this.network = network;
    this.nodes = nodes;
    this.name = name;
    this.random = new Random(seed);
    this.identity = Identity.generate(KeyType.ED25519, random);
    Instant begin = Instant.parse("2026-01-01T00:00:00Z").plusSeconds(random.nextInt(30));
    this.clock = () -> begin.plusNanos(network.schedule().nanoTime());
    nodes.put(id(), this);
  }

  public RightsNode start() {
    var process = new SimulatedProcess(network.schedule(), random);
    PrivateKey key = MemoryHosts.key(name);
    var replica =
        new Replica(
            disk.open(process::isAlive),
            SDL,
            WriteRandom.of(random),
            identity.privateKey(),
            clock,
            new Replica.Protection(ProtectedNotes.OWNER, POLICY));
    var host =
        new NetworkHost(
            id(),
            process,
            List.of(network.transport(name)),
            List.of(new PlainSecurity(id())),
            new Yamux(YamuxSettings.DEFAULT),
            HostSettings.DEFAULT);
    List<Multiaddr> addresses = List.of(MemoryNetwork.address(name));
    var services =
        new PeerServices(
            PeerNetwork.over(
                host, key, addresses, List.of(), PeerReach.Settings.DEFAULT, random, clock),
            process.workers(),
            new ReplicationSettings(
                ReplicationSettings.Topics.DEFAULT,
                List.of(Duration.ofSeconds(2)),
                new PeerPolicy(identity, true, false)),
            () -> isMember ? new FleetRules(this, this, this, this) : OpenRules.DEFAULT,
            key,
            new SimulatedRetention(process, replica, clock, new Random(1)).served,
            clock,
            random);
    running = new Running(process, replica, host, services);
    services.listen();
    return this;
  }

  /** Kills the node and starts it again. */
  public void restart() {
    kill();
    start();
  }

  public void kill() {
    running().process.kill();
    network.crash(name);
  }

  private Running running() {
    return Objects.requireNonNull(running);
  }

  public PeerId id() {
    return PeerId.of(MemoryHosts.key(name).publicKey());
  }

  public Replica replica() {
    return running().replica;
  }

  public NetworkHost host() {
    return running().host;
  }

  public PeerServices services() {
    return running().services;
  }

  public PeerInfo info() {
    return new PeerInfo(id().toString(), List.of(MemoryNetwork.address(name).toString()));
  }

  public void connect(RightsNode other) {
    host().connect(new PeerAddresses(other.id(), List.of(MemoryNetwork.address(other.name))));
  }

  public void pushTo(RightsNode other, boolean isTrusted) {
    services()
        .replication()
        .setReplicator(new ReplicatorTarget(other.info(), List.of(), List.of(), isTrusted));
  }

  public DocId create(Principal owner, String site, String text) {
    String json = "{\"site\":\"" + site + "\",\"text\":\"" + text + "\"}";
    return replica().create(owner, NOTE, json, EncryptionChoice.NONE);
  }

  public void write(Principal author, DocId docId, String field, String value) {
    replica().update(author, NOTE, docId, "{\"" + field + "\":\"" + value + "\"}");
  }

  public void grant(Principal owner, DocId docId, String relation, Principal actor) {
    replica().relate(owner, NOTE, new Relationship(docId.text(), relation, actor.did()));
  }

  public void revoke(Principal owner, DocId docId, String relation, Principal actor) {
    change((transaction, notes) ->
        transaction
            .access()
            .removeRelationship(
                owner, notes, new Relationship(docId.text(), relation, actor.did())));
  }

  public void change(BiConsumer<Transaction, CollectionVersion> change) {
    try (Transaction transaction = replica().database().begin(false)) {
      change.accept(transaction, transaction.catalog().requireByName(NOTE));
      transaction.commit();
    }
  }

  /** Returns the text of a note; empty if it does not exist for the reader. */
  public String text(Principal reader, DocId docId) {
    try (Transaction transaction = replica().database().begin(true)) {
      CollectionVersion notes = transaction.catalog().requireByName(NOTE);
      return transaction
          .documents(reader)
          .get(notes, docId, false)
          .map(note -> ((Value.Text) note.value(notes.indexOf("text"))).value())
          .orElse("");
    }
  }

  public boolean shows(Principal reader, DocId docId) {
    return !text(reader, docId).isEmpty();
  }

  /** Returns whether the stored rights allow it, whether or not the note is stored. */
  public boolean allows(Principal reader, DocId docId) {
    try (Transaction transaction = replica().database().begin(true)) {
      return transaction
          .access()
          .isAllowed(reader, Permission.READ, transaction.catalog().requireByName(NOTE), docId);
    }
  }

  private RightsNode node(PeerId peer) {
    return Objects.requireNonNull(nodes.get(peer));
  }

  @Override
  public Optional<String> sentFilter(PeerId peer, CollectionVersion collection) {
    return isMember && collection.name().equals(NOTE)
        ? Optional.ofNullable(node(peer).readable)
        : Optional.of(Sharing.UNFILTERED);
  }

  @Override
  public boolean offersOnce() {
    return true;
  }

  @Override
  public boolean admitsSender(PeerId peer, CollectionVersion collection) {
    return receives(peer, collection);
  }

  @Override
  public boolean checksSigners(PeerId peer) {
    return isMember;
  }

  @Override
  public boolean receives(PeerId peer, CollectionVersion collection) {
    return !isMember || node(peer).mayWrite;
  }

  @Override
  public boolean filtersWrites(PeerId peer) {
    return isMember && !node(peer).writable.equals(Sharing.UNFILTERED);
  }

  @Override
  public Optional<String> writtenFilter(PeerId peer, CollectionVersion collection, String signer) {
    return Optional.of(node(peer).writable);
  }

  @Override
  public boolean sharesRights(PeerId peer) {
    return isMember && node(peer).isMember;
  }

  @Override
  public boolean isAuthority(PeerId peer) {
    return isMember && node(peer).isHub;
  }
}
