package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Notice;
import io.defradb.db.account.Reason;
import io.defradb.document.DocId;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.Problem;
import io.defradb.replication.protocol.rights.RightsExchange;
import io.defradb.replication.testing.PeerPair;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SimulatedNode.Proof;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A node that is restored from an older copy gets its later commits back from its targets. */
@Tag("slow")
class RestoredNodeTest {
  private static final String SDL =
      "type Turbine { serial: String state: String site: String hours: Int @crdt(type: pncounter) }"
          + " type Event @branchable { text: String }"
          + ProtectedNotes.SDL;

  private final MemoryNetwork network = new MemoryNetwork(new Random(1));
  private SimulatedNode edge;
  private SimulatedNode hub;
  private DocId turbine;
  private SimulatedDisk.Copy copy;

  private SimulatedNode node(String name, boolean isPlain, Proof proof) {
    var node =
        new SimulatedNode(
            network,
            name,
            SDL,
            ProtectedNotes.PROTECTION,
            List.of(),
            isPlain,
            proof,
            name.hashCode());
    node.start();
    return node;
  }

  /** Replicates a document, copies the edge's store, and changes the document twenty times. */
  private void begin(Proof proof, boolean isHubPlain) {
    edge = node("edge", false, proof);
    hub = node("hub", isHubPlain, proof);
    edge.replication().setReplicator(hub.asTarget(true));
    turbine = create(edge, "Turbine", "{\"serial\":\"t-7\",\"state\":\"new\"}");
    run(15 * 60);
    copy = edge.disk().copy();
    for (int i = 1; i <= 20; i++) {
      update(edge, "{\"state\":\"running " + i + "\",\"hours\":1}");
    }
  }

  private void restore() {
    run(15 * 60);
    edge.kill();
    edge.disk().restore(copy);
    edge.start();
  }

  private void run(long seconds) {
    network.schedule().runFor(Duration.ofSeconds(seconds));
  }

  private static DocId create(SimulatedNode node, String collection, String json) {
    return node.replica().create(collection, json, EncryptionChoice.NONE);
  }

  private void update(SimulatedNode node, String json) {
    node.replica().update("Turbine", turbine, json);
  }

  private String value(SimulatedNode node, String field) {
    return node.replica().state().get("Turbine").stream()
        .filter(document -> document.get("_docID").asText().equals(turbine.text()))
        .findFirst()
        .orElseThrow()
        .get(field)
        .asText();
  }

  private PeerStatus status() {
    return edge.replication().status().get(0);
  }

  @ParameterizedTest
  @EnumSource(names = {"SIGNED", "NONE"})
  void givenLostCommits_whenTheNodeStarts_thenItFetchesThemAndNothingOfOtherNodes(Proof proof) {
    begin(proof, false);
    for (int i = 0; i < 270; i++) {
      edge.replica().create("Turbine", "{\"serial\":\"" + i + "\"}", EncryptionChoice.NONE);
    }
    create(edge, "Event", "{\"text\":\"started\"}");
    create(hub, "Turbine", "{\"serial\":\"of the hub\"}");
    Set<String> heads = edge.replica().heads();
    restore();
    run(5);
    assertThat(edge.replica().heads()).isEqualTo(heads);

    update(edge, "{\"state\":\"ALARM\",\"hours\":1}");
    run(2);
    assertThat(value(hub, "state")).isEqualTo("ALARM");
    assertThat(value(hub, "hours")).isEqualTo("21").isEqualTo(value(edge, "hours"));
    assertThat(status().lastFailure()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"SIGNED, false", "NONE, false", "SIGNED, true"})
  void givenWritesWhileTheTargetIsAway_whenItReturns_thenTheyWinAndCountOnce(
      Proof proof, boolean isHubPlain) {
    begin(proof, isHubPlain);
    run(5);
    hub.kill();
    restore();
    update(edge, "{\"state\":\"ALARM\",\"hours\":100}");
    edge.kill();
    edge.start();
    run(60);
    hub.start();
    run(90);

    assertThat(value(hub, "state")).isEqualTo("ALARM");
    assertThat(value(hub, "hours")).isEqualTo("120");
    assertThat(edge.replica().state()).isEqualTo(hub.replica().state());
    assertThat(status().lastFailure()).isNull();
    assertThat(status().lag()).isZero();
  }

  @Test
  void givenARestoredRelay_whenTheWriterIsRestoredToo_thenItsCommitsReturnFromTheThirdNode() {
    begin(Proof.SIGNED, false);
    SimulatedNode archive = node("archive", false, Proof.SIGNED);
    hub.replication().setReplicator(archive.asTarget(true));
    run(15 * 60);
    copy = edge.disk().copy();
    SimulatedDisk.Copy copyOfHub = hub.disk().copy();
    update(edge, "{\"hours\":100}");
    run(5);
    edge.kill();
    hub.kill();
    hub.disk().restore(copyOfHub);
    hub.start();
    run(60);

    edge.disk().restore(copy);
    edge.start();
    run(5);

    assertThat(value(edge, "hours")).isEqualTo("120");
  }

  @Test
  void givenAWriteThatLostAgainstAnotherNodes_thenTheStatusSaysSo() {
    begin(Proof.SIGNED, false);
    run(5);
    update(hub, "{\"state\":\"stopping\"}");
    update(hub, "{\"state\":\"stopped\"}");
    restore();
    update(edge, "{\"state\":\"ALARM\"}");
    run(60);

    assertThat(value(hub, "state")).isEqualTo("stopped");
    assertThat(status().problems()).extracting(Problem::cause).containsExactly(Notice.LOST_WRITE);
  }

  @Test
  void givenALostDeletion_whenTheDocumentWasWrittenSince_thenTheStatusSaysSo() {
    begin(Proof.SIGNED, false);
    edge.replica().delete("Turbine", turbine);
    restore();
    update(edge, "{\"state\":\"ALARM\"}");
    run(60);

    assertThat(value(edge, "_deleted")).isEqualTo("true");
    assertThat(status().lastFailure()).contains("did not win", "deleted", turbine.text());
  }

  @Test
  void givenACopyWithAnUndeliveredDocument_whenItsLostDeletionReturns_thenNothingIsLost() {
    begin(Proof.SIGNED, false);
    DocId docId = create(edge, "Turbine", "{\"serial\":\"t-8\"}");
    copy = edge.disk().copy();
    run(5);
    edge.replica().delete("Turbine", docId);
    restore();
    run(60);

    assertThat(edge.replica().state()).isEqualTo(hub.replica().state());
    assertThat(edge.replication().account().entries()).isEmpty();
  }

  @Test
  void givenAFullDiskAtTheFirstContact_whenALaterCopyIsRestored_thenItsDocumentsAreNotLost() {
    begin(Proof.SIGNED, false);
    run(15 * 60);
    hub.kill();
    edge.kill();
    edge.start();
    run(5);
    edge.disk().setFull(true);
    hub.start();
    run(90);
    edge.disk().setFull(false);
    run(90);
    DocId docId = create(edge, "Turbine", "{\"serial\":\"t-8\"}");
    run(5);
    copy = edge.disk().copy();
    edge.replica().delete("Turbine", docId);
    restore();
    run(60);

    assertThat(edge.replica().state()).isEqualTo(hub.replica().state());
    assertThat(edge.replication().account().entries()).isEmpty();
  }

  @Test
  void givenALostDeletion_whenAnEqualDocumentIsCreatedSince_thenTheAccountHasIt() {
    begin(Proof.SIGNED, false);
    DocId docId = create(edge, "Turbine", "{\"serial\":\"t-8\"}");
    edge.replica().delete("Turbine", docId);
    restore();
    create(edge, "Turbine", "{\"serial\":\"t-8\"}");
    run(60);

    assertThat(edge.replication().account().entries())
        .singleElement()
        .returns(List.of(docId.text()), AccountEntry::samples);
  }

  @ParameterizedTest
  @CsvSource({"SIGNED, true, 0", "NONE, true, 0", "SIGNED, false, 600"})
  void givenAnEqualDocumentCreatedWhileTheTargetIsAway_whenItsLostDeletionReturns_thenItIsLost(
      Proof proof, boolean isRestarted, int backlog) {
    begin(proof, false);
    DocId docId = create(edge, "Turbine", "{\"serial\":\"t-8\"}");
    edge.replica().delete("Turbine", docId);
    run(5);
    hub.kill();
    restore();
    for (int i = 0; i < backlog; i++) {
      create(edge, "Turbine", "{\"serial\":\"" + i + "\"}");
    }
    create(edge, "Turbine", "{\"serial\":\"t-8\"}");
    run(60);
    if (isRestarted) {
      edge.kill();
      edge.start();
    }
    hub.start();
    run(10 * 60);

    assertThat(edge.replica().state()).isEqualTo(hub.replica().state());
    assertThat(edge.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.DELETED_ID, "Turbine", 1, List.of(docId)));
  }

  @Test
  void givenALostCollection_whenItIsAddedAgain_thenItsDocumentsReturn() {
    begin(Proof.NONE, false);
    List.of(edge, hub).forEach(node -> node.replica().addSchema("type Alarm { n: Int }"));
    edge.replication().setReplicator(hub.asTarget(true));
    create(edge, "Alarm", "{}");
    restore();
    run(5);
    assertThat(status().lastFailure()).contains("lacks its collection", "Alarm");

    edge.replica().addSchema("type Alarm { n: Int }");
    edge.replication().setReplicator(hub.asTarget(true));
    run(5);
    assertThat(edge.replica().state()).isEqualTo(hub.replica().state());
    assertThat(status().problems()).isEmpty();
  }

  @Test
  void givenLostChangesOfAProtectedDocument_whenTheNodeStarts_thenTheyReturn() {
    begin(Proof.SIGNED, false);
    String notes = ProtectedNotes.COLLECTION;
    DocId note = edge.replica().create(PeerPair.ANN, notes, "{}", EncryptionChoice.NONE);
    copy = edge.disk().copy();
    edge.replica().update(PeerPair.ANN, notes, note, PeerPair.text("lost"));
    restore();
    run(5);

    assertThat(PeerPair.text(edge)).isEqualTo("lost");
    assertThat(status().problems()).isEmpty();
  }

  @Test
  void givenALostProtectedDocument_whenThePeerStatesNoRights_thenItDoesNotReturn() {
    begin(Proof.SIGNED, false);
    hub.host().removeHandler(RightsExchange.PROTOCOL);
    edge.replica().create(PeerPair.ANN, ProtectedNotes.COLLECTION, "{}", EncryptionChoice.NONE);
    restore();
    run(5);

    assertThat(edge.replica().state().get(ProtectedNotes.COLLECTION)).isEmpty();
    assertThat(status().problems()).extracting(Problem::cause).containsExactly(Notice.LOST_COMMIT);
  }

  @Test
  void givenADroppedCollection_whenItIsAddedAgain_thenItsDocumentsDoNotReturn() {
    begin(Proof.SIGNED, false);
    run(5);
    try (Transaction transaction = edge.replica().database().begin(false)) {
      transaction.catalog().remove(Set.of(edge.replica().collectionId("Turbine")));
      transaction.commit();
    }
    edge.replica().addSchema(SDL.substring(0, SDL.indexOf('}') + 1));
    edge.kill();
    edge.start();
    run(60);

    assertThat(edge.replica().state().get("Turbine")).isEmpty();
    assertThat(status().problems()).isEmpty();
  }
}
