package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.merge.DeferredChanges;
import io.defradb.db.merge.PolicyMerges;
import io.defradb.document.DocId;
import io.defradb.ipld.CborWriter;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.problem.ProblemCodec;
import io.defradb.replication.protocol.headexchange.UnappliedDocuments;
import io.defradb.replication.protocol.rpc.RpcClient;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SimulatedNode.Proof;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The status of a replicator is clean only if its peer shows the data. */
@Tag("slow")
class ReplicationProblemsTest {
  private static final String SDL =
      "type Reading { n: Int stock: Int @crdt(type: pncounter) }" + ProtectedNotes.SDL;

  private final MemoryNetwork network = new MemoryNetwork(new Random(1));
  private final SimulatedNode edge = node("edge", 1);
  private final SimulatedNode hub = node("hub", 2);

  private SimulatedNode node(String name, long seed) {
    var node =
        new SimulatedNode(
            network, name, SDL, ProtectedNotes.PROTECTION, List.of(), false, Proof.SIGNED, seed);
    node.start();
    return node;
  }

  private void run(long seconds) {
    network.schedule().runFor(Duration.ofSeconds(seconds));
  }

  private void replicate() {
    edge.replication().setReplicator(hub.asTarget(false));
    run(5);
  }

  private PeerStatus status() {
    return edge.replication().status().get(0);
  }

  private static DocId create(SimulatedNode node, String json) {
    return node.replica().create("Reading", json, EncryptionChoice.NONE);
  }

  private static void extend(SimulatedNode node, String field) {
    node.replica().addSchema("extend type Reading { " + field + " }");
    new DeferredChanges(node.replica().database()).apply();
  }

  private String digest(SimulatedNode node) {
    var digests = node.replication().digest(List.of("Reading")).toCompletableFuture();
    run(1);
    return digests.join().get(0).digest();
  }

  private List<DocumentDifference> compare(SimulatedNode here, SimulatedNode there) {
    var differences =
        here.replication()
            .compare(there.asTarget(false).peer(), List.of("Reading"), 10)
            .toCompletableFuture();
    run(2);
    return differences.join();
  }

  private void assertProblem(Notice cause, DocId docId, String field) {
    assertThat(status().problems())
        .extracting(Problem::cause, Problem::collection, Problem::docId, Problem::field)
        .contains(tuple(cause, "Reading", docId.text(), field));
    assertThat(status().lastFailure()).isNotNull();
    assertThat(status().lag() > 0).isEqualTo(!cause.isHarmless());
  }

  private void assertClean() {
    assertThat(status().problems()).isEmpty();
    assertThat(status().lastFailure()).isNull();
    assertThat(status().lag()).isZero();
    assertThat(hub.replica().state()).isEqualTo(edge.replica().state());
    assertThat(digest(hub)).isEqualTo(digest(edge));
    assertThat(compare(edge, hub)).isEmpty();
  }

  @Test
  void givenAMissingKey_whenBothNodesRestartAndItArrives_thenTheStatusNamesItUntilThen() {
    edge.kill();
    edge.setKeyExchange(false);
    edge.start();
    DocId docId =
        edge.replica().create("Reading", "{\"n\":1}", new EncryptionChoice(false, Set.of("n")));
    replicate();
    assertProblem(Notice.MISSING_KEY, docId, "n");
    assertThat(compare(edge, hub))
        .singleElement()
        .extracting(DocumentDifference::error)
        .asString()
        .contains("encryption key");

    hub.kill();
    edge.kill();
    edge.start();
    assertProblem(Notice.MISSING_KEY, docId, "n");
    hub.start();
    run(60);
    assertProblem(Notice.MISSING_KEY, docId, "n");
    assertThat(hub.countProblems(Notice.MISSING_KEY)).isPositive();

    edge.kill();
    edge.setKeyExchange(true);
    edge.start();
    run(60);
    assertClean();
  }

  @Test
  void givenNoRoomToWaitForAKey_whenACommitIsPushed_thenItIsRepeatedUntilItsKeyIsServed() {
    edge.kill();
    edge.setKeyExchange(false);
    edge.start();
    PolicyMerges.fillKeyWait(
        hub.replica().database(), hub.replica().collectionId("Reading"), edge.id().toString());
    DocId docId =
        edge.replica().create("Reading", "{\"n\":1}", new EncryptionChoice(true, Set.of()));
    create(edge, "{\"n\":2}");
    replicate();
    run(60);
    assertProblem(Notice.KEY_WAIT_FULL, docId, "");
    assertThat(hub.countProblems(Notice.KEY_WAIT_FULL)).isPositive();
    assertThat(hub.pendingCommits()).hasSize(1);
    assertThat(hub.replica().state().get("Reading")).as("plain commits pass").hasSize(1);

    edge.kill();
    edge.setKeyExchange(true);
    edge.start();
    run(60);
    assertClean();
  }

  @Test
  void givenManyDocumentsWithAFieldThatThePeerLacks_whenItIsAdded_thenTheStatusBecomesClean() {
    extend(edge, "site: String");
    DocId first = create(edge, "{\"site\":\"first\"}");
    replicate();
    for (int i = 0; i < 40; i++) {
      create(edge, "{\"site\":\"s" + i + "\"}");
    }
    create(edge, "{\"n\":1,\"site\":null}");
    run(3);
    assertThat(status().owedDocuments()).isEqualTo(41);
    assertThat(status().problems()).hasSize(10);
    assertProblem(Notice.MISSING_FIELD, first, "site");

    extend(hub, "site: String");
    run(25);
    assertClean();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Float | Int | 21.5",
        "String | Int | \"a\"",
        "Float | Float32 | 0.123456789012",
        "Int | Float | 9007199254740993",
        "[Int] | [Int!] | [1,null]"
      })
  void givenAFieldOfAnotherKind_whenAValueDoesNotFit_thenStatusDigestAndComparisonShowIt(
      String here, String there, String value) {
    DocId updated = create(edge, "{\"n\":1}");
    replicate();
    extend(edge, "x: " + here);
    extend(hub, "x: " + there);
    edge.replica().update("Reading", updated, "{\"x\":" + value + "}");
    DocId created = create(edge, "{\"x\":" + value + "}");
    run(5);

    assertProblem(Notice.FIELD_KIND, updated, "x");
    assertProblem(Notice.FIELD_KIND, created, "x");
    assertThat(hub.countProblems(Notice.FIELD_KIND)).isEqualTo(2);
    assertThat(digest(hub)).isNotEqualTo(digest(edge));
    assertThat(compare(edge, hub)).hasSize(2).allMatch(next -> next.error().contains("Field: x"));
    assertThat(compare(hub, edge)).hasSize(2).allMatch(next -> next.error().contains("Field: x"));

    edge.replica().update("Reading", updated, "{\"x\":null}");
    edge.replica().update("Reading", created, "{\"x\":null}");
    run(25);
    assertClean();
  }

  @ParameterizedTest
  @CsvSource({
    "Float, Int, FIELD_KIND",
    "Float @crdt(type: pncounter), Float, MERGE_TYPE",
    "Float @crdt(type: pncounter), Int @crdt(type: pncounter), FIELD_KIND"
  })
  void givenAValueThatArrivedFirst_whenThePeerAddsAnotherField_thenTheProblemStays(
      String here, String there, Notice cause) {
    extend(edge, "x: " + here);
    DocId docId = create(edge, "{\"x\":1.5}");
    replicate();
    extend(hub, "x: " + there);
    run(25);
    assertProblem(cause, docId, "x");
  }

  @Test
  void givenAnotherMergeType_whenTheFieldIsWritten_thenTheStatusNamesIt() {
    DocId docId = create(edge, "{\"n\":1}");
    extend(edge, "x: Int @crdt(type: pncounter)");
    extend(hub, "x: Int");
    edge.replica().update("Reading", docId, "{\"x\":1}");
    replicate();
    assertProblem(Notice.MERGE_TYPE, docId, "x");
    assertThat(hub.countProblems(Notice.MERGE_TYPE)).isOne();
  }

  @Test
  void givenAValueOfAThirdNodeThatThePeerLacks_thenThisNodesStatusIsClean() {
    DocId docId = create(edge, "{\"n\":1}");
    SimulatedNode third = node("third", 3);
    edge.replication().setReplicator(third.asTarget(false));
    run(2);
    edge.replication().deleteReplicator(third.asTarget(false));
    extend(third, "x: Int");
    third.replica().update("Reading", docId, "{\"x\":1}");
    third.replication().setReplicator(hub.asTarget(false));
    run(2);
    replicate();
    run(30);
    assertThat(third.replication().status().get(0).lag()).isOne();
    assertThat(status().lag()).isZero();
  }

  @Test
  void givenACollectionThatThePeerLacks_thenTheStatusHasItsName() {
    edge.replica().addSchema("type Alarm { n: Int }");
    edge.replica().create("Alarm", "{}", EncryptionChoice.NONE);
    replicate();
    assertThat(status().problems())
        .extracting(Problem::cause, Problem::collection)
        .containsExactly(tuple(Notice.MISSING_COLLECTION, "Alarm"));
    assertThat(status().lag()).isOne();

    hub.replica().addSchema("type Alarm { n: Int }");
    run(15);
    assertClean();
  }

  @Test
  void givenAnInactiveCollectionOnThePeer_thenTheStatusNamesItUntilItIsActive() {
    setActive(false);
    DocId docId = create(edge, "{\"n\":1}");
    replicate();
    assertProblem(Notice.INACTIVE_COLLECTION, docId, "");

    setActive(true);
    run(25);
    assertClean();
  }

  private void setActive(boolean isActive) {
    try (Transaction transaction = hub.replica().database().begin(false)) {
      CollectionVersion version =
          transaction.catalog().byVersionId(edge.replica().collectionId("Reading")).orElseThrow();
      transaction.catalog().put(List.of(version.withActive(isActive)));
      transaction.commit();
    }
  }

  @Test
  void givenAValueThatCameBySubscription_thenTheReceiverCountsItAndALaterReplicatorReportsIt() {
    replicate();
    extend(edge, "x: Int");
    SimulatedNode subscriber = node("subscriber", 3);
    subscriber.replication().collections().add(List.of("Reading"));
    subscriber.host().connect(edge.addresses());
    run(5);
    create(edge, "{\"x\":1}");
    run(5);
    assertThat(subscriber.countProblems(Notice.MISSING_FIELD)).isOne();

    edge.replication().deleteReplicator(hub.asTarget(false));
    edge.replication().setReplicator(subscriber.asTarget(false));
    run(5);
    assertThat(status().problems())
        .extracting(Problem::cause)
        .containsExactly(Notice.MISSING_FIELD);
  }

  @Test
  void givenAPeerRestoredToBeforeAField_whenItGetsTheCommitsByComparison_thenTheStatusNamesIt() {
    SimulatedDisk.Copy copy = hub.disk().copy();
    extend(edge, "x: Int");
    extend(hub, "x: Int");
    DocId docId = create(edge, "{\"x\":1}");
    replicate();
    assertClean();

    hub.kill();
    hub.disk().restore(copy);
    hub.start();
    hub.host().connect(edge.addresses());
    run(60);
    assertProblem(Notice.MISSING_FIELD, docId, "x");
  }

  @Test
  void givenAUniqueIndexOfThePeer_whenADocumentViolatesIt_thenBothNodesWarnWithoutTheValue() {
    edge.replica().addSchema("type Card { number: String n: Int }");
    hub.replica().addSchema("type Card { number: String @index(unique: true) n: Int }");
    hub.replica().create("Card", "{\"number\":\"secret\"}", EncryptionChoice.NONE);
    edge.replica().create("Card", "{\"number\":\"secret\",\"n\":1}", EncryptionChoice.NONE);
    replicate();
    assertThat(status().problems())
        .extracting(Problem::cause, Problem::field)
        .containsExactly(tuple(Notice.UNIQUE_INDEX, "number"));
    assertThat(status().lastFailure()).doesNotContain("secret");
    assertThat(hub.countProblems(Notice.UNIQUE_INDEX)).isOne();
    assertThat(hub.replica().state().get("Card")).hasSize(2);
  }

  @Test
  void givenAnEqualDocumentOnThePeer_thenAWarningStaysUntilTheReplicatorIsSetAgain() {
    create(hub, "{\"n\":1,\"stock\":20}");
    DocId docId = create(edge, "{\"n\":1,\"stock\":20}");
    replicate();
    assertProblem(Notice.EQUAL_DOCUMENT, docId, "");
    replicate();
    assertThat(status().problems()).isEmpty();
  }

  @Test
  void givenAnEqualDocumentThatThePeerHasDeleted_thenTheStatusWarns() {
    hub.replica().delete("Reading", create(hub, "{\"n\":1}"));
    DocId docId = create(edge, "{\"n\":1}");
    replicate();
    assertProblem(Notice.DELETED_AT_PEER, docId, "");
  }

  @Test
  void givenAWriteThatLosesAtThePeer_thenTheStatusWarnsUntilThisNodeShowsTheWinner() {
    DocId docId = create(edge, "{\"n\":1}");
    replicate();
    hub.replica().update("Reading", docId, "{\"n\":2}");
    hub.replica().update("Reading", docId, "{\"n\":3}");
    edge.replica().update("Reading", docId, "{\"n\":4}");
    run(5);
    assertProblem(Notice.LOST_WRITE, docId, "n");

    edge.replication().sync("Reading", List.of(docId.text()), Duration.ofSeconds(5));
    run(5);
    assertClean();
  }

  @Test
  void givenAProtectedDocumentWithAnUnappliedField_whenAStrangerAsks_thenItIsNotNamed() {

    DocId docId =
        hub.replica().create(new Principal(edge.did()), "Note", "{}", EncryptionChoice.NONE);

    hub.replication().setReplicator(edge.asTarget(true));
    run(5);
    edge.replica().addSchema("extend type Note { x: Int }");
    edge.replica().update(new Principal(edge.did()), "Note", docId, "{\"x\":1}");
    replicate();
    SimulatedNode stranger = node("stranger", 3);

    assertThat(unapplied(edge)).extracting(Problem::field).containsExactly("x");
    assertThat(unapplied(stranger)).isEmpty();
  }

  private List<Problem> unapplied(SimulatedNode caller) {
    caller.host().connect(hub.addresses());
    run(2);
    var request =
        new CborWriter(128).arrayHeader(2).text(hub.replica().collectionId("Note")).bool(false);
    var reply =
        new RpcClient(caller.host())
            .call(
                hub.id(),
                UnappliedDocuments.METHOD,
                Bytes.wrap(request.toBytes()),
                Duration.ofSeconds(5))
            .toCompletableFuture();
    run(5);
    return ProblemCodec.decode(reply.join());
  }
}
