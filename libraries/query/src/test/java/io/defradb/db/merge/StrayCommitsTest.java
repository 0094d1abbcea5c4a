package io.defradb.db.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.db.DocumentReader;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Commits that are sent for another collection than their document's, some with an unknown version.
 * If they were applied there, their own collection would never receive them, or unauthorized
 * callers could read them.
 */
class StrayCommitsTest {
  private static final String SDL =
      "type Own { n: Int } type Other { n: Int } type Chained @branchable { n: Int }";
  private static final String MORE_FIELDS =
      """
      [{"op":"add","path":"/Own/Fields/-","value":{"Name":"tags","Kind":"[String]"}},
       {"op":"add","path":"/Own/Fields/-","value":{"Name":"size","Kind":"Float"}},
       {"op":"add","path":"/Own/Fields/-","value":{"Name":"parts","Kind":"[Int!]"}}]
      """;

  private final Replica writer = new Replica(SDL, WriteRandom.of(new Random(1)), null);
  private final Replica reader = new Replica(SDL, WriteRandom.of(new Random(2)), null);
  private final Map<Cid, Bytes> made = new HashMap<>();
  private DocId known;

  @BeforeEach
  void patchTheWriter() {
    known = writer.create("Own", "{\"n\":1}", EncryptionChoice.NONE);
    merge("Own", writer.tips().keySet().iterator().next());
    patch(writer);
  }

  private static void patch(Replica replica) {
    try (Transaction transaction = replica.database().begin(false)) {
      new CollectionEditor().patchSchemas(transaction, MORE_FIELDS, null, true);
      transaction.commit();
    }
  }

  private void merge(String collection, Cid tip) {
    reader.merge(collection, tip, writer.below(tip));
  }

  private void requireOnlyItsOwnTakes(Cid tip, String refusal) {
    assertThatThrownBy(() -> merge("Other", tip)).hasMessageContaining(refusal);
    merge("Own", tip);
    assertThat(reader.state().get("Other")).isEmpty();
    assertThat(reader.heads()).anyMatch(head -> head.contains(tip.toString()));
  }

  @Test
  void givenAnUpdateReportedAsAnotherCollections_whenMerged_thenOnlyItsOwnTakesIt() {
    writer.update("Own", known, "{\"n\":2}");
    requireOnlyItsOwnTakes(newest(), "a commit of another collection");
  }

  @Test
  void givenANewDocumentReportedAsAnotherCollections_whenMerged_thenOnlyItsOwnTakesIt() {
    writer.create("Own", "{\"n\":2,\"tags\":[\"a\",null],\"size\":0.5}", EncryptionChoice.NONE);
    requireOnlyItsOwnTakes(newest(), "collection not found");
  }

  /**
   * Lists with and without nulls enter a DocID in two ways, and only the version determines which.
   */
  @Test
  void givenANewDocumentThatProvesNoCollection_whenItsVersionComes_thenItIsStillHere() {
    DocId docId =
        TwoCreationsTest.createAsGoNode(writer, "Own", "{\"tags\":[\"a\"],\"parts\":[1]}");
    var queue = PolicyMerges.queue(reader.database(), Runnable::run, InstantSource.system(), 10);
    String own = reader.collectionId("Own");
    Map<Cid, Bytes> blocks = writer.below(newest());
    assertThat(queue.submit(new MergeRequest(own, docId, newest(), "peer", blocks)))
        .isCompletedExceptionally();
    assertThat(queue.pending().all()).extracting(PendingCommit::cid).containsExactly(newest());

    patch(reader);
    queue.submit(new MergeRequest(own, docId, newest(), "peer", Map.of())).join();

    assertThat(reader.state()).isEqualTo(writer.state());
    assertThat(queue.pending().count()).isZero();
  }

  private Cid put(Delta delta, List<Cid> heads, List<DagLink> links) {
    byte[] bytes = BlockCodec.encode(new Block(delta, heads, links, null, null));
    made.put(BlockCodec.cid(bytes), Bytes.wrap(bytes));
    return BlockCodec.cid(bytes);
  }

  private Cid commit(
      String collection, DocId docId, long height, List<Cid> heads, List<DagLink> links) {
    String version = reader.collectionId(collection);
    var delta = new Delta.Composite(docId, height, version, Delta.Composite.ACTIVE);
    return put(delta, heads, links);
  }

  private void requireRefused(String collection, Cid commit, String refusal) {
    var before = reader.heads();
    assertThatThrownBy(() -> reader.merge(collection, commit, made)).hasMessageContaining(refusal);
    assertThat(reader.heads()).isEqualTo(before);
  }

  @Test
  void givenADocument_whenAnotherCollectionIsInformedOfACommitAboveIt_thenItIsRefused() {
    Cid head = reader.tips().keySet().iterator().next();
    Cid above = commit("Other", known, 2, List.of(head), List.of());
    requireRefused("Other", above, "a commit of another collection");
  }

  @Test
  void givenADocument_whenAnotherCollectionIsInformedOfAFirstCommit_thenItIsRefused() {
    Cid first = commit("Other", known, 1, List.of(), List.of());
    requireRefused("Other", first, "a commit of another collection");
    Cid second = commit("Other", known, 2, List.of(first), List.of());
    requireRefused("Other", second, "a commit of another collection");
  }

  /** Otherwise a faster peer could prevent a document from being stored. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAnotherCollectionThatWasReportedFirst_whenTheDocumentComes_thenOnlyItsOwnTakesIt(
      boolean isVersionHere) {
    if (isVersionHere) {
      patch(reader);
    }
    DocId docId = writer.create("Own", "{\"n\":3,\"size\":0.5}", EncryptionChoice.NONE);
    Cid first = commit("Other", docId, 1, List.of(), List.of());
    reader.merge("Other", first, made);
    merge("Own", newest());
    assertThat(reader.state().get("Own")).hasSize(2);

    if (isVersionHere) {
      List<Cid> both = Stream.of(first, newest()).sorted().toList();
      requireRefused("Other", commit("Other", docId, 2, both, List.of()), "another document");
    }
  }

  /** Readers of one collection would gain access to the other one. */
  @Test
  void givenTwoDocuments_whenACommitOfOneNamesBlocksOfTheOther_thenItIsRefused() {
    Cid secret = reader.tips().keySet().iterator().next();
    DocId open = reader.create("Other", "{\"n\":1}", EncryptionChoice.NONE);
    Cid head =
        reader.tips().entrySet().stream()
            .filter(tip -> tip.getValue().equals("Other"))
            .findFirst()
            .orElseThrow()
            .getKey();
    Cid field = BlockCodec.decode(reader.raw(secret).toArray()).links().get(0).cid();

    List<Cid> both = Stream.of(head, secret).sorted().toList();
    requireRefused("Other", commit("Other", open, 2, both, List.of()), "another document");
    List<DagLink> links = List.of(new DagLink("n", field));
    requireRefused("Other", commit("Other", open, 2, List.of(head), links), "another field");
    var delta = new Delta.Lww(open, "n", 2, reader.collectionId("Other"), Bytes.hex("02"));
    List<DagLink> above = List.of(new DagLink("n", put(delta, List.of(field), List.of())));
    requireRefused("Other", commit("Other", open, 2, List.of(head), above), "another document");
  }

  @Test
  void givenADocument_whenAnotherCollectionsChainLinksIt_thenItIsRefused() {
    Cid head = reader.tips().keySet().iterator().next();
    var delta = new Delta.Collection(1, reader.collectionId("Chained"));
    Cid chain = put(delta, List.of(), List.of(new DagLink("", head)));
    requireRefused(
        "Chained", chain, "a collection's commit links to a document of another collection");
  }

  /** As long as its version is unknown, a commit may belong to any collection. */
  @Test
  void givenAChainThatLinksAnothersDocument_whenItsVersionComes_thenTheDocumentIsNotReadThere() {
    DocId docId = writer.create("Own", "{\"n\":3,\"size\":0.5}", EncryptionChoice.NONE);
    reader.merge("Chained", commit("Chained", docId, 1, List.of(), List.of()), made);
    merge("Own", newest());
    var delta = new Delta.Collection(1, reader.collectionId("Chained"));
    Cid chain = put(delta, List.of(), List.of(new DagLink("", newest())));
    reader.merge("Chained", chain, made);

    patch(reader);

    try (Transaction transaction = reader.database().begin(true)) {
      CollectionVersion chained = Replica.version(transaction, "Chained");
      DocumentReader documents = transaction.documents(Principal.NODE);
      assertThat(documents.asOf(chained, chain, true, bytes -> {})).isEmpty();
    }
  }

  private Cid newest() {
    var log = writer.log(0);
    return log.get(log.size() - 1).cid();
  }
}
