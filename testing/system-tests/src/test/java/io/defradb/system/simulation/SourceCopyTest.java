package io.defradb.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.Principal;
import io.defradb.connect.source.DefraSourceConnector;
import io.defradb.connect.source.offset.Revision;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.db.Transaction;
import io.defradb.db.feed.Deliveries;
import io.defradb.engine.DatabaseEngine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceConnectorContext;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes without commits and accidents, after which a copy must still equal its collection. */
@Tag("slow")
class SourceCopyTest extends SourceOnNode {
  @ParameterizedTest
  @CsvSource({"initial,1", "no_data,0"})
  void givenRemovalsWhileStopped_whenTheOffsetsAreReset_thenTheyReachTheTopic(
      String mode, int markedSnapshots) {
    publish("n: Int", "heartbeat.interval.ms=100", 1, 2, 3);
    assertThat(source.committed())
        .noneMatch(it -> it.headers().lastWithName("defradb.snapshot") != null);
    awaitPublication();
    String order = erase(1);
    request("mutation { delete_$T(filter: {n: {_eq: 2}}) { n } }");
    assertThat(call("GET", order, "").at("/topics/0/settled").asBoolean(true)).isFalse();

    source.reconfigure(Map.of("snapshot.mode", mode));
    source.alterOffsets(Map.of());

    turnUntil(
        () -> copy().column("n").equals(List.of("3")) && copy().ends().size() == markedSnapshots);
    assertThat(erasures()).isEqualTo(2);
    source.kill(); // a new task reports at once
    turnUntil(() -> call("GET", order, "").at("/topics/0/settled").asBoolean());
    assertThat(erasures()).isEqualTo(2);
  }

  @Test
  void givenAWorkerThatSendsAtLeastOnce_whenItDiesBeforeItsFirstOffset_thenNoDeleteIsMissed(
      @TempDir Path folder) throws Exception {
    Path file = Files.createFile(folder.resolve("worker.properties"));
    String command = System.setProperty("sun.java.command", "cli.ConnectStandalone " + file);
    try {
      publish("n: Int", "", 1, 2);
    } finally {
      System.setProperty("sun.java.command", command);
    }
    request("mutation { delete_$T(filter: {n: {_eq: 2}}) { n } }");

    source.alterOffsets(Map.of());

    awaitColumn("n", "1");
  }

  @Test
  void givenAConnectorUnderANewName_whenItWritesTheSameTopic_thenItsSnapshotRemovesRows() {
    publish("n: Int", "", 1, 2);
    awaitPublication();
    call("POST", "/collections/" + name + "/truncate?force=true", "");

    source.reconfigure(Map.of("name", name + "-renamed"));
    source.alterOffsets(Map.of());

    awaitColumn("n");
    assertThat(source.committed().subList(2, source.committed().size()))
        .as("an end that expires unread leaves a wider gap than a transaction's marker")
        .extracting(record -> header(record, "defradb.snapshot.end").isEmpty())
        .containsExactly(true, false, false);
  }

  @Test
  void givenACollectionWithoutSnapshots_whenItsUnreadChangesAreGone_thenTheTaskWarnsOfTheGap() {
    publish("n: Int", "snapshot.mode=when_needed", 1);
    source.reconfigure(Map.of("snapshot.include.collection.list", "Other"));
    create(2);
    call("POST", "/collections/" + name + "/truncate?force=true", "");
    create(3);

    awaitWarning("It skips the changes");
  }

  @Test
  void givenTwoConnectorsWithFilters_whenTheyShareATopic_thenTheSecondKeepsTheRowsOfTheFirst() {
    publish("n: Int", "collection.filter={\"$T\": {\"n\": {\"_eq\": 1}}}", 1);
    awaitPublication();
    create(2);

    source.reconfigure(
        settings("name=$T-second;collection.filter={\"$T\": {\"n\": {\"_eq\": 2}}}"));
    source.alterOffsets(Map.of());

    awaitColumn("n", "1", "2");
    assertThat(hasWarned("Another connector has written the topic")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "key.converter.schemas.enable=true",
        "transforms=t;transforms.t.type=org.apache.kafka.connect.transforms.RegexRouter"
      })
  void givenOtherKeysOrAnotherRoute_whenADocumentIsErased_thenTheFormerRecordsKeepTheOrderOpen(
      String change) {
    publish("n: Int", "key.converter=JsonConverter;key.converter.schemas.enable=false", 1);
    awaitPublication();
    source.reconfigure(settings(change));
    String order = erase(1);
    awaitColumn("n");

    source.kill(); // a new task reports at once
    turnUntil(() -> call("GET", order, "").at("/topics/1/settled").asBoolean());

    assertThat(call("GET", order, "").at("/topics/0/detail").asText()).contains("key converter");
  }

  @Test
  void givenATypeWithAKey_whenItIsReadFromTwoGroups_thenTheTaskWarnsOfEqualKeys() {
    addSchema("type $T @key(fields: [\"n\"]) { n: Int }");

    startSource("defradb.task.group=north;defradb.task.unnamed.url=" + node.url());

    awaitWarning("is read from several groups. Documents with equal keys");
  }

  @Test
  void givenAFormerHubThatLackedAField_thenNothingIsDeliveredUntilTheDocumentsAreSentAgain()
      throws InterruptedException {
    publish("n: Int mail: String", "heartbeat.interval.ms=100", 1);
    var stored = source.offsets().entrySet().iterator().next();
    SourceOffset own = SourceOffset.parse(stored.getValue());
    SourceOffset narrow =
        own.with(
            own.lineage()
                .with(
                    new Revision(
                        "0.0", "0", Revision.digests(Stream.of("_docID", "n", "phone")), false)));
    source.alterOffsets(
        Map.of(stored.getKey(), narrow.translated(own.feedId(), seq -> seq).toMap()));

    source.turnWithoutCommit();
    assertThat(blockingReason()).contains("former hub");

    source.kill();
    turnUntil(() -> blockingReason().isEmpty());
    assertThat(source.committed())
        .filteredOn(it -> it.topic().equals(name + "." + name))
        .hasSize(2);
  }

  @Test
  void givenAnOffsetThatSkipsAnErasure_whenResumed_thenTheErasureIsSent() {
    publish("n: Int", "", 1, 2);
    awaitPublication();
    erase(1);
    JsonNode info = call("GET", "/changes/info", "");

    source.alterOffsets(
        Map.of(
            source.offsets().keySet().iterator().next(),
            Map.of(
                "feedId", info.path("feedId").asText(), "seq", info.path("newestSeq").asLong())));

    awaitColumn("n", "2");
  }

  @Test
  void givenFieldsAsTheKey_whenADocumentIsErased_thenNoKeyIsNullAndTheOrderWaitsForTheOperator() {
    publish("n: Int", "message.key.columns=$T:n", 1);
    awaitPublication();
    String order = erase(1);
    create(2);
    awaitColumn("n", "1", "2");
    assertThat(source.committed()).noneMatch(record -> ((Struct) record.key()).get("n") == null);

    source.stop();
    call("DELETE", "/changes/consumers/" + name + "-%5B0%5D", "");
    JsonNode status = call("GET", order, "");
    assertThat(status.path("complete").asBoolean()).isFalse();
    assertThat(status.at("/topics/0/detail").asText()).contains("message.key.columns");

    call("DELETE", "/changes/consumers/" + name, "");
    assertThat(call("GET", order, "").has("topics")).isFalse();
  }

  @Test
  void givenAFilter_whenDocumentsLeaveAndEnterIt_thenNoValueFromOutsideIsSent() {
    publish("n: Int", "collection.filter={\"$T\": {\"n\": {\"_lt\": 70}}}", 1);
    create(77);

    request("mutation { update_$T(filter: {n: {_eq: 1}}, input: {n: 88}) { n } }");
    request("mutation { update_$T(filter: {n: {_eq: 77}}, input: {n: 2}) { n } }");

    awaitColumn("n", "2");
    assertThat(source.committed())
        .filteredOn(record -> record.value() != null)
        .extracting(record -> (Struct) record.value())
        .extracting(event -> event.get("op") + " " + event.get("before") + " " + event.get("after"))
        .containsExactly("r null Struct{n=1}", "d Struct{n=1} null", "c null Struct{n=2}");

    request("mutation { delete_$T(filter: {n: {_eq: 2}}) { n } }");
    awaitColumn("n");
    assertThat(source.committed().subList(1, source.committed().size()))
        .as("only the delete and the tombstone of a document that can return have a position")
        .extracting(record -> header(record, "defradb.asOf").equals(header(record, "defradb.seq")))
        .containsExactly(true, true, false, false, false);
  }

  private static String header(SourceRecord record, String name) {
    Header header = record.headers().lastWithName(name);
    return header == null ? "" : header.value().toString();
  }

  @Test
  void givenATruncatedCollection_whenItIsInactiveForAWhile_thenItsRowsStay() {
    addSchema("type $T { n: Int }");
    create(1);
    call("POST", "/collections/" + name + "/truncate?force=true", "");
    create(2);
    startSource("");
    awaitColumn("n", "2");
    String version = activeVersion();

    deactivate(version);
    assertThat(state().path("removals").asText()).isEmpty();
    assertThat(state().path("hidesDocuments").asBoolean()).isTrue();
    source.kill(); // a new task examines the collection at once
    turnUntil(() -> true);

    call("POST", "/schema/default", version);
    create(3);
    awaitColumn("n", "2", "3");
    assertThat(copy().ends()).isEmpty();
  }

  @Test
  void givenACompleteSnapshot_whenTheOffsetMovesBehindIt_thenItsEndIsWithdrawnAndItIsRepeated() {
    publish("n: Int", "", 1, 2);
    awaitPublication();
    source.alterOffsets(Map.of());
    turnUntil(() -> source.offsets().values().stream().anyMatch(it -> it.containsKey("sweptAt")));
    int sent = source.committed().size();
    var stored = source.offsets().entrySet().iterator().next();
    Map<String, Object> moved = new HashMap<>(stored.getValue());
    moved.keySet().removeAll(List.of("parts", "seenSeq", "seenTime"));
    moved.put("seq", (Long) moved.get("seq") - 1);

    source.alterOffsets(Map.of(stored.getKey(), moved));

    Supplier<List<String>> ends =
        () ->
            source.committed().stream()
                .skip(sent)
                .filter(it -> it.topic().equals(name + "." + name))
                .map(it -> header(it, "defradb.snapshot.end"))
                .toList();
    turnUntil(() -> ends.get().toString().contains("complete=true"));
    assertThat(ends.get().get(0)).contains("complete=false");
    awaitColumn("n", "1", "2");
  }

  @Test
  void givenAMissingCollection_whenAnotherIsTruncated_thenItsRowsAreRemoved() {
    publish("n: Int", "", 1);
    call("POST", "/collections/" + name + "/truncate?force=true", "");

    source.reconfigure(Map.of("collection.include.list", name + ",Missing"));

    awaitColumn("n");
    create(2);
    awaitColumn("n", "2");
  }

  @Test
  void givenAnEarlierVersionForAWhile_whenTheLaterIsActiveAgain_thenItsValuesReturn() {
    publish("n: Int", "", 1);
    String first = activeVersion();
    addSchema("extend type $T { mail: String }");
    String second = activeVersion();
    assertThat(state().path("versionSwitches").asLong()).as("a new field repeats nothing").isZero();
    request("mutation { update_$T(input: {mail: \"kept\"}) { n } }");
    call("POST", "/schema/default", first);
    request("mutation { update_$T(input: {n: 2}) { n } }");
    turnUntil(() -> copy().column("n").equals(List.of("2")) && copy().column("mail").isEmpty());

    call("POST", "/schema/default", second);

    awaitColumn("mail", "kept");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenATruncationOrADrop_thenACompleteSnapshotRemovesTheRows(boolean isDrop) {
    publish("n: Int", "", 1, 2);

    if (isDrop) {
      drop();
    } else {
      call("POST", "/collections/" + name + "/truncate?force=true", "");
    }

    awaitColumn("n");
    if (isDrop) {
      addSchema("type $T { n: Int }");
    }
    create(3);
    awaitColumn("n", "3");
    assertThat(copy().ends()).hasSize(1);
    assertThat(node.engine().erasures().preview(name, "{}", Principal.NODE).warnings())
        .anyMatch(warning -> warning.contains(isDrop ? "was dropped" : "truncated"));
  }

  private static void deactivate(String version) {
    call(
        "PATCH",
        "/collections",
        "\"[{'op':'replace','path':'/%s/IsActive','value':false}]\""
            .formatted(version)
            .replace("'", "\\\""));
  }

  private void drop() {
    node.sendRequest(client -> {
      client.removeCollections(List.of(name), true);
      return true;
    });
  }

  @Test
  void givenADeactivation_whenAnotherVersionIsActivated_thenItsValuesAreSent() {
    addSchema("type $T { n: Int }");
    String first = activeVersion();
    addSchema("extend type $T { mail: String }");
    String second = activeVersion();
    request("mutation { create_$T(input: {n: 1, mail: \"kept\"}) { n } }");
    deactivate(second);
    call("POST", "/schema/default", first);
    assertThat(state().path("hidesFields").asBoolean()).isTrue();
    startSource("");
    awaitColumn("n", "1");

    deactivate(first);
    call("POST", "/schema/default", second);
    source.kill();

    awaitColumn("mail", "kept");
  }

  @Test
  void givenADeactivation_whenAnotherTypeTakesTheName_thenTheFormerRowsAreRemoved() {
    publish("n: Int", "", 1);
    deactivate(activeVersion());

    addSchema("type $T { n: Int other: String }");
    create(2);
    source.kill();

    awaitColumn("n", "2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenATruncationAndADrop_thenTheRowsStayOnlyIfTheCollectionEvicted(boolean evicts) {
    publish("n: Int", "", 1);
    if (evicts) {
      call("PUT", "/retention/" + name, "{\"evictAfter\": \"1d\", \"dropUnconfirmed\": true}");
    }
    call("POST", "/collections/" + name + "/truncate?force=true", "");

    drop();

    assertThat(state().path("evicts").asBoolean()).isEqualTo(evicts);
    if (!evicts) {
      awaitColumn("n");
    }
    addSchema("type $T { n: Int }");
    drop();
    assertThat(state().path("evicts").asBoolean()).isEqualTo(evicts);
  }

  @Test
  void givenADropWhileStopped_whenTheConnectorFindsItsCollections_thenItsTaskReportsTheDrop() {
    publish("n: Int", "", 1);
    awaitPublication();
    drop();
    String path = "/changes/info?connector=" + name;

    var connector = new DefraSourceConnector();
    connector.initialize(new IdleContext());
    connector.start(settings("name=$T;topic.prefix=$T;collection.include.list=$T|Other"));
    try {
      assertThat(connector.taskConfigs(1).get(0)).containsEntry("defradb.task.collections", name);
    } finally {
      connector.stop();
    }

    source.kill();
    awaitColumn("n");
    source.kill(); // a new task reports at once
    turnUntil(() -> call("GET", path, "").path("dropped").isEmpty());
  }

  private static final class IdleContext implements SourceConnectorContext {
    @Override
    public OffsetStorageReader offsetStorageReader() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void requestTaskReconfiguration() {}

    @Override
    public void raiseError(Exception e) {
      throw new AssertionError(e);
    }

    @Override
    public PluginMetrics pluginMetrics() {
      return new NoMetrics();
    }
  }

  /** The copy is behind the offsets, or has used their numbers again. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenATaskThatStoppedAtAnOlderCopy_whenItsOffsetsAreReset_thenTheFeedGetsANewId(
      boolean isReused, @TempDir Path folder) throws Exception {
    publish("n: Int", "", 1);
    node.copyTo(folder.resolve("copy"));
    create(2);
    awaitColumn("n", "1", "2");
    source.stop();
    node.copyFrom(folder.resolve("copy"));
    if (isReused) {
      create(3);
    }
    source.kill();
    assertThatThrownBy(source::turn).hasMessageContaining("restored from an older backup");

    source.alterOffsets(Map.of());

    turnUntil(() -> !copy().ends().isEmpty());
    assertThat(copy().ends().get(0))
        .matches("feed=(\\w+)-1 .* continues=\\1 complete=true sole=true");
    assertThat(copy().column("n")).contains("1").doesNotContain("2");
  }

  @Test
  void givenARunningTask_whenItsNodeIsReplaced_thenItsErrorSaysSo(@TempDir Path folder)
      throws Exception {
    try (var other = new RestartingNode(folder.resolve("other"), false)) {
      other.copyTo(folder.resolve("empty"));
    }
    publish("n: Int", "", 1);
    awaitPublication();
    node.copyTo(folder.resolve("own"));

    node.copyFrom(folder.resolve("empty"));
    try {
      assertThatThrownBy(() -> turnUntil(() -> false))
          .hasMessageContainingAll("may have been replaced", "snapshot.mode=when_needed")
          .hasMessageNotContaining("are lost");
    } finally {
      node.copyFrom(folder.resolve("own"));
    }
  }

  @Test
  void givenAPublishedCollection_thenOnlyAResetOfTheOffsetsWarnsOfOlderCopies() {
    publish("n: Int", "", 1);
    awaitPublication();
    source.kill();
    create(2);
    awaitColumn("n", "1", "2");
    assertThat(hasWarned("were reset or altered")).isFalse();

    source.alterOffsets(Map.of());

    awaitWarning("were reset or altered");
  }

  @Test
  void givenATransformThatDropsRecords_thenOnlyADroppedHeartbeatCausesAWarning()
      throws InterruptedException {
    addSchema("type $T { n: Int }");
    startSource("snapshot.mode=no_data");
    source.turn();
    create(1);
    await().atMost(PATIENCE).pollInSameThread().until(() -> source.turnAndDrop() > 0);
    assertThat(hasWarned("dropped a heartbeat")).isFalse();

    source.reconfigure(Map.of("heartbeat.interval.ms", "1"));

    await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .until(() -> source.turnAndDrop() > 0 && hasWarned("dropped a heartbeat"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenProtobufWithNulls_thenOnlyAListKeepsDocumentsFromEviction(boolean isRestarted) {
    publish(
        "n: Int",
        "value.converter=io.confluent.connect.protobuf.ProtobufConverter;"
            + "value.converter.optional.for.nullables=true",
        1);
    turnUntil(() -> blockingReason().isEmpty());

    addSchema("extend type $T { tags: [String!] }");
    if (isRestarted) {
      source.kill();
    } else {
      create(2);
    }

    turnUntil(() -> blockingReason().contains("for a list field"));
  }

  @Test
  void givenAPolicyThatEvicted_whenItIsGone_thenNoSnapshotIsComplete() {
    addSchema("type $T { n: Int }");
    call("PUT", "/retention/" + name, "{\"evictAfter\": \"1d\", \"dropUnconfirmed\": true}");
    create(1);
    startSource("snapshot.mode=always");
    awaitColumn("n", "1");
    call("DELETE", "/retention/" + name, "");
    assertThat(state().path("evicts").asBoolean(true)).isFalse();

    source.kill();

    turnUntil(() -> !copy().ends().isEmpty());
    assertThat(copy().ends().get(0)).contains("complete=false");

    source.resetOffsets();
    turnUntil(() -> copy().ends().size() == 2);

    assertThat(copy().ends().get(1))
        .as("the node remembers it for the topic")
        .contains("complete=false");
  }

  /** The task notices the copy while it runs, or by its offsets. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAnOlderCopyOfTheNode_thenItsFeedIsPublishedUnderANewId(
      boolean isRestarted, @TempDir Path folder) throws Exception {
    publish("n: Int", "snapshot.mode=when_needed", 1);
    String feed = call("GET", "/changes/info", "").path("feedId").asText();
    node.copyTo(folder.resolve("copy"));
    create(2);
    awaitColumn("n", "1", "2");
    if (isRestarted) {
      source.stop();
    }

    node.copyFrom(folder.resolve("copy"));
    create(3);
    if (isRestarted) {
      source.kill();
    }

    turnUntil(() -> !copy().ends().isEmpty());
    assertThat(copy().ends().get(0))
        .matches(
            "feed=%s-1 seq=\\d+ shard=0/1 continues=%s complete=true sole=true"
                .formatted(feed, feed));
    awaitColumn("n", "1", "3");
    turnUntil(() -> state().at("/publications/0/derivedFeeds").asText().equals(feed + "-1"));
    source.alterOffsets(Map.of());
    turnUntil(() -> copy().ends().size() == 2);
    create(4);
    awaitColumn("n", "1", "3", "4");
    SourceRecord last = source.committed().get(source.committed().size() - 1);
    assertThat(((Struct) last.value()).getStruct("source").get("feedId")).isEqualTo(feed + "-1");
    assertThat(last.headers().lastWithName("defradb.partial")).isNotNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "at: DateTime | | time.precision.mode=connect | time.precision.mode",
        "at: String | | time.precision.mode=connect |",
        "photo: Blob | photo: \"abc\" | binary.handling.mode=base64 | binary.handling.mode",
        "photo: Blob | photo: \"abcd\" | binary.handling.mode=base64 |"
      })
  void givenASettingThatCanLoseValues_thenOnlyALossKeepsDocumentsFromEviction(
      String field, String value, String setting, String obstacle) {
    addSchema("type $T { n: Int " + field + " }");
    request("mutation { create_$T(input: {n: 1, " + (value == null ? "" : value) + "}) { n } }");
    startSource(setting);

    turnUntil(() ->
        !source.offsets().isEmpty()
            && (obstacle == null
                ? blockingReason().isEmpty()
                : blockingReason().contains(obstacle)));
  }

  private String blockingReason() {
    DatabaseEngine engine = node.engine();
    try (Transaction transaction = engine.database().begin(true)) {
      return Deliveries.of(
              engine.feedState(),
              transaction.local(),
              name,
              transaction.catalog().requireByName(name))
          .blockingReason();
    }
  }
}
