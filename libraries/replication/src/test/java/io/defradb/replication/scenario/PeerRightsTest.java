package io.defradb.replication.scenario;

import static io.defradb.replication.testing.PeerPair.ANN;
import static io.defradb.replication.testing.PeerPair.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.crypto.KeyType;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.identity.Identity;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Cid;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.testing.PeerPair;
import io.defradb.replication.testing.PeerRole;
import io.defradb.replication.testing.SimulatedNode.Proof;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replicators and requests for a protected document while trust and relations change. {@link
 * PeerMatrixTest} has every role with every protocol.
 */
@Tag("slow")
class PeerRightsTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final MemoryNetwork network = new MemoryNetwork(new Random(3));

  private PeerPair pair(PeerRole role, boolean isPlain) {
    var setup = new PeerPair.Setup(role, PeerPair.Kind.PROTECTED, Proof.SIGNED, isPlain);
    return new PeerPair(network, setup, EncryptionChoice.NONE);
  }

  @ParameterizedTest
  @MethodSource("targets")
  void givenAReplicator_whenItsTargetMayNotReadTheDocument_thenItLearnsNothingOfIt(
      PeerRole role, boolean isTrusted, boolean isPlain) {
    PeerPair pair = pair(role, isPlain);
    DocId open = pair.home.replica().create("Note", text("open"), EncryptionChoice.NONE);
    pair.home.replication().setReplicator(pair.peer.asTarget(isTrusted));
    network.schedule().runFor(LIMIT);
    pair.home.replica().update(pair.owner, "Note", pair.docId, text("changed"));
    network.schedule().runFor(LIMIT);
    boolean isExpected = isTrusted || role.mayRead();
    String heads = pair.peer.replica().heads().toString();
    assertThat(heads).contains(open.text());
    assertThat(heads.contains(pair.docId.text())).isEqualTo(isExpected);
    assertThat(pair.peer.pendingCommits()).isEmpty();
    assertThat(pair.home.isCaughtUp()).isTrue();
  }

  /** A trusted peer may read what its replicator pushes, and nothing else. */
  @Test
  void
      givenATrustedTargetWithAFilter_whenItAsksForAWithheldDocument_thenItGetsItOnlyOnceItMatches() {
    PeerPair pair = pair(PeerRole.STRANGER, false);
    Map<String, String> filters = Map.of("Note", "{\"text\":{\"_eq\":\"shared\"}}");
    pair.home
        .replication()
        .setReplicator(
            new ReplicatorTarget(
                pair.peer.asTarget(true).peer(), List.of(), List.of(), true, filters));
    network.schedule().runFor(LIMIT);
    pair.peer.replication().sync("Note", List.of(pair.docId.text()), Duration.ofSeconds(5));
    network.schedule().runFor(LIMIT);
    assertThat(text(pair.peer)).isEmpty();
    pair.home.replica().update(ANN, "Note", pair.docId, text("shared"));
    network.schedule().runFor(LIMIT);
    assertThat(text(pair.peer)).isEqualTo("shared");
  }

  static Stream<Arguments> targets() {
    return Stream.of(PeerRole.values())
        .flatMap(role ->
            Stream.of(
                Arguments.of(role, false, false),
                Arguments.of(role, false, true),
                Arguments.of(role, true, false),
                Arguments.of(role, true, true)));
  }

  @ParameterizedTest
  @EnumSource
  void givenAPeerThatAsksForTheDocument_whenItMayNotRead_thenNobodySeemsToHaveIt(PeerRole role) {
    PeerPair pair = pair(role, false);
    pair.connect();
    CompletionStage<Void> synced =
        pair.peer.replication().sync("Note", List.of(pair.docId.text()), Duration.ofSeconds(5));
    network.schedule().runFor(Duration.ofSeconds(10));
    assertThat(text(pair.peer)).isEqualTo(role.mayRead() ? "home" : "");
    if (role.mayRead()) {
      assertThat(synced.toCompletableFuture()).isCompleted();
    } else {
      assertThatThrownBy(() -> synced.toCompletableFuture().join())
          .hasMessageContaining("timeout while syncing doc");
    }
  }

  @Test
  void givenATargetThatMayNotRead_whenItIsMadeAReader_thenItIsPushedTheDocument() {
    PeerPair pair = pair(PeerRole.STRANGER, false);
    pair.home.replication().setReplicator(pair.peer.asTarget(false));
    network.schedule().runFor(LIMIT);
    assertThat(text(pair.peer)).isEmpty();
    pair.home
        .replica()
        .relate(ANN, "Note", new Relationship(pair.docId.text(), "reader", pair.peer.did()));
    assertThat(network.schedule().runUntil(() -> text(pair.peer).equals("home"), LIMIT)).isTrue();
  }

  @Test
  void givenATargetThatMayNotRead_whenItIsTrustedLater_thenItIsPushedWhatWasKeptBack() {
    PeerPair pair = pair(PeerRole.STRANGER, false);
    pair.home.replication().setReplicator(pair.peer.asTarget(false));
    network.schedule().runFor(LIMIT);
    assertThat(text(pair.peer)).isEmpty();
    pair.home.replication().setReplicator(pair.peer.asTarget(true));
    assertThat(network.schedule().runUntil(() -> text(pair.peer).equals("home"), LIMIT)).isTrue();
  }

  @Test
  void givenATargetThatMayNotRead_whenItComesBackAsAReader_thenItIsPushedTheDocument() {
    PeerPair pair = pair(PeerRole.STRANGER, false);
    Identity reader = Identity.generate(KeyType.ED25519, new Random(9));
    pair.home
        .replica()
        .relate(ANN, "Note", new Relationship(pair.docId.text(), "reader", reader.did()));
    pair.home.replication().setReplicator(pair.peer.asTarget(false));
    network.schedule().runFor(LIMIT);
    assertThat(text(pair.peer)).isEmpty();
    pair.peer.stop();
    pair.peer.setIdentity(reader);
    pair.peer.start();
    pair.home.replica().create("Note", text("open"), EncryptionChoice.NONE);
    boolean isThere =
        network
            .schedule()
            .runUntil(
                () -> pair.peer.replica().heads().toString().contains(pair.docId.text()), LIMIT);
    assertThat(isThere).isTrue();
  }

  @Test
  void givenAChangeThatIsRefused_whenPushed_thenItIsNotPendingAndIsPushedAgainOnceItMayBeMade() {
    PeerPair pair = pair(PeerRole.STRANGER, false);
    pair.copyToPeer();
    pair.peer.replica().update("Note", pair.docId, text("peer"));
    pair.peer.replication().setReplicator(pair.home.asTarget(false));
    network.schedule().runFor(Duration.ofHours(1));
    assertThat(pair.home.refusedCommits()).isEqualTo(1);
    PeerStatus status = pair.peer.replication().status().get(0);
    assertThat(status.owedDocuments()).isZero();
    assertThat(status.refusedDocuments()).isEqualTo(1);
    assertThat(status.lastFailure())
        .startsWith("not authorized to change the document")
        .contains(pair.docId.text(), pair.peer.did());

    pair.home
        .replica()
        .relate(ANN, "Note", new Relationship(pair.docId.text(), "editor", pair.peer.did()));
    pair.peer.replication().setReplicator(pair.home.asTarget(false));
    assertThat(network.schedule().runUntil(() -> text(pair.home).equals("peer"), LIMIT)).isTrue();
    network.schedule().runFor(LIMIT);
    assertThat(pair.peer.replication().status().get(0).refusedDocuments()).isZero();
  }

  @Test
  void givenARejectedChange_whenThePeerGetsItByAnotherRoute_thenItLeavesTheStatus() {
    PeerPair pair = pair(PeerRole.STRANGER, false);
    pair.copyToPeer();
    pair.peer.replica().update("Note", pair.docId, text("peer"));
    pair.peer.replication().setReplicator(pair.home.asTarget(false));
    network.schedule().runFor(LIMIT);
    pair.peer.stop();
    pair.peer.start();
    pair.connect();
    assertThat(pair.peer.replication().status().get(0).refusedDocuments()).isEqualTo(1);

    Cid tip = PeerPair.tip(pair.peer);
    pair.home.replica().merge("Note", tip, pair.peer.replica().below(tip));
    network.schedule().runFor(LIMIT);

    PeerStatus status = pair.peer.replication().status().get(0);
    assertThat(status.refusedDocuments()).isZero();
    assertThat(status.problems()).isEmpty();
    assertThat(pair.peer.isCaughtUp()).isTrue();
  }
}
