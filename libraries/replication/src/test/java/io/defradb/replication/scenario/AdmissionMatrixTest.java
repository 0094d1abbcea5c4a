package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.crypto.PrivateKey;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.merge.Replica;
import io.defradb.document.DocId;
import io.defradb.identity.Identity;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.AdmittedPeers;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.testing.PeerPair;
import io.defradb.replication.testing.PeerProbe;
import io.defradb.replication.testing.PeerWay;
import io.defradb.replication.testing.SimulatedNode;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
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
  private final Home home = new Home(network);
  private final SimulatedNode peer =
      new SimulatedNode(network, "peer", SDL, null, List.of(), false, 2);

  enum Row {
    /** Shows that each way works. */
    ADMITTED,
    ADMITTED_ELSEWHERE,
    STRANGER,
    /** Was the only peer on the list. */
    REVOKED
  }

  private static final class Home extends SimulatedNode {
    private @Nullable AdmittedPeers admitted;

    Home(MemoryNetwork network) {
      super(network, "home", SDL, null, List.of(), false, 1);
    }

    @Override
    protected Supplier<PeerRules> createRules(Replica replica, PrivateKey key, Identity identity) {
      admitted = new AdmittedPeers(replica.database(), () -> OpenRules.DEFAULT);
      return admitted::rules;
    }

    AdmittedPeers admitted() {
      return Objects.requireNonNull(admitted);
    }
  }

  static Stream<Arguments> matrix() {
    return Stream.of(PeerWay.values())
        .flatMap(way -> Stream.of(Row.values()).map(row -> Arguments.of(way, row)));
  }

  private void start(Row row) {
    home.copySentBytesTo(sentByHome);
    home.start();
    if (row == Row.STRANGER) {
      home.admitted().close();
    } else {
      home.admitted().admit(peer.id(), Set.of(row == Row.ADMITTED_ELSEWHERE ? "Alarm" : "Note"));
    }
    if (row == Row.REVOKED) {
      home.admitted().admit(peer.id(), Set.of());
    }
    home.kill();
    home.start();
    peer.start();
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

    assertThat(PeerPair.text(peer)).isEqualTo(row == Row.ADMITTED ? "secret" : "");
    if (row != Row.ADMITTED) {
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

    assertThat(home.replica().raw(commit) != null).isEqualTo(row == Row.ADMITTED);
    assertThat(PeerPair.text(home)).isEqualTo(row == Row.ADMITTED ? "secret" : "");
  }

  @ParameterizedTest
  @EnumSource
  void givenANote_whenAPeerAsksByEachProtocol_thenOnlyAPeerOfItsCollectionLearnsOfIt(Row row) {
    start(row);
    DocId docId = home.replica().create("Note", PeerPair.text("secret"), EncryptionChoice.NONE);

    assertThat(Stream.of(PeerProbe.values()).filter(probe -> reveals(probe, docId)).toList())
        .isEqualTo(
            row == Row.ADMITTED
                ? List.of(PeerProbe.PULL, PeerProbe.CHECK, PeerProbe.KEEPER)
                : List.of());

    home.erasures().order("Note", List.of(docId.text()), Principal.NODE, false);

    assertThat(reveals(PeerProbe.ERASURE, docId))
        .isEqualTo(row == Row.ADMITTED || row == Row.ADMITTED_ELSEWHERE);
  }

  private boolean reveals(PeerProbe probe, DocId docId) {
    return probe.ask(network, peer, home, docId) == PeerProbe.Result.REVEALED;
  }
}
