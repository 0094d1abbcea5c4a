package io.defradb.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchException;

import io.defradb.connect.consumer.SweepRule;
import io.defradb.connect.consumer.testing.TestLog;
import io.defradb.connect.iceberg.table.FeedRule;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.hadoop.HadoopCatalog;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes a local table from a topic whose offsets have gaps, and whose records expire. */
@Tag("slow")
class TableWriterTest {
  private static final String TOPIC = "defradb.User";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  private static final TableIdentifier NAME = TableIdentifier.of("lake", "users");
  private static final String CREATED =
      """
      {"schema":{"type":"struct","fields":[
         {"field":"op","type":"string"},{"field":"ts_ms","type":"int64"},
         {"field":"after","type":"struct","fields":[{"field":"name","type":"string"},{"field":"photo","type":"bytes"}]},
         {"field":"source","type":"struct","fields":[
           {"field":"docID","type":"string"},{"field":"feedId","type":"string"},{"field":"seq","type":"int64"}]}]},
       "payload":{"op":"c","ts_ms":1,"after":{"name":"Ann","photo":"AQI="},"source":{"docID":"a","feedId":"f","seq":1}}}\
      """;

  private final TestLog log = new TestLog();
  @TempDir Path warehouse;
  private HadoopCatalog catalog;
  private TableFolder table;
  private MockConsumer<byte[], byte[]> consumer;
  private TableWriter writer;

  @BeforeEach
  void open() {
    catalog = new HadoopCatalog(DurableFileSystem.configuration(), warehouse.toUri().toString());
    table =
        new TableFolder(
            catalog, NAME, TOPIC, new FeedRule(false, Set.of()), new SweepRule(50, Set.of(), ""));
    start(false);
  }

  private void start(boolean acceptsLoss) {
    consumer = new MockConsumer<>("none");
    consumer.updatePartitions(TOPIC, List.of(new PartitionInfo(TOPIC, 0, null, null, null)));
    writer = new TableWriter(consumer, TOPIC, log, table, 1_000, Duration.ofHours(1), acceptsLoss);
  }

  @AfterEach
  void close() throws IOException {
    writer.close();
    catalog.close();
  }

  /** A source that sends exactly once ends each transaction with a marker, which has an offset. */
  @Test
  void givenAMarkerAfterTheLastRecord_whenWritten_thenThePositionIsBehindIt() throws Exception {
    write(() -> send(0, CREATED), () -> consumer.seek(PARTITION, 2));

    assertThat(table.progress().offsets()).containsEntry(0, 2L);
  }

  @Test
  void givenATombstoneThatExpiredAfterItWasRead_whenAnEventFollows_thenItIsWritten()
      throws Exception {
    write(() -> send(0, CREATED));
    write(() -> send(1, null));
    consumer.updateBeginningOffsets(Map.of(PARTITION, 2L));
    write(() -> send(2, CREATED));

    assertThat(table.progress().offsets()).containsEntry(0, 3L);
  }

  @Test
  void givenAnErasure_whenWritten_thenTheFolderHasNoDataFile() throws Exception {
    write(() -> send(0, CREATED));
    assertThat(TableDocuments.of(catalog.loadTable(NAME)))
        .map(Object::toString)
        .containsExactly("{\"_docID\":\"a\",\"name\":\"Ann\",\"photo\":\"AQI=\"}");
    Files.writeString(
        warehouse.resolve("lake/users/data/00000-0-of-a-killed-writer.parquet"), "Ann");
    var erasure =
        new ConsumerRecord<byte[], byte[]>(
            TOPIC, 0, 1, "{\"docID\":\"a\"}".getBytes(StandardCharsets.UTF_8), null);
    erasure.headers().add("defradb.erased", new byte[0]);

    write(() -> consumer.addRecord(erasure));

    assertThat(TableDocuments.of(catalog.loadTable(NAME))).isEmpty();
    try (Stream<Path> files = Files.walk(warehouse)) {
      assertThat(files.filter(file -> file.toString().endsWith(".parquet")))
          .singleElement()
          .matches(file -> file.getParent().endsWith("_erased"));
    }
  }

  @Test
  void givenAnEventWithoutItsSchema_whenRead_thenTheErrorNamesWhereAndWhatIsNeeded() {
    assertThatThrownBy(() -> write(() -> send(14, "{\"op\":\"c\",\"after\":{}}")))
        .isInstanceOf(TableException.class)
        .hasMessageContainingAll("defradb.User-0 at offset 14", "schemas.enable");
  }

  @Test
  void givenARejectedRecord_whenLossIsAccepted_thenTheTableHasTheOtherRecords() throws Exception {
    assertThatThrownBy(() -> write(() -> send(0, CREATED), () -> send(1, "{}")))
        .hasMessageContaining("--accept-loss");
    assertThat(table.progress().offsets()).containsEntry(0, 1L);

    start(true);
    write(() -> send(1, "{}"), () -> send(2, created("b")));
    assertThat(docIds()).containsExactly("a", "b");
  }

  @Test
  void givenALongerTopicThatWasCreatedAgain_whenLossIsAccepted_thenAllOfItIsRead()
      throws Exception {
    write(() -> send(0, CREATED));
    log.id = "second";
    log.ends.put(0, 2L);

    start(false);
    assertThatThrownBy(this::write).hasMessageContainingAll("created again", "--accept-loss");
    start(true);
    write(() -> send(0, created("b")), () -> send(1, created("c")));
    start(false);
    write();
    assertThat(docIds()).containsExactly("a", "b", "c");
  }

  @Test
  void givenAnOutageLongerThanTombstonesLast_whenRecordsAreMissing_thenTheWriterStops()
      throws Exception {
    write(() -> send(0, CREATED));
    log.tombstoneMillis = OptionalLong.of(0);
    log.ends.put(0, 4L); // An idle partition would count as read until now.

    start(false);
    assertThatThrownBy(() -> write(() -> send(3, created("b"))))
        .hasMessageContaining("expired unread");
    assertThat(table.progress().offsets()).containsEntry(0, 1L);
  }

  @Test
  void givenASnapshotThatLacksMostRows_whenItEnds_thenTheMessageNamesTheFlag() {
    Exception failure = catchException(() -> write(() -> send(0, CREATED), () -> sendEnd(1)));

    assertThat(IcebergCommand.withFlags(failure))
        .contains("add defradb.User:f:9 to --confirmed-sweeps");
  }

  @Test
  void givenAnUnreadableRecordOfASnapshot_whenItIsSkipped_thenThatSnapshotRemovesNothing()
      throws Exception {
    String read = created("b").replace("\"c\"", "\"r\"").replace("\"seq\":1", "\"seq\":9");
    start(true);
    write(() -> send(0, CREATED), () -> send(1, "{}"), () -> send(2, read));

    start(false);
    write(() -> sendEnd(3));
    assertThat(docIds()).containsExactly("a", "b");
  }

  @Test
  void givenATopicThatIsCreatedAgainWhileItIsRead_whenASnapshotEnds_thenItRemovesNothing()
      throws Exception {
    write(() -> send(0, CREATED), () -> send(1, created("b").replace("\"seq\":1", "\"seq\":9")));
    log.id = "second";

    assertThatThrownBy(() -> write(() -> sendEnd(2))).hasMessageContaining("created again");
    assertThat(docIds()).containsExactly("a", "b");
  }

  @Test
  void givenABrokerThatDoesNotRespond_whenASnapshotEnds_thenItsSweepIsDoneLater() throws Exception {
    write(() -> send(0, CREATED), () -> send(1, created("b").replace("\"seq\":1", "\"seq\":9")));
    log.isUnavailable = true;
    write(() -> sendEnd(2));
    assertThat(docIds()).containsExactly("a", "b");

    log.isUnavailable = false;
    write();
    assertThat(docIds()).containsExactly("b");
  }

  private void sendEnd(long offset) {
    var end =
        new ConsumerRecord<byte[], byte[]>(
            TOPIC, 0, offset, "{\"docID\":\"marker\"}".getBytes(StandardCharsets.UTF_8), null);
    String coverage = "feed=f seq=9 shard=0/1 continues= complete=true";
    end.headers().add("defradb.snapshot.end", coverage.getBytes(StandardCharsets.UTF_8));
    consumer.addRecord(end);
  }

  private static String created(String docId) {
    return CREATED.replace("\"docID\":\"a\"", "\"docID\":\"" + docId + "\"");
  }

  private List<String> docIds() throws IOException {
    return TableDocuments.of(catalog.loadTable(NAME)).stream()
        .map(document -> document.path("_docID").asText())
        .toList();
  }

  /** Runs the writer for as many polls as there are steps, each of which precedes one. */
  private void write(Runnable... steps) throws IOException {
    var isDone = new AtomicBoolean();
    List.of(steps).forEach(consumer::schedulePollTask);
    consumer.schedulePollTask(() -> isDone.set(true));
    writer.run(() -> !isDone.get());
  }

  private void send(long offset, @Nullable String event) {
    log.ends.merge(0, offset + 1, Math::max);
    byte[] value = event == null ? null : event.getBytes(StandardCharsets.UTF_8);
    consumer.addRecord(new ConsumerRecord<>(TOPIC, 0, offset, new byte[0], value));
  }
}
