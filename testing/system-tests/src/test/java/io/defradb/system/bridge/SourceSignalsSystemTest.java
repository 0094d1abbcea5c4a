package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.connect.source.DefraSourceConnector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.management.ObjectName;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signals of operators to a running source, and its notifications, in a real worker. */
@Tag("long")
class SourceSignalsSystemTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final int DOCUMENTS = 300;
  private static final String AGAIN =
      "{\"id\":\"again\",\"type\":\"execute-snapshot\",\"data\":{\"data-collections\":[\"%s\"]}}";

  private static TestCluster testCluster;

  @TempDir Path folder;

  @BeforeAll
  static void open() throws Exception {
    testCluster = TestCluster.open();
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {
        "signal.enabled.channels",
        "signal.kafka.topic",
        "signal.kafka.bootstrap.servers",
        "notification.enabled.channels",
        "notification.sink.topic.name"
      })
  void givenSignalsOverKafka_whenApplied_thenASnapshotPausesContinuesStopsAndIsReported()
      throws Exception {
    String collection = collection();
    String topicName = TestCluster.fresh("told");
    try (Topic signals = Topic.create(testCluster, TestCluster.fresh("signals"), 1);
        Topic notifications = new Topic(testCluster, topicName)) {
      Map<String, String> settings = new HashMap<>(overKafka(signals));
      settings.put("notification.enabled.channels", "sink,log");
      settings.put("notification.sink.topic.name", topicName);
      settings.put("incremental.snapshot.chunk.size", "10");
      String source = testCluster.addSource(collection, settings);
      try (Topic events = new Topic(testCluster, source + "." + collection)) {
        assertThat(events.read(DOCUMENTS, PATIENCE)).hasSize(DOCUMENTS);
        signals.write(source, "{\"id\":\"1\",\"type\":\"pause-snapshot\"}");
        signals.write("another", AGAIN.formatted(collection)); // not for this connector
        signals.write(source, AGAIN.formatted(collection));
        signals.flush();
        awaitNotification(notifications, "Incremental Snapshot STARTED");
        signals.write(source, "{\"id\":\"3\",\"type\":\"resume-snapshot\"}");
        signals.flush();
        List<Topic.Event> all = events.read(2 * DOCUMENTS, PATIENCE);
        assertThat(all).hasSize(2 * DOCUMENTS);
        assertThat(all.subList(DOCUMENTS, all.size()))
            .extracting(event -> event.value().path("source").path("snapshot").asText())
            .containsOnly("incremental");
        awaitNotification(notifications, "Incremental Snapshot COMPLETED");
        signals.write(source, "{\"id\":\"4\",\"type\":\"pause-snapshot\"}");
        signals.write(source, AGAIN.formatted(collection));
        signals.write(source, "{\"id\":\"5\",\"type\":\"stop-snapshot\"}");
        signals.write(source, "{\"id\":\"6\",\"type\":\"log\",\"data\":{\"message\":\"hi\"}}");
        signals.flush();
        assertThat(awaitNotification(notifications, "Incremental Snapshot ABORTED"))
            .containsSubsequence(
                "Initial Snapshot STARTED",
                "Initial Snapshot IN_PROGRESS",
                "Initial Snapshot TABLE_SCAN_COMPLETED",
                "Initial Snapshot COMPLETED",
                "Incremental Snapshot PAUSED",
                "Incremental Snapshot STARTED",
                "Incremental Snapshot RESUMED",
                "Incremental Snapshot IN_PROGRESS",
                "Incremental Snapshot TABLE_SCAN_COMPLETED",
                "Incremental Snapshot COMPLETED");
        assertThat(events.read(2 * DOCUMENTS, PATIENCE)).hasSize(2 * DOCUMENTS);
      }
    }
  }

  @Test
  void givenATopicForSignalsThatComesLater_whenItsFirstSignalIsThere_thenItIsApplied()
      throws Exception {
    String collection = collection();
    String topic = TestCluster.fresh("signals");
    Path file = Files.createFile(folder.resolve("meanwhile.txt"));
    String source =
        testCluster.addSource(
            collection,
            Map.of(
                "signal.enabled.channels",
                "kafka,file",
                "signal.kafka.topic",
                topic,
                "signal.kafka.bootstrap.servers",
                testCluster.settings.kafkaAddress(),
                "signal.file",
                file.toString(),
                "signal.poll.interval.ms",
                "100"));
    try (Topic events = new Topic(testCluster, source + "." + collection)) {
      assertThat(events.read(DOCUMENTS, PATIENCE)).hasSize(DOCUMENTS);
      Files.writeString(file, AGAIN.formatted(collection) + "\n", StandardOpenOption.APPEND);
      assertThat(events.read(2 * DOCUMENTS, PATIENCE)).hasSize(2 * DOCUMENTS);
      try (Topic signals =
          Topic.create(testCluster, topic, 1)) { // the channel has been read by now
        signals.write(source, AGAIN.formatted(collection));
        signals.flush();
        assertThat(events.read(3 * DOCUMENTS, PATIENCE)).hasSize(3 * DOCUMENTS);
      }
    }
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {"incremental.snapshot.chunk.size"})
  void givenAWorkerKilledDuringAnIncrementalSnapshot_whenBack_thenItContinuesWhereItWas()
      throws Exception {
    String collection = collection();
    try (Topic signals = Topic.create(testCluster, TestCluster.fresh("signals"), 1)) {
      Map<String, String> settings = new HashMap<>(overKafka(signals));
      settings.put("incremental.snapshot.chunk.size", "3");
      settings.put(
          "poll.interval.ms",
          "100"); // one chunk for each poll, which is slow enough to be interrupted
      String source = testCluster.addSource(collection, settings);
      try (Topic events = new Topic(testCluster, source + "." + collection)) {
        assertThat(events.read(DOCUMENTS, PATIENCE)).hasSize(DOCUMENTS);
        signals.write(source, AGAIN.formatted(collection));
        signals.flush();
        await().atMost(PATIENCE).until(() -> offset(source).hasNonNull("incremental"));
        testCluster.killWorker();
        testCluster.startWorker();
        List<Topic.Event> all = events.read(2 * DOCUMENTS, PATIENCE);
        assertThat(all).hasSize(2 * DOCUMENTS); // no document is missing or repeated
        Set<String> again =
            all.subList(DOCUMENTS, all.size()).stream()
                .map(Topic.Event::docId)
                .collect(Collectors.toCollection(HashSet::new));
        assertThat(again).hasSize(DOCUMENTS);
        await().atMost(PATIENCE).until(() -> !offset(source).has("incremental"));
      }
    }
  }

  @Test
  @Proves(
      of = DefraSourceConnector.class,
      value = {"signal.file", "signal.poll.interval.ms", "custom.metric.tags"})
  void givenSignalsByFileAndJmx_whenApplied_thenDocumentsComeAgainAndMetricsReportIt()
      throws Exception {
    String collection = collection();
    Path file = Files.createFile(folder.resolve("signals.txt"));
    String source =
        testCluster.addSource(
            collection,
            Map.of(
                "signal.enabled.channels", "file,jmx",
                "signal.file", file.toString(),
                "signal.poll.interval.ms", "100",
                "notification.enabled.channels", "jmx",
                "custom.metric.tags", "fleet=north"));
    String hourly =
        testCluster.addSource(
            collection,
            Map.of(
                "signal.enabled.channels", "file",
                "signal.file", file.toString(),
                "signal.poll.interval.ms", "3600000"));
    String snapshotOfHourly =
        "io.defradb:type=connector-metrics,context=snapshot,server=" + hourly + ",task=0";
    try (Topic events = new Topic(testCluster, source + "." + collection);
        WorkerBeans beans = WorkerBeans.of("ConnectDistributed")) {
      assertThat(events.read(DOCUMENTS, PATIENCE)).hasSize(DOCUMENTS);
      await()
          .atMost(PATIENCE)
          .ignoreExceptions() // the bean does not exist before its task
          .until(() -> beans.attribute(snapshotOfHourly, "SnapshotCompleted").equals(true));
      Files.writeString(file, AGAIN.formatted(collection) + "\n", StandardOpenOption.APPEND);
      assertThat(events.read(2 * DOCUMENTS, PATIENCE)).hasSize(2 * DOCUMENTS);
      ObjectName bean =
          beans.names("io.defradb:type=signal,*").stream()
              .filter(name -> name.toString().contains(source + "\""))
              .findFirst()
              .orElseThrow();
      beans.call(bean, "signal", "2", "execute-snapshot", "");
      assertThat(events.read(3 * DOCUMENTS, PATIENCE)).hasSize(3 * DOCUMENTS);
      testCluster.node.graphql(
          "mutation { create_" + collection + "(input: {n: 1}) { _docID } }", Map.of());
      testCluster.node.graphql("mutation { delete_" + collection + " { _docID } }", Map.of());
      assertThat(events.read(4 * DOCUMENTS + 2, PATIENCE)).hasSize(4 * DOCUMENTS + 2);
      String tail = ",server=" + source + ",task=0,fleet=north";
      String snapshot = "io.defradb:type=connector-metrics,context=snapshot" + tail;
      assertThat(beans.attribute(snapshot, "SnapshotCompleted")).isEqualTo(true);
      assertThat(beans.attribute(snapshot, "TotalNumberOfEventsSeen")).isEqualTo(3L * DOCUMENTS);
      assertThat(beans.attribute(snapshotOfHourly, "TotalNumberOfEventsSeen"))
          .isEqualTo((long) DOCUMENTS); // the task has not read the signal yet
      assertThat(beans.attribute(snapshot, "CapturedTables")).isEqualTo(new String[] {collection});
      String streaming = "io.defradb:type=connector-metrics,context=streaming" + tail;
      assertThat(beans.attribute(streaming, "Connected")).isEqualTo(true);
      assertThat(beans.attribute(streaming, "TotalNumberOfCreateEventsSeen")).isEqualTo(1L);
      assertThat(beans.attribute(streaming, "TotalNumberOfDeleteEventsSeen"))
          .isEqualTo(DOCUMENTS + 1L);
      assertThat((long) beans.attribute(streaming, "MilliSecondsBehindSource")).isNotNegative();
      assertThat((int) beans.attribute(streaming, "QueueTotalCapacity")).isPositive();
      assertThat(beans.attribute(streaming, "NumberOfErroneousEvents")).isEqualTo(0L);
      assertThat((String) beans.attribute(streaming, "LastTransactionId")).contains(":");
      await()
          .atMost(PATIENCE)
          .until(() -> beans.attribute(streaming, "SeqBehindSource").equals(0L));
      Object[] notifications =
          (Object[])
              beans.attribute(
                  "io.defradb:type=management,context=notifications" + tail, "Notifications");
      assertThat(notifications).hasSizeGreaterThan(5);
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(beans.attributes("kafka.connect:connector=" + source + ",*"))
                  .containsEntry("streaming-create-events-total", 1L)
                  .containsEntry("lag-seq", 0L)
                  .containsEntry("connected", 1L));
    }
  }

  /** Waits for a notification and returns all of them up to it. */
  private static List<String> awaitNotification(Topic notifications, String words) {
    return await()
        .atMost(PATIENCE)
        .until(
            () -> words(notifications.read(1, PATIENCE)), topicName -> topicName.contains(words));
  }

  private static List<String> words(List<Topic.Event> notifications) {
    return notifications.stream()
        .map(event ->
            event.value().path("aggregate_type").asText()
                + " "
                + event.value().path("type").asText())
        .toList();
  }

  private static JsonNode offset(String source) throws Exception {
    String offsets = testCluster.connect.call("GET", "/connectors/" + source + "/offsets", "");
    return new ObjectMapper().readTree(offsets).path("offsets").path(0).path("offset");
  }

  private static Map<String, String> overKafka(Topic signals) {
    return Map.of(
        "signal.enabled.channels",
        "kafka",
        "signal.kafka.topic",
        signals.name(),
        "signal.kafka.bootstrap.servers",
        testCluster.settings.kafkaAddress(),
        "signal.poll.interval.ms",
        "100");
  }

  private static String collection() throws Exception {
    String name = TestCluster.fresh("Asked");
    testCluster.node.addSchema("type " + name + " { n: Int }");
    var inputs = new StringBuilder();
    for (int n = 0; n < DOCUMENTS; n++) {
      inputs.append("{n: ").append(n + 10).append("}");
    }
    testCluster.node.graphql(
        "mutation { create_" + name + "(input: [" + inputs + "]) { _docID } }", Map.of());
    return name;
  }
}
