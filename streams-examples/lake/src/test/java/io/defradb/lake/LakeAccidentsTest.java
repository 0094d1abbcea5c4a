package io.defradb.lake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.connect.consumer.SweepRule;
import io.defradb.connect.consumer.testing.TestLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows a topic through the accidents of a node, a source and a broker. Each run is a new writer.
 */
@Tag("slow")
class LakeAccidentsTest {
  private static final String TOPIC = "defradb.User";
  private static final String UUID_ID = "bae-00000000-0000-5000-9000-000000000001";

  private final TestLog log = new TestLog();
  private final List<ConsumerRecord<byte[], byte[]>> topic = new ArrayList<>();
  @TempDir Path lake;
  private Connection duck;
  private long now = 1_000;
  private int partition;
  private String feed = "f";
  private String field = "'type':'string'";
  private String encodings = "none";
  private boolean acceptsLoss;
  private Set<String> confirmed = Set.of();
  private Set<String> newColumns = Set.of();

  @BeforeEach
  void open() throws SQLException {
    duck = Lake.memory();
  }

  @AfterEach
  void close() throws SQLException {
    duck.close();
  }

  @Test
  void givenACompleteSnapshot_whenAllPartitionsAreRead_thenOnlyWhatItLacksGoes() throws Exception {
    create("a", "b", "c");
    marker("begin", 9, "0/1", "", true);
    send("r", "a", 1, "'a2'", "asOf", "9");
    partition = 1;
    send("r", "b", 2, "'b2'", "asOf", "9");
    partition = 0;
    marker("end", 9, "0/1", "", true);

    run(0);
    assertThat(names()).containsExactly("a2", "b", "c");
    run(0, 1);
    assertThat(names()).containsExactly("a2", "b2");
    send("c", "c", 3, "'c'"); // The source repeats an old event.
    run(0, 1);
    assertThat(names()).containsExactly("a2", "b2");
    partition = 1;
    send("r", "c", 3, "'c2'", "asOf", "9");
    run(0, 1);
    assertThat(names()).containsExactly("a2", "b2", "c2");
    assertThat(notes("")).isEmpty();
  }

  @Test
  void givenSnapshotsThatAreIncompleteOrOfAnotherNodeOrShard_whenEnded_thenAllStay()
      throws Exception {
    confirmed = Set.of("User:f:9", "User:g:9");
    create("a"); // The CRC-32 of this DocID is odd.
    marker("end", 9, "0/1", "", false);
    marker("end", 9, "0/2", "", true);
    feed = "g";
    marker("end", 9, "0/1", "", true);
    run(0);

    assertThat(names()).containsExactly("a");
  }

  @Test
  void givenARestoredNodeThatLacksMostDocuments_whenTheSweepIsConfirmed_thenTheyGo()
      throws Exception {
    create("a", "b", "c");
    feed = "g";
    send("r", "a", 1, "'a'", "asOf", "1", "partial", "true");
    marker("end", 1, "0/1", "f", true);

    assertThatThrownBy(() -> run(0))
        .hasMessageContainingAll("2 of 3", "--confirmed-sweeps User:g:1");
    assertThat(names()).containsExactly("a", "b", "c");
    confirmed = Set.of("User:g:1");
    run(0);
    assertThat(names()).containsExactly("a");
  }

  @Test
  void givenATopicThatWasCreatedAgain_whenTheRemedyIsFollowed_thenTheFolderEqualsTheNode()
      throws Exception {
    create("a", "b");
    run(0);
    log.id = "second";
    log.ends.put(0, 0L);
    topic.clear();
    send("u", "a", 7, "'a2'");
    send("c", "c", 8, "'c'");
    send("c", "d", 9, "'d'");

    assertThatThrownBy(() -> run(0)).hasMessageContainingAll("created again", "--accept-loss");
    acceptsLoss = true;
    run(0);
    assertThat(names()).containsExactly("a2", "b", "c", "d");
    acceptsLoss = false;
    marker("begin", 9, "0/1", "", true);
    List.of("a", "c", "d").forEach(id -> send("r", id, 1, "'" + id + "3'", "asOf", "9"));
    marker("end", 9, "0/1", "", true);
    run(0);
    assertThat(names()).containsExactly("a3", "c3", "d3");
    assertThat(notes("")).isEmpty();
  }

  @Test
  void givenAnUnreadableRecordOfASnapshot_whenItIsSkipped_thenThatSnapshotRemovesNothing()
      throws Exception {
    create("a", "b");
    marker("begin", 9, "0/1", "", true);
    send("r", "a", 1, "'a2'", "asOf", "9");
    append("b", "not JSON");
    assertThatThrownBy(() -> run(0)).hasMessageContainingAll("offset 4", "--accept-loss");

    acceptsLoss = true;
    run(0);
    acceptsLoss = false;
    marker("end", 9, "0/1", "", true);
    run(0);
    assertThat(names()).containsExactly("a2", "b");
  }

  @Test
  void givenRetention_whenItDeletesReadOrUnreadRecords_thenOnlyUnreadOnesStopTheWriter()
      throws Exception {
    create("a");
    run(0);
    marker("begin", 9, "0/1", "", false); // This record has no row, so no file covers it.
    run(0);
    log.beginnings.put(0, 2L);
    run(0);

    create("b");
    log.beginnings.put(0, 3L);
    assertThatThrownBy(() -> run(0)).hasMessageContainingAll("before 3", "--accept-loss");
  }

  @Test
  void givenANewFolderOnAnExpiredPartition_whenASnapshotSendsItsFirstRecord_thenItSweeps()
      throws Exception {
    log.ends.put(1, 5L);
    log.beginnings.put(1, 5L);
    try (CollectionWriter writer = writer()) {
      writer.open(List.of(0, 1));
      create("a");
      marker("begin", 9, "0/1", "", true);
      now += 10;
      partition = 1;
      send("r", "b", 2, "'b'", "asOf", "9");
      partition = 0;
      marker("end", 9, "0/1", "", true);
      for (ConsumerRecord<byte[], byte[]> record : topic) {
        writer.add(record);
      }
      writer.finish();
      writer.sweep();
    }

    assertThat(names()).containsExactly("b");
  }

  /** A running consumer continues at its offsets, so it skips the new topic's first records. */
  @Test
  void givenATopicThatIsCreatedAgainWhileItIsRead_whenASnapshotEnds_thenItRemovesNothing()
      throws Exception {
    create("a", "b");
    run(0);
    try (CollectionWriter writer = writer()) {
      writer.open(List.of(0));
      log.id = "second";
      send("r", "b", 2, "'b2'", "asOf", "9");
      marker("end", 9, "0/1", "", true);
      writer.add(topic.get(2));
      writer.add(topic.get(3));
      writer.finish();
      assertThatThrownBy(writer::sweep).hasMessageContaining("created again");
    }

    assertThat(names()).containsExactly("a", "b2");
  }

  @Test
  void givenAnOutageLongerThanTombstonesLast_whenRecordsAreMissing_thenTheWriterStops()
      throws Exception {
    log.tombstoneMillis = OptionalLong.of(60_000);
    create("a");
    run(0);
    now += 120_000;
    log.ends.put(0, 3L);
    create("b");

    assertThatThrownBy(() -> run(0)).hasMessageContaining("expired unread");
  }

  @Test
  void givenAnotherEncoding_whenANewColumnIsAllowed_thenNoColumnMixesThem() throws Exception {
    send("c", "a", 1, "'cafe'");
    run(0);
    encodings = "name=base64";
    send("c", "b", 2, "'yv4='");

    assertThatThrownBy(() -> run(0))
        .hasMessageContainingAll("string:base64", "--new-columns User.name", "name_2");
    newColumns = Set.of("User.name");
    run(0);
    newColumns = Set.of();
    send("c", "c", 3, "'vu8='");
    encodings = "none";
    send("c", "d", 4, "'beef'");
    run(0);
    assertThat(values("coalesce(name, '-') || ' ' || coalesce(name_2, '-')"))
        .containsExactly("cafe -", "- yv4=", "- vu8=", "beef -");
  }

  @Test
  void givenTheFolderOfARelease_whenItContinues_thenItsTypesAreKept() throws Exception {
    create("a");
    run(0);
    Files.delete(lake.resolve("User/.state"));
    create("b");
    run(0);
    assertThat(names()).containsExactly("a", "b");

    Files.delete(lake.resolve("User/.state"));
    field = "'type':'int64'";
    send("c", "c", 5, "7");
    assertThatThrownBy(() -> run(0)).hasMessageContainingAll("the type VARCHAR", "--new-columns");
  }

  @Test
  void givenUnusualValues_whenWritten_thenTheyFit() throws Exception {
    field = "'type':'string','name':'io.debezium.time.ZonedTimestamp'";
    send("c", "a", 1, "'2026-01-02T23:59:00+23:59'");
    send("c", "b", 2, "'0000-01-02T00:00:00.123456789Z'");
    field = "'type':'struct','name':'io.debezium.data.VariableScaleDecimal'";
    newColumns = Set.of("User.name");
    send("c", "c", 3, "{'scale':2,'value':'AQI='}");
    run(0);

    assertThat(values("coalesce(name::VARCHAR, name_2)"))
        .containsExactly(
            "2026-01-02 00:00:00+00",
            "0001-01-02 (BC) 00:00:00.123456+00",
            "{\"scale\":2,\"value\":\"AQI=\"}");
  }

  @Test
  void givenAFeedThatBeginsToEvict_whenOldEventsAreRepeated_thenTheNewerStays() throws Exception {
    send("u", "a", 2, "'new'");
    send("c", "a", 1, "'old'", "partial", "true");
    run(0);

    assertThat(names()).containsExactly("new");
  }

  @Test
  void givenWrongRows_whenAnIncrementalSnapshotSendsTheirDocuments_thenTheyAreRepaired()
      throws Exception {
    send("c", "a", 5, "'same version'");
    send("c", "b", 900, "'too high a version'");
    send("d", "c", 900, "'deleted'");
    List.of("a", "b", "c").forEach(id -> send("r", id, 1, "'" + id + "'", "asOf", "5"));
    now -= 500; // The task has moved to a worker whose clock is behind.
    send("u", "b", 6, "'b2'");
    run(0);

    assertThat(names()).containsExactly("a", "b2", "c");
  }

  @Test
  void givenWrongRowsInAnotherPartition_whenASnapshotSendsTheirDocuments_thenTheyAreRepaired()
      throws Exception {
    send("c", "a", 900, "'too high a version'");
    send("d", "b", 900, "'deleted'");
    partition = 1;
    List.of("a", "b").forEach(id -> send("r", id, 1, "'" + id + "'", "asOf", "5"));
    run(0, 1);

    assertThat(names()).containsExactly("a", "b");
  }

  @Test
  void givenAReplacingFeedWithoutChanges_whenQueried_thenItIsReportedAsIneffective()
      throws Exception {
    create("a");
    run(0);

    assertThat(values("name", "g")).containsExactly("a");
    assertThat(notes("g")).singleElement().asString().contains("no changes of the feed g");
  }

  @Test
  void givenAFeedThatReturns_whenQueried_thenItIsNotIgnored() throws Exception {
    create("a");
    feed = "g";
    create("b");
    feed = "f";
    send("u", "a", 2, "'a2'");
    run(0);

    assertThat(values("name", "g")).containsExactly("a2", "b");
    assertThat(notes("g")).singleElement().asString().endsWith("--replacing-feed f");
    assertThat(values("name", "f")).containsExactly("a2");
    assertThat(notes("f")).isEmpty();
  }

  @Test
  void givenTombstonesWithoutHeadersOrJsonKeys_whenTheirEventsAreCompacted_thenTheyCount()
      throws Exception {
    create("a", "b", UUID_ID);
    log.ends.put(0, 5L);
    append("a", null);
    topic.add(
        Records.record(TOPIC, 0, 6, now, "Struct{docID=" + UUID_ID + "}", null, "erased", ""));
    run(0);

    assertThat(names()).containsExactly("b");
  }

  @Test
  void givenFilesOfOtherPrograms_whenADocumentIsErased_thenThoseThatMayHaveItAreNamed()
      throws Exception {
    create("a");
    run(0);
    create("b");
    run(0);
    Path withA = Files.copy(file(0), lake.resolve("User/export.parquet"));
    Path text = Files.writeString(lake.resolve("User/export.csv"), "a");
    Path withB = Files.copy(file(1), file(1).resolveSibling("copy.parquet"));
    append("a", null, "erased", "true");

    assertThatThrownBy(() -> run(0))
        .hasMessageContainingAll(withA.toString(), text.toString())
        .hasMessageNotContaining(withB.toString());
    assertThat(notes("")).singleElement().asString().endsWith(withB.toString());
    Files.delete(withA);
    Files.delete(text);
    run(0);
    assertThat(names()).containsExactly("b");
  }

  @Test
  void givenDeletedFiles_whenTheWriterContinues_thenTheLastIsWrittenAgainAndOthersAreReported()
      throws Exception {
    for (String docId : List.of("a", "b", "c")) {
      create(docId);
      run(0);
    }
    Files.delete(file(0));
    Files.delete(file(2));
    run(0);

    assertThat(names()).containsExactly("b", "c");
    assertThat(notes("")).singleElement().asString().endsWith("missing before " + file(1));
  }

  private Path file(long offset) {
    return lake.resolve("User/__partition=0").resolve(new ChangelogFile(offset, offset).name());
  }

  private CollectionWriter writer() throws IOException, SQLException {
    var options =
        new WriterOptions(
            1_000, Duration.ZERO, acceptsLoss, new SweepRule(50, confirmed, ""), newColumns);
    return new CollectionWriter(
        TOPIC, lake.resolve("User"), log, options, duck, () -> Instant.ofEpochMilli(now));
  }

  private void run(Integer... partitions) throws IOException, SQLException {
    try (CollectionWriter writer = writer()) {
      Map<Integer, Long> starts = writer.open(List.of(partitions));
      for (ConsumerRecord<byte[], byte[]> record : topic) {
        if (record.offset() >= starts.getOrDefault(record.partition(), Long.MAX_VALUE)) {
          writer.add(record);
        }
      }
      writer.finish();
      writer.sweep();
    }
  }

  private void create(String... docIds) {
    for (String docId : docIds) {
      send("c", docId, topic.size() + 1, "'" + docId + "'");
    }
  }

  private void send(String op, String docId, long seq, String name, String... headers) {
    String event =
        """
        {'schema':{'fields':[{'field':'after','parameters':{'defradb.encodings':'%s'},
           'fields':[{%s,'field':'name'}]}]},
         'payload':{'op':'%s','ts_ms':%s,'after':{'name':%s},
           'source':{'docID':'%s','feedId':'%s','seq':%s}}}
        """
            .formatted(encodings, field, op, now + 1, name, docId, feed, seq);
    append(docId, event.replace('\'', '"'), headers);
  }

  private void marker(String kind, long seq, String shard, String continues, boolean isComplete) {
    String text =
        "feed=%s seq=%s shard=%s continues=%s complete=%s"
            .formatted(feed, seq, shard, continues, isComplete);
    append("marker", null, "snapshot." + kind, text);
  }

  private void append(String docId, @Nullable String value, String... headers) {
    long offset = log.ends.merge(partition, 1L, Long::sum) - 1;
    String key = "{\"docID\":\"" + docId + "\"}";
    topic.add(Records.record(TOPIC, partition, offset, ++now, key, value, headers));
  }

  private List<String> names() throws Exception {
    return values("name");
  }

  private List<String> values(String expression) throws Exception {
    return values(expression, "");
  }

  private List<String> values(String expression, String replacingFeed) throws Exception {
    try (Lake open = Lake.open(lake, replacingFeed)) {
      return Answers.query(open, "SELECT " + expression + " FROM User ORDER BY _docID").stream()
          .skip(1)
          .map(row -> row.get(0))
          .toList();
    }
  }

  private List<String> notes(String replacingFeed) throws Exception {
    try (Lake open = Lake.open(lake, replacingFeed)) {
      return open.notes();
    }
  }
}
