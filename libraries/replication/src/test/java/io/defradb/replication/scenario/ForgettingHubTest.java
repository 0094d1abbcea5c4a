package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.ConflictRetry;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.push.PushLogSender;
import io.defradb.replication.testing.PeerCalls;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A hub without a keeper receives commits of a document that only Kafka still has. */
@Tag("slow")
class ForgettingHubTest extends RetentionNodes {
  private final SimulatedNode other = node("other", true);

  @Test
  void givenTwoEvictedHeads_whenASenderHasOnlyOne_thenTheDocumentStaysEvictedUntilBothReturn() {
    DocId docId = evictTwoBranches(3);
    other.kill();

    increment(edge, docId, 1);
    for (int second = 0; second < 60; second++) {
      run(1);
      assertThat(readings(hub)).isEmpty();
    }
    assertThat(edge.replication().account().pending()).isEqualTo(1);
    other.start();
    push(other, edge);
    run(600);

    assertThat(total(hub)).isEqualTo(7);
    assertThat(events(hub)).hasSize(1);
    assertThat(edge.replication().account().pending()).isZero();
  }

  @Test
  void givenTwoBranchesThatExceedATransaction_whenASenderHasBoth_thenTheDocumentReturnsAtOnce() {
    DocId docId = evictTwoBranches(600);
    push(other, edge);
    run(10);
    other.kill();

    increment(edge, docId, 1);
    run(5);

    assertThat(total(hub)).isEqualTo(1_201);
    assertThat(events(hub)).hasSize(1);
  }

  @Test
  void givenAReturnThatHasEndedAfterAPart_whenAPeerPushesTheHead_thenTheDocumentIsWhole() {
    DocId docId = create(edge, "a");
    increment(edge, docId, 1);
    Cid part = headAtEdge(docId);
    String collectionId = edge.replica().collectionId(READING);
    increment(edge, docId, 2);
    evictAtHub();
    hub.retention().set(READING, null);
    ConflictRetry.OWN.commit(
        hub.replica().database(),
        it -> {
          var markers = it.markers().of(collectionId, docId);
          markers.put(Objects.requireNonNull(markers.eviction()).withParts(List.of(part)));
        });
    hub.replica().merge(READING, part, edge.replica().below(part));
    assertThat(total(hub)).isOne();

    Cid head = headAtEdge(docId);
    var log = new PushLog(docId, head, collectionId, edge.id(), edge.replica().raw(head));
    assertThat(PeerCalls.call(network, edge, hub, PushLogSender.PUSH_LOG, log.encode()))
        .isPresent();

    assertThat(total(hub)).isEqualTo(3);
  }

  @Test
  void givenMarkersThatNameManyCommits_whenWriteOnceReleasesThem_thenTheyExpireByTheirSize() {
    for (int i = 0; i < 60; i++) {
      increment(edge, create(edge, "r" + i), 31);
    }
    evictAtHub();
    long all = bytes(hub);

    var options = Set.of(RetentionPolicy.Option.ACCEPT_LIMITS, RetentionPolicy.Option.WRITE_ONCE);
    hub.retention()
        .set(
            READING,
            new RetentionPolicy(null, "", 1_000_000, 0, null, List.of(), 0, "lake", options));
    run(1);

    assertThat(all).isGreaterThan(70_000);
    assertThat(bytes(hub)).isBetween(30_000L, 50_000L);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 50})
  void givenADeviceThatSwitchesHubs_whenItRepeatsEvictedCommits_thenTheyAreDelivered(int later) {
    SimulatedNode device = node("device", true, SimulatedNode.Proof.SIGNED);
    push(device, edge);
    DocId docId = create(device, "a");
    increment(device, docId, 2);
    run(2);
    increment(edge, docId, later);
    evictAtHub();
    edge.kill();

    push(device, hub);
    run(120);

    assertThat(device.replication().account().pending()).isZero();
    assertThat(readings(hub)).isEmpty();
  }

  @Test
  void givenADeviceThatIsRestored_whenItRepeatsAnOlderEvictedCommit_thenItIsDelivered() {
    hub.kill();
    DocId docId = create(edge, "a");
    increment(edge, docId, 1);
    run(2);
    var copy = edge.disk().copy();
    increment(edge, docId, 2);
    hub.start();
    run(60);
    evictAtHub();

    edge.kill();
    edge.disk().restore(copy);
    edge.start();
    run(120);

    assertThat(edge.replication().account().pending()).isZero();
    assertThat(readings(hub)).isEmpty();
  }

  /** Lets the edge and the other node increment a document concurrently, and the hub evict it. */
  private DocId evictTwoBranches(int increments) {
    push(other, hub);
    DocId docId = create(edge, "a");
    create(other, "a");
    increment(edge, docId, increments);
    increment(other, docId, increments);
    evictAtHub();
    return docId;
  }

  private Cid headAtEdge(DocId docId) {
    return edge.replica()
        .database()
        .read(it -> it.commits().compositeHeads(docId))
        .orElseThrow()
        .get(0);
  }

  @Test
  void givenADocumentThatOnlyKafkaHas_whenFetchedByFilter_thenTheOthersArriveWithAnError() {
    create(edge, "old");
    evictAtHub();
    hub.retention().set(READING, afterKafka(Duration.ofDays(1), 0, 0));
    create(edge, "new");
    var keepers = List.of(hub.id().toString());
    edge.retention()
        .set(READING, new RetentionPolicy(Duration.ZERO, "", 0, 0, null, keepers, 0, "", Set.of()));
    run(30);
    assertThat(readings(edge)).isEmpty();

    var fetch = edge.replication().syncMatching(READING, "{}").toCompletableFuture();
    run(10);

    assertThatThrownBy(() -> fetch.getNow(0L)).hasMessageContaining("Only Kafka has those");
    assertThat(readings(edge)).extracting(it -> it.get("name").asText()).containsExactly("new");
  }

  private void evictAtHub() {
    run(10);
    deliver();
    hub.retention().set(READING, afterKafka(Duration.ZERO, 0, 0));
    run(10);
    assertThat(readings(hub)).isEmpty();
  }
}
