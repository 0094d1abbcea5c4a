package io.defradb.replication.scenario;

import static io.defradb.replication.testing.PeerPair.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.AcceptedHistory;
import io.defradb.ipld.CborWriter;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.protocol.gossipsub.GossipSettings;
import io.defradb.libp2p.protocol.gossipsub.GossipSub;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.docsync.SentCommits;
import io.defradb.replication.protocol.headexchange.UnappliedDocuments;
import io.defradb.replication.protocol.rpc.RpcClient;
import io.defradb.replication.testing.KeeperCalls;
import io.defradb.replication.testing.PeerPair;
import io.defradb.replication.testing.PeerPair.Kind;
import io.defradb.replication.testing.PeerPair.Setup;
import io.defradb.replication.testing.PeerProbe;
import io.defradb.replication.testing.PeerRole;
import io.defradb.replication.testing.PeerWay;
import io.defradb.replication.testing.ProtocolRows;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SimulatedNode.Proof;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks what a peer in each role may see and change, by every protocol that a node serves. A
 * descriptor that is neither in a {@link PeerWay} nor in a {@link PeerProbe} fails the first test.
 * {@code FleetMatrixTest} has the rows of a fleet.
 */
@Tag("slow")
class PeerMatrixTest {

  /** The calls that list documents without transferring them. */
  private static final List<String> LISTING_CALLS =
      List.of(UnappliedDocuments.METHOD, SentCommits.METHOD);

  /** Longer than the pauses of the head exchange and of the announcements in the DHT. */
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static final EncryptionChoice ENCRYPTED = new EncryptionChoice(true, Set.of());

  private final MemoryHosts hosts = new MemoryHosts(3);
  private final MemoryNetwork network = hosts.network();

  private PeerPair pair(PeerRole role, Kind kind) {
    return new PeerPair(network, new Setup(role, kind, Proof.SIGNED, false), EncryptionChoice.NONE);
  }

  @Test
  void givenEverythingThatANodeServes_thenItHasADescriptorAndIsInTheMatrix() {
    SimulatedNode node = pair(PeerRole.STRANGER, Kind.PROTECTED).home;
    Set<String> known = ProtocolRows.tested();

    assertThat(ProtocolRows.described(node.protocols())).isEqualTo(known);
    known.removeIf(name -> name.startsWith("call ")); // calls are not announced
    known.addAll(ProtocolRows.OF_LIBP2P);
    assertThat(served(node)).isEqualTo(known);
  }

  static Stream<Arguments> probes() {
    List<Arguments> all = new ArrayList<>();
    for (PeerRole role : PeerRole.values()) {
      for (Kind kind : Kind.values()) {
        all.add(Arguments.of(role, kind, false));
      }
    }
    Stream.of(Kind.values()).forEach(kind -> all.add(Arguments.of(PeerRole.STRANGER, kind, true)));
    return all.stream();
  }

  @ParameterizedTest
  @MethodSource("probes")
  void givenANote_whenAPeerAsksByEachProtocol_thenItLearnsOnlyWhatItMay(
      PeerRole role, Kind kind, boolean isTrusted) {
    String secret = kind == Kind.PROTECTED ? "@permission(read: \"update\")" : "";
    var pair =
        new PeerPair(
            network, new Setup(role, kind, Proof.SIGNED, false), EncryptionChoice.NONE, secret);
    pair.connect();
    if (isTrusted) {
      pair.home.replication().setReplicator(pair.peer.asTarget(true));
    }
    boolean mayRead = kind != Kind.PROTECTED || role.mayRead() || isTrusted;
    Map<PeerProbe, PeerProbe.Result> expected = new EnumMap<>(PeerProbe.class);
    Map<PeerProbe, PeerProbe.Result> results = new EnumMap<>(PeerProbe.class);

    for (PeerProbe probe : PeerProbe.values()) {
      boolean isRevealed =
          switch (probe) {
            case KEEPER -> mayRead;
            case PULL, CHECK ->
                kind == Kind.PUBLIC ? isTrusted : mayRead; // it can be protected elsewhere
            case RIGHTS -> mayRead && kind != Kind.WITHOUT_POLICY;
            case FIELD_KEYS -> kind == Kind.PROTECTED && (role.mayUpdate() || isTrusted);
            case ERASURE,
                PROBLEMS,
                SENT_COMMITS,
                FIELD_KEY_NOTICE,
                IDENTITY,
                SCHEMA,
                INSTANCE,
                WATCH ->
                false;
          };
      expected.put(probe, isRevealed ? PeerProbe.Result.REVEALED : PeerProbe.Result.SILENT);
      results.put(probe, probe.ask(network, pair.peer, pair.home, pair.docId));
    }
    expected.put(PeerProbe.WATCH, PeerProbe.Result.REJECTED);

    assertThat(results).isEqualTo(expected);
  }

  /**
   * Any peer may have a copy, so every peer gets an order. It names the note, and has no values.
   */
  @ParameterizedTest
  @MethodSource("probes")
  void givenAnErasedNote_whenAPeerAsks_thenItGetsTheOrderAndNothingElse(
      PeerRole role, Kind kind, boolean isTrusted) {
    PeerPair pair = pair(role, kind);
    if (isTrusted) {
      pair.home.replication().setReplicator(pair.peer.asTarget(true));
    }
    pair.home.replica().update(pair.owner, "Note", pair.docId, text("secret"));
    Cid head = PeerPair.tip(pair.home);
    pair.home.erasures().order("Note", List.of(pair.docId.text()), Principal.NODE, false);

    assertThat(PeerProbe.ERASURE.ask(network, pair.peer, pair.home, pair.docId))
        .isEqualTo(PeerProbe.Result.REVEALED);
    assertThat(PeerProbe.PULL.ask(network, pair.peer, pair.home, pair.docId))
        .isEqualTo(PeerProbe.Result.SILENT);
    assertThat(
            new KeeperCalls(network, pair.peer, pair.home)
                .confirms(pair.docId, List.of(head), true))
        .isFalse();
    assertThat(pair.hasHomeSent("secret")).isFalse();
  }

  /** Returns the protocols and topics that a node announces to a new peer. */
  private Set<String> served(SimulatedNode node) {
    Set<String> served = new TreeSet<>();
    NetworkHost visitor = hosts.host("visitor");
    Identify.serve(visitor, MemoryHosts.key("visitor"), "visitor", InstantSource.system());
    try (var gossip =
        new GossipSub(
            visitor, MemoryHosts.key("visitor"), 1, new Random(1), GossipSettings.DEFAULT)) {
      gossip.listen((peer, topics) ->
          topics.stream()
              .filter(topic -> !topic.endsWith("/_response")) // to the node's own requests
              .forEach(topic -> served.add("topic " + topic)));
      hosts.await(visitor.connect(node.addresses()));
      network.schedule().runFor(LIMIT);
      served.addAll(visitor.peers().protocols(node.id()));
    }

    return served;
  }

  private static Stream<Arguments> matrix(List<Proof> proofs) {
    List<Arguments> all = new ArrayList<>();
    for (PeerWay way : PeerWay.values()) {
      for (PeerRole role : PeerRole.values()) {
        for (Kind kind : Kind.values()) {
          for (Proof proof : kind == Kind.PROTECTED ? proofs : List.of(Proof.SIGNED)) {
            all.add(Arguments.of(way, new Setup(role, kind, proof, false)));
            if (way != PeerWay.HEAD_EXCHANGE) {
              all.add(Arguments.of(way, new Setup(role, kind, proof, true)));
            }
          }
        }
      }
    }
    return all.stream();
  }

  static Stream<Arguments> reads() {
    return matrix(List.of(Proof.SIGNED));
  }

  /** Keys are named by their hash, so a peer cannot change anything by sending one. */
  static Stream<Arguments> changes() {
    return matrix(List.of(Proof.SIGNED, Proof.TOLD))
        .filter(arguments -> arguments.get()[0] != PeerWay.KEY_EXCHANGE);
  }

  @ParameterizedTest
  @MethodSource("reads")
  void givenANote_whenAPeerTriesToGetIt_thenItsTextLeavesTheNodeOnlyIfThePeerMayRead(
      PeerWay way, Setup setup) {
    boolean isEncrypted = way == PeerWay.KEY_EXCHANGE;
    var pair = new PeerPair(network, setup, isEncrypted ? ENCRYPTED : EncryptionChoice.NONE);
    way.prepare(pair.peer);
    pair.connect();
    pair.home.replica().update(pair.owner, "Note", pair.docId, text("secret"));
    network.schedule().runFor(Duration.ofSeconds(5));
    way.deliver(pair.home, pair.peer, pair.docId);
    network.schedule().runFor(LIMIT);

    boolean isExpected =
        switch (setup.kind()) {
          case PROTECTED -> setup.role().mayRead();
          case PUBLIC -> way != PeerWay.HEAD_EXCHANGE; // it can be protected where it comes from
          case WITHOUT_POLICY -> true;
        };
    assertThat(text(pair.peer)).isEqualTo(isExpected ? "secret" : "");
    assertThat(pair.hasHomeSent("secret")).isEqualTo(isExpected && !isEncrypted);
    if (way == PeerWay.REPLICATOR || way == PeerWay.HEAD_EXCHANGE) {
      assertThat(pair.hasHomeSent(pair.docId.text())).isEqualTo(isExpected);
    }
  }

  @ParameterizedTest
  @MethodSource("changes")
  void givenAPeerWithACopy_whenItsChangeComes_thenItIsAppliedOnlyIfThePeerMayUpdate(
      PeerWay way, Setup setup) {
    var pair = new PeerPair(network, setup, EncryptionChoice.NONE);
    pair.copyToPeer();
    way.prepare(pair.home);
    pair.connect();
    for (int i = 0; i < 3; i++) {
      pair.peer.replica().update("Note", pair.docId, text("peer " + i));
    }
    Cid changed = PeerPair.tip(pair.peer);
    if (way == PeerWay.HEAD_EXCHANGE) {
      registerCopy(pair);
      network.schedule().runFor(Duration.ofSeconds(5));
    }
    way.deliver(pair.peer, pair.home, pair.docId);
    boolean isDecided =
        network
            .schedule()
            .runUntil(
                () -> text(pair.home).equals("peer 2") || pair.home.refusedCommits() > 0,
                way == PeerWay.HEAD_EXCHANGE ? LIMIT : Duration.ofSeconds(30));
    network.schedule().runFor(LIMIT);

    assertThat(isDecided).isTrue();
    boolean isExpected = setup.kind() != Kind.PROTECTED || setup.role().mayUpdate();
    assertThat(text(pair.home)).isEqualTo(isExpected ? "peer 2" : "home");
    assertThat(pair.home.refusedCommits() > 0).isEqualTo(!isExpected);
    assertThat(pair.home.replica().raw(changed) != null).isEqualTo(isExpected);
    assertThat(pair.home.pendingCommits()).isEmpty();
  }

  /** Makes the home node the owner of the peer's copy, so that the peer names it when comparing. */
  private static void registerCopy(PeerPair pair) {
    try (Transaction transaction = pair.peer.replica().database().begin(false)) {
      transaction
          .access()
          .registerCreated(
              new Principal(pair.home.did()),
              transaction.catalog().activeByName("Note").orElseThrow(),
              pair.docId);
      transaction.commit();
    }
  }

  @ParameterizedTest
  @EnumSource
  void givenANote_whenItsHeadIsSearchedInTheDht_thenItIsFoundOnlyWithoutAPolicy(Kind kind) {
    PeerPair pair = pair(PeerRole.OWNER, kind);
    pair.connect();
    network.schedule().runFor(LIMIT);
    List<PeerAddresses> found =
        hosts.await(pair.peer.providers().providers(PeerPair.tip(pair.home), 1));
    assertThat(found)
        .extracting(PeerAddresses::id)
        .isEqualTo(kind == Kind.WITHOUT_POLICY ? List.of(pair.home.id()) : List.of());
  }

  static Stream<Arguments> listings() {
    List<Arguments> all = new ArrayList<>();
    for (PeerRole role : PeerRole.values()) {
      for (Kind kind : Kind.values()) {
        LISTING_CALLS.forEach(call -> all.add(Arguments.of(call, role, kind)));
      }
    }
    return all.stream();
  }

  @ParameterizedTest
  @MethodSource("listings")
  void
      givenAnUnappliedCommitFromAPeer_whenThePeerRequestsAList_thenItNamesTheNoteOnlyIfThePeerMayRead(
          String call, PeerRole role, Kind kind) {
    PeerPair pair = pair(role, kind);
    mergeUnknownField(pair);
    pair.connect();
    CborWriter request =
        call.equals(SentCommits.METHOD)
            ? new CborWriter(128).arrayHeader(1).bytes(Bytes.EMPTY)
            : new CborWriter(128)
                .arrayHeader(2)
                .text(pair.home.replica().collectionId("Note"))
                .bool(false);

    Bytes response =
        hosts.await(
            new RpcClient(pair.peer.host())
                .call(pair.home.id(), call, Bytes.wrap(request.toBytes()), LIMIT));

    assertThat(
            new String(response.toArray(), StandardCharsets.ISO_8859_1).contains(pair.docId.text()))
        .isEqualTo(kind != Kind.PROTECTED || role.mayRead());
  }

  /**
   * Gives the home node a commit of the peer, whatever its rights, with a field that only the peer
   * has.
   */
  private static void mergeUnknownField(PeerPair pair) {
    pair.copyToPeer();
    pair.peer.replica().addSchema("extend type Note { stars: Int }");
    pair.peer.replica().update("Note", pair.docId, "{\"stars\":1}");
    Cid tip = PeerPair.tip(pair.peer);
    var origin = new Origin.Remote(pair.peer.id().toString());
    try (Transaction transaction = pair.home.replica().database().begin(origin)) {
      transaction
          .merger()
          .merge(
              transaction.catalog().requireByName("Note"),
              tip,
              pair.peer.replica().below(tip),
              100,
              AcceptedHistory.RECOVERED);
      transaction.commit();
    }
    assertThat(PeerPair.tip(pair.home)).isEqualTo(tip);
  }
}
