package io.defradb.db.merge;

import static io.defradb.db.merge.PendingCommit.Reason.BLOCKS;
import static io.defradb.db.merge.PendingCommit.Reason.KEYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.crypto.KeyType;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.dag.SignatureBlock;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.audit.StoreAudit;
import io.defradb.db.log.Conflict;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogImage;
import io.defradb.db.log.Origin;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.identity.Identity;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MergeRulesTest {
  private static final String SDL =
      "type User { name: String age: Int @index(unique: true) sum: Float @crdt(type: pncounter) }";
  private static final Identity WRITER = Identity.generate(KeyType.ED25519, new Random(7));

  private final Replica a = new Replica(SDL, WriteRandom.of(new Random(1)), WRITER.privateKey());
  private final Replica b = new Replica(SDL, WriteRandom.of(new Random(2)), null);

  private static void sync(Replica from, Replica to) {
    from.tips().forEach((cid, collection) -> to.merge(collection, cid, from.below(cid)));
  }

  private static LogEntry last(Replica replica) {
    List<LogEntry> log = replica.log(0);
    return log.get(log.size() - 1);
  }

  private DocId createdOnBoth() {
    DocId docId = a.create("User", "{\"name\":\"a\",\"age\":1}", EncryptionChoice.NONE);
    sync(a, b);
    return docId;
  }

  @Test
  void givenASignedCommit_whenMerged_thenTheLogNamesPeerAndSigner() {
    createdOnBoth();
    LogEntry entry = last(b);
    assertThat(entry.op()).isEqualTo(LogEntry.Op.CREATE);
    assertThat(entry.origin()).isEqualTo(new Origin.Remote("peer"));
    assertThat(entry.signer()).isEqualTo(WRITER.did());
    assertThat(entry.fields()).containsExactly("age", "name");
    assertThat(b.image(entry.seq()).before()).isNull();
  }

  @Test
  void givenALostConflict_whenMerged_thenNothingChangesAndTheWinnerIsNamed() {
    DocId docId = createdOnBoth();
    a.update("User", docId, "{\"name\":\"aaa\"}");
    b.update("User", docId, "{\"name\":\"zzz\"}");
    Cid winner = last(b).cid();
    sync(a, b);
    LogEntry entry = last(b);
    assertThat(entry.winner()).isEqualTo(winner);
    assertThat(entry.op()).isEqualTo(LogEntry.Op.UPDATE);
    assertThat(entry.conflicts())
        .containsExactly(new Conflict("name", false, winner, Bytes.hex("63616161")));
    LogImage image = b.image(entry.seq());
    assertThat(image.before()).isEqualTo(image.after());
  }

  @Test
  void givenAWonConflict_whenMerged_thenTheOverwrittenCommitAndItsValueAreNamed() {
    DocId docId = createdOnBoth();
    a.update("User", docId, "{\"name\":\"zzz\",\"age\":5}");
    b.update("User", docId, "{\"name\":\"aaa\"}");
    Cid loser = last(b).cid();
    sync(a, b);
    assertThat(last(b).winner()).isNull();
    assertThat(last(b).conflicts())
        .containsExactly(new Conflict("name", true, loser, Bytes.hex("63616161")));
  }

  @Test
  void givenWritesOneAfterTheOther_whenMerged_thenNoConflictIsNoted() {
    DocId docId = createdOnBoth();
    a.update("User", docId, "{\"name\":\"x\"}");
    a.update("User", docId, "{\"name\":\"b\"}");
    sync(a, b);
    b.update("User", docId, "{\"name\":\"a\"}");
    sync(b, a);
    assertThat(a.log(0)).allSatisfy(entry -> assertThat(entry.conflicts()).isEmpty());
    assertThat(b.log(0)).allSatisfy(entry -> assertThat(entry.conflicts()).isEmpty());
  }

  @Test
  void givenADeletedDocument_whenALateUpdateComes_thenItStaysDeleted() {
    DocId docId = createdOnBoth();
    a.update("User", docId, "{\"name\":\"late\"}");
    a.update("User", docId, "{\"name\":\"later\"}");
    b.delete("User", docId);
    Cid deleted = last(b).cid();
    sync(a, b);
    LogEntry entry = last(b);
    assertThat(entry.op()).isEqualTo(LogEntry.Op.UPDATE);
    assertThat(entry.isDeleted()).isTrue();
    assertThat(entry.conflicts())
        .containsExactly(new Conflict("name", false, deleted, Bytes.hex("656c61746572")));
    assertThat(b.state().get("User").iterator().next().get("_deleted").asBoolean()).isTrue();
    sync(b, a);
    assertThat(a.state()).isEqualTo(b.state());
    assertThat(a.heads()).isEqualTo(b.heads());
    assertThat(last(a).op()).isEqualTo(LogEntry.Op.DELETE);
    StoreAudit.run(b.store(), b.database());
  }

  @Test
  void givenASecondGenesis_whenMerged_thenItIsAnUpdate() {
    a.create("User", "{\"name\":\"a\"}", EncryptionChoice.NONE);
    b.create("User", "{\"name\":\"a\",\"age\":null}", EncryptionChoice.NONE);
    sync(a, b);
    assertThat(last(b).op()).isEqualTo(LogEntry.Op.UPDATE);
    assertThat(last(b).height()).isEqualTo(1);
    StoreAudit.run(b.store(), b.database());
  }

  @Test
  void givenAnAppliedCommit_whenItComesAgain_thenTheLogStandsStill() {
    createdOnBoth();
    long before = last(b).seq();
    sync(a, b);
    assertThat(last(b).seq()).isEqualTo(before);
  }

  @Test
  void givenAForgedSignature_whenMerged_thenTheCommitIsRefusedAndNothingIsApplied() {
    a.create("User", "{\"name\":\"a\"}", EncryptionChoice.NONE);
    Cid tip = a.tips().keySet().iterator().next();
    Map<Cid, Bytes> blocks = a.below(tip);
    Block composite = BlockCodec.decode(blocks.get(tip).toArray());
    byte[] forged =
        new SignatureBlock(
                "EdDSA",
                Bytes.utf8(WRITER.privateKey().publicKey().text()),
                Bytes.wrap(new byte[64]))
            .encode();
    Cid signature = BlockCodec.cid(forged);
    byte[] changed =
        BlockCodec.encode(
            new Block(composite.delta(), composite.heads(), composite.links(), null, signature));
    blocks.put(signature, Bytes.wrap(forged));
    Cid bad = BlockCodec.cid(changed);
    blocks.put(bad, Bytes.wrap(changed));
    assertThatThrownBy(() -> b.merge("User", bad, blocks))
        .isInstanceOf(DefraException.class)
        .hasMessageContaining("signature verification failed");
    assertThat(b.state().get("User")).isEmpty();
  }

  /** With the greatest possible priority every later update of the field would lose. */
  @ParameterizedTest
  @CsvSource({"9223372036854775807, 2", "2, 9223372036854775807", "3, 2", "2, 1"})
  void givenAPriorityThatDoesNotFollowFromTheParents_whenMerged_thenTheCommitIsRefused(
      long priority, long fieldPriority) {
    DocId docId = createdOnBoth();
    Cid head = b.tips().keySet().iterator().next();
    Block before = BlockCodec.decode(b.raw(head).toArray());
    String version = before.delta().schemaVersionId();
    Cid nameHead =
        before.links().stream()
            .filter(link -> link.name().equals("name"))
            .findFirst()
            .orElseThrow()
            .cid();
    var value = new Delta.Lww(docId, "name", fieldPriority, version, Bytes.hex("6178"));
    byte[] field = BlockCodec.encode(new Block(value, List.of(nameHead), List.of(), null, null));
    byte[] commit =
        BlockCodec.encode(
            new Block(
                new Delta.Composite(docId, priority, version, Delta.Composite.ACTIVE),
                List.of(head),
                List.of(new DagLink("name", BlockCodec.cid(field))),
                null,
                null));
    Map<Cid, Bytes> blocks =
        Map.of(
            BlockCodec.cid(field), Bytes.wrap(field), BlockCodec.cid(commit), Bytes.wrap(commit));
    assertThatThrownBy(() -> b.merge("User", BlockCodec.cid(commit), blocks))
        .isInstanceOf(DefraException.class)
        .hasMessageContaining("the priority is not one above the highest parent's");
    assertThat(b.heads()).isEqualTo(a.heads());
  }

  /** A log entry with such a CID could not be read again. */
  @Test
  void givenAParentNamedByACidOfVersion0_whenMerged_thenTheCommitIsRefused() {
    DocId docId = createdOnBoth();
    Cid head = b.tips().keySet().iterator().next();
    String version = BlockCodec.decode(b.raw(head).toArray()).delta().schemaVersionId();
    byte[] commit =
        BlockCodec.encode(
            new Block(
                new Delta.Composite(docId, 2, version, Delta.Composite.ACTIVE),
                List.of(new Cid(Cid.VERSION_0, head.digest())),
                List.of(),
                null,
                null));
    Cid cid = BlockCodec.cid(commit);
    assertThatThrownBy(() -> b.merge("User", cid, Map.of(cid, Bytes.wrap(commit))))
        .isInstanceOf(DefraException.class)
        .hasMessageContaining("the CID of a block must have the codec dag-cbor");
    assertThat(last(b).cid()).isEqualTo(head);
  }

  @Test
  void givenTwoDocumentsWithOneUniqueValue_whenMerged_thenBothAreKept() {
    a.create("User", "{\"name\":\"a\",\"age\":5}", EncryptionChoice.NONE);
    b.create("User", "{\"name\":\"b\",\"age\":5}", EncryptionChoice.NONE);
    Cid tip = a.tips().keySet().iterator().next();
    var outcome = (MergeOutcome.Applied) b.merge("User", tip, a.below(tip));
    assertThat(outcome.violations()).hasSize(1);
    assertThat(b.state().get("User")).hasSize(2);
    StoreAudit.run(b.store(), b.database());
  }

  @Test
  void givenAnIndexBeingBuilt_whenANewDocumentIsMerged_thenTheIndexIsRefusedAndNotIncomplete() {
    a.create("User", "{\"name\":\"a\"}", EncryptionChoice.NONE);
    try (Transaction building = b.database().begin(false)) {
      var names =
          new IndexDescription(
              "names", 0, List.of(new IndexDescription.IndexedField("name", false)), false);
      building.catalog().createIndex(Replica.version(building, "User"), names);
      sync(a, b);
      assertThatThrownBy(building::commit)
          .isInstanceOf(DefraException.class)
          .hasMessageContaining("transaction conflict");
    }
    assertThat(b.state().get("User")).hasSize(1);
  }

  @Test
  void givenTwoMergesOfNewDocumentsAtATime_whenCommitted_thenNeitherIsInTheOthersWay() {
    a.create("User", "{\"name\":\"a\"}", EncryptionChoice.NONE);
    a.create("User", "{\"name\":\"b\"}", EncryptionChoice.NONE);
    List<Cid> tips = List.copyOf(a.tips().keySet());
    try (Transaction slow = b.database().begin(new Origin.Remote("peer"))) {
      CollectionVersion users = Replica.version(slow, "User");
      slow.merger().merge(users, tips.get(0), a.below(tips.get(0)), 10, AcceptedHistory.RECOVERED);
      b.merge("User", tips.get(1), a.below(tips.get(1)));
      slow.commit();
    }
    assertThat(b.state().get("User")).hasSize(2);
  }

  /** Otherwise each transaction would traverse the whole remaining history. */
  @Test
  void givenMoreCommitsThanATransactionTakes_whenMerged_thenTheOutcomeSaysWhereToContinue() {
    DocId docId = a.create("User", "{\"name\":\"a\"}", EncryptionChoice.NONE);
    for (int i = 0; i < 7; i++) {
      a.update("User", docId, "{\"name\":\"a" + i + "\"}");
    }
    List<Cid> commits =
        a.log(0).stream()
            .filter(entry -> entry.kind() == LogEntry.Kind.DOCUMENT)
            .map(LogEntry::cid)
            .toList();
    Cid tip = commits.get(7);
    try (Transaction transaction = b.database().begin(new Origin.Remote("peer"))) {
      CollectionVersion users = Replica.version(transaction, "User");
      assertThat(transaction.merger().merge(users, tip, a.below(tip), 3, AcceptedHistory.RECOVERED))
          .isEqualTo(new MergeOutcome.Applied(3, List.of(commits.get(5), tip), List.of()));
    }
  }

  @Test
  void givenABranchableCollectionOfManyTransactions_whenQueued_thenAllOfItIsApplied()
      throws Exception {
    String sdl = "type Event @branchable { n: Int }";
    var writer = new Replica(sdl, WriteRandom.of(new Random(3)), null);
    var reader = new Replica(sdl, WriteRandom.of(new Random(4)), null);
    DocId docId = writer.create("Event", "{\"n\":0}", EncryptionChoice.NONE);
    for (int i = 1; i < 700; i++) {
      writer.update("Event", docId, "{\"n\":" + i + "}");
    }
    Cid tip = last(writer).cid();
    var queue = PolicyMerges.queue(reader.database(), Runnable::run, InstantSource.system(), 10);
    var request =
        new MergeRequest(reader.collectionId("Event"), null, tip, "peer", writer.below(tip));
    assertThat(queue.submit(request).get(30, TimeUnit.SECONDS))
        .isEqualTo(new MergeOutcome.Applied(1400, List.of(), List.of()));
    assertThat(reader.heads()).isEqualTo(writer.heads());
    StoreAudit.run(reader.store(), reader.database());
  }

  /** Their sum depends on the order of addition, which must not be the order of arrival. */
  @Test
  void givenFloatIncrementsOnBothSides_whenExchanged_thenTheSumsAreEqualToTheLastBit() {
    DocId docId = createdOnBoth();
    for (String amount : List.of("0.1", "1e16", "0.3", "-1e16", "0.7")) {
      a.update("User", docId, "{\"sum\":" + amount + "}");
      b.update("User", docId, "{\"sum\":" + amount.replace("0.", "0.2") + "}");
    }
    sync(a, b);
    sync(b, a);
    assertThat(a.state()).isEqualTo(b.state());
    a.update("User", docId, "{\"sum\":0.9}");
    sync(a, b);
    assertThat(a.state()).isEqualTo(b.state());
  }

  /**
   * Lenses start from that version. Otherwise nodes with the same commits would show different
   * documents.
   */
  @Test
  void givenCommitsAtTwoVersions_whenExchanged_thenTheDocumentIsOfTheSameOnBothSides() {
    DocId docId = createdOnBoth();
    patch(a, true);
    patch(b, false);
    a.update("User", docId, "{\"name\":\"new\"}");
    b.update("User", docId, "{\"name\":\"old\"}");
    sync(a, b);
    sync(b, a);
    assertThat(a.heads()).isEqualTo(b.heads());
    assertThat(writtenAt(a, docId)).isEqualTo(writtenAt(b, docId));
  }

  private static void patch(Replica replica, boolean isActivated) {
    String patch =
        "[{\"op\":\"add\",\"path\":\"/User/Fields/-\",\"value\":{\"Name\":\"more\",\"Kind\":11}}]";
    try (Transaction transaction = replica.database().begin(false)) {
      new CollectionEditor().patchSchemas(transaction, patch, null, isActivated);
      transaction.commit();
    }
  }

  private static String writtenAt(Replica replica, DocId docId) {
    try (Transaction transaction = replica.database().begin(true)) {
      return transaction
          .documents(Principal.NODE)
          .get(Replica.version(transaction, "User"), docId, false)
          .orElseThrow()
          .schemaVersionId();
    }
  }

  @Test
  void givenMorePendingCommitsThanAreKept_whenTheOldestAreForgotten_thenTheYoungestStay()
      throws Exception {
    List<Cid> reported = new ArrayList<>();
    Instant[] now = {Instant.EPOCH};
    var queue = PolicyMerges.queue(b.database(), Runnable::run, () -> now[0], 10);
    for (int i = 0; i < 5; i++) {
      DocId docId = a.create("User", "{\"name\":\"a" + i + "\"}", EncryptionChoice.NONE);
      Cid tip =
          a.tips().keySet().stream()
              .filter(cid -> !reported.contains(cid))
              .findFirst()
              .orElseThrow();
      reported.add(tip);
      now[0] = now[0].plusSeconds(1);
      var request = new MergeRequest(collectionId(), docId, tip, "peer", Map.of(tip, a.raw(tip)));
      assertThat(queue.submit(request).get(5, TimeUnit.SECONDS))
          .isInstanceOf(MergeOutcome.MissingBlocks.class);
    }
    assertThat(queue.pending().expire(5)).isZero();
    assertThat(queue.pending().expire(2)).isEqualTo(3);
    assertThat(queue.pending().all())
        .extracting(PendingCommit::cid)
        .containsExactlyInAnyOrder(reported.get(3), reported.get(4));
    assertThat(reported.subList(0, 3)).allMatch(cid -> b.raw(cid) == null);
    assertThat(reported.subList(3, 5)).allMatch(cid -> b.raw(cid) != null);
  }

  @Test
  void givenPendingCommitsOfBothKinds_whenReadSomeAtATime_thenEachIsReadOnce() {
    var queue = PolicyMerges.queue(b.database(), Runnable::run, InstantSource.system(), 10);
    Map<PendingCommit.Reason, Set<Cid>> reported =
        Map.of(BLOCKS, new HashSet<>(), KEYS, new HashSet<>());
    for (int i = 0; i < 10; i++) {
      PendingCommit.Reason reason = i % 2 == 0 ? BLOCKS : KEYS;
      var encryption = new EncryptionChoice(reason == KEYS, Set.of());
      DocId docId = a.create("User", "{\"name\":\"a" + i + "\"}", encryption);
      Cid tip = last(a).cid();
      Map<Cid, Bytes> blocks = reason == KEYS ? a.below(tip) : Map.of(tip, a.raw(tip));
      queue.submit(new MergeRequest(collectionId(), docId, tip, "peer", blocks)).join();
      reported.get(reason).add(tip);
    }
    assertThat(queue.pending().count()).isEqualTo(10);
    reported.forEach((reason, cids) -> {
      List<PendingCommit> read = new ArrayList<>();
      List<PendingCommit> next = queue.pending().list(reason, null, 2);
      while (!next.isEmpty()) {
        read.addAll(next);
        next = queue.pending().list(reason, next.get(next.size() - 1), 2);
      }
      assertThat(read).extracting(PendingCommit::cid).containsExactlyInAnyOrderElementsOf(cids);
    });
  }

  /** A commit that waits for a key was acknowledged, so no peer would send it again. */
  @Test
  void givenACommitAboveOneThatWaitsForItsKey_whenForgotten_thenThatOneIsKept() throws Exception {
    var queue = PolicyMerges.queue(b.database(), Runnable::run, InstantSource.system(), 10);
    DocId docId = a.create("User", "{\"name\":\"secret\"}", new EncryptionChoice(true, Set.of()));
    Cid older = a.tips().keySet().iterator().next();
    Map<Cid, Bytes> whole = a.below(older);
    queue.submit(new MergeRequest(collectionId(), docId, older, "peer", whole)).join();
    a.update("User", docId, "{\"name\":\"other\"}");
    Cid newer = a.tips().keySet().iterator().next();
    Map<Cid, Bytes> part = Map.of(newer, a.raw(newer));
    queue.submit(new MergeRequest(collectionId(), docId, newer, "peer", part)).join();
    assertThat(queue.pending().expire(0)).isEqualTo(1);
    assertThat(queue.pending().all()).extracting(PendingCommit::cid).containsExactly(older);
    assertThat(b.raw(newer)).isNull();
    assertThat(whole.keySet()).allMatch(cid -> b.raw(cid) != null);
  }

  @Test
  void givenBlocksThatComeOneByOne_whenQueued_thenTheCommitIsKeptOverARestartUntilAllAreHere()
      throws Exception {
    DocId docId = a.create("User", "{\"name\":\"a\",\"age\":1}", EncryptionChoice.NONE);
    a.update("User", docId, "{\"name\":\"b\"}");
    a.update("User", docId, "{\"name\":\"c\"}");
    Cid tip = a.tips().keySet().iterator().next();
    String collectionId = collectionId();
    Map<Cid, Bytes> fetched = new HashMap<>(Map.of(tip, a.below(tip).get(tip)));
    Set<Cid> missing = Set.of(tip);
    int rounds = 0;
    while (!missing.isEmpty()) {
      assertThat(rounds++).isLessThan(20);
      b.restart();
      var queue = PolicyMerges.queue(b.database(), Runnable::run, InstantSource.system(), 10);
      MergeOutcome outcome =
          queue
              .submit(new MergeRequest(collectionId, docId, tip, "peer", fetched))
              .get(5, TimeUnit.SECONDS);
      fetched = new HashMap<>();
      missing = Set.of();
      if (outcome instanceof MergeOutcome.MissingBlocks waiting) {
        assertThat(queue.pending().all()).hasSize(1);
        assertThat(queue.pending().all().get(0).missing()).containsAll(waiting.blocks());
        missing = waiting.blocks();
        for (Cid cid : missing) {
          fetched.put(cid, a.raw(cid));
        }
      } else {
        assertThat(queue.pending().all()).isEmpty();
      }
    }
    assertThat(rounds).isGreaterThan(2);
    assertThat(b.state()).isEqualTo(a.state());
    StoreAudit.run(b.store(), b.database());
  }

  @Test
  void givenAnEncryptedDocument_whenTheKeyComesLater_thenItIsAppliedThen() {
    DocId docId = a.create("User", "{\"name\":\"secret\"}", new EncryptionChoice(true, Set.of()));
    Cid tip = a.tips().keySet().iterator().next();
    MergeOutcome outcome = b.merge("User", tip, a.below(tip));
    assertThat(outcome).isInstanceOf(MergeOutcome.MissingKeys.class);
    Cid key = ((MergeOutcome.MissingKeys) outcome).keys().iterator().next();
    assertThat(b.state().get("User")).isEmpty();
    try (Transaction transaction = a.database().begin(true)) {
      b.keepKey(transaction.merger().key(key));
    }
    b.merge("User", tip, a.below(tip));
    assertThat(b.state().get("User")).hasSize(1);
    b.update("User", docId, "{\"name\":\"other\"}");
    sync(b, a);
    assertThat(a.state()).isEqualTo(b.state());
  }

  @Test
  void givenOneEncryptedField_whenItsKeyIsMissing_thenTheWholeDocumentWaits() {
    var encryption = new EncryptionChoice(false, Set.of("name"));
    a.create("User", "{\"name\":\"secret\",\"age\":1}", encryption);
    Cid tip = a.tips().keySet().iterator().next();
    assertThat(b.merge("User", tip, a.below(tip))).isInstanceOf(MergeOutcome.MissingKeys.class);
    assertThat(b.state().get("User")).isEmpty();
  }

  @Test
  void givenManyCommitsOfFewDocuments_whenQueuedByManyThreads_thenEachIsAppliedOnce()
      throws Exception {
    List<MergeRequest> requests = new ArrayList<>();
    String collectionId = collectionId();
    for (int i = 0; i < 8; i++) {
      DocId docId = a.create("User", "{\"name\":\"d" + i + "\"}", EncryptionChoice.NONE);
      for (int k = 0; k < 10; k++) {
        a.update("User", docId, "{\"sum\":1}");
        Cid tip = last(a).cid();
        requests.add(new MergeRequest(collectionId, docId, tip, "peer", a.below(tip)));
      }
    }
    ExecutorService workers = Executors.newFixedThreadPool(4);
    try {
      var queue = PolicyMerges.queue(b.database(), workers, InstantSource.system(), 1000);
      List<CompletableFuture<MergeOutcome>> answers = requests.stream().map(queue::submit).toList();
      CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
          .get(Duration.ofSeconds(30).toMillis(), TimeUnit.MILLISECONDS);
    } finally {
      workers.shutdownNow();
    }
    assertThat(b.state()).isEqualTo(a.state());
    StoreAudit.run(b.store(), b.database());
  }

  private String collectionId() {
    try (Transaction transaction = b.database().begin(true)) {
      return Replica.version(transaction, "User").collectionId();
    }
  }
}
