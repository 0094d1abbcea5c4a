package io.defradb.compare;

import static io.defradb.compare.Pipeline.create;
import static io.defradb.compare.Pipeline.mutate;
import static io.defradb.compare.Pipeline.of;
import static io.defradb.compare.Pipeline.part;
import static io.defradb.compare.Pipeline.setAge;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.client.DefraClient;
import io.defradb.compare.Pipeline.Outcome;
import io.defradb.compare.TestCopy.Kind;
import io.defradb.connect.source.signal.NamedDocuments;
import io.defradb.junit.NodeExtension;
import io.defradb.node.DefraNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Proves that each kind of wrong row is found and repaired, and that no only copy is deleted. */
@Tag("long")
class WrongRowsTest {
  private static final String INVENTED = "bae-11111111-1111-5111-8111-111111111111";

  @RegisterExtension
  final NodeExtension hub = NodeExtension.withTypes(Pipeline.USER).withPeerPort();

  @TempDir Path folder;
  private DefraClient node;

  @BeforeEach
  void connect() {
    node = hub.client();
  }

  @ParameterizedTest
  @EnumSource(names = {"CATALOG", "LAKE"})
  void givenEveryKindOfWrongRow_whenRepaired_thenJustTheseAreSentAgain(Kind kind) throws Exception {
    create(node, "right");
    create(node, "also right");
    String lost = create(node, "lost");
    String edited = create(node, "edited");
    String outdated = create(node, "outdated");
    String deleted = create(node, "deleted");
    String erased = create(node, "erased");
    try (var pipeline =
        new Pipeline(hub, kind, folder, "defradb.shards", kind == Kind.CATALOG ? "2" : "1")) {
      List<SourceRecord> records = pipeline.take(7);
      part(records, edited, "after").put("name", "by hand");
      Pipeline.rename(records, lost, INVENTED);
      pipeline.copy.write(records);
      setAge(node, outdated, 1); // The commit changes, and the values stay.
      mutate(node, "delete_User(docID: \"" + deleted + "\")");
      call("POST", "/erasure/orders", "{\"collection\":\"User\",\"docIDs\":[\"" + erased + "\"]}");
      pipeline.take(3);

      Outcome found = pipeline.compare().expect(1, "2 equal, 1 missing, 2 stale, 3 surplus");
      assertThat(found.samples())
          .containsExactlyInAnyOrder(
              "missing " + lost,
              "stale " + edited,
              "stale " + outdated,
              "surplus " + deleted,
              "surplus " + erased,
              "surplus " + INVENTED);
      assertThat(Pipeline.run(pipeline.arguments("--wait", "0", "--limit", "2")).text())
          .contains("2 equal, 1 missing, 2 stale, 3 surplus", edited + "  other values in name")
          .doesNotContain("by hand")
          .endsWith("Result: different" + System.lineSeparator());

      pipeline.repair().expect(0, "5 equal");
      assertThat(pipeline.delivered).filteredOn(record -> record.value() != null).hasSize(6);
      pipeline.compare().expect(0, "5 equal");
    }
  }

  @Test
  void givenEvictedDocuments_whenRepaired_thenMarkersDecideAndNoRowGoes() throws Exception {
    create(node, "right");
    String outdated = create(node, "outdated");
    String lost = create(node, "lost");
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      List<SourceRecord> records = pipeline.take(3);
      Pipeline.rename(records, lost, INVENTED);
      pipeline.copy.write(records);
      setAge(node, outdated, 2);
      pipeline.take(1);
      evictAll("1", "1", "2");

      Outcome outcome =
          pipeline.repair().expect(1, "1 evicted, 1 unverifiable, 1 missing, 1 stale");

      assertThat(outcome.samples())
          .containsExactly("unverifiable " + INVENTED, "missing " + lost, "stale " + outdated);
      assertThat(outcome.text()).contains("The node evicts documents");
      assertThat(pipeline.signals).doesNotExist();

      call("DELETE", "/retention/User", "");
      String present = create(node, "present");
      pipeline.take(1);
      var named = new NamedDocuments(List.of(INVENTED, outdated, present), "", true);
      Files.writeString(pipeline.signals, named.toSignal("1", "User") + "\n");
      assertThat(pipeline.take(1))
          .as("the source's own guard")
          .singleElement()
          .matches(of(present));
    }
  }

  @Test
  void givenEvictedDocumentsWithChanges_whenCompared_thenTheirMarkersTellDeletesFromLosses()
      throws Exception {
    create(node, "right");
    String deleted = create(node, "deleted");
    String kept = create(node, "deleted, but kept");
    String lost = create(node, "lost");
    setAge(node, lost, 2);
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      pipeline.copy.write(pipeline.take(4).stream().filter(of(lost).negate()).toList());
      mutate(node, "delete_User(docID: \"" + deleted + "\")");
      pipeline.deliver(1);
      mutate(node, "delete_User(docID: \"" + kept + "\")");
      pipeline.take(1);
      evictAll("1", "2");

      Outcome outcome = Pipeline.run(pipeline.arguments("--json", "--wait", "1"));

      assertThat(outcome.expect(1, "1 evicted, 1 missing, 1 surplus").samples())
          .containsExactly("missing " + lost, "surplus " + kept);

      pipeline.repair().expect(1, "1 evicted, 1 missing");
      String filter = "collection.filter={\"User\":{\"age\":{\"_lt\":100}}}";
      Pipeline.run(pipeline.arguments("--json", "--wait", "0", "--set", filter))
          .expect(3, "1 evicted, 1 unverifiable");
    }
  }

  /** Evicts all users, which have these ages unless they are deleted. */
  private void evictAll(String... ages) throws InterruptedException {
    try (DefraNode keeper =
            DefraNode.builder()
                .development()
                .directory(folder.resolve("keeper"), "secret")
                .listenForPeers("/ip4/127.0.0.1/tcp/0")
                .start();
        DefraClient client = DefraClient.connect(keeper.url().toString())) {
      client.addSchema(Pipeline.USER);
      node.setReplicator(keeper.peerAddresses().get(0), List.of("User"), Map.of());
      Pipeline.awaitAges(client, ages);
      String keepers = "[" + client.call("GET", "/p2p/info", null) + "]";
      call("PUT", "/retention/User", "{\"evictAfter\":\"1s\",\"keepers\":" + keepers + "}");
      Pipeline.until(() -> {
        for (var consumer : node.call("GET", "/changes/consumers", null)) {
          node.releaseChanges(consumer.path("name").asText());
        }
        return node.graphql("{ User(showDeleted: true) { age } }", Map.of()).path("User").isEmpty();
      });
    }
  }

  @Test
  void givenARowOfAFormerNode_whenRepaired_thenItStaysUntilItsFeedIsNamedAsLost() throws Exception {
    String former = create(node, "former");
    try (var pipeline = new Pipeline(hub, Kind.WAREHOUSE, folder)) {
      List<SourceRecord> records = pipeline.take(1);
      pipeline.copy.write(records);
      part(records, former, "source").put("feedId", "0123");
      Pipeline.rename(records, former, INVENTED);
      pipeline.copy.write(records);

      Outcome outcome = pipeline.repair();

      outcome.expect(3, "1 equal, 1 unverifiable");
      assertThat(pipeline.signals).doesNotExist();

      pipeline.repair("--lost-feeds", "0123").expect(0, "1 equal");
    }
  }

  @Test
  void givenThatTheNodeHasNoTraceOfMostRows_whenRepaired_thenTheOperatorMustAgree()
      throws Exception {
    String docId = create(node, "only");
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      List<SourceRecord> records = pipeline.take(1);
      Pipeline.rename(records, docId, INVENTED);
      pipeline.copy.write(records);
      mutate(node, "delete_User(docID: \"" + docId + "\")");
      assertThat(pipeline.take(1)).allMatch(of(docId));

      Outcome kept = pipeline.repair();

      assertThat(kept.expect(1, "1 surplus").text()).contains("--max-delete-percent");
      pipeline.repair("--max-delete-percent", "100").expect(0, "");
    }
  }

  @Test
  void givenThatTheConnectorMustNotSweep_whenRepaired_thenARowWithoutATraceStays()
      throws Exception {
    String docId = create(node, "first");
    create(node, "second");
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      List<SourceRecord> records = pipeline.take(2);
      pipeline.copy.write(records);
      Pipeline.rename(records, docId, INVENTED);
      pipeline.copy.write(records);

      Outcome kept = pipeline.repair("--set", "iceberg.tables.max-sweep-percent=0");

      assertThat(kept.expect(1, "2 equal, 1 surplus").text()).contains("more than 0%");
    }
  }

  @Test
  void givenARowWithADamagedDocId_whenTheTableIsReadAgain_thenItStillDiffers() throws Exception {
    String docId = create(node, "only");
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      List<SourceRecord> records = pipeline.take(1);
      pipeline.copy.write(records);
      Pipeline.rename(records, docId, docId.repeat(10));
      pipeline.copy.write(records);

      Pipeline.run(pipeline.arguments("--json", "--wait", "1")).expect(1, "1 equal, 1 surplus");
    }
  }

  @Test
  void givenADroppedCollection_whenRepaired_thenTheNoteNamesTheRemedy() throws Exception {
    create(node, "only");
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      pipeline.deliver(1);
      node.removeCollections(List.of("User"), true);

      Outcome kept = pipeline.repairUnanswered("--max-delete-percent", "100");

      assertThat(kept.expect(1, "1 surplus").text()).contains("drop the table");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CATALOG", "LAKE"})
  void givenAPatternAndATableWithoutACollection_whenCompared_thenItsRowsAreSurplus(Kind kind)
      throws Exception {
    create(node, "only");
    try (var pipeline = new Pipeline(hub, kind, folder)) {
      pipeline.deliver(1);
      node.removeCollections(List.of("User"), true);

      Pipeline.run(
              pipeline.arguments("--json", "--wait", "0", "--set", "collection.include.list=.*"))
          .expect(1, "1 surplus");
    }
  }

  private void call(String method, String path, String body) throws InterruptedException {
    node.call(method, path, body.getBytes(StandardCharsets.UTF_8));
  }
}
