package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A document with a cut history merges late and repeated commits like a document with all its
 * history.
 */
@Tag("slow")
class HistoryCutTest extends RetentionNodes {
  private final SimulatedNode late = node("late", true);
  private final DocId docId = create(edge, "meter");

  /** Gives a third node the first commits, and takes it offline. */
  @BeforeEach
  void branch() {
    increment(edge, docId, 10);
    edge.replica().update(READING, docId, "{\"note\":\"first\",\"load\":0.1}");
    edge.replica().update(READING, docId, "{\"note\":\"second\"}");
    push(hub, late);
    run(5);
    await(hub.replication().deleteReplicator(late.asTarget(true)));
  }

  @Test
  void givenCommitsThatAreAYearLate_thenTheyWaitForTheKeeperAndCountOnce() {
    increment(edge, docId, 300);
    edge.retention().set(READING, keepHistory(5));
    run(10);
    assertThat(events(edge)).hasSize(2 + 2 + 5); // first commits, heads of fields, last commits
    edge.setClockOffset(Duration.ofDays(365));
    increment(late, docId, 100);

    hub.kill();
    push(late, edge);
    run(20);
    assertThat(total(edge)).isEqualTo(310);
    assertThat(late.replication().status().get(0).lastFailure()).contains("waits for a keeper");
    hub.start();
    run(60);
    events(late).forEach(entry -> late.repeat(late.pushLog(entry.cid(), READING), edge.id()));
    run(30);

    assertThat(total(edge)).isEqualTo(410);
    assertThat(readings(edge)).isEqualTo(readings(hub));
  }

  @Test
  void givenLateFieldBlocksWithCutParents_thenRegistersAndFloatCountersEqualThoseOfTheKeeper() {
    for (String note : List.of("shared", "fourth", "fifth")) {
      edge.replica().update(READING, docId, "{\"note\":\"" + note + "\"}");
      edge.replica().update(READING, docId, "{\"load\":1e15}");
    }
    increment(edge, docId, 3);
    edge.retention().set(READING, keepHistory(1));
    run(10);

    increment(
        late, docId, 50); // its next commits are above the cut, and their field blocks within it
    late.replica().update(READING, docId, "{\"note\":\"shared\"}");
    late.replica().update(READING, docId, "{\"note\":\"late\",\"load\":0.3}");
    push(late, edge);
    run(30);

    assertThat(total(edge)).isEqualTo(63);
    assertThat(readings(edge)).isEqualTo(readings(hub));
    assertThat(edge.replica().heads()).isEqualTo(hub.replica().heads());
  }

  @Test
  void givenAHubThatCutsToo_thenLateCommitsMergeByFingerprintsAndTheHubKeepsTheDocument() {
    push(hub, edge);
    hub.retention().set(READING, afterKafka(Duration.ofSeconds(30), 0, 2));
    edge.retention().set(READING, keepHistory(2));
    increment(edge, docId, 100);
    run(5);
    deliver();
    run(60);
    assertThat(List.of(edge, hub)).allMatch(node -> events(node).size() == 6);

    increment(late, docId, 7);
    push(late, hub);
    run(10);

    assertThat(List.of(total(edge), total(hub))).containsOnly(117L);
  }

  @Test
  void givenAKeeperThatBeginsToCutLater_thenItKeepsWhatTheEdgeReliesOn() {
    increment(edge, docId, 50);
    edge.retention().set(READING, keepHistory(2));
    run(10);
    hub.retention().set(READING, afterKafka(null, 0, 2));
    increment(edge, docId, 50);
    run(5);
    deliver();
    run(10);

    increment(late, docId, 1);
    push(late, edge);
    run(10);

    assertThat(events(hub)).hasSizeBetween(63, 70);
    assertThat(List.of(total(edge), total(hub))).containsOnly(111L);
  }

  @Test
  void givenASizeLimit_whenOneDocumentKeepsChanging_thenItsHistoryIsCut() {
    network.delay(Duration.ofMillis(50), Duration.ofMillis(50));
    edge.retention().set(READING, maxSize());

    for (int i = 0; i < 800; i++) {
      increment(edge, docId, 5);
      network.schedule().runFor(Duration.ofMillis(100));
    }
    run(5);

    assertThat(bytes(edge)).isLessThan(700_000);
    assertThat(List.of(total(edge), total(hub))).containsOnly(4_010L);
  }

  @Test
  void givenACutHistory_thenANewPeerIsSentToTheKeeperAndKeptStatesAreReadable() {
    increment(edge, docId, 20);
    edge.retention().set(READING, keepHistory(3));
    run(10);

    assertThatThrownBy(() -> push(edge, node("go", false)))
        .hasMessageContainingAll("set the replicator on a keeper", hub.id().toString());
    List<LogEntry> kept = events(edge);
    try (Transaction transaction = edge.replica().database().begin(true)) {
      CollectionVersion readings = transaction.catalog().requireByName(READING);
      StoredDocument past =
          transaction
              .documents(Principal.NODE)
              .asOf(readings, kept.get(kept.size() - 2).cid(), false, bytes -> {})
              .get(0);
      assertThat(past.value(readings.indexOf("total"))).isEqualTo(new Value.Int(29));
    }
  }

  @Test
  void givenACutDocument_whenEvictedAndSynced_thenItsWholeHistoryIsBack() {
    edge.retention().set(READING, keepHistory(1));
    run(10);
    edge.retention().set(READING, evictAfter(1, hub));
    run(10);
    assertThat(events(edge)).isEmpty();

    sync(READING, docId);

    Cid head = hub.replica().tips().keySet().iterator().next();
    assertThat(edge.replica().below(head)).isEqualTo(hub.replica().below(head));
    assertThat(readings(edge)).isEqualTo(readings(hub));
  }
}
