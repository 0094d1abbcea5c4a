package io.defradb.compare;

import static io.defradb.compare.Pipeline.create;
import static io.defradb.compare.Pipeline.mutate;
import static io.defradb.compare.Pipeline.part;
import static io.defradb.compare.Pipeline.setAge;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.client.DefraClient;
import io.defradb.compare.Pipeline.Outcome;
import io.defradb.compare.TestCopy.Kind;
import io.defradb.connect.source.DefraSourceConnector;
import io.defradb.connect.source.transform.OutboxRouter;
import io.defradb.junit.NodeExtension;
import io.defradb.testing.FreePorts;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Proves that the comparison expects what the source's configuration sends. */
@Tag("long")
class SourceSettingsTest {
  private static final String ALL_KINDS =
      """
      type User { name: String Name: String age: Int mail: String secret: String ok: Boolean
        score: Float small: Float32 born: DateTime data: JSON photo: Blob tags: [String]
        bio: String price: String @logical(type: "numeric(12,2)")
        day: DateTime @logical(type: "date") id: String @logical(type: "uuid") }
      """;
  private static final String ALL_VALUES =
      """
      create_User(input: {name: "Änn", Name: "x", age: 9007199254740993, mail: "a@b", secret: "s",
        ok: true, score: 2e23, small: 0.1, born: "2001-02-03T04:05:06.123456789+02:00",
        data: {a: [1, 2.5]}, photo: "00ff", tags: ["a", null], bio: "%s", price: "12.50",
        day: "2001-02-03T00:00:00Z", id: "11111111-1111-4111-8111-111111111111"})
      """
          .formatted("long".repeat(1_000));

  private static final String WITH_TRANSFORM = "--set=transforms=own";
  private static final String TRANSFORM_TYPE = "--set=transforms.own.type=example.Transform";

  @RegisterExtension final NodeExtension hub = NodeExtension.create().withPeerPort();

  @RegisterExtension
  final NodeExtension other = NodeExtension.withTypes(Pipeline.USER).withPeerPort();

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "CATALOG, logical.types.enabled, true",
    "CATALOG, time.precision.mode, connect",
    "LAKE, binary.handling.mode, bytes",
    "LAKE, time.precision.mode, connect"
  })
  void givenMasksAndEncodings_whenCompared_thenOnlyAChangedValueDiffers(
      Kind kind, String key, String value) throws Exception {
    DefraClient node = hub.client();
    node.addSchema(ALL_KINDS);
    String docId = mutate(node, ALL_VALUES);
    create(node, "nulls");
    String[] settings = {
      key,
      value,
      "column.mask.hash.v2.SHA-256.with.salt.pepper",
      "mail",
      "field.exclude.list",
      "secret",
      "event.oversize.handling.mode",
      "claim",
      "event.oversize.threshold.bytes",
      "2000"
    };
    try (var pipeline = new Pipeline(hub, kind, folder, settings)) {
      List<SourceRecord> records = pipeline.take(2);
      pipeline.copy.write(records);
      assertThat(pipeline.compare().expect(0, "2 equal").text())
          .contains("In 1 rows, the values that the source has left out");

      part(records, docId, "after").put("mail", "a@b").put("tags", List.of("a")).put("name", null);
      pipeline.copy.write(records);

      assertThat(pipeline.compare().expect(1, "1 equal, 1 stale").text())
          .contains("other values in ", "___name", "mail", "tags");
    }
  }

  @Test
  void givenARowOutsideTheFilter_whenRepaired_thenItGoes() throws Exception {
    DefraClient node = withUsers();
    create(node, "young");
    String old = create(node, "old");
    String filter = "{\"User\":{\"age\":{\"_lt\":100}}}";
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder, "collection.filter", filter)) {
      pipeline.deliver(2);
      setAge(node, old, 100);
      pipeline.take(1);
      assertThat(pipeline.compare().expect(1, "1 equal, 1 surplus").text()).contains("filters");

      pipeline.repair().expect(0, "1 equal");
    }
  }

  @Test
  void givenSkippedDeletes_whenARowStays_thenItIsUnverifiable() throws Exception {
    DefraClient node = withUsers();
    String docId = create(node, "Ann");
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder, "skipped.operations", "d")) {
      pipeline.deliver(1);
      mutate(node, "delete_User(docID: \"" + docId + "\")");

      assertThat(pipeline.compare().expect(3, "1 unverifiable").text())
          .contains("skipped.operations");
    }
  }

  @Test
  void givenThatValuesCannotBeCompared_whenARowLacksAConcurrentCommit_thenItIsNotEqual()
      throws Exception {
    DefraClient node = withUsers();
    String docId = create(node, "Ann");
    setAge(other.client(), create(other.client(), "Ann"), 2);
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      pipeline.deliver(1);
      mutate(node, "update_User(docID: \"" + docId + "\", input: {name: \"Bea\"})");
      pipeline.deliver(1);
      Pipeline.replicate(other, hub);
      Pipeline.awaitAges(node, "2");
      List<String> arguments = pipeline.arguments("--json", "--wait", "0", WITH_TRANSFORM);
      arguments.add(TRANSFORM_TYPE);

      assertThat(Pipeline.run(arguments).expect(3, "1 unverifiable").text()).contains("concurrent");

      Pipeline.until(() -> {
        pipeline.copy.write(pipeline.source.poll());
        return Pipeline.run(arguments).exitCode() == 0;
      });
    }
  }

  @Test
  void givenThatValuesCannotBeCompared_whenAnUnchangedEventWasSkipped_thenTheRowIsNotStale()
      throws Exception {
    DefraClient node = withUsers();
    String docId = create(node, "Ann");
    String[] settings = {"skip.messages.without.change", "true"};
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder, settings)) {
      pipeline.deliver(1);
      setAge(node, docId, 1);

      pipeline.compare().expect(0, "1 equal");
      Pipeline.run(pipeline.arguments("--json", "--wait", "0", WITH_TRANSFORM, TRANSFORM_TYPE))
          .expect(3, "1 unverifiable");
    }
  }

  @Test
  void givenTwoHubGroups_whenRepaired_thenOnlyTheOwnGroupSendsADocument() throws Exception {
    create(withUsers(), "north");
    String south = create(other.client(), "south");
    String[] settings = {"defradb.groups", "b", "defradb.group.b.url", other.url().toString()};
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder, settings)) {
      List<SourceRecord> records = pipeline.take(2);
      part(records, south, "after").put("age", 7L);
      pipeline.copy.write(records);
      pipeline.compare().expect(1, "1 equal, 1 stale");

      pipeline.repair().expect(0, "2 equal");

      assertThat(pipeline.delivered).singleElement().matches(Pipeline.of(south));
    }
  }

  @Test
  void givenOneDocIdInTwoGroups_whenTheirValuesDiffer_thenTheCollisionIsReported()
      throws Exception {
    String docId = create(withUsers(), "both");
    create(other.client(), "both");
    String[] settings = {
      "defradb.groups", "b", "defradb.group.b.url", other.url().toString(), "include.group", "true"
    };
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder, settings)) {
      List<SourceRecord> records = pipeline.take(2);
      assertThat(records)
          .filteredOn(Pipeline.of(docId))
          .extracting(it -> ((Struct) it.value()).getStruct("source").get("group"))
          .containsExactlyInAnyOrder("", "b");
      pipeline.copy.write(records);
      pipeline.compare().expect(0, "1 equal");

      Pipeline.setAge(hub.client(), docId, 40);
      Pipeline.setAge(other.client(), docId, 7);
      pipeline.deliver(2);

      assertThat(pipeline.compare().expect(1, "1 stale").text())
          .contains("a collision: the groups defradb.url and b");
    }
  }

  @Test
  void givenDocumentsThatHaveMovedToAnotherGroup_thenASnapshotOmitsTheirOutdatedCopies()
      throws Exception {
    String changed = create(withUsers(), "changed");
    String deleted = create(hub.client(), "deleted");
    Pipeline.replicate(hub, other);
    Pipeline.awaitAges(other.client(), "1", "1");
    Pipeline.setAge(other.client(), changed, 7);
    other
        .client()
        .graphql("mutation { delete_User(docID: \"" + deleted + "\") { name } }", Map.of());
    String[] settings = {"defradb.groups", "b", "defradb.group.b.url", other.url().toString()};

    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder, settings)) {
      pipeline.deliver(1);
      create(hub.client(), "later");
      pipeline.deliver(2);

      pipeline.compare().expect(0, "2 equal");
    }
  }

  @Test
  void givenTwoHubs_whenTheTableEqualsOnlyOne_thenItDiffers() throws Exception {
    create(withUsers(), "both");
    Pipeline.replicate(hub, other);
    create(other.client(), "only on the second");
    Pipeline.awaitAges(other.client(), "1", "1");
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      pipeline.deliver(1);
      String hubs = "defradb.url=" + hub.url() + "," + other.url();

      Outcome outcome = Pipeline.run(pipeline.arguments("--json", "--wait", "0", "--set", hubs));

      outcome.expect(1, "1 equal; 1 equal, 1 missing");
    }
  }

  @Test
  void givenAnEmptiedHub_whenAnotherHubHasTheDocumentOrIsDown_thenARepairKeepsTheRow()
      throws Exception {
    create(withUsers(), "both");
    Pipeline.replicate(hub, other);
    Pipeline.awaitAges(other.client(), "1");
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      pipeline.deliver(1);
      truncate(hub);
      String hubs = "--set=defradb.url=" + hub.url() + ",";
      String any = "--max-delete-percent=100";

      Outcome both = pipeline.repairUnanswered(any, hubs + other.url());
      Outcome alone = pipeline.repairUnanswered(any, hubs + "http://127.0.0.1:" + FreePorts.next());

      assertThat(both.expect(1, "1 surplus; 1 equal").text()).contains("keeps 1 rows");
      assertThat(alone.expect(1, "1 surplus").text()).contains("because a hub that does not");
    }
  }

  @Test
  void givenAnEmptiedHubGroup_whenItHasASmallShareOfTheTable_thenTheOperatorMustAgree()
      throws Exception {
    create(withUsers(), "north");
    create(hub.client(), "east");
    create(other.client(), "south");
    String[] settings = {"defradb.groups", "b", "defradb.group.b.url", other.url().toString()};
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder, settings)) {
      pipeline.deliver(3);
      truncate(other);

      Outcome kept = pipeline.repairUnanswered();

      assertThat(kept.expect(1, "2 equal, 1 surplus").text()).contains("--max-delete-percent");
    }
  }

  private static void truncate(NodeExtension node) throws InterruptedException {
    node.client().call("POST", "/collections/User/truncate?force=true", null);
  }

  private DefraClient withUsers() throws InterruptedException {
    DefraClient node = hub.client();
    node.addSchema(Pipeline.USER);
    return node;
  }

  @Test
  void givenDocumentsOfTwoVersions_thenTheirSnapshotHasOneSchema() throws Exception {
    create(withUsers(), "before");
    hub.client().addSchema("extend type User { coupon: String }");
    create(hub.client(), "after");
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      assertThat(pipeline.take(2).stream().map(SourceRecord::valueSchema).distinct())
          .singleElement()
          .satisfies(it -> assertThat(it.field("after").schema().field("coupon")).isNotNull());
    }
  }

  @Test
  void givenAGroupThatIsDown_thenTheSettingsAreValidAndItGetsATask() throws Exception {
    withUsers();
    int closed;
    try (var socket = new ServerSocket(0)) {
      closed = socket.getLocalPort();
    }
    Map<String, String> settings =
        Map.of(
            "name",
            "s",
            "topic.prefix",
            "p",
            "defradb.url",
            hub.url().toString(),
            "defradb.groups",
            "b",
            "defradb.group.b.url",
            "http://127.0.0.1:" + closed);
    DefraSourceConnector connector = TestSource.newConnector();

    assertThat(connector.validate(settings).configValues())
        .allMatch(it -> it.errorMessages().isEmpty());
    connector.start(settings);
    try {
      assertThat(connector.taskConfigs(2)).hasSize(2);
    } finally {
      connector.stop();
    }
  }

  @Test
  void givenAnOutboxWithMessages_thenItsSnapshotHasThemInOrderAndLaterMessagesFollow()
      throws Exception {
    DefraClient node = withUsers();
    List<String> written = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      written.add(create(node, "message " + i));
    }
    String[] settings = {
      "transforms", "o", "transforms.o.type", OutboxRouter.class.getName(), "max.batch.size", "5"
    };
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder, settings)) {
      List<SourceRecord> records = pipeline.take(1);
      assertThat(records).as("one batch, which is one transaction").hasSize(12);
      written.add(create(node, "later"));
      records.addAll(pipeline.take(1));

      assertThat(records).map(it -> ((Struct) it.key()).getString("docID")).isEqualTo(written);
    }
  }

  @Test
  void givenASignalWithAConditionForAnotherGroup_thenEachGroupReadsItsCollections()
      throws Exception {
    String north = create(withUsers(), "north");
    other.client().addSchema("type Pump { n: Int }");
    String[] settings = {
      "collection.include.list", "User|Pump",
      "defradb.groups", "b",
      "defradb.group.b.url", other.url().toString()
    };
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder, settings)) {
      pipeline.take(1);
      Files.writeString(
          pipeline.signals,
          """
          {"id": "1", "type": "execute-snapshot", "data": {"additional-conditions": \
          [{"data-collection": "Pump", "filter": {"n": {"_gt": 1}}}]}}
          """);

      assertThat(pipeline.take(1)).anyMatch(Pipeline.of(north));
    }
  }
}
