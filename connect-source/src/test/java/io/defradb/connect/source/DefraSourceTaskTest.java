package io.defradb.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A task with a simulated node that has two documents in each collection and can fail on request.
 */
class DefraSourceTaskTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Set<String> toRenew = ConcurrentHashMap.newKeySet();
  private final Set<String> toFail = ConcurrentHashMap.newKeySet();
  private final Set<String> toMiss = ConcurrentHashMap.newKeySet();
  private final Set<String> toCutOff = ConcurrentHashMap.newKeySet();
  private final List<String> places = new ArrayList<>();
  private final CyclicBarrier together = new CyclicBarrier(2);
  private volatile boolean areTogether;

  /** A field of each document that is not sent. */
  private volatile String photo = "";

  private FakeNode node;

  @BeforeEach
  void start() throws IOException {
    node = new FakeNode();
    node.on("collections", this::collections);
    node.on("changes/snapshot", this::snapshot);
    node.on(
        "changes",
        call ->
            FakeNode.send(
                call, 200, "{\"feedId\":\"f\",\"results\":[],\"lastSeq\":9,\"newestSeq\":9}"));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void givenANodeThatGoesAwayWhileItIsAskedForCollections_whenBack_thenEachIsReadOnce()
      throws Exception {
    toFail.add("B");
    assertThat(read(Map.of(), 4)).containsExactly("a1", "a2", "b1", "b2");
    assertThat(places).containsExactly("first", "last", "first", "last");
  }

  @Test
  void givenANodeWithoutACollection_whenItHasIt_thenEachDocumentIsRead() throws Exception {
    toMiss.add("B");
    assertThat(read(Map.of(), 4)).containsExactly("a1", "a2", "b1", "b2");
  }

  @Test
  void givenSeveralThreads_whenCollectionsAreRead_thenTheyAreReadSideBySide() throws Exception {
    areTogether = true; // each request waits for the other one
    List<String> read = read(Map.of("snapshot.max.threads", "2"), 4);
    assertThat(read).containsSubsequence("a1", "a2").containsSubsequence("b1", "b2").hasSize(4);
  }

  @Test
  void givenSeveralThreadsAndAnswersThatAreCutOff_whenGoneOnWith_thenEachDocumentComesOnce()
      throws Exception {
    toCutOff.addAll(List.of("A", "B"));
    List<String> read = read(Map.of("snapshot.max.threads", "2"), 4);
    assertThat(read).containsSubsequence("a1", "a2").containsSubsequence("b1", "b2").hasSize(4);
  }

  /** A batch of them would exceed the worker's memory, after each restart again. */
  @Test
  void givenLargeDocuments_whenASnapshotIsRead_thenEachBatchKeepsToTheLimitInBytes()
      throws Exception {
    photo = "f".repeat(70_000);
    DefraSourceTask task = node.started(Map.of("max.queue.size.in.bytes", "65536"), Map.of());
    List<Integer> sizes = new ArrayList<>();
    await()
        .atMost(PATIENCE)
        .until(() -> {
          List<SourceRecord> records = task.poll();
          sizes.add(records == null ? 0 : records.size());
          return sizes.stream().mapToInt(Integer::intValue).sum() == 4;
        });
    task.stop();
    assertThat(sizes).allMatch(size -> size <= 1);
  }

  /** The position in the old feed would otherwise be used for the new one. */
  @Test
  void givenANodeThatIsPurgedBetweenTwoCollections_whenReadOn_thenTheTaskSaysSo() {
    toRenew.add("B");
    assertThatThrownBy(() -> read(Map.of(), 4))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("feed has changed");
  }

  @Test
  void givenADelay_whenPolled_thenTheSnapshotWaitsAndEachPollReturns() throws Exception {
    DefraSourceTask task = node.started(Map.of("snapshot.delay.ms", "86400000"), Map.of());
    for (int poll = 0; poll < 10; poll++) {
      assertThat(task.poll()).isNull();
    }
    task.stop();
    assertThat(read(Map.of("snapshot.delay.ms", "50"), 4)).hasSize(4);
  }

  /** An alert uses it: before the first snapshot has ended, the feed itself is not read. */
  @Test
  void givenASnapshotThatIsYetToCome_whenTheNodeHasAnswered_thenTheTaskIsConnected()
      throws Exception {
    DefraSourceTask task = node.started(Map.of("snapshot.delay.ms", "86400000"), Map.of());
    var bean =
        new ObjectName("io.defradb:type=connector-metrics,context=streaming,server=p,task=0");
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    assertThat(beans.getAttribute(bean, "Connected")).isEqualTo(false);
    task.poll();
    assertThat(beans.getAttribute(bean, "Connected")).isEqualTo(true);
    task.stop();
  }

  /** Returns the DocIDs of the first {@code count} events, and of those of one further poll. */
  private List<String> read(Map<String, String> more, int count) throws InterruptedException {
    DefraSourceTask task = node.started(more, Map.of());
    List<String> docIds = new ArrayList<>();
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (docIds.size() < count) {
      assertThat(System.nanoTime()).as("polls that gave %s", docIds).isLessThan(end);
      add(task.poll(), docIds);
    }
    add(task.poll(), docIds);
    task.stop();
    return docIds;
  }

  private void add(List<SourceRecord> records, List<String> docIds) {
    if (records != null) {
      for (SourceRecord record : records) {
        docIds.add(((Struct) record.key()).getString("docID"));
        places.add(((Struct) record.value()).getStruct("source").getString("snapshot"));
      }
    }
  }

  private void collections(HttpExchange call) throws IOException {
    String name = FakeNode.collection(call);
    if (toFail.remove(name)) {
      FakeNode.sendBusy(call);
    } else if (toMiss.remove(name)) {
      FakeNode.send(call, 200, "[]");
    } else {
      FakeNode.sendDescription(call);
    }
  }

  private void snapshot(HttpExchange call) throws IOException {
    String name = FakeNode.collection(call);
    if (areTogether && !isMet()) {
      FakeNode.send(call, 500, "alone");
      return;
    }
    String letter = name.toLowerCase(Locale.ROOT);
    String feed = toRenew.contains(name) ? "g" : "f";
    var lines = new StringBuilder("{\"feedId\":\"" + feed + "\",\"seq\":9}\n");
    for (int n = 1; n <= 2; n++) {
      if (!FakeNode.query(call).contains("afterDocID=" + letter + n)) {
        lines.append(line(name, letter + n));
      } else {
        lines.setLength(0);
        lines.append("{\"feedId\":\"f\",\"seq\":9}\n");
      }
      if (toCutOff.remove(name)) {
        FakeNode.send(call, 200, lines + line(name, letter + "2").substring(0, 20));
        return;
      }
    }
    FakeNode.send(call, 200, lines + "{\"count\":2}\n");
  }

  private boolean isMet() {
    try {
      together.await(120, TimeUnit.SECONDS);
      return true;
    } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
      return false;
    }
  }

  private String line(String name, String docId) {
    return "{\"seq\":1,\"docID\":\""
        + docId
        + "\",\"collection\":\""
        + name
        + "\",\"schemaVersionID\":\"v"
        + name
        + "\",\"after\":{\"n\":1,\"photo\":\""
        + photo
        + "\"}}\n";
  }
}
