package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.BlockMerger;
import io.defradb.db.CommitAdmission;
import io.defradb.db.DocumentSummary;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.MergeOutcome;
import io.defradb.db.OfferedCommit;
import io.defradb.db.OfferedCommits;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.db.retention.summary.CounterSum;
import io.defradb.db.retention.summary.SummaryReader;
import io.defradb.db.retention.summary.SummaryRequest;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes agree again after their keeper has lost commits that they have cut. */
@Tag("slow")
class RestoredKeeperTest extends RetentionNodes {
  private final DocId docId = create(edge, "meter");

  private SimulatedDisk.Copy backUp() {
    run(5);
    return hub.disk().copy();
  }

  private void restoreHub(SimulatedDisk.Copy copy, SimulatedNode... reconnecting) {
    hub.kill();
    hub.disk().restore(copy);
    hub.start();
    run(1);
    List.of(reconnecting).forEach(node -> await(node.host().connect(hub.addresses())));
  }

  private void cut(SimulatedNode node) {
    node.retention().set(READING, keepHistory(3));
    run(15);
    assertThat(records(node, READING, records -> records.get(Figure.CUT_COMMITS)).longValue())
        .isPositive();
  }

  private void write(SimulatedNode node, String json) {
    node.replica().update(READING, docId, json);
  }

  private void assertAgreed(long total, SimulatedNode... nodes) {
    run(100);
    for (SimulatedNode node : nodes) {
      assertThat(total(node)).as(node.name()).isEqualTo(total);
      assertThat(readings(node)).as(node.name()).isEqualTo(readings(hub));
      assertThat(node.isCaughtUp()).as("%s", node.replication().status()).isTrue();
      assertThat(node.replication().account().entries()).isEmpty();
      assertThat(node.pendingCommits()).isEmpty();
      node.assertIntact();
    }
  }

  @Test
  void givenCutCommitsThatNoNodeHas_thenTheKeeperGetsTheStateAndEachLaterCommit() {
    increment(edge, docId, 5);
    SimulatedDisk.Copy copy = backUp();
    write(edge, "{\"note\":\"old\",\"load\":0.1}");
    write(edge, "{\"note\":\"kept\",\"load\":1e15}");
    increment(edge, docId, 40);
    cut(edge);
    hub.kill();
    increment(edge, docId, 20);
    hub.disk().restore(copy);
    hub.start();

    assertAgreed(65, hub, edge);
    assertThat(hub.replica().heads()).isEqualTo(edge.replica().heads());
    assertThat(events(hub))
        .extracting(LogEntry::height)
        .containsAll(LongStream.rangeClosed(48, 68).boxed().toList());
    assertThat(events(hub)).allMatch(entry -> entry.conflicts().isEmpty());
  }

  @ParameterizedTest
  @CsvSource({"false, false, new", "true, false, new", "false, true, lost 9"})
  void givenAWriteOfTheRestoredKeeper_whenItsLostWritesReturnInASummary_thenItWinsOrHasANote(
      boolean isEqual, boolean isRestarted, String shown) {
    push(hub, edge);
    SimulatedDisk.Copy copy = backUp();
    write(hub, isEqual ? "{\"note\":\"new\"}" : "{\"note\":\"lost\"}");
    for (int i = 0; i < 10; i++) {
      write(hub, "{\"note\":\"lost %d\"}".formatted(i));
    }
    cut(edge);
    edge.kill();
    restoreHub(copy);
    write(hub, "{\"note\":\"new\"}");
    run(40);
    if (isRestarted) {
      hub.stop();
      hub.start();
    }

    edge.start();

    assertAgreed(0, hub, edge);
    assertThat(readings(hub)).extracting(it -> it.get("note").asText()).containsExactly(shown);
    assertThat(hub.replication().warnings()).hasSize(isRestarted ? 1 : 0);
  }

  @Test
  void givenAWriteInTheKeepersBackup_whenLaterOnesReturnInASummary_thenItIsNotRepeated() {
    push(hub, edge);
    run(5);
    write(hub, "{\"note\":\"old\"}");
    SimulatedDisk.Copy copy = backUp();
    for (int i = 0; i < 10; i++) {
      write(hub, "{\"note\":\"lost %d\"}".formatted(i));
    }
    cut(edge);

    restoreHub(copy, edge);

    assertAgreed(0, hub, edge);
    assertThat(readings(hub)).extracting(it -> it.get("note").asText()).containsExactly("lost 9");
    assertThat(hub.replication().warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void givenAKeptCommitThatSharesAFieldBlockWithACutOne_thenTheKeeperGetsTheState(int later) {
    SimulatedNode other = node("other", true);
    push(hub, other);
    increment(edge, docId, 5);
    SimulatedDisk.Copy copy = backUp();
    other.kill();
    write(edge, "{\"note\":\"alike\"}");
    write(edge, "{\"note\":\"newer\"}");
    increment(edge, docId, 20);
    cut(edge);
    other.start();
    write(other, "{\"note\":\"alike\",\"load\":1}");
    push(other, edge);
    run(60);
    other.kill();
    increment(edge, docId, later);
    run(15);

    restoreHub(copy, edge);

    run(200);
    assertThat(total(hub)).isEqualTo(25 + later);
    assertThat(readings(hub)).isEqualTo(readings(edge));
    assertThat(hub.replica().heads()).isEqualTo(edge.replica().heads());
    hub.assertIntact();
  }

  @Test
  void givenASummary_thenTheEdgeGoesOnCuttingWithoutFingerprints() {
    SimulatedDisk.Copy copy = backUp();
    increment(edge, docId, 40);
    cut(edge);
    restoreHub(copy, edge);
    assertAgreed(40, hub, edge);
    long before = bytes(edge);

    increment(edge, docId, 300);

    assertAgreed(340, hub, edge);
    assertThat(bytes(edge)).isLessThan(before + 500);
  }

  @Test
  void givenIncrementsOfTheKeeperBeforeAndAfterItsRestore_thenEachCountsOnce() {
    push(hub, edge);
    run(2);
    increment(hub, docId, 4);
    SimulatedDisk.Copy copy = backUp();
    increment(hub, docId, 7);
    run(2);
    increment(edge, docId, 30);
    cut(edge);
    edge.kill();
    restoreHub(copy);
    increment(hub, docId, 2);
    write(hub, "{\"note\":\"after the restore\"}");
    edge.start();

    assertAgreed(43, hub, edge);
    increment(hub, docId, 1);
    assertAgreed(44, hub, edge);
    assertThat(hub.replica().heads()).isEqualTo(edge.replica().heads());
  }

  @Test
  void givenAnEmptyKeeper_thenItGetsADeletedDocumentWithItsLastValues() {
    SimulatedDisk.Copy empty = hub.disk().copy();
    for (int i = 0; i < 20; i++) {
      write(edge, "{\"note\":\"" + i + "\",\"total\":2}");
    }
    edge.replica().delete(READING, docId);
    cut(edge);
    restoreHub(empty, edge);

    assertAgreed(40, hub, edge);
    assertThat(events(hub))
        .extracting(LogEntry::op)
        .startsWith(LogEntry.Op.CREATE)
        .endsWith(LogEntry.Op.DELETE);
  }

  @Test
  void givenTwoWritersThatBothCut_thenTheKeeperAddsTheirIncrementsAndLogsEachLaterOne() {
    SimulatedNode other = node("other", true);
    push(other, hub);
    create(other, "meter");
    SimulatedDisk.Copy copy = backUp();
    increment(edge, docId, 100);
    increment(other, docId, 20);
    cut(edge);
    cut(other);
    restoreHub(copy, edge, other);
    run(100);
    int logged = events(hub).size();

    increment(other, docId, 5);
    run(10);

    assertThat(total(hub)).isEqualTo(125);
    assertThat(events(hub)).hasSize(logged + 5);
    assertThat(List.of(edge, other)).allMatch(SimulatedNode::isCaughtUp);
  }

  @Test
  void givenFollowersThatAreAheadOrBehindOrNew_thenAllAgree() {
    SimulatedNode ahead = node("ahead", true);
    SimulatedNode behind = node("behind", true);
    push(hub, ahead);
    push(hub, behind);
    SimulatedDisk.Copy copy = backUp();
    increment(edge, docId, 15);
    cut(behind);
    behind.kill();
    increment(edge, docId, 30);
    cut(edge);
    ahead.kill();
    restoreHub(copy, edge);
    increment(edge, docId, 1);
    run(100);
    ahead.start();
    behind.start();
    SimulatedNode added = node("added", true);
    push(hub, added);

    assertAgreed(46, hub, edge, ahead, behind, added);
  }

  private void writeNotes(SimulatedNode node, int count) {
    for (int i = 0; i < count; i++) {
      write(node, "{\"note\":\"" + node.name() + i + "\"}");
    }
  }

  @Test
  void givenASummaryWithAnEarlierHeadOfAWriter_thenItsLaterCommitStaysAHead() {
    SimulatedNode other = node("other", true, SimulatedNode.Proof.SIGNED);
    create(other, "meter");
    writeNotes(other, 20);
    writeNotes(edge, 8);
    push(other, hub);
    push(hub, other);
    cut(other);
    hub.kill();
    write(edge, "{\"note\":\"late\"}");
    Set<Cid> late = edge.replica().tips().keySet();

    await(edge.host().connect(other.addresses()));
    sync(READING, docId);

    assertThat(readings(edge)).isEqualTo(readings(other));
    assertThat(edge.replica().tips().keySet()).containsAll(late);
  }

  @Test
  void givenASummaryThatClaimsASuccessorOfItsOwnHead_thenThatHeadRemains() {
    run(5);
    hub.kill();
    writeNotes(edge, 3);
    Cid edgeHead = edge.replica().tips().keySet().iterator().next();
    edge.kill();
    hub.start();
    increment(hub, docId, 1);
    Cid increment = hub.replica().tips().keySet().iterator().next();
    write(hub, "{\"note\":\"lost a merge\"}");
    Cid loser = hub.replica().tips().keySet().iterator().next();
    edge.start();
    Map<Cid, Bytes> blocks = new HashMap<>(edge.replica().below(edgeHead));
    blocks.put(edgeHead, edge.replica().raw(edgeHead));
    List<Cid> heads = List.of(edgeHead, increment);
    var summary = new DocumentSummary(true, heads, Map.of(), heads, List.of(), Map.of(loser, 3L));

    mergeAtHub(READING, docId, summary, blocks, new ArrayList<>());

    assertThat(hub.replica().tips().keySet()).containsExactlyInAnyOrderElementsOf(heads);
  }

  @Test
  void givenASummaryWhoseHeadIsACutParent_thenItBecomesNoHeadAgain() {
    SimulatedDisk.Copy copy = backUp();
    SimulatedNode other = node("other", true, SimulatedNode.Proof.SIGNED);
    create(other, "meter");
    writeNotes(other, 8);
    push(other, edge);
    run(5);
    other.kill();
    writeNotes(edge, 3);
    cut(edge);
    restoreHub(copy, edge);
    run(60);
    Set<Cid> heads = edge.replica().tips().keySet();

    other.start();
    await(edge.host().connect(other.addresses()));
    sync(READING, docId);

    assertThat(edge.replica().tips().keySet()).isEqualTo(heads);
  }

  @Test
  void givenAMergedSummaryOfAConcurrentBranch_whenItIsPassedOn_thenEachIncrementCountsOnce() {
    SimulatedDisk.Copy copy = backUp();
    increment(edge, docId, 1);
    writeNotes(edge, 12);
    cut(edge);
    edge.retention().set(READING, null);
    restoreHub(copy, edge);
    run(60);
    SimulatedNode other = node("other", true);
    create(other, "meter");
    increment(other, docId, 1);
    push(other, edge);
    run(30);
    edge.kill();
    increment(other, docId, 3);
    edge.start();
    run(100);

    SimulatedNode added = node("added", true);
    await(added.host().connect(edge.addresses()));
    await(added.replication().sync(READING, List.of(docId.text()), null));

    assertAgreed(5, hub, edge, added);
  }

  @Test
  void givenAnEncryptedCounter_thenItsSumIsExactAndNotReadableOnTheWire() {
    DocId secret =
        edge.replica()
            .create(
                READING, "{\"name\":\"secret\",\"total\":1}", new EncryptionChoice(true, Set.of()));
    SimulatedDisk.Copy copy = backUp();
    increment(edge, secret, 20);
    cut(edge);
    restoreHub(copy, edge);

    assertAgreed(21, hub, edge);
    try (Transaction transaction = edge.replica().database().begin(true)) {
      var request = new SummaryRequest(secret, false, 0, List.of());
      DocumentSummary summary =
          new SummaryReader(transaction, transaction.catalog().requireByName(READING), request)
              .read(List.of(), Long.MAX_VALUE);
      assertThatThrownBy(
              () -> CounterSum.decode(summary.fields().get("total").sum()).parts().size())
          .isInstanceOf(RuntimeException.class);
    }
  }

  @Test
  void givenADocumentThatIsEvictedAfterItsSummary_thenItReturns() {
    SimulatedDisk.Copy copy = backUp();
    increment(edge, docId, 40);
    cut(edge);
    restoreHub(copy, edge);
    assertAgreed(40, hub, edge);
    edge.retention().set(READING, evictAfter(1, hub));
    run(10);
    assertThat(readings(edge)).isEmpty();

    sync(READING, docId);

    assertThat(events(edge)).isEmpty();
    assertAgreed(40, hub, edge);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void givenRandomWritesCutsAndRestores_thenEveryIncrementThatANodeHadCountsOnce(long seed) {
    var random = new Random(seed);
    List<SimulatedNode> edges = List.of(edge, node("second", true), node("third", true));
    for (SimulatedNode node : edges) {
      push(node, hub);
      push(hub, node);
      if (random.nextInt(4) > 0) {
        node.retention().set(READING, keepHistory(1 + random.nextInt(4)));
      }
    }
    List<SimulatedDisk.Copy> copies = new ArrayList<>(List.of(backUp()));
    long total = 0;
    for (int step = 0; step < 25; step++) {
      SimulatedNode node = edges.get(random.nextInt(edges.size()));
      int action = random.nextInt(10);
      if (!node.isRunning()) {
        node.start();
      } else if (action < 5) {
        total += writeRandomly(node, random);
      } else if (action == 5) {
        long before = total(node);
        long added = writeRandomly(hub, random);
        for (int i = 0; i < 100 && !hasHeads(node, hub); i++) {
          run(10); // so that a restore of the hub does not lose them
        }
        assertThat(total(node)).isGreaterThanOrEqualTo(before + added);
        total += added;
      } else if (action == 6) {
        copies.add(hub.disk().copy());
      } else if (action == 7) {
        node.kill();
      } else {
        restoreHub(copies.get(random.nextInt(copies.size())));
      }
      run(random.nextInt(12));
    }
    edges.stream().filter(node -> !node.isRunning()).forEach(SimulatedNode::start);
    restart(hub);
    run(200);

    assertAgreed(total, hub, edges.get(0), edges.get(1), edges.get(2));
  }

  private static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("restore.seeds", 2));
  }

  private int writeRandomly(SimulatedNode node, Random random) {
    int added = 0;
    for (int i = random.nextInt(15); i >= 0; i--) {
      switch (random.nextInt(8)) {
        case 0, 1 -> write(node, "{\"note\":\"" + random.nextInt(5) + "\"}");
        case 2 -> write(node, "{\"load\":" + random.nextDouble() + "}");
        default -> {
          increment(node, docId, 1);
          added++;
        }
      }
    }
    return added;
  }

  private boolean hasHeads(SimulatedNode node, SimulatedNode other) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      BlockMerger merger = transaction.merger();
      merger.select(node.replica().collectionId(READING), docId);
      return other.replica().tips().keySet().stream().allMatch(merger::isApplied);
    }
  }

  private static RetentionPolicy evictWith(SimulatedNode... keepers) {
    List<String> ids = Stream.of(keepers).map(keeper -> keeper.id().toString()).toList();
    return new RetentionPolicy(Duration.ofSeconds(1), "", 0, 0, null, ids, 0, "", Set.of());
  }

  private List<String> reasons() {
    return edge.replication().account().entries().stream()
        .map(it -> it.reason() + " " + it.count())
        .toList();
  }

  @Test
  void givenASecondKeeper_thenEvictedDocumentsAreLostOnlyWhileNeitherHasThem() {
    SimulatedDisk.Copy empty = hub.disk().copy();
    SimulatedNode second = node("second", true);
    push(edge, second);
    edge.retention().set(READING, evictWith(hub, second));
    run(10);
    second.kill();

    restoreHub(empty, edge);
    run(60);
    assertThat(reasons()).containsExactly("keeper_unreachable 1");
    edge.retention().set(READING, evictWith(hub));
    run(60);
    assertThat(reasons()).containsExactly("keeper_lost 1");
    second.start();
    run(400);

    assertThat(reasons()).isEmpty();
    sync(READING, docId);
    assertThat(readings(edge)).hasSize(1);
  }

  @Test
  void givenALostState_whenTheKeeperChangesTheOlderOne_thenThatReturnsAndTheLossStaysReported() {
    push(hub, edge);
    SimulatedDisk.Copy copy = backUp();
    increment(edge, docId, 5);
    edge.retention().set(READING, evictWith(hub));
    run(10);
    edge.retention().set(READING, null);
    restoreHub(copy, edge);

    increment(hub, docId, 1);
    run(100);

    assertThat(readings(edge)).isEqualTo(readings(hub));
    assertThat(reasons()).containsExactly("keeper_lost 1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAWriterThatContinuesFromAnOlderState_whenItsLostIncrementsReturn_thenAllCount(
      boolean isTruncated) {
    SimulatedNode other = node("other", true);
    push(hub, other);
    push(hub, edge);
    SimulatedDisk.Copy copy = backUp();
    increment(edge, docId, 20);
    run(5);
    cut(other);
    other.kill();
    if (isTruncated) {
      edge.retention().truncate(READING, Principal.NODE, true);
    } else {
      edge.retention().set(READING, evictWith(hub));
      run(10);
      edge.retention().set(READING, null);
    }
    restoreHub(copy, edge);
    write(hub, "{\"note\":\"brings the older state\"}");
    run(100);
    increment(edge, docId, 5);
    run(5);

    other.start();
    push(other, hub);
    run(100);

    assertThat(total(hub)).isEqualTo(25);
  }

  @Test
  void givenACutWithoutSumsAndConcurrentIncrements_thenTheAccountNamesTheCounter() {
    SimulatedDisk.Copy copy = backUp();
    increment(edge, docId, 30);
    cut(edge);
    try (Transaction transaction = edge.replica().database().begin(false)) {
      DocumentMarkers markers =
          transaction.markers().of(edge.replica().collectionId(READING), docId);
      HistoryCut cut = markers.cut();
      markers.put(
          new HistoryCut(
              cut.firstSeq(),
              cut.horizon(),
              cut.frontier(),
              cut.frontierSeq(),
              cut.isDelivered(),
              cut.first(),
              Map.of(),
              false,
              Map.of()));
      transaction.commit();
    }
    edge.kill();
    restoreHub(copy);
    increment(hub, docId, 1);
    edge.start();
    run(100);

    assertThat(total(hub)).isEqualTo(30);
    assertThat(hub.replication().account().entries())
        .containsExactly(AccountEntry.of(Reason.COUNTER_INEXACT, READING, 1, List.of(docId)));
  }

  /** Starts a Go node that has the document, and sends its increments to the edge. */
  private SimulatedNode startGoWriter() {
    SimulatedNode writer = node("go", false);
    writer.removeRuns();
    restart(writer);
    create(writer, "meter");
    push(writer, edge);
    increment(writer, docId, 5);
    return writer;
  }

  @Test
  void givenCutIncrementsOfAGoNode_whenTheKeeperIsRestored_thenTheyReturnWithoutAWarning() {
    SimulatedNode writer = startGoWriter();
    SimulatedDisk.Copy copy = backUp();
    increment(writer, docId, 30);
    run(5);
    cut(edge);

    restoreHub(copy, edge);

    assertAgreed(35, hub, edge);
  }

  @Test
  void givenCutIncrementsOfAGoNode_whenItIsRestoredWithTheKeeper_thenTheAccountNamesTheCounter() {
    SimulatedNode writer = startGoWriter();
    SimulatedDisk.Copy copy = backUp();
    SimulatedDisk.Copy writerCopy = writer.disk().copy();
    increment(writer, docId, 30);
    run(5);
    cut(edge);
    edge.kill();
    writer.kill();
    writer.disk().restore(writerCopy);
    restoreHub(copy);
    writer.start();
    push(writer, hub);
    increment(writer, docId, 2);
    run(30);
    writer.kill();
    assertThat(total(hub)).isEqualTo(7);

    edge.start();
    run(100);

    assertThat(total(hub)).isEqualTo(35).isEqualTo(total(edge));
    assertThat(Stream.of(hub, edge).flatMap(it -> it.replication().account().entries().stream()))
        .containsExactly(AccountEntry.of(Reason.COUNTER_INEXACT, READING, 1, List.of(docId)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenASummaryWithAFieldHeadThatNoCommitHasWritten_thenItIsJudgedAsAFurtherWrite(
      boolean isForged) {
    run(5);
    write(edge, "{\"name\":\"renamed\"}");
    Cid head = edge.replica().tips().keySet().iterator().next();
    Map<Cid, Bytes> blocks = new HashMap<>(edge.replica().below(head));
    blocks.put(head, edge.replica().raw(head));
    String version = BlockCodec.decode(blocks.get(head).unsafeArray()).delta().schemaVersionId();
    var note = new Delta.Lww(docId, "note", 1L << 40, version, Bytes.hex("6161"));
    byte[] forged = BlockCodec.encode(new Block(note, List.of(), List.of(), null, null));
    blocks.put(BlockCodec.cid(forged), Bytes.wrap(forged));
    var field = new DocumentSummary.Field(List.of(BlockCodec.cid(forged)), Bytes.EMPTY);
    var summary =
        new DocumentSummary(
            true,
            List.of(head),
            isForged ? Map.of("note", field) : Map.of(),
            List.of(head),
            List.of(),
            Map.of());
    List<OfferedCommit> judged = new ArrayList<>();

    mergeAtHub(READING, docId, summary, blocks, judged);

    assertThat(judged).hasSize(isForged ? 2 : 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenASenderWithoutRights_whenItsSummaryLacksAFieldBlock_thenItIsRejected(
      boolean lacksBlock) {
    String type = ProtectedNotes.COLLECTION;
    DocId note =
        edge.replica()
            .create(ProtectedNotes.OWNER, type, "{\"text\":\"a\"}", EncryptionChoice.NONE);
    run(5);
    edge.replica().update(ProtectedNotes.OWNER, type, note, "{\"text\":\"b\"}");
    Cid head =
        edge.replica()
            .database()
            .read(it -> it.commits().compositeHeads(note))
            .orElseThrow()
            .get(0);
    Map<Cid, Bytes> blocks = new HashMap<>(edge.replica().below(head));
    blocks.put(head, edge.replica().raw(head));
    if (lacksBlock) {
      blocks.remove(BlockCodec.decode(blocks.get(head).unsafeArray()).links().get(0).cid());
    }
    var summary =
        new DocumentSummary(true, List.of(head), Map.of(), List.of(head), List.of(), Map.of());

    assertThat(mergeAtHub(type, note, summary, blocks, new ArrayList<>()))
        .isInstanceOf(lacksBlock ? MergeOutcome.Refused.class : MergeOutcome.Applied.class);
  }

  /** Merges a summary for whose commits the authors have the rights, and the sender has none. */
  private MergeOutcome mergeAtHub(
      String type,
      DocId document,
      DocumentSummary summary,
      Map<Cid, Bytes> blocks,
      List<OfferedCommit> judged) {
    var admission =
        new CommitAdmission() {
          @Override
          public boolean isAuthorized(OfferedCommit commit) {
            return !commit.block().links().isEmpty(); // the sender's own claim has no links
          }

          @Override
          public boolean isOwn(OfferedCommit commit) {
            return false;
          }

          @Override
          public void requireStorable(OfferedCommits commits) {}

          @Override
          public void requireApplicable(OfferedCommits commits) {
            judged.addAll(commits.list());
          }
        };

    try (Transaction transaction =
        hub.replica().database().begin(new Origin.Remote(edge.id().toString()))) {
      CollectionVersion collection = transaction.catalog().requireByName(type);
      MergeOutcome outcome =
          transaction
              .merger()
              .mergeSummary(collection, document, summary, blocks, admission, () -> {});
      if (outcome instanceof MergeOutcome.Applied) {
        transaction.commit();
      }
      return outcome;
    }
  }
}
