package io.defradb.db.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.acp.Principal;
import io.defradb.crypto.KeyType;
import io.defradb.dag.BlockCodec;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.MergeOutcome;
import io.defradb.db.audit.StoreAudit;
import io.defradb.db.log.LogEntry;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.heap.PeerMemory;
import io.defradb.identity.Identity;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.storage.memory.MemoryStore;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Merges histories that are far larger than the memory for peers. */
@Tag("slow")
class BoundedMergeTest {
  private static final String SDL =
      """
      type Page { n: Int body: String sum: Float @crdt(type: pncounter) }
      type Log @branchable { n: Int }
      type Note @policy(id: "POLICY", resource: "note") { n: Int }
      """;
  private static final Principal ANN = new Principal(identity(1).did());
  private static final Replica.Protection PROTECTION =
      new Replica.Protection(
          ANN,
          """
          {"name": "p", "resources": {"note": {
            "permissions": {"read": {"expr": "owner"}, "update": {"expr": "owner + editor"},
              "delete": {"expr": "owner"}},
            "relations": {"owner": {"types": ["actor"]}, "editor": {"types": ["actor"]}}}}}
          """);

  /** Steps of 20 kB, and plans of 200 blocks. */
  private static final PeerMemory MEMORY = new PeerMemory(320_000, 2);

  private static final int LONG = 400;
  private static final int VALUE_BYTES = 2_000;

  private final Identity home = identity(2);
  private final Replica writer = replica(1, null);
  private final Replica reader = replica(2, home);

  private static Identity identity(long seed) {
    return Identity.generate(KeyType.ED25519, new Random(seed));
  }

  private static Replica replica(long seed, @Nullable Identity signer) {
    return new Replica(
        new MemoryStore(),
        SDL,
        WriteRandom.of(new Random(seed)),
        signer == null ? null : signer.privateKey(),
        InstantSource.system(),
        PROTECTION);
  }

  private MergeQueue queue() {
    var limits = new MergeLimits(1_000, 1_000, Long.MAX_VALUE, MEMORY);
    return new PolicyMerges(home.did())
        .queue(reader.database(), Runnable::run, InstantSource.system(), limits);
  }

  private static Cid tip(Replica replica) {
    return replica.tips().keySet().iterator().next();
  }

  private static MergeRequest request(Replica from, String type, @Nullable DocId docId, Cid tip) {
    return new MergeRequest(from.collectionId(type), docId, tip, "peer", from.below(tip));
  }

  private static void copy(Replica from, Replica to) {
    from.tips().forEach((tip, type) -> to.merge(type, tip, from.below(tip)));
  }

  private static void count(Replica replica, String type, DocId docId, int times) {
    IntStream.rangeClosed(1, times).forEach(n -> replica.update(type, docId, "{\"n\":" + n + "}"));
  }

  private static String body(int n) {
    return "{\"body\":\"" + n + "x".repeat(VALUE_BYTES) + "\"}";
  }

  private void assertEqual() {
    assertThat(reader.state()).isEqualTo(writer.state());
    assertThat(reader.heads()).isEqualTo(writer.heads());
    assertThat(queue().pending().all()).isEmpty();
    StoreAudit.run(reader.store(), reader.database());
  }

  /** Each entry of the log has the large value, in a block or in the image of its document. */
  private void assertSmallTransactions() {
    assertThat(reader.log(0))
        .extracting(LogEntry::txnSize)
        .allMatch(entries -> (long) entries * VALUE_BYTES <= MEMORY.stepBytes());
  }

  @Test
  void givenManyLargeValues_whenMerged_thenEachTransactionFitsIntoAStep() {
    DocId docId = writer.create("Page", body(0), EncryptionChoice.NONE);
    IntStream.range(1, 40).forEach(n -> writer.update("Page", docId, body(n)));

    queue().submit(request(writer, "Page", docId, tip(writer))).join();

    assertEqual();
    assertSmallTransactions();
  }

  @Test
  void givenSmallChangesOfALargeDocument_whenMerged_thenItsImagesCount() {
    DocId docId = writer.create("Page", body(0), EncryptionChoice.NONE);
    copy(writer, reader);
    count(writer, "Page", docId, 60);

    queue().submit(request(writer, "Page", docId, tip(writer))).join();

    assertEqual();
    assertThat(reader.log(0)).extracting(LogEntry::txnSize).allMatch(entries -> entries <= 5);
  }

  @Test
  void givenABatchOfLargeDocuments_whenMerged_thenAllAreAppliedInSmallTransactions() {
    List<MergeRequest> batch =
        IntStream.range(0, 40)
            .mapToObj(n -> writer.create("Page", body(n), EncryptionChoice.NONE))
            .map(docId -> {
              List<Cid> heads =
                  writer.database().read(it -> it.commits().compositeHeads(docId).orElseThrow());
              return request(writer, "Page", docId, heads.get(0));
            })
            .toList();

    assertThat(queue().attemptAll(batch).join())
        .hasSize(40)
        .allMatch(outcome -> ((MergeOutcome.Applied) outcome.orElseThrow()).commits() == 1);

    assertEqual();
    assertSmallTransactions();
  }

  @Test
  void givenLongBranchesOfAFloatCounter_whenMerged_thenTheSumIsEqual() {
    Replica other = replica(3, null);
    DocId docId = writer.create("Page", "{\"n\":0}", EncryptionChoice.NONE);
    for (int round = 1; round <= 3; round++) {
      copy(writer, other);
      for (int i = 0; i < 60; i++) {
        writer.update("Page", docId, "{\"sum\":" + 0.1 * (i + 1) + "}");
        if (i % round == 0) {
          other.update("Page", docId, "{\"sum\":" + 1e9 / (i + 1) + "}");
        }
      }
      copy(other, writer);
    }
    count(writer, "Page", docId, 1);

    queue().submit(request(writer, "Page", docId, tip(writer))).join();

    assertThat(reader.state()).isEqualTo(writer.state());
    assertThat(reader.heads()).isEqualTo(writer.heads());
  }

  @Test
  void givenALongChainOfACollection_whenMerged_thenAllDocumentsArrive() {
    for (int i = 0; i < 50; i++) {
      count(writer, "Log", writer.create("Log", "{\"n\":" + -i + "}", EncryptionChoice.NONE), 4);
    }
    Cid head =
        writer
            .database()
            .read(
                it -> it.commits().collectionHeads(it.catalog().activeByName("Log").orElseThrow()))
            .get(0);

    queue().submit(request(writer, "Log", null, head)).join();

    assertEqual();
  }

  @Test
  void givenALongHistoryWithoutItsNewestValue_whenMerged_thenNothingIsAppliedUntilItArrives() {
    DocId docId = writer.create("Page", "{\"n\":0}", EncryptionChoice.NONE);
    count(writer, "Page", docId, LONG);
    MergeRequest request = request(writer, "Page", docId, tip(writer));
    Bytes head = Objects.requireNonNull(writer.raw(request.cid()));
    Cid value = BlockCodec.decode(head.toArray()).links().get(0).cid();
    Bytes withheld = Objects.requireNonNull(request.fetched().remove(value));

    assertThat(queue().submit(request).join())
        .isEqualTo(new MergeOutcome.MissingBlocks(Set.of(value)));
    assertThat(reader.tips()).isEmpty();

    queue()
        .submit(
            new MergeRequest(
                request.collectionId(), docId, request.cid(), "peer", Map.of(value, withheld)))
        .join();
    assertEqual();
  }

  @Test
  void givenAMergeThatEndedBetweenSteps_whenTheNodeRestarts_thenThePendingCommitFinishesIt() {
    DocId docId = writer.create("Page", "{\"n\":0}", EncryptionChoice.NONE);
    count(writer, "Page", docId, LONG / 2);
    Cid middle = tip(writer);
    count(writer, "Page", docId, LONG / 2);
    queue().pending().keep(request(writer, "Page", docId, tip(writer)));
    reader.merge("Page", middle, Map.of());

    reader.restart();
    queue().submit(MergeRequest.again(queue().pending().all().get(0))).join();

    assertEqual();
  }

  @Test
  void givenALongEncryptedHistory_whenItsKeyArrivesLater_thenItIsApplied() {
    DocId docId = writer.create("Page", "{\"n\":0}", new EncryptionChoice(true, Set.of()));
    count(writer, "Page", docId, LONG);

    var missing =
        (MergeOutcome.MissingKeys)
            queue().submit(request(writer, "Page", docId, tip(writer))).join();
    for (Cid key : missing.keys()) {
      reader.keepKey(writer.database().read(it -> Objects.requireNonNull(it.merger().key(key))));
    }
    queue().submit(MergeRequest.again(queue().pending().all().get(0))).join();

    assertEqual();
  }

  @Test
  void givenALongPendingHistory_whenItExpires_thenAllItsBlocksAreDeleted() {
    DocId docId = writer.create("Page", "{\"n\":0}", EncryptionChoice.NONE);
    count(writer, "Page", docId, LONG);
    MergeRequest request = request(writer, "Page", docId, tip(writer));
    queue().pending().keep(request);

    assertThat(queue().pending().expire(0)).isOne();

    assertThat(request.fetched().keySet()).allMatch(cid -> reader.raw(cid) == null);
  }

  @Test
  void givenAStrangerAboveALongHistoryOfAnEditor_whenMerged_thenOnlyTheEditorsCommitsAreApplied() {
    Identity bob = identity(3);
    Replica editor = replica(3, bob);
    DocId docId = reader.create(ANN, "Note", "{\"n\":0}", EncryptionChoice.NONE);
    reader.relate(ANN, "Note", new Relationship(docId.text(), "editor", bob.did()));
    copy(reader, editor);
    count(editor, "Note", docId, LONG / 2);
    copy(editor, writer);
    count(writer, "Note", docId, LONG / 2);

    assertThat(queue().submit(request(writer, "Note", docId, tip(writer))).join())
        .isInstanceOf(MergeOutcome.Refused.class);

    assertThat(reader.tips()).isEqualTo(editor.tips());
  }

  @Test
  void givenAnOwnCommitAboveALongHistoryOfAFormerEditor_whenMerged_thenAllOfItIsApplied() {
    DocId docId = reader.create(ANN, "Note", "{\"n\":0}", EncryptionChoice.NONE);
    copy(reader, writer);
    count(writer, "Note", docId, LONG / 2);
    Replica beforeRestore = replica(3, home);
    copy(writer, beforeRestore);
    count(beforeRestore, "Note", docId, 1);

    queue().submit(request(beforeRestore, "Note", docId, tip(beforeRestore))).join();

    assertThat(reader.tips()).isEqualTo(beforeRestore.tips());
  }
}
