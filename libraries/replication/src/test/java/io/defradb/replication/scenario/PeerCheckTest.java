package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.replication.CheckReport.Kind;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.replication.testing.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes outside a fleet compare what they hold, and heal what one of them has lost. */
@Tag("slow")
class PeerCheckTest extends RetentionNodes {

  private List<DocumentDifference> compare(SimulatedNode here, SimulatedNode there) {
    return await(here.replication().compare(there.asTarget(false).peer(), List.of(READING), 1_000));
  }

  private static List<String> names(SimulatedNode node) {
    return readings(node).stream().map(it -> it.get("name").asText()).toList();
  }

  private void pushMatching(SimulatedNode to, String collection, String filter) {
    await(
        edge.replication()
            .setReplicator(
                new ReplicatorTarget(
                    to.asTarget(true).peer(),
                    List.of(collection),
                    List.of(),
                    true,
                    Map.of(collection, filter))));
  }

  private void restore(SimulatedNode node, SimulatedDisk.Copy copy) {
    node.kill();
    node.disk().restore(copy);
    node.start();
    await(edge.host().connect(node.addresses()));
  }

  @Test
  void givenAFilteredReplicator_whenItsTargetIsRestored_thenOnlyWhatItHadReturns() {
    SimulatedNode target = node("target", true);
    SimulatedDisk.Copy empty = target.disk().copy();
    edge.replica().delete(READING, create(edge, "a deleted before"));
    pushMatching(target, READING, "{\"name\":{\"_like\":\"a%\"}}");
    IntStream.range(0, 100).forEach(i -> create(edge, "a" + i));
    create(edge, "outside");
    DocId moved = create(edge, "a moved");
    run(5);
    edge.replica().update(READING, moved, "{\"name\":\"moved\"}");
    run(5);
    edge.replica().update(READING, moved, "{\"name\":\"later\"}");
    run(60);
    Set<String> heads = target.replica().heads();
    assertThat(names(target)).hasSize(101).contains("moved");

    restore(target, empty);
    run(90);

    assertThat(target.replica().heads()).isEqualTo(heads);
  }

  @ParameterizedTest
  @ValueSource(strings = {"distant", "repairing", "failed"})
  void givenSlowChecks_whenTheTargetIsRestoredAfterwards_thenItHealsAtOnce(String kind) {
    SimulatedNode target = node("target", true);
    SimulatedDisk.Copy empty = target.disk().copy();
    pushMatching(target, READING, "{\"name\":{\"_like\":\"a%\"}}");
    IntStream.range(0, 100).forEach(i -> create(edge, "a" + i));
    run(60);
    SimulatedDisk.Copy full = target.disk().copy();

    for (int i = 0; i < 2; i++) {
      Duration delay = Duration.ofMillis(kind.equals("repairing") ? 500 : 1_500);
      network.delay(delay, delay);
      restore(target, kind.equals("distant") ? full : empty);
      run(22);
      if (kind.equals("failed")) {
        network.delay(Duration.ofMinutes(2), Duration.ofMinutes(2));
      }
      run(180);
    }
    network.delay(Duration.ofMillis(1), Duration.ofMillis(1));
    run(180);
    restore(target, empty);
    run(90);

    assertThat(names(target)).hasSize(100);
  }

  @Test
  void givenAFilteredReplicatorOfProtectedDocuments_whenItsTargetIsRestored_thenTheyReturn() {
    SimulatedNode target = node("target", true);
    SimulatedDisk.Copy empty = target.disk().copy();
    pushMatching(target, "Note", "{\"text\":{\"_eq\":\"in\"}}");
    for (String text : List.of("in", "out")) {
      edge.replica()
          .create(
              ProtectedNotes.OWNER, "Note", "{\"text\":\"" + text + "\"}", EncryptionChoice.NONE);
    }
    run(60);
    Set<String> heads = target.replica().heads();
    assertThat(heads).isNotEmpty();

    restore(target, empty);
    run(90);

    assertThat(target.replica().heads()).isEqualTo(heads);
  }

  @Test
  @Tag("long")
  void
      givenAFilteredReplicator_whenItsTargetLosesDocumentsWhileConnected_thenTheyReturnInSixHours() {
    SimulatedNode target = node("target", true);
    pushMatching(target, READING, "{\"name\":{\"_eq\":\"a\"}}");
    create(edge, "a");
    run(60);

    target.retention().truncate(READING, Principal.ANONYMOUS, true);
    run(600);
    assertThat(names(target)).isEmpty();
    run(6 * 3_600);

    assertThat(names(target)).containsExactly("a");
  }

  @Test
  void givenEvictedDocumentsThatTheKeeperHasLost_thenBothNodesListThemAsLost() {
    create(edge, "kept");
    run(2);
    SimulatedDisk.Copy copy = hub.disk().copy();
    DocId lost = create(edge, "lost");
    edge.retention().set(READING, evictAfter(10, hub));
    run(15);
    assertThat(names(edge)).isEmpty();
    assertThat(compare(edge, hub)).isEmpty();
    assertThat(compare(hub, edge)).isEmpty();

    restore(hub, copy);

    for (List<DocumentDifference> found : List.of(compare(edge, hub), compare(hub, edge))) {
      assertThat(found)
          .extracting(DocumentDifference::docId, DocumentDifference::kind)
          .containsExactly(tuple(lost.text(), Kind.LOST));
    }
  }
}
