package io.defradb.connect.source;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.SnapshotMarkers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A task resumes at every kind of offset that version 0.1.0 left in Connect's topic. The texts were
 * written by its classes and Connect's JSON converter.
 */
class StoredOffsetsTest {
  private static final String PARTITION =
      "[\"s\",{\"source\":\"p\",\"collection\":\"A\",\"shard\":\"0/1\"}]";
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private FakeNode node;

  @BeforeEach
  void start() throws IOException {
    node = new FakeNode();
    node.newestSeq = () -> 100;
    node.on("collections", FakeNode::sendDescription);
    node.on("changes", this::changes);
    node.on("changes/snapshot", this::snapshot);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"feedId\":\"f\",\"seq\":7,\"seenSeq\":7,\"seenTime\":1767323045000000} | since=7 | d8",
        "{\"feedId\":\"f\",\"seq\":9,\"index\":2} | since=9 | d12",
        "{\"feedId\":\"f\",\"seq\":4,\"parts\":\"4:bae-5,6:\"} | since=4 | d7",
        "{\"feedId\":\"f\",\"seq\":9,\"incremental\":\"bae-1\",\"seenSeq\":9,"
            + "\"seenTime\":1767323045000000} | afterDocID=bae-1 | d10 or bae-8",
        "{\"feedId\":\"f\",\"parts\":\"9:\",\"lastDocID\":\"\"} | snapshot | bae-8",
        "{\"feedId\":\"f\",\"parts\":\"4:bae-5,6:\",\"lastDocID\":\"bae-7\"}"
            + " | afterDocID=bae-7 | bae-8",
        "{\"feedId\":\"f\",\"parts\":\"9:\",\"lastDocID\":\"bae-7\",\"deletedAfter\":7}"
            + " | deletedAfter=9 | bae-8"
      })
  void givenAnOffsetOfVersion010_whenStarted_thenTheTaskContinuesThere(
      String offset, String request, String firstDocId) throws Exception {
    DefraSourceTask task =
        node.started(
            Map.of("collection.include.list", "A"),
            Map.of(new SourcePartition("p", "A", 0, 1).toPartition(), read(offset)));
    try {
      assertThat(firstDocId(task)).isIn((Object[]) firstDocId.split(" or "));
      while (requests.stream().noneMatch(sent -> sent.contains(request))) {
        task.poll();
      }
    } finally {
      task.stop();
    }
  }

  /** Connect finds offsets by this text. */
  @Test
  void givenASourcePartition_whenStored_thenItsKeyIsTheOneOfVersion010() {
    var converter = new JsonConverter();
    converter.configure(Map.of("schemas.enable", "false"), true);
    List<Object> key = List.of("s", new SourcePartition("p", "A", 0, 1).toPartition());
    assertThat(new String(converter.fromConnectData("", null, key), StandardCharsets.UTF_8))
        .isEqualTo(PARTITION);
  }

  @SuppressWarnings("unchecked")
  private static Map<String, ?> read(String offset) {
    var converter = new JsonConverter();
    converter.configure(Map.of("schemas.enable", "false"), false);
    return (Map<String, ?>)
        converter.toConnectData("", offset.getBytes(StandardCharsets.UTF_8)).value();
  }

  private static String firstDocId(DefraSourceTask task) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (System.nanoTime() < end) {
      List<SourceRecord> polled = task.poll();
      for (SourceRecord record : polled == null ? List.<SourceRecord>of() : polled) {
        if (record.topic().equals("p.A") && !SnapshotMarkers.isMarker(record)) {
          return ((Struct) record.key()).getString("docID");
        }
      }
    }
    throw new AssertionError("no record came");
  }

  /** Returns three entries of one transaction after any position. */
  private void changes(HttpExchange call) throws IOException {
    String query = FakeNode.query(call);
    requests.add(query);
    long since = Long.parseLong(query.replaceAll(".*since=(\\d+).*", "$1"));
    String entries =
        LongStream.range(0, 3)
            .mapToObj(index -> entry(since + 1, index))
            .collect(Collectors.joining(","));
    FakeNode.send(
        call,
        200,
        "{\"feedId\":\"f\",\"results\":["
            + entries
            + "],\"lastSeq\":"
            + (since + 3)
            + ",\"newestSeq\":100}");
  }

  private static String entry(long transaction, long index) {
    long seq = transaction + index;
    return "{\"seq\":%d,\"txn\":{\"id\":%d,\"index\":%d,\"size\":3},\"docID\":\"d%d\","
            .formatted(seq, transaction, index, seq)
        + "\"kind\":\"document\",\"op\":\"create\",\"cid\":\"x\",\"collection\":\"A\","
        + "\"schemaVersionID\":\"vA\",\"height\":1,\"heads\":[],\"time\":\"2026-01-02T03:04:05Z\","
        + "\"origin\":{\"kind\":\"local\"},\"before\":null,\"after\":{\"n\":1}}";
  }

  private void snapshot(HttpExchange call) throws IOException {
    requests.add("snapshot " + FakeNode.query(call));
    FakeNode.send(
        call,
        200,
        "{\"feedId\":\"f\",\"seq\":9}\n"
            + "{\"collection\":\"A\",\"schemaVersionID\":\"vA\",\"docID\":\"bae-8\",\"cid\":\"x\","
            + "\"height\":1,\"heads\":[],\"seq\":8,\"document\":{\"n\":1}}\n"
            + "{\"end\":true}\n");
  }
}
