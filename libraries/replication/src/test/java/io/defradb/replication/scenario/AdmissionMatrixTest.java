package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.gate.AdmittedPeers;
import io.defradb.replication.testing.PeerPair;
import io.defradb.replication.testing.PeerProbe;
import io.defradb.replication.testing.PeerWay;
import io.defradb.replication.testing.SimulatedNode;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Adds the rows of a node with {@link AdmittedPeers} to {@link PeerMatrixTest}. The node restarts
 * after the administrator's last command, so each row also proves that the list is stored.
 */
@Tag("slow")
class AdmissionMatrixTest {
  private static final String SDL = "type Note { text: String } type Alarm { level: Int }";

  private final MemoryNetwork network = new MemoryHosts(3).network();
  private final ByteArrayOutputStream sentByHome = new ByteArrayOutputStream();
  private SimulatedNode home = home(List.of());
  private final SimulatedNode peer =
      new SimulatedNode(network, "peer", SDL, null, List.of(), false, 2);

  enum Row {
    LOCAL,
    CONFIGURED,
    ADMITTED,
    ADMITTED_TO_ALL,
    ON_AN_OPEN_NODE,
    ADMITTED_ELSEWHERE,
    /** Is the target of a replicator of another collection. */
    TARGET_ELSEWHERE,
    STRANGER,
    /** Is local, configured and the target of a replicator. */
    ON_A_CLOSED_NODE,
    /** Was admitted on a node that was open before. */
    REVOKED;

    boolean hasNotes() {
      return compareTo(ON_AN_OPEN_NODE) <= 0;
    }

    boolean isNamed() {
      return compareTo(TARGET_ELSEWHERE) <= 0;
    }
  }

  private SimulatedNode home(List<PeerAddresses> configured) {
    return new SimulatedNode(network, "home", SDL, null, configured, false, 1);
  }

  static Stream<Arguments> matrix() {
    return Stream.of(PeerWay.values())
        .flatMap(way -> Stream.of(Row.values()).map(row -> Arguments.of(way, row)));
  }

  private void start(Row row) {
    if (row == Row.CONFIGURED || row == Row.ON_A_CLOSED_NODE) {
      home = home(List.of(peer.addresses()));
    }
    home.useAdmissions(row != Row.LOCAL && row != Row.ON_A_CLOSED_NODE);
    home.copySentBytesTo(sentByHome);
    home.start();
    AdmittedPeers admitted = home.admitted();
    switch (row) {
      case LOCAL, CONFIGURED, STRANGER ->
          admitted.admit(PeerId.of(MemoryHosts.key("other").publicKey()), Set.of("Note"));
      case ADMITTED -> admitted.admit(peer.id(), Set.of("Note"));
      case ADMITTED_TO_ALL -> admitted.admit(peer.id(), Set.of(AdmittedPeers.ALL));
      case ON_AN_OPEN_NODE -> admitted.open();
      case ADMITTED_ELSEWHERE -> admitted.admit(peer.id(), Set.of("Alarm"));
      case TARGET_ELSEWHERE -> replicate("Alarm");
      case ON_A_CLOSED_NODE -> {
        replicate("Note");
        admitted.close();
      }
      case REVOKED -> {
        admitted.open();
        admitted.admit(peer.id(), Set.of("Note"));
        admitted.admit(peer.id(), Set.of());
      }
    }
    home.kill();
    home.start();
    peer.start();
  }

  private void replicate(String collection) {
    home.replication()
        .setReplicator(
            new ReplicatorTarget(
                peer.asTarget(false).peer(), List.of(collection), List.of(), false));
  }

  /** A command names the peer: a replicator of the sender, or a fetch of the receiver. */
  private static boolean names(Row row, PeerWay way, boolean isSender) {
    return row != Row.ON_A_CLOSED_NODE
        && (isSender
            ? way == PeerWay.REPLICATOR || way == PeerWay.KEY_EXCHANGE
            : way == PeerWay.FETCH);
  }

  private Cid transfer(PeerWay way, SimulatedNode from, SimulatedNode to) {
    way.prepare(to);
    var unused = peer.host().connect(home.addresses());
    network.schedule().runFor(Duration.ofSeconds(5));
    var encryption = new EncryptionChoice(way == PeerWay.KEY_EXCHANGE, Set.of());
    DocId docId = from.replica().create("Note", PeerPair.text("secret"), encryption);
    network.schedule().runFor(Duration.ofSeconds(2));
    way.deliver(from, to, docId);
    network.schedule().runFor(Duration.ofSeconds(way == PeerWay.HEAD_EXCHANGE ? 180 : 30));
    return PeerPair.tip(from);
  }

  @ParameterizedTest
  @MethodSource("matrix")
  void givenANote_whenAPeerTriesToGetIt_thenOnlyAPeerOfItsCollectionDoes(PeerWay way, Row row) {
    start(row);

    Cid commit = transfer(way, home, peer);

    boolean isGiven = row.hasNotes() || names(row, way, true);
    assertThat(PeerPair.text(peer)).isEqualTo(isGiven ? "secret" : "");
    if (!isGiven) {
      assertThat(peer.replica().raw(commit)).isNull();
      assertThat(sentByHome.toString(StandardCharsets.ISO_8859_1)).doesNotContain("secret");
    }
  }

  @ParameterizedTest
  @MethodSource("matrix")
  void givenANoteOfAPeer_whenItComes_thenItIsStoredOnlyFromAPeerOfItsCollection(
      PeerWay way, Row row) {
    start(row);

    Cid commit = transfer(way, peer, home);

    boolean isTaken = row.hasNotes() || names(row, way, false);
    assertThat(home.replica().raw(commit) != null).isEqualTo(isTaken);
    assertThat(PeerPair.text(home)).isEqualTo(isTaken ? "secret" : "");
  }

  @ParameterizedTest
  @EnumSource
  void givenANote_whenAPeerAsksByEachProtocol_thenOnlyAPeerOfItsCollectionLearnsOfIt(Row row) {
    start(row);
    DocId docId = home.replica().create("Note", PeerPair.text("secret"), EncryptionChoice.NONE);

    assertThat(Stream.of(PeerProbe.values()).filter(probe -> reveals(probe, docId)).toList())
        .isEqualTo(
            row.hasNotes()
                ? List.of(PeerProbe.PULL, PeerProbe.CHECK, PeerProbe.KEEPER)
                : List.of());

    home.erasures().order("Note", List.of(docId.text()), Principal.NODE, false);

    assertThat(reveals(PeerProbe.ERASURE, docId)).isEqualTo(row.isNamed());
  }

  @Test
  void givenAStranger_whenItAsksByEachProtocol_thenOnlyThoseWithoutDataRespond() {
    start(Row.STRANGER);
    DocId docId = home.replica().create("Note", PeerPair.text("secret"), EncryptionChoice.NONE);

    assertThat(
            Stream.of(PeerProbe.values())
                .filter(
                    probe -> probe.ask(network, peer, home, docId) != PeerProbe.Result.REJECTED))
        .containsExactly(
            PeerProbe.FIELD_KEY_NOTICE, PeerProbe.IDENTITY, PeerProbe.SCHEMA, PeerProbe.INSTANCE);
    assertThat(sentByHome.toString(StandardCharsets.ISO_8859_1))
        .contains("p2p admission set " + peer.id() + " Note")
        .doesNotContain(home.replica().collectionId("Note"));
  }

  @Test
  void givenAConnectedStranger_whenTheNodeSubscribesWritesAndSearches_thenItSendsNoIdentifier() {
    start(Row.STRANGER);
    peer.replication().collections().add(List.of("Note"));
    var unused = peer.host().connect(home.addresses());
    home.replication().collections().add(List.of("Note"));
    DocId docId = home.replica().create("Note", PeerPair.text("secret"), EncryptionChoice.NONE);
    home.replication().documents().add(List.of(docId.text()));
    home.replication().sync("Note", List.of(docId.text()), Duration.ofSeconds(5));
    network.schedule().runFor(Duration.ofMinutes(3));

    assertThat(sentByHome.toString(StandardCharsets.ISO_8859_1))
        .doesNotContain(docId.text(), home.replica().collectionId("Note"));
    assertThat(Bytes.wrap(sentByHome.toByteArray()).toHex())
        .doesNotContain(Bytes.wrap(PeerPair.tip(home).toBytes()).slice(4, 20).toHex());
  }

  private boolean reveals(PeerProbe probe, DocId docId) {
    return probe.ask(network, peer, home, docId) == PeerProbe.Result.REVEALED;
  }
}
