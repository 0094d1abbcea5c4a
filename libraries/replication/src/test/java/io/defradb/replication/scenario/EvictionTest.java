package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.AcceptedHistory;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.testing.CommitLedger;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Documents leave a node only after a confirmation, and stay away until they are requested. */
@Tag("long")
class EvictionTest extends RetentionNodes {
  @Test
  void givenReplicationInBothDirections_whenEvicted_thenNothingIsDeletedOrFetchedBack() {
    push(hub, edge);
    edge.replication().collections().add(List.of(READING));
    increment(edge, create(edge, "a"), 3);
    create(hub, "b");

    edge.retention().set(READING, evictAfter(60, hub));
    run(50);
    assertThat(readings(edge)).hasSize(2);
    run(20);
    edge.retention().set(READING, null);
    restart(edge);
    run(200);

    assertThat(readings(edge)).isEmpty();
    assertThat(events(edge)).isEmpty();
    assertThat(events(hub)).hasSize(5);
    assertThat(await(edge.replication().digest(List.of())))
        .isEqualTo(await(hub.replication().digest(List.of())));
    assertThat(edge.isCaughtUp() && hub.isCaughtUp()).isTrue();
  }

  @Test
  void givenAnEvictedKey_whenWritten_thenItIsRejectedUntilItIsSyncedWithoutAnEvent() {
    DocId docId =
        edge.replica().create("Stock", "{\"sku\":\"x\",\"amount\":1}", EncryptionChoice.NONE);
    edge.replica().update("Stock", docId, "{\"amount\":9}");
    edge.retention().set("Stock", evictAfter(1, hub));
    run(5);

    assertThatThrownBy(() ->
            edge.replica().create("Stock", "{\"sku\":\"x\",\"amount\":2}", EncryptionChoice.NONE))
        .hasMessageContaining("evicted");
    assertThatThrownBy(() -> edge.replica().delete("Stock", docId)).hasMessageContaining("evicted");
    sync("Stock", docId);
    run(30);
    assertThat(events(edge)).isEmpty();
    edge.replica().update("Stock", docId, "{\"amount\":2}");
    run(1);

    assertThat(hub.replica().state().get("Stock"))
        .singleElement()
        .matches(stock -> stock.get("amount").asInt() == 2);
  }

  @Test
  void givenFailedDials_whenTheKeeperIsReachableAgain_thenARequestDoesNotWaitForTheBackoff() {
    create(edge, "a");
    edge.retention().set(READING, evictAfter(1, hub));
    run(5);
    edge.retention().set(READING, null);
    network.part(edge.name(), hub.name());
    network.cut(edge.name(), hub.name());
    for (int i = 0; i < 8; i++) {
      edge.host().connect(new PeerAddresses(hub.id(), edge.host().peers().addresses(hub.id())));
      run(1);
    }
    network.join(edge.name(), hub.name());

    assertThat(await(edge.replication().syncMatching(READING, "{}"))).isEqualTo(1);
    assertThat(readings(edge)).hasSize(1);
  }

  private DocId returnPartly() {
    DocId docId = create(edge, "meter");
    increment(edge, docId, 5);
    edge.retention().set(READING, evictAfter(1, hub));
    run(5);
    Cid head = hub.replica().tips().keySet().iterator().next();
    Map<Cid, Bytes> blocks = new HashMap<>(hub.replica().below(head));
    blocks.put(head, hub.replica().raw(head));

    try (Transaction transaction =
        edge.replica().database().begin(new Origin.Remote(hub.id().toString()))) {
      CollectionVersion collection = transaction.catalog().requireByName(READING);
      DocumentMarkers markers = transaction.markers().of(collection.collectionId(), docId);
      markers.put(markers.eviction().withState(Eviction.State.RETURNING));
      transaction.merger().merge(collection, head, blocks, 3, AcceptedHistory.RECOVERED);
      transaction.commit();
    }
    return docId;
  }

  @Test
  void givenAReturnThatIsInterrupted_whenTheDocumentIsErased_thenTheAccountIsEmpty() {
    DocId docId = returnPartly();

    edge.erasures().order(READING, List.of(docId.text()), Principal.ANONYMOUS, true);

    assertThat(edge.replication().account().entries()).isEmpty();
  }

  @Test
  void givenAReturnThatIsInterrupted_thenTheAccountNamesTheDocumentUntilItIsComplete() {
    DocId docId = returnPartly();

    assertThat(total(edge)).isEqualTo(2);
    assertThat(edge.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.PARTLY_RETURNED, READING, 1, List.of(docId)));
    sync(READING, docId);
    assertThat(total(edge)).isEqualTo(5);
    assertThat(edge.replication().account().entries()).isEmpty();
  }

  @Test
  void givenFilters_thenOnlyMatchingDocumentsLeaveAndReturn() {
    List.of("a", "b", "c").forEach(name -> create(edge, name));
    edge.retention()
        .set(
            READING,
            new RetentionPolicy(
                null,
                "{\"name\":{\"_ne\":\"a\"}}",
                0,
                0,
                null,
                List.of(hub.id().toString()),
                0,
                "",
                Set.of()));
    run(5);

    assertThat(await(edge.replication().syncMatching(READING, "{\"name\":{\"_eq\":\"b\"}}")))
        .isEqualTo(1);
    run(30);

    assertThat(readings(edge))
        .extracting(reading -> reading.get("name").asText())
        .containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void givenAWriteAtAnyMomentOfAConfirmation_thenItReachesTheKeeper() {
    network.delay(Duration.ofMillis(100), Duration.ofMillis(100));
    List<DocId> docIds = IntStream.range(0, 60).mapToObj(i -> create(edge, "r" + i)).toList();
    run(10);
    edge.retention().set(READING, evictAfter(5, hub));
    int written = 0;

    while (readings(edge).size() == docIds.size()) {
      increment(edge, docIds.get(written++), 1);
      network.schedule().runFor(Duration.ofMillis(20));
    }

    assertThat(readings(edge)).hasSize(written).hasSizeGreaterThan(5);
    run(20);
    assertThat(total(hub)).isEqualTo(written);
  }

  @Test
  void givenAnEvictedDocument_thenAnOldCommitLeavesItAwayAndANewCommitIsOneEvent() {
    push(hub, edge);
    DocId docId = create(edge, "a");
    increment(edge, docId, 700);
    edge.retention().set(READING, evictAfter(10, hub));
    run(15);

    hub.repeat(hub.pushLog(events(hub).get(3).cid(), READING), edge.id());
    run(3);
    assertThat(readings(edge)).isEmpty();
    increment(hub, docId, 1);
    run(5);

    assertThat(total(edge)).isEqualTo(701);
    assertThat(events(edge)).hasSize(1);
  }

  @Test
  void givenAKeeperThatIsRestoredFromAnOlderCopy_thenTheAccountNamesTheLostDocuments() {
    SimulatedDisk.Copy copy = hub.disk().copy();
    DocId lost = create(edge, "lost");
    edge.retention().set(READING, evictAfter(10, hub));
    run(15);
    create(edge, "acknowledged");
    run(2);

    hub.kill();
    hub.disk().restore(copy);
    hub.start();
    run(30);

    assertThat(edge.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.KEEPER_LOST, READING, 1, List.of(lost)));
    assertThat(edge.retention().summaries().get(0).alarm())
        .contains("no remaining keeper", lost.text());
    assertThat(readings(hub))
        .extracting(reading -> reading.get("name").asText())
        .containsExactly("acknowledged");
    assertThat(await(edge.replication().compare(hub.asTarget(false).peer(), List.of(READING), 10)))
        .extracting(DocumentDifference::docId)
        .containsExactly(lost.text());
    assertThatThrownBy(() -> sync(READING, lost))
        .hasMessageContaining("no keeper has returned its history");
  }

  @Test
  void givenLostDocuments_whenOneReturnsBeforeTheNextAudit_thenOnlyTheOtherStaysLost() {
    SimulatedDisk.Copy copy = hub.disk().copy();
    DocId found = create(edge, "found");
    DocId lost = create(edge, "lost");
    edge.retention().set(READING, evictAfter(10, hub));
    run(20);
    hub.kill();
    hub.disk().restore(copy);
    hub.start();
    run(600);
    assertThat(edge.replication().account().entries()).extracting(AccountEntry::count).contains(2L);

    assertThat(create(hub, "found")).isEqualTo(found); // as a sink repeats its record
    sync(READING, found);
    run(600);

    assertThat(edge.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.KEEPER_LOST, READING, 1, List.of(lost)));
  }

  @Test
  void givenNodesThatNameEachOtherOrAGoNodeAsKeeper_thenNothingIsEvicted() {
    SimulatedNode go = node("go", false);
    push(edge, go);
    hub.retention().set(READING, evictAfter(1, edge));
    edge.retention().set(READING, evictAfter(1, hub));
    create(edge, "a");
    run(30);
    edge.retention().set(READING, evictAfter(1, go));
    run(30);

    assertThat(List.of(edge, hub, go)).allMatch(node -> readings(node).size() == 1);
  }

  @Test
  void givenWrongClocks_thenOnlyAConfirmationPermitsAndLaterDocumentsAreNotHeldUp() {
    hub.kill();
    edge.retention().set(READING, evictAfter(60, hub));
    create(edge, "before");
    edge.setClockOffset(Duration.ofDays(3_650));
    create(edge, "future");
    run(30);
    assertThat(readings(edge)).hasSize(2);

    edge.setClockOffset(Duration.ZERO);
    create(edge, "after");
    hub.start();
    run(90);

    assertThat(readings(edge))
        .extracting(reading -> reading.get("name").asText())
        .containsExactly("future");
  }

  @Test
  void givenAProtectedDocument_whenItReturns_thenOnlyItsOwnerChangesIt() {
    var owner = new Principal(edge.did());
    String notes = ProtectedNotes.COLLECTION;
    DocId docId = edge.replica().create(owner, notes, "{\"text\":\"mine\"}", EncryptionChoice.NONE);
    edge.retention().set(notes, evictAfter(1, hub));
    run(10);
    assertThat(edge.replica().state().get(notes)).isEmpty();

    sync(notes, docId);

    assertThatThrownBy(() -> edge.replica().update(notes, docId, "{\"text\":\"taken\"}"))
        .hasMessageContaining("not authorized");
    edge.replica().update(owner, notes, docId, "{\"text\":\"still mine\"}");
  }

  @Test
  void givenAUniqueIndexOrABranchableType_thenThePolicyIsRejected() {
    assertThatThrownBy(() -> edge.retention().set("Account", evictAfter(1, hub)))
        .hasMessageContaining("unique index");
    assertThatThrownBy(() -> edge.retention().set("Event", keepHistory(5)))
        .hasMessageContaining("branchable");
    assertThatThrownBy(() -> edge.retention().truncate("Event", Principal.NODE, true))
        .hasMessageContaining("branchable");
  }

  @Test
  void givenAPolicyOrEvictedDocuments_thenAUniqueIndexIsRejected() {
    create(edge, "a");
    edge.retention().set(READING, evictAfter(1, hub));
    assertThatThrownBy(() -> addUniqueIndex(edge)).hasMessageContaining("cannot see evicted");
    run(30);
    edge.retention().set(READING, null);

    assertThatThrownBy(() -> addUniqueIndex(edge)).hasMessageContaining("cannot see evicted");
    addUniqueIndex(hub);
  }

  private static void addUniqueIndex(SimulatedNode node) {
    try (Transaction transaction = node.replica().database().begin(false)) {
      var field = new IndexDescription.IndexedField("note", false);
      transaction
          .catalog()
          .createIndex(
              transaction.catalog().requireByName(READING),
              new IndexDescription("note", 0, List.of(field), true));
      transaction.commit();
    }
  }

  @Test
  void givenMarkersThatNoKeeperReplaces_thenTheStatusNamesThemAndWriteOnceReleasesThem() {
    hub.retention().set(READING, afterKafka(null, 1_000_000, 0));
    for (int second = 0; second < 60; second++) {
      for (int i = 0; i < 10; i++) {
        increment(edge, create(edge, second + "/" + i), 25);
      }
      run(1);
      deliver();
      run(3);
    }
    assertThat(hub.retention().status(READING).orElseThrow().problems())
        .singleElement()
        .asString()
        .contains("write-once");

    var options = Set.of(RetentionPolicy.Option.ACCEPT_LIMITS, RetentionPolicy.Option.WRITE_ONCE);
    hub.retention()
        .set(
            READING,
            new RetentionPolicy(null, "", 1_000_000, 0, null, List.of(), 0, "lake", options));
    run(1);

    assertThat(hub.retention().status(READING).orElseThrow().problems())
        .singleElement()
        .asString()
        .contains("have expired");
  }

  @Test
  void givenAnOfflineKeeper_whenTheLimitIsReached_thenWritesAreRejectedUntilItConfirms() {
    hub.kill();
    edge.retention().set(READING, maxSize());

    assertThatThrownBy(() -> load(0, 60, () -> {}))
        .hasMessageContainingAll("size limit", hub.id().toString(), "is not connected");
    int accepted = readings(edge).size();
    hub.start();
    run(30);
    create(edge, "again");
    run(1);

    assertThat(readings(hub)).hasSize(accepted + 1);
  }

  @Test
  void givenTheChoiceToDropUnconfirmedData_thenWritesContinueAndTheLossIsCounted() {
    hub.kill();
    edge.retention().set(READING, maxSize(RetentionPolicy.Option.DROP_UNCONFIRMED));

    load(0, 30, () -> {});
    hub.start();
    run(30);

    long dropped = records(edge, READING, records -> records.get(Figure.DROPPED_DOCUMENTS));
    assertThat(dropped).isPositive().isEqualTo(3_000 - readings(hub).size());
  }

  @Test
  void givenALongLoad_thenTheStoreStaysLevelAndExpiredMarkersBringNothingBack() {
    push(hub, edge);
    edge.retention().set(READING, maxSize());
    load(0, 30, () -> {});
    long half = edge.replica().store().sizeBytes();

    load(30, 60, () -> assertThat(edge.replica().store().sizeBytes()).isLessThan(half * 5 / 4));
    edge.retention().set(READING, null);
    int kept = readings(edge).size();
    restart(edge);
    run(120);

    assertThat(readings(hub)).hasSize(6_000);
    assertThat(readings(edge)).hasSize(kept);
  }

  @Test
  void givenASubscriberWhoseMarkersHaveExpired_thenItFetchesOnlyWhatItHasMissed() {
    edge.replication().collections().add(List.of(READING));
    edge.retention().set(READING, maxSize());
    load(0, 50, () -> {});
    edge.retention().set(READING, null);
    assertThat(records(edge, READING, records -> records.get(Figure.UNMARKED_UNTIL)).longValue())
        .isPositive();
    int kept = readings(edge).size();

    edge.kill();
    create(hub, "missed");
    run(60);
    edge.start();
    run(120);

    assertThat(readings(edge)).hasSize(kept + 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenExpiredMarkersAndOneOfTwoKeepersConfirms_whenItFails_thenTheyAreUnverified(
      boolean isRestored) {
    SimulatedNode other = secondKeeper(1);
    SimulatedDisk.Copy copy = hub.disk().copy();
    other.kill();
    load(0, 35, () -> {});
    run(5);
    await(edge.replication().deleteReplicator(hub.asTarget(true)));
    hub.kill();
    other.start();
    push(edge, other);
    load(35, 100, () -> {});
    assertThat(edge.replication().account().entries()).isEmpty();

    if (isRestored) {
      hub.disk().restore(copy);
      hub.start();
    } else {
      edge.retention().set(READING, evictAfter(1_000, other));
    }
    run(120);
    restart(edge);
    run(120);

    assertThat(edge.replication().account().entries())
        .extracting(AccountEntry::reason)
        .containsExactly(Reason.KEEPER_UNVERIFIED.label());
  }

  @Test
  void givenExpiredMarkersAndBothKeepersConfirm_whenOneIsRestored_thenNothingIsReported() {
    push(edge, secondKeeper(2));
    SimulatedDisk.Copy copy = hub.disk().copy();
    load(0, 50, () -> {});
    assertThat(records(edge, READING, records -> records.get(Figure.UNMARKED_UNTIL)).longValue())
        .isPositive();

    hub.kill();
    hub.disk().restore(copy);
    hub.start();
    run(120);

    assertThat(edge.replication().account().entries()).isEmpty();
  }

  @Test
  void givenAnOldLastingMarker_whenTheKeeperLosesDocumentsWithoutMarkers_thenTheyAreUnverified() {
    edge.retention().set(READING, maxSize());
    increment(edge, create(edge, "meter"), 1);
    run(5);
    SimulatedDisk.Copy copy = hub.disk().copy();
    load(0, 50, () -> {});

    hub.kill();
    hub.disk().restore(copy);
    hub.start();
    run(120);

    assertThat(edge.replication().account().entries())
        .extracting(AccountEntry::reason)
        .containsExactlyInAnyOrder(Reason.KEEPER_LOST.label(), Reason.KEEPER_UNVERIFIED.label());
  }

  /** Starts another keeper, and limits the size of the readings. */
  private SimulatedNode secondKeeper(int confirmations) {
    SimulatedNode other = node("other", true);
    List<String> keepers = List.of(hub.id().toString(), other.id().toString());
    edge.retention()
        .set(
            READING,
            new RetentionPolicy(
                null, "", 1_000_000, 0, null, keepers, confirmations, "", Set.of()));
    return other;
  }

  @Test
  void givenAConnector_thenEdgeAndHubWaitForKafka() {
    hub.retention().set(READING, afterKafka(Duration.ZERO, 0, 0));
    edge.retention()
        .set(
            READING,
            new RetentionPolicy(
                Duration.ZERO, "", 0, 0, null, List.of(hub.id().toString()), 0, "lake", Set.of()));
    create(edge, "delivered");
    run(10);
    assertThat(List.of(edge, hub)).allMatch(node -> readings(node).size() == 1);

    deliver();
    create(edge, "later");
    run(10);

    assertThat(List.of(edge, hub))
        .allSatisfy(node ->
            assertThat(readings(node))
                .extracting(reading -> reading.get("name").asText())
                .containsExactly("later"));
  }

  @Test
  void givenAHubThatForgetsLongBeforeTheEdge_thenTheEdgeStillEvictsAndNoEventRepeats() {
    hub.retention().set(READING, afterKafka(null, 1_000_000, 0));
    edge.retention().set(READING, evictAfter(200, hub));
    var ledger = new CommitLedger();

    load(
        0,
        30,
        () -> {
          ledger.follow(hub);
          deliver();
        });
    run(220);

    assertThat(ledger.follow(hub)).isEmpty();
    assertThat(ledger.events(hub)).hasSize(3_000);
    assertThat(records(hub, READING, records -> records.get(Figure.UNMARKED_UNTIL)).longValue())
        .isPositive();
    assertThat(readings(edge)).isEmpty();
  }

  @Test
  void givenATruncation_thenItNeedsForceForUnsentDataAndKeepsTheReplicator() {
    create(edge, "sent");
    run(2);
    hub.kill();
    create(edge, "unsent");
    assertThatThrownBy(() -> edge.retention().truncate(READING, Principal.ANONYMOUS, false))
        .hasMessageContaining("has not acknowledged");

    assertThat(edge.retention().truncate(READING, Principal.ANONYMOUS, true)).isEqualTo(2);
    hub.start();
    restart(edge);
    run(60);
    assertThat(events(edge)).isEmpty();
    assertThat(bytes(edge)).isZero();
    create(edge, "new");
    run(2);

    assertThat(readings(hub))
        .extracting(reading -> reading.get("name").asText())
        .containsExactlyInAnyOrder("sent", "new");
  }

  /** Creates 100 readings per second. */
  private void load(int fromSecond, int toSecond, Runnable afterSecond) {
    for (int second = fromSecond; second < toSecond; second++) {
      for (int i = 0; i < 100; i++) {
        create(edge, second + "/" + i);
      }
      run(1);
      afterSecond.run();
    }
  }
}
