package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Notice;
import io.defradb.db.account.Reason;
import io.defradb.document.DocId;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SimulatedNode.Proof;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A push that meets a deletion is a loss, unless it only repeats a delivered write. */
@Tag("slow")
class RepeatedPushTest {
  private static final String READING = "Reading";

  private final MemoryNetwork network = new MemoryNetwork(new Random(1));
  private SimulatedNode edge;
  private SimulatedNode hub;

  private SimulatedNode node(String name, Proof proof) {
    var node =
        new SimulatedNode(
            network,
            name,
            "type Reading { n: Int }",
            ProtectedNotes.PROTECTION,
            List.of(),
            false,
            proof,
            name.hashCode());
    node.start();
    return node;
  }

  private void begin(Proof proof) {
    edge = node("edge", proof);
    hub = node("hub", proof);
    edge.replication().setReplicator(hub.asTarget(false));
    run(5);
  }

  private void run(long seconds) {
    network.schedule().runFor(Duration.ofSeconds(seconds));
  }

  private static DocId create(SimulatedNode node, int n) {
    return node.replica().create(READING, "{\"n\":" + n + "}", EncryptionChoice.NONE);
  }

  private void deliverAndDelete(DocId docId) {
    run(5);
    hub.replica().delete(READING, docId);
  }

  private void restore(SimulatedDisk.Copy copy) {
    edge.kill();
    edge.disk().restore(copy);
    edge.start();
  }

  private void assertNoLoss() {
    run(60);
    assertThat(edge.replication().account().isEmpty()).isTrue();
    assertThat(edge.replication().status()).allMatch(it -> it.problems().isEmpty());
    assertThat(hub.countProblems(Notice.DELETED_AT_PEER)).isZero();
  }

  private void assertLost(SimulatedNode node, DocId docId) {
    run(5 * 60);
    assertThat(node.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.DELETED_ID, READING, 1, List.of(docId)));
  }

  @ParameterizedTest
  @EnumSource(names = {"SIGNED", "NONE"})
  void givenADeletionAfterTheDelivery_whenARestoredNodePushesAgain_thenNothingIsLost(Proof proof) {
    begin(proof);
    DocId docId = create(edge, 1);
    SimulatedDisk.Copy copy = edge.disk().copy();
    deliverAndDelete(docId);

    restore(copy);

    assertNoLoss();
  }

  @Test
  void givenADeletionAfterTheDeliveryByARelay_whenTheAuthorsPushArrives_thenNothingIsLost() {
    begin(Proof.SIGNED);
    SimulatedNode relay = node("relay", Proof.SIGNED);
    edge.replication().setReplicator(relay.asTarget(false));
    relay.replication().setReplicator(hub.asTarget(false));
    run(5);
    network.part("edge", "hub");
    deliverAndDelete(create(edge, 1));

    network.join("edge", "hub");
    run(5 * 60);

    assertNoLoss();
  }

  /** Starts the edge from a copy, so that it reaches another target long before the hub. */
  private void restoreApartFromHub(SimulatedDisk.Copy copy) {
    network.part("edge", "hub");
    restore(copy);
    network.join("edge", "other");
    run(60);
  }

  @Test
  void givenARelayBeforeTheFirstContact_whenARelayedCreationIsDeleted_thenNothingIsLost() {
    begin(Proof.SIGNED);
    SimulatedNode relay = node("other", Proof.SIGNED);
    edge.replication().setReplicator(relay.asTarget(false));
    relay.replication().setReplicator(hub.asTarget(false));
    restoreApartFromHub(edge.disk().copy());

    for (int n = 1; n <= 2; n++) {
      network.part("edge", "hub");
      deliverAndDelete(create(edge, n));
      network.join("edge", "hub");
      run(5 * 60);
    }

    assertNoLoss();
  }

  @Test
  void givenAnotherTargetIsReachedFirst_whenARestoredAuthorCreatesItAgain_thenItIsLost() {
    begin(Proof.SIGNED);
    edge.replication().setReplicator(node("other", Proof.SIGNED).asTarget(false));
    SimulatedDisk.Copy copy = edge.disk().copy();
    network.part("edge", "other");
    deliverAndDelete(create(edge, 0));
    restoreApartFromHub(copy);
    DocId docId = create(edge, 0);

    network.join("edge", "hub");

    assertLost(edge, docId);
  }

  @Test
  void givenAnotherNodesDeletedDocument_whenAnEqualUnsignedOneIsPushed_thenItIsLost() {
    begin(Proof.NONE);
    deliverAndDelete(create(edge, 1));
    SimulatedNode other = node("other", Proof.NONE);
    other.replication().setReplicator(hub.asTarget(false));
    run(5);

    assertLost(other, create(other, 1));
  }

  @Test
  void givenADeletedDocument_whenItsAuthorTruncatesAndCreatesItAgain_thenItIsLost() {
    begin(Proof.SIGNED);
    deliverAndDelete(create(edge, 1));
    edge.retention().truncate(READING, Principal.NODE, false);

    assertLost(edge, create(edge, 1));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 600})
  void givenADeletedDocument_whenItsRestoredAuthorCreatesItAgain_thenItIsLost(int backlog) {
    begin(Proof.SIGNED);
    SimulatedDisk.Copy copy = edge.disk().copy();
    deliverAndDelete(create(edge, 0));
    restore(copy);
    for (int n = 1; n <= backlog; n++) {
      create(edge, n);
    }

    assertLost(edge, create(edge, 0));
  }
}
