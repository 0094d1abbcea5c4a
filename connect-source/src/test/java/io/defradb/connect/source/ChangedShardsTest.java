package io.defradb.connect.source;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.defradb.connect.source.offset.SnapshotParts;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks that are stopped and restarted with another value of {@code defradb.shards}. */
@Tag("slow")
class ChangedShardsTest {
  private static final int[] NUMBERS = {1, 2, 3, 4, 6};
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** An entry of the node's log. Its sequence number is its position in the list, starting at 1. */
  private record Entry(String docId, String op) {}

  private final List<Entry> log = new CopyOnWriteArrayList<>();
  private final Map<Map<String, ?>, Map<String, ?>> stored = new HashMap<>();
  private final Map<String, List<Long>> sent = new TreeMap<>();
  private FakeNode node;

  @BeforeEach
  void start() throws IOException {
    node = new FakeNode();
    node.newestSeq = log::size;
    node.on("collections", FakeNode::sendDescription);
    node.on("changes/snapshot", this::snapshot);
    node.on("changes", this::changes);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  /**
   * Each document's events are sent once, in order and without a gap. This holds wherever the tasks
   * were interrupted, in a snapshot or in the feed, and if some of them never start.
   */
  @ParameterizedTest
  @ValueSource(longs = {2, 5, 8})
  void givenAnyNumberAfterAnyOther_whenGoneOn_thenEachEventComesOnce(long seed) throws Exception {
    var random = new Random(seed);
    write(random, 60);
    for (int round = 0; round < 6; round++) {
      int shards = NUMBERS[random.nextInt(NUMBERS.length)];
      poll(started(shards, random.nextInt(4), Map.of()), random.nextInt(6));
      write(random, 20);
    }
    runUntil(this::isAllSent, NUMBERS[random.nextInt(NUMBERS.length)], Map.of());
    assertAllSentOnce();
  }

  /** The format in which offsets were stored before they contained the number of shards. */
  @Test
  void givenOffsetsOfTheFirstRelease_whenTheNumberIsChanged_thenWhatHappenedMeanwhileIsSent()
      throws Exception {
    write(new Random(0), 40);
    stored.put(
        new SourcePartition("p", "A", 0, 1).toPartition(), Map.of("feedId", "f", "seq", 30L));
    runUntil(() -> count() >= 10, 2, Map.of("snapshot.mode", "no_data"));
    assertThat(sent.values().stream().flatMap(List::stream).sorted())
        .containsExactly(31L, 32L, 33L, 34L, 35L, 36L, 37L, 38L, 39L, 40L);
  }

  /**
   * An operator may restart one source partition although offsets of another number of shards
   * exist.
   */
  @Test
  void givenAnOffsetThatIsAltered_whenGoneOn_thenItCountsBeforeThoseOfAnotherNumber()
      throws Exception {
    write(new Random(0), 40);
    stored.put(
        new SourcePartition("p", "A", 0, 2).toPartition(), Map.of("feedId", "f", "seq", 30L));
    stored.put(
        new SourcePartition("p", "A", 1, 2).toPartition(), Map.of("feedId", "f", "seq", 30L));
    runUntil(() -> count() >= 10, 1, Map.of());
    assertThat(count()).isEqualTo(10);
    SourcePartition sourcePartition = new SourcePartition("p", "A", 0, 1);
    stored.put(
        sourcePartition.toPartition(),
        new SourceOffset.Streaming("f", 20, 0, SnapshotParts.NONE).toMap());
    runUntil(() -> count() >= 30, 1, Map.of());
    assertThat(count()).isEqualTo(30);
  }

  /**
   * Collections that never had an event have no offset, which says nothing about earlier numbers.
   */
  @Test
  void givenACollectionBehindQuietOnes_whenTheNumberIsChanged_thenItsOffsetIsFound() {
    stored.put(new SourcePartition("p", "E", 0, 1).toPartition(), at(30).toMap());
    Map<SourcePartition, SourceOffset> read = offsets(2, "initial", "A", "B", "C", "D", "E").read();
    assertThat(read).containsOnlyKeys(new SourcePartition("p", "E", 0, 1));
  }

  /** The snapshot reports deletes since the offset, however old that is. */
  @ParameterizedTest
  @CsvSource({"when_needed, true", "always, true", "initial, false"})
  void givenAnOldOffset_whenTheSnapshotOfOneShardWasCutOff_thenTheOtherStillKnowsIt(
      String mode, boolean isKnown) {
    stored.put(new SourcePartition("p", "A", 0, 1).toPartition(), at(7).toMap());
    stored.put(
        new SourcePartition("p", "A", 0, 2).toPartition(),
        new SourceOffset.Snapshotting("f", SnapshotParts.startedAt(30), "bae-1", 7).toMap());
    StoredOffsets offsets = offsets(2, mode, "A");
    SourceOffset other =
        offsets
            .of(offsets.read(), new ResumePlan.Feed("f", 30, 20))
            .get(new SourcePartition("p", "A", 1, 2));
    assertThat(other == null ? -1 : other.deletesReportedTo()).isEqualTo(isKnown ? 7 : -1);
  }

  /**
   * Otherwise a shard without events would lose its position when the worker is stopped for a long
   * time.
   */
  @Test
  void givenAPlaceThatIsCarriedOver_whenNothingHappens_thenItIsStoredAtOnce() throws Exception {
    write(new Random(0), 30);
    stored.put(new SourcePartition("p", "A", 0, 1).toPartition(), at(30).toMap());
    Map<String, String> quiet = Map.of("snapshot.mode", "no_data");
    runUntil(() -> stored.size() > 2, 2, quiet);
    assertThat(stored.get(new SourcePartition("p", "A", 1, 2).toPartition()).get(SourceOffset.SEQ))
        .isEqualTo(30L);
    assertThat(count()).isZero();
  }

  /**
   * The position stored with the first number is older than the snapshot taken with the second one.
   */
  @Test
  void givenANumberThatIsChangedBack_whenASnapshotWasTakenBetween_thenTheSnapshotCounts()
      throws Exception {
    write(new Random(0), 40);
    stored.put(new SourcePartition("p", "A", 0, 1).toPartition(), at(7).toMap());
    runUntil(this::isAllSent, 2, Map.of("snapshot.mode", "always"));
    StoredOffsets offsets = offsets(1, "always", "A");
    assertThat(offsets.of(offsets.read(), new ResumePlan.Feed("f", 40, 0)).values())
        .singleElement()
        .satisfies(offset -> assertThat(offset.deletesReportedTo()).isEqualTo(40));
  }

  private static SourceOffset at(long seq) {
    return new SourceOffset.Streaming("f", seq, 0, SnapshotParts.NONE);
  }

  private StoredOffsets offsets(int shards, String mode, String... collections) {
    SourceSettings settings =
        SourceSettings.of(
            Map.of(
                "topic.prefix",
                "p",
                "defradb.shards",
                String.valueOf(shards),
                "snapshot.mode",
                mode));
    List<SourcePartition> sourcePartitions = new ArrayList<>();
    for (String collection : collections) {
      for (int shard = 0; shard < shards; shard++) {
        sourcePartitions.add(new SourcePartition("p", collection, shard, shards));
      }
    }
    return new StoredOffsets(settings, sourcePartitions, new TaskContext(Map.of(), stored, null));
  }

  private int count() {
    return sent.values().stream().mapToInt(List::size).sum();
  }

  private Map<String, List<Long>> written() {
    Map<String, List<Long>> written = new TreeMap<>();
    for (int i = 0; i < log.size(); i++) {
      written.computeIfAbsent(log.get(i).docId(), key -> new ArrayList<>()).add(i + 1L);
    }
    return written;
  }

  /**
   * Returns whether the last event of each document has arrived; snapshots contain no deleted
   * documents.
   */
  private boolean isAllSent() {
    return written().entrySet().stream()
        .allMatch(each -> {
          List<Long> events = sent.getOrDefault(each.getKey(), List.of());
          Long last = each.getValue().get(each.getValue().size() - 1);
          boolean isDeleted = log.get((int) (last - 1)).op().equals("delete");
          return events.isEmpty() ? isDeleted : events.contains(last);
        });
  }

  private void assertAllSentOnce() {
    Map<String, List<Long>> written = written();
    sent.forEach((docId, events) -> {
      List<Long> all = written.get(docId);
      assertThat(events)
          .as("events of %s", docId)
          .isEqualTo(all.subList(all.indexOf(events.get(0)), all.size()));
    });
  }

  private void write(Random random, int count) {
    for (int i = 0; i < count; i++) {
      String docId = "bae-" + random.nextInt(30);
      String last = lastOp(docId, log.size());
      log.add(
          new Entry(
              docId,
              last.isEmpty() || last.equals("delete")
                  ? "create"
                  : random.nextInt(4) == 0 ? "delete" : "update"));
    }
  }

  private String lastOp(String docId, int seq) {
    for (int i = seq - 1; i >= 0; i--) {
      if (log.get(i).docId().equals(docId)) {
        return log.get(i).op();
      }
    }
    return "";
  }

  /**
   * Starts the tasks. {@code missing} is the index of the task that does not start; a larger one =
   * none.
   */
  private List<DefraSourceTask> started(int shards, int missing, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("defradb.shards", String.valueOf(shards));
    settings.put("max.batch.size", "3");
    settings.put("collection.include.list", "A");
    List<Map<String, String>> configs = TaskShards.distribute(settings, List.of("A"), shards, 3);
    List<DefraSourceTask> tasks = new ArrayList<>();
    for (int task = 0; task < configs.size(); task++) {
      if (task != missing) {
        tasks.add(node.started(configs.get(task), stored));
      }
    }
    return tasks;
  }

  private void runUntil(BooleanSupplier isEnd, int shards, Map<String, String> more)
      throws InterruptedException {
    List<DefraSourceTask> tasks = started(shards, shards, more);
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!isEnd.getAsBoolean()) {
      assertThat(System.nanoTime()).as("polls that gave %s", sent).isLessThan(end);
      pollEach(tasks);
    }
    poll(tasks, 5); // repeated records arrive now
  }

  private void poll(List<DefraSourceTask> tasks, int times) throws InterruptedException {
    for (int poll = 0; poll < times; poll++) {
      pollEach(tasks);
    }
    tasks.forEach(DefraSourceTask::stop);
  }

  private void pollEach(List<DefraSourceTask> tasks) throws InterruptedException {
    for (DefraSourceTask task : tasks) {
      List<SourceRecord> records = task.poll();
      if (records != null) {
        records.forEach(this::store);
      }
    }
  }

  private void store(SourceRecord record) {
    stored.put(record.sourcePartition(), new HashMap<>(record.sourceOffset()));
    if (record.value() != null && record.key() instanceof Struct key && isOfDocument(record)) {
      Long seq = (Long) record.headers().lastWithName("defradb.seq").value();
      sent.computeIfAbsent(key.getString("docID"), docId -> new ArrayList<>()).add(seq);
    }
  }

  private static boolean isOfDocument(SourceRecord record) {
    return record.topic().equals("p.A");
  }

  private void changes(HttpExchange call) throws IOException {
    String query = FakeNode.query(call);
    int since = (int) number(query, "since", 0);
    int limit = (int) number(query, "limit", 100);
    int newest = log.size();
    List<String> entries = new ArrayList<>();
    int last = since;
    while (last < newest && entries.size() < limit) {
      Entry entry = log.get(last++);
      if (isInShard(query, entry.docId())) {
        entries.add(line(entry, last));
      }
    }
    FakeNode.send(
        call,
        200,
        "{\"feedId\":\"f\",\"results\":["
            + String.join(",", entries)
            + "],\"lastSeq\":"
            + last
            + ",\"newestSeq\":"
            + newest
            + "}");
  }

  /**
   * Sends the existing documents in order, after those deleted since the requested position, if
   * any.
   */
  private void snapshot(HttpExchange call) throws IOException {
    String query = FakeNode.query(call);
    String after =
        query.contains("afterDocID=") ? query.replaceAll(".*afterDocID=([^&]*).*", "$1") : "";
    int newest = log.size();
    Map<String, Integer> latest = new TreeMap<>();
    for (int i = 0; i < newest; i++) {
      latest.put(log.get(i).docId(), i + 1);
    }
    var text = new StringBuilder("{\"feedId\":\"f\",\"seq\":" + newest + "}\n");
    Stream<Map.Entry<String, Integer>> documents = latest.entrySet().stream();
    documents
        .filter(each -> each.getKey().compareTo(after) > 0 && isInShard(query, each.getKey()))
        .filter(each -> !log.get(each.getValue() - 1).op().equals("delete"))
        .sorted(Comparator.comparing(Map.Entry::getKey))
        .forEach(each ->
            text.append("{\"seq\":" + each.getValue() + ",\"docID\":\"" + each.getKey())
                .append("\",\"collection\":\"A\",\"schemaVersionID\":\"vA\",\"after\":{}}\n"));
    FakeNode.send(call, 200, text + "{\"end\":true}\n");
  }

  private static long number(String query, String name, long otherwise) {
    return query.contains(name + "=")
        ? Long.parseLong(query.replaceAll("(^|.*&)" + name + "=(\\d+).*", "$2"))
        : otherwise;
  }

  private static boolean isInShard(String query, String docId) {
    if (!query.contains("shard=")) {
      return true;
    }
    String[] shard = query.replaceAll(".*shard=([^&]*).*", "$1").split("/", 2);
    var crc = new CRC32();
    crc.update(docId.getBytes(StandardCharsets.US_ASCII));
    return crc.getValue() % Long.parseLong(shard[1]) == Long.parseLong(shard[0]);
  }

  private static String line(Entry entry, long seq) {
    return "{\"seq\":"
        + seq
        + ",\"txn\":{\"id\":"
        + seq
        + ",\"index\":0,\"size\":1},\"kind\":\"document\",\"op\":\""
        + entry.op()
        + "\",\"cid\":\"x\",\"docID\":\""
        + entry.docId()
        + "\",\"collection\":\"A\",\"schemaVersionID\":\"vA\",\"height\":1,\"heads\":[],"
        + "\"time\":\"2026-01-02T03:04:05Z\",\"origin\":{\"kind\":\"local\"},\"before\":null,"
        + "\"after\":{\"n\":1}}";
  }
}
