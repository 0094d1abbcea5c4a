package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.MemberStatus.State;
import io.defradb.fleet.peer.HelloProtocol;
import io.defradb.fleet.peer.RecordExchange;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.KeeperCalls;
import io.defradb.replication.testing.PeerCalls;
import io.defradb.replication.testing.PeerPair;
import io.defradb.replication.testing.PeerProbe;
import io.defradb.replication.testing.PeerWay;
import io.defradb.replication.testing.ProtocolRows;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Adds the rows of a fleet to {@code PeerMatrixTest}. The peer has the fleet's types and does not
 * restrict itself, so that only the other side's checks decide.
 */
@Tag("slow")
class FleetMatrixTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: "type Note { text: String } type Alarm { level: Int }"
      roles:
        device: {read: [Note], write: [Note]}
        siren: {read: [Alarm], write: [Alarm]}
      """;

  enum Row {
    /** Shows that each way works. */
    MEMBER,
    /** Knows nothing of fleets, and has a key that the fleet has never seen. */
    STRANGER,
    /** Shows its certificate. */
    REVOKED,
    /** Keeps its key, but uses the protocols without showing a certificate. */
    REVOKED_WITHOUT_CERTIFICATE,
    /** Meets only a device, because a hub renews the certificate. */
    EXPIRED,
    WRONG_ROLE
  }

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML);
  private final ByteArrayOutputStream sentByHome = new ByteArrayOutputStream();

  /** The node that is tested, and its peer. */
  private record Pair(SimulatedMember home, SimulatedMember peer) {}

  static List<Arguments> matrix() {
    List<Arguments> all = new ArrayList<>();
    for (PeerWay way : PeerWay.values()) {
      for (Row row : Row.values()) {
        all.add(Arguments.of(way, row, false));
        if (row != Row.EXPIRED) {
          all.add(Arguments.of(way, row, true));
        }
      }
    }
    return all;
  }

  /** Prepares both nodes. If the home node is a device, the hub is down. */
  private Pair pair(Row row, boolean isAtHub) {
    SimulatedMember home = isAtHub ? fleet.hub : fleet.join("home", "", Map.of());
    SimulatedMember peer = fleet.join("peer", row == Row.WRONG_ROLE ? "siren" : "", Map.of());
    peer.kill();
    peer.ignoreOwnRights();
    switch (row) {
      case STRANGER -> {
        peer.leaveFleet();
        peer.useKeyOf(fleet.node("stranger"));
      }
      case REVOKED -> fleet.hub.fleet().revoke("peer", false, Confirmation.REQUIRED_IF_KNOWN);
      case REVOKED_WITHOUT_CERTIFICATE -> {
        fleet.hub.fleet().revoke("peer", false, Confirmation.REQUIRED_IF_KNOWN);
        peer.leaveFleet();
      }
      case EXPIRED -> List.of(fleet.hub, home, peer).forEach(FleetMatrixTest::passAHundredDays);
      default -> {}
    }
    fleet.run(Duration.ofSeconds(row == Row.EXPIRED ? 360 : 5)); // the home node renews or learns
    home.kill();
    if (!isAtHub) {
      fleet.hub.kill();
    }
    home.copySentBytesTo(sentByHome);
    home.start();
    peer.start();
    return new Pair(home, peer);
  }

  private static void passAHundredDays(SimulatedMember node) {
    node.setClockOffset(Duration.ofDays(100));
  }

  private static DocId write(SimulatedMember node, String text, EncryptionChoice encryption) {
    return node.replica().create("Note", "{\"text\":\"" + text + "\"}", encryption);
  }

  private static String notes(SimulatedMember node) {
    return node.replica().state().get("Note").toString();
  }

  /** Writes a note on one node, and tries to bring it to the other node in one way. */
  private Cid transfer(PeerWay way, Pair pair, SimulatedMember from, SimulatedMember to) {
    way.prepare(to);
    var unused = pair.peer.host().connect(pair.home.addresses());
    fleet.run(Duration.ofSeconds(5));
    DocId docId =
        write(from, "secret", new EncryptionChoice(way == PeerWay.KEY_EXCHANGE, Set.of()));
    fleet.run(Duration.ofSeconds(2));
    way.deliver(from, to, docId);
    fleet.run(Duration.ofSeconds(way == PeerWay.HEAD_EXCHANGE ? 180 : 30));
    return PeerPair.tip(from);
  }

  @ParameterizedTest
  @MethodSource("matrix")
  void givenANote_whenAPeerTriesToGetIt_thenOnlyAMemberWithTheRightDoes(
      PeerWay way, Row row, boolean isAtHub) {
    Pair pair = pair(row, isAtHub);

    Cid commit = transfer(way, pair, pair.home, pair.peer);

    assertThat(notes(pair.peer).contains("secret")).isEqualTo(row == Row.MEMBER);
    if (row != Row.MEMBER) {
      assertThat(pair.peer.replica().raw(commit)).isNull();
      String sent = sentByHome.toString(StandardCharsets.ISO_8859_1);
      assertThat(sent).doesNotContain("secret");
      if (way != PeerWay.FETCH) { // the negative response repeats the requested CID
        assertThat(sent).doesNotContain(new String(commit.toBytes(), StandardCharsets.ISO_8859_1));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("matrix")
  void givenANoteOfAPeer_whenItComes_thenItIsStoredOnlyFromAMemberWithTheRight(
      PeerWay way, Row row, boolean isAtHub) {
    Pair pair = pair(row, isAtHub);

    Cid commit = transfer(way, pair, pair.peer, pair.home);

    assertThat(pair.home.replica().raw(commit) != null).isEqualTo(row == Row.MEMBER);
    assertThat(notes(pair.home).contains("secret")).isEqualTo(row == Row.MEMBER);
    assertThat(pair.home.pendingCommits()).isEmpty();
  }

  @Test
  void givenTheDescriptorsOfAHub_thenEachIsInTheMatrix() {
    Set<String> tested = ProtocolRows.tested();
    tested.add(RecordExchange.PROTOCOL); // see below
    tested.add(HelloProtocol.PROTOCOL); // every row begins with it

    assertThat(ProtocolRows.described(fleet.hub.protocols())).isEqualTo(tested);
    assertThat(fleet.hub.host().protocols())
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(
                    ProtocolRows.OF_LIBP2P.stream(),
                    tested.stream().filter(name -> name.startsWith("/")))
                .toList());
  }

  static List<Arguments> rows() {
    return matrix().stream()
        .map(Arguments::get)
        .filter(row -> row[0] == PeerWay.FETCH)
        .map(row -> Arguments.of(row[1], row[2]))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("rows")
  void givenANote_whenAPeerAsksByEachProtocol_thenOnlyMembersGetResponsesAndOnlyReadersTheNote(
      Row row, boolean isAtHub) {
    Pair pair = pair(row, isAtHub);
    DocId docId = write(pair.home, "secret", EncryptionChoice.NONE);
    boolean isMember = row == Row.MEMBER || row == Row.WRONG_ROLE;
    PeerProbe.Result silent = isMember ? PeerProbe.Result.SILENT : PeerProbe.Result.REJECTED;

    for (PeerProbe probe : PeerProbe.values()) {
      PeerProbe.Result expected =
          switch (probe) {
            case PULL, CHECK, KEEPER -> row == Row.MEMBER ? PeerProbe.Result.REVEALED : silent;
            case WATCH -> PeerProbe.Result.REJECTED;
            case RIGHTS,
                FIELD_KEYS,
                ERASURE,
                PROBLEMS,
                SENT_COMMITS,
                FIELD_KEY_NOTICE,
                IDENTITY,
                SCHEMA,
                INSTANCE ->
                silent;
          };
      assertThat(probe.ask(fleet.network, pair.peer, pair.home, docId))
          .as(probe.name())
          .isEqualTo(expected);
    }
    var keeper = new KeeperCalls(fleet.network, pair.peer, pair.home);
    keeper.confirms(docId, List.of(PeerPair.tip(pair.home)), true);
    assertThat(keeper.isPinned(docId)).isEqualTo(row == Row.MEMBER);
    if (isAtHub) {
      pair.home.erasures().order("Note", List.of(docId.text()), Principal.NODE, false);
      assertThat(PeerProbe.ERASURE.ask(fleet.network, pair.peer, pair.home, docId))
          .isEqualTo(isMember ? PeerProbe.Result.REVEALED : silent);
    }
    if (!isMember) {
      assertThat(
              PeerCalls.message(
                  fleet.network, pair.peer, pair.home, RecordExchange.PROTOCOL, Bytes.hex("a0")))
          .isEmpty();
      assertThat(sentByHome.toString(StandardCharsets.ISO_8859_1))
          .doesNotContain("siren"); // a role of the description
    }
  }

  @ParameterizedTest
  @EnumSource(PeerWay.class)
  void
      givenADeviceThatOnlyWrites_whenItReplacesAnother_thenItGetsOnlyThatOnesKeyedCommitsInItsFilter(
          PeerWay way) {
    var plant =
        new SimulatedFleet(
            1,
            """
            name: plants
            hubs: [{name: hub-a}]
            schema: |
              type Note { id: String @key site: String text: String }
              type Alarm { text: String }
            flows:
              - {collection: Note, direction: up, filter: 'site in (shared, "${label.site}")'}
              - {collection: Alarm, direction: up}
            """);
    SimulatedMember hub = plant.hub;
    SimulatedMember old = plant.join("pump", "", Map.of("site", "north"));
    DocId inherited = note(old, "a", "shared", "inherited");
    List<DocId> hidden =
        List.of(
            note(old, "b", "north", "secret of its old site"),
            note(
                plant.join("valve", "", Map.of("site", "south")),
                "c",
                "south",
                "secret of a neighbour"),
            old.replica()
                .create("Alarm", "{\"text\":\"secret without a key\"}", EncryptionChoice.NONE),
            inherited);
    plant.run(Duration.ofSeconds(10));
    hub.replica().update("Note", inherited, "{\"text\":\"secret of the hub\"}");
    old.kill();
    hub.fleet().revoke("pump", true, Confirmation.REQUIRED_IF_KNOWN);
    SimulatedMember peer =
        plant.start("new", SimulatedFleet.invite(hub, "pump", "", Map.of("site", "south")));
    plant.await(
        "it has what it inherits",
        () -> peer.joined().isDone() && notes(peer).contains("inherited"));
    peer.kill();
    peer.ignoreOwnRights();
    peer.start();
    way.prepare(peer);
    plant.run(Duration.ofSeconds(5));

    hidden.forEach(docId -> way.deliver(hub, peer, docId));
    plant.run(Duration.ofSeconds(way == PeerWay.HEAD_EXCHANGE ? 180 : 30));

    assertThat(hub.replica().state().toString().split("secret")).hasSize(5);
    assertThat(peer.replica().state().toString()).contains("inherited").doesNotContain("secret");
  }

  private static DocId note(SimulatedMember node, String id, String site, String text) {
    return node.replica()
        .create(
            "Note",
            "{\"id\":\"%s\",\"site\":\"%s\",\"text\":\"%s\"}".formatted(id, site, text),
            EncryptionChoice.NONE);
  }

  @Test
  void givenANeighbourThatTookANoteOfARevokedDevice_whenItReachesTheHub_thenOnlyItsOwnPasses() {
    SimulatedMember neighbour = fleet.join("neighbour", "", Map.of());
    SimulatedMember stolen = fleet.join("stolen", "", Map.of());
    for (String name : List.of("neighbour", "stolen")) {
      fleet.network.part("hub-a", name);
    }
    fleet.hub.fleet().revoke("stolen", false, Confirmation.REQUIRED_IF_KNOWN);
    stolen.replication().setReplicator(neighbour.asTarget(false));
    write(stolen, "forged", EncryptionChoice.NONE);
    fleet.await("the neighbour has the note", () -> notes(neighbour).contains("forged"));
    write(neighbour, "honest", EncryptionChoice.NONE);

    fleet.network.join("hub-a", "neighbour");
    fleet.await("the hub has the neighbour's note", () -> notes(fleet.hub).contains("honest"));
    fleet.awaitState(fleet.hub, "neighbour", State.FAILING);

    assertThat(notes(fleet.hub)).doesNotContain("forged");
    assertThat(stolen.host().isConnected(neighbour.id())).isFalse();
  }
}
