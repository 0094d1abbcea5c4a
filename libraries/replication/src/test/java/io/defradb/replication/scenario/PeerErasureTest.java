package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.erasure.ErasureOrder;
import io.defradb.db.erasure.ErasureStatus;
import io.defradb.db.erasure.ErasureStatus.State;
import io.defradb.db.feed.Deliveries;
import io.defradb.db.feed.DeliveryReport;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.Publication;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.replication.testing.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Erases documents among simulated nodes outside a fleet. */
@Tag("slow")
class PeerErasureTest extends RetentionNodes {
  private static String erase(SimulatedNode node, DocId docId) {
    return erase(node, READING, docId, Principal.ANONYMOUS);
  }

  private static String erase(SimulatedNode node, String collection, DocId docId, Principal by) {
    return node.erasures().order(collection, List.of(docId.text()), by, true).order().id();
  }

  private static State state(SimulatedNode viewer, String order, SimulatedNode node) {
    return viewer.erasures().status(order).nodes().stream()
        .filter(each -> each.peerId().equals(node.id().toString()))
        .findFirst()
        .orElseThrow()
        .state();
  }

  private static void assertFails(ErrorCode code, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            DefraException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }

  private DocId replicated(String name) {
    DocId docId = create(edge, name);
    increment(edge, docId, 3);
    run(5);
    return docId;
  }

  @Test
  void givenAChainOfNodes_whenItsEndErases_thenAllConfirmAndKeepTheOtherDocuments() {
    SimulatedNode archive = node("archive", true);
    push(hub, archive);
    DocId ann = replicated("Ann");
    replicated("Bob");

    String order = erase(archive, ann);
    run(10);

    assertThat(archive.erasures().status(order).nodes())
        .extracting(ErasureStatus.Node::state)
        .containsExactly(State.CONFIRMED, State.CONFIRMED, State.CONFIRMED);
    for (SimulatedNode node : List.of(edge, hub, archive)) {
      assertThat(readings(node)).extracting(it -> it.get("name").asText()).containsExactly("Bob");
      assertThat(events(node)).noneMatch(entry -> ann.equals(entry.docId()));
      assertFails(ErrorCode.DOCUMENT_ERASED, () -> create(node, "Ann"));
    }
  }

  @Test
  void givenAConnectorWithAnIdleCollection_whenItHasPublishedAnErasure_thenThatIsComplete() {
    String order = erase(hub, replicated("Ann"));
    run(10);
    Feed feed = hub.feed();
    registerTask(feed, 0);
    notePublished(feed, 1);
    assertThat(hub.erasures().status(order).consumers()).containsEntry("lake-0", false);

    notePublished(feed, feed.info().newestSeq());

    assertThat(hub.erasures().status(order).consumers()).containsEntry("lake-0", true);
  }

  @Test
  void givenAConnectorAtAnotherNode_whenItHasNotPublishedTheErasure_thenTheOrderWaitsForIt() {
    DocId ann = replicated("Ann");
    notePublished(edge.feed(), 1);
    String order = erase(hub, ann);
    run(10);

    ErasureStatus status = hub.erasures().status(order);
    assertThat(state(hub, order, edge)).isEqualTo(State.CONFIRMED);
    assertThat(status.isComplete()).isFalse();
    assertThat(status.topics())
        .singleElement()
        .matches(it -> it.peerId().equals(edge.id().toString()) && it.name().equals("readings"));

    edge.kill();
    edge.start();
    replicated("Bob");
    notePublished(edge.feed(), edge.feed().info().newestSeq());
    run(10);

    assertThat(hub.erasures().status(order).isComplete()).isTrue();
    assertThat(hub.erasures().status(order).topics()).hasSize(1);
  }

  @Test
  void givenAConnectorThatMovesToANodeAfterItsReceipt_thenTheOrderWaitsUntilItIsReleased() {
    String order = erase(hub, replicated("Ann"));
    run(10);
    assertThat(hub.erasures().status(order).isComplete()).isTrue();

    notePublished(edge.feed(), 1);
    run(10);
    assertThat(hub.erasures().status(order).isComplete()).isFalse();

    edge.feed().unregister("lake");
    run(10);
    assertThat(hub.erasures().status(order).isComplete()).isTrue();
  }

  @Test
  void givenAnUnsettledTopicOfADeadNode_whenTheNodeIsForgotten_thenTheOrderIsComplete() {
    DocId ann = replicated("Ann");
    notePublished(edge.feed(), 1);
    String order = erase(hub, ann);
    run(10);
    edge.kill();
    assertThat(hub.erasures().status(order).topics().get(0).detail())
        .contains("erase forget " + edge.id());

    hub.erasures().forget(edge.id().toString());

    assertThat(hub.erasures().status(order).isComplete()).isTrue();
  }

  private static void registerTask(Feed feed, int shard) {
    var delivered = Map.of(READING, new Deliveries.Delivered(0, 0, ""));
    var report = new DeliveryReport("lake", feed.id(), 2, Set.of(shard), delivered);
    feed.register(
        "lake-" + shard, feed.id(), 1, Duration.ofDays(1), report, new Feed.Start.After(0));
  }

  /** Reports the position of the first of two shards. */
  private static void notePublished(Feed feed, long seq) {
    List<Long> positions = List.of(seq, Publication.UNPUBLISHED);
    feed.notePublications(
        List.of(
            new Publication(READING, "lake", "readings", "", "", positions, 1, false, "", false)));
  }

  @Test
  void givenADeviceThatWroteOfflineForAYear_whenItReturns_thenNothingComesBack() {
    DocId ann = replicated("Ann");
    hub.kill();
    increment(edge, ann, 5);
    edge.kill();
    hub.start();
    String order = erase(hub, ann);
    run(5);
    assertThat(state(hub, order, edge)).isEqualTo(State.OFFLINE);
    assertThat(hub.erasures().status(order).isComplete()).isFalse();

    List.of(edge, hub).forEach(node -> node.setClockOffset(Duration.ofDays(366)));
    restart(hub);
    edge.start();
    run(60);

    assertThat(hub.erasures().status(order).isComplete()).isTrue();
    assertThat(readings(hub)).isEmpty();
    assertThat(readings(edge)).isEmpty();
    assertThat(edge.replication().status().get(0).lag()).isZero();
    assertThat(edge.replication().status().get(0).problems()).isEmpty();
  }

  @Test
  void givenCopiesFromBeforeTheOrder_whenEitherNodeIsRestored_thenItErasesAgain() {
    DocId ann = replicated("Ann");
    SimulatedDisk.Copy edgeCopy = edge.disk().copy();
    SimulatedDisk.Copy hubCopy = hub.disk().copy();
    String order = erase(hub, ann);
    run(10);

    restore(edge, edgeCopy);
    run(120);
    assertThat(readings(edge)).isEmpty();

    restore(hub, hubCopy);
    create(edge, "Bob");
    run(120);
    assertThat(readings(hub)).extracting(it -> it.get("name").asText()).containsExactly("Bob");
    assertThat(hub.erasures().status(order).isComplete()).isTrue();
  }

  private void restore(SimulatedNode node, SimulatedDisk.Copy copy) {
    node.kill();
    node.disk().restore(copy);
    node.start();
  }

  @Test
  void givenAnOrderForAnotherIdOfTheCollection_whenImported_thenItsStatusSaysWhatStays() {
    ErasureOrder own = hub.erasures().export(erase(hub, replicated("Ann")));
    var foreign = new ErasureOrder("another", own.collection(), own.time(), own.docIds());

    assertThat(hub.erasures().repeat(foreign, Principal.NODE).nodes().get(0).detail())
        .contains("has another ID", "Erase them by a filter");
    assertThat(hub.erasures().status(own.id()).nodes().get(0).detail()).isEmpty();
  }

  @Test
  void givenThatAllNodesAreRestored_whenTheExportedOrderIsImported_thenAllEraseAgain() {
    DocId ann = replicated("Ann");
    SimulatedDisk.Copy edgeCopy = edge.disk().copy();
    SimulatedDisk.Copy hubCopy = hub.disk().copy();
    ErasureOrder exported = hub.erasures().export(erase(hub, ann));
    edge.kill();
    restore(hub, hubCopy);
    edge.disk().restore(edgeCopy);
    edge.start();
    run(120);
    assertThat(readings(hub)).hasSize(1);

    hub.erasures().repeat(exported, Principal.ANONYMOUS);
    run(120);

    assertThat(readings(edge)).isEmpty();
    assertThat(hub.erasures().status(exported.id()).isComplete()).isTrue();
  }

  @Test
  void givenAnIdleReplicatorWhoseTargetIsDown_whenTheTargetReturns_thenItGetsTheOrderSoon() {
    DocId ann = replicated("Ann");
    run(3_600);
    hub.kill();
    run(120);
    String order = erase(edge, ann);
    run(10);
    hub.start();
    run(60);

    assertThat(edge.erasures().status(order).isComplete()).isTrue();
  }

  @Test
  void givenAKillRightAfterTheOrder_whenTheNodeStarts_thenItFinishes() {
    String order = erase(edge, replicated("Ann"));
    restart(edge);
    run(60);

    assertThat(edge.erasures().status(order).isComplete()).isTrue();
    assertThat(events(edge)).isEmpty();
    assertThat(events(hub)).isEmpty();
  }

  @Test
  void givenAnEvictedDocument_whenItIsErased_thenItCannotBeFetchedBack() {
    DocId ann = replicated("Ann");
    edge.retention().set(READING, evictAfter(1, hub));
    run(30);
    assertThat(readings(edge)).isEmpty();
    assertThat(
            edge.erasures()
                .preview(READING, "{\"name\":{\"_eq\":\"Ann\"}}", Principal.ANONYMOUS)
                .warnings())
        .singleElement()
        .asString()
        .contains("evicted");

    String order = erase(edge, ann);
    run(10);

    assertThat(edge.erasures().status(order).isComplete()).isTrue();
    assertThat(readings(hub)).isEmpty();
  }

  @Test
  void givenACutHistory_thenOnlyTheFirstSenderOfTheDocumentMayEraseIt() {
    DocId ann = replicated("Ann");
    SimulatedNode other = node("other", true);
    push(edge, other);
    push(other, hub);
    run(5);
    increment(other, ann, 9);
    run(5);
    hub.retention().set(READING, afterKafka(null, 0, 2));
    deliver();
    run(10);
    assertThat(records(hub, READING, it -> it.get(Figure.CUT_COMMITS)).longValue())
        .isGreaterThan(5);
    edge.kill();

    String ofOther = erase(other, ann);
    run(10);
    assertThat(state(other, ofOther, hub)).isEqualTo(State.REJECTED);
    other.kill();
    edge.start();
    String order = erase(edge, ann);
    run(60);

    assertThat(state(edge, order, hub)).isEqualTo(State.CONFIRMED);
  }

  @Test
  void givenAHubThatHasPassedTheDocumentToKafka_thenTheOrderIsIncompleteUntilItObeys() {
    DocId ann = replicated("Ann");
    hub.retention().set(READING, afterKafka(Duration.ZERO, 0, 0));
    deliver();
    run(10);
    assertThat(readings(hub)).isEmpty();

    String order = erase(edge, ann);
    run(10);
    assertThat(state(edge, order, hub)).isEqualTo(State.REJECTED);
    hub.erasures().trust(edge.id().toString());
    run(10);

    assertThat(state(edge, order, hub)).isEqualTo(State.CONFIRMED);
  }

  @Test
  void givenTypesThatReferToEachOther_thenTheirDocumentsCanBeErased() {
    DocId docId = edge.replica().create("Team", "{\"name\":\"a\"}", EncryptionChoice.NONE);
    run(5);

    String order = erase(edge, "Team", docId, Principal.ANONYMOUS);
    run(10);

    assertThat(edge.erasures().export(order).collectionId()).contains("-");
    assertThat(state(edge, order, hub)).isEqualTo(State.CONFIRMED);
  }

  @Test
  void givenAPeerThatDidNotSendTheDocument_thenItsOrderCountsOnlyOnceItIsTrusted() {
    DocId ann = replicated("Ann");
    SimulatedNode other = node("other", true);
    push(other, hub);
    create(other, "Cy");
    run(5);

    String order = erase(other, ann);
    run(10);
    assertThat(state(other, order, hub)).isEqualTo(State.REJECTED);
    assertThat(readings(hub)).hasSize(2);

    hub.erasures().trust(other.id().toString());
    run(10);
    assertThat(other.erasures().status(order).isComplete()).isTrue();
    assertThat(readings(hub)).hasSize(1);
    assertThat(readings(edge)).isEmpty();
  }

  @Test
  void givenAnOrderOfAStrangerForAFutureDocument_thenTheDocumentCanStillBeCreated() {
    SimulatedNode stranger = node("stranger", true);
    DocId guessed = create(stranger, "Ann");
    await(stranger.host().connect(hub.addresses()));
    run(1);
    String order = erase(stranger, guessed);
    run(10);

    assertThat(state(stranger, order, hub)).isEqualTo(State.NO_COPY);
    assertThat(hub.erasures().list("", 10)).isEmpty();
    assertThat(create(hub, "Ann")).isEqualTo(guessed);
  }

  @Test
  void givenAProtectedDocument_thenOnlyAnIdentityThatMayDeleteItErasesIt() {
    String notes = ProtectedNotes.COLLECTION;
    DocId note =
        edge.replica()
            .create(ProtectedNotes.OWNER, notes, "{\"text\":\"a\"}", EncryptionChoice.NONE);
    run(5);
    assertThat(hub.replica().state().get(notes)).hasSize(1);

    assertFails(ErrorCode.FORBIDDEN, () -> erase(edge, notes, note, Principal.ANONYMOUS));
    assertThat(
            edge.erasures()
                .preview(notes, "{\"text\":{\"_eq\":\"a\"}}", Principal.ANONYMOUS)
                .docIds())
        .isEmpty();

    String order = erase(edge, notes, note, ProtectedNotes.OWNER);
    run(10);
    assertThat(edge.erasures().status(order).isComplete()).isTrue();
    assertThat(hub.replica().state().get(notes)).isEmpty();
  }

  @Test
  void givenAPeerWithoutTheProtocol_thenItIsNamedAndItsUpdatesAreDropped() {
    SimulatedNode plain = node("plain", false);
    push(plain, hub);
    DocId ann = create(plain, "Ann");
    run(5);
    assertThat(hub.erasures().preview(READING, List.of(ann.text()), Principal.ANONYMOUS).warnings())
        .singleElement()
        .asString()
        .contains(plain.id().toString(), "cannot erase");

    String order = erase(hub, ann);
    increment(plain, ann, 2);
    create(plain, "Bob");
    run(60);

    assertThat(state(hub, order, plain)).isEqualTo(State.UNSUPPORTED);
    assertThat(hub.erasures().status(order).isComplete()).isFalse();
    assertThat(readings(hub)).extracting(it -> it.get("name").asText()).containsExactly("Bob");
    assertThat(plain.replication().status().get(0).lag()).isZero();
  }

  @Test
  void givenARetiredPeer_whenItIsForgotten_thenTheOrderIsComplete() {
    DocId ann = replicated("Ann");
    edge.kill();
    run(120);
    String order = erase(hub, ann);
    run(5);
    assertThat(hub.erasures().status(order).isComplete()).isFalse();

    hub.erasures().forget(edge.id().toString());

    assertThat(hub.erasures().status(order).isComplete()).isTrue();
  }

  @Test
  void givenAMistake_thenNothingIsErased() {
    DocId event = edge.replica().create("Event", "{\"text\":\"a\"}", EncryptionChoice.NONE);
    List<String> tooMany =
        IntStream.rangeClosed(0, ErasureOrder.DOCUMENTS_MAX)
            .mapToObj(i -> "bae-" + new UUID(0x5000, i))
            .toList();

    assertFails(ErrorCode.UNSUPPORTED, () -> erase(edge, "Event", event, Principal.ANONYMOUS));
    assertFails(
        ErrorCode.DOCUMENT_NOT_FOUND,
        () -> edge.erasures().order(READING, List.of(event.text()), Principal.ANONYMOUS, false));
    assertFails(
        ErrorCode.INVALID_ARGUMENT,
        () -> edge.erasures().order(READING, tooMany, Principal.ANONYMOUS, true));
    assertThat(edge.erasures().list("", 10)).isEmpty();
  }

  @Test
  void givenPeersBeforeDuringAndAfterADocumentsTime_thenOnlyThoseDuringItAreNamed() {
    SimulatedNode before = node("before", false);
    await(before.host().connect(hub.addresses()));
    run(5);
    before.kill();
    run(120);
    SimulatedNode during = node("during", true);
    await(during.host().connect(hub.addresses()));
    DocId ann = replicated("Ann");
    hub.kill();
    during.kill();
    hub.start();

    String order = erase(hub, ann);
    run(60);
    await(node("after", true).host().connect(hub.addresses()));
    run(60);

    assertThat(hub.erasures().status(order).nodes())
        .extracting(ErasureStatus.Node::peerId)
        .containsExactlyInAnyOrder(
            hub.id().toString(), edge.id().toString(), during.id().toString());
  }

  @Test
  void
      givenAPeerThatOnlyAnotherNodeKnows_whenItIsForgotten_thenItStaysNamedAndTheOrderIsComplete() {
    SimulatedNode far = node("far", false);
    push(edge, far);
    String order = erase(hub, replicated("Ann"));
    run(10);
    assertThat(state(hub, order, far)).isEqualTo(State.UNSUPPORTED);

    hub.erasures().forget(far.id().toString());

    assertThat(state(hub, order, far)).isEqualTo(State.FORGOTTEN);
    assertThat(hub.erasures().status(order).isComplete()).isTrue();
  }
}
