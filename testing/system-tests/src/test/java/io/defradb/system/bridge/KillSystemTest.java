package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.testing.SeedRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Kills the processes of node, broker and worker while records pass through all of them: topic,
 * sink, node, source, topic. {@code -Dkill.runs=20} sets the number of kills. The events of each
 * run and a summary are written to {@code target/kills.md}.
 */
@Tag("long")
@Tag("seeded")
class KillSystemTest {
  private static final int RUNS = Integer.getInteger("kill.runs", 3);
  private static final long SEED = SeedRange.of("kill", 7, 1).first();
  private static final Duration PATIENCE = Duration.ofSeconds(180);
  private static final int RECORDS_A_RUN = 200;
  private static final int KEYS = 40;

  /** The processes to kill, in turn. */
  private enum Victim {
    NODE,
    WORKER,
    BROKER
  }

  private final Random random = new Random(SEED);
  private final long begin = System.nanoTime();
  private String result = "FAILED before the first kill";
  private final Map<String, Long> visits = new TreeMap<>();
  private final StringBuilder log =
      new StringBuilder("| run | killed | records | documents | visits |\n|---|---|---|---|---|\n");

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS) // some twenty kills take longer than the default
  void givenProcessesKilledAtRandomMoments_whenAllAreBack_thenNothingIsLostAndNothingDoubled()
      throws Exception {
    TestCluster testCluster = TestCluster.open();
    String collection = TestCluster.fresh("Killed");
    testCluster.node.addSchema(
        "type " + collection + " { id: String visits: Int @crdt(type: pncounter) }");
    String source = testCluster.addSource(collection, Map.of("snapshot.mode", "no_data"));
    long since = awaitFirstEvent(testCluster, collection, source);
    try (Topic topic = Topic.create(testCluster, TestCluster.fresh("killed"), 2)) {
      testCluster.addSink(
          topic.name(), collection, Map.of("crdt.increment.fields", "visits", "tasks.max", "2"));
      for (int run = 1; run <= RUNS; run++) {
        Victim victim = Victim.values()[run % Victim.values().length];
        result = "FAILED in run " + run + " (" + victim + ")";
        write(topic, RECORDS_A_RUN / 2);
        awaitSome(testCluster, collection, random.nextInt(KEYS / 2));
        kill(testCluster, victim);
        write(topic, RECORDS_A_RUN / 2);
        revive(testCluster, victim);
        boolean isRecovered = victim == Victim.BROKER && HangingTransactions.end(testCluster);
        topic.flush();
        awaitVisits(testCluster, collection);
        log.append(
            String.format(
                "| %d | %s%s | %d | %d | %d |%n",
                run,
                victim,
                isRecovered ? ", markers skipped" : "",
                run * RECORDS_A_RUN,
                visits.size(),
                counted()));
        keep();
      }
      result = "FAILED in the final check of the events";
      checkEvents(testCluster, collection, source, since);
    } finally {
      log.append("\nResult: ").append(result).append(", seed ").append(SEED).append(".\n");
      keep();
    }
  }

  /** Writes the table after each run, so that an aborted test leaves its results. */
  private void keep() throws IOException {
    Files.createDirectories(Path.of("target"));
    Files.writeString(Path.of("target/kills.md"), log);
  }

  private long counted() {
    return visits.values().stream().mapToLong(Long::longValue).sum();
  }

  private void write(Topic topic, int records) {
    for (int i = 0; i < records; i++) {
      String id = "k" + random.nextInt(KEYS);
      long amount = 1L + random.nextInt(3);
      topic.write("{\"id\":\"" + id + "\"}", "{\"visits\":" + amount + "}");
      visits.merge(id, amount, Long::sum);
    }
  }

  private static void kill(TestCluster testCluster, Victim victim) throws Exception {
    switch (victim) {
      case NODE -> testCluster.killNode();
      case WORKER -> testCluster.killWorker();
      case BROKER -> testCluster.killBroker();
    }
  }

  private static void revive(TestCluster testCluster, Victim victim) throws Exception {
    switch (victim) {
      case NODE -> testCluster.startNode();
      case WORKER -> testCluster.startWorker();
      case BROKER -> testCluster.startBroker();
    }
  }

  /**
   * Waits until some of the run's records have arrived, but not all, so that the kill happens
   * during the transfer.
   */
  private static void awaitSome(TestCluster testCluster, String collection, int documents) {
    await().atMost(PATIENCE).until(() -> counted(testCluster, collection).size() >= documents);
  }

  private void awaitVisits(TestCluster testCluster, String collection) throws Exception {
    try {
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(counted(testCluster, collection)).isEqualTo(visits));
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("nothing comes any more; see " + Standstill.of(testCluster), e);
    }
  }

  private static Map<String, Long> counted(TestCluster testCluster, String collection)
      throws InterruptedException {
    Map<String, Long> counted = new TreeMap<>();
    for (JsonNode row : testCluster.documents(collection, "id visits")) {
      assertThat(counted.put(row.path("id").asText(), row.path("visits").asLong()))
          .as("a second document of one key")
          .isNull();
    }
    return counted;
  }

  /**
   * Creates documents until one is reported as an event, because the source starts at an unknown
   * position of the feed.
   *
   * @return the log position of that document's entry; every later entry must be an event
   */
  private long awaitFirstEvent(TestCluster testCluster, String collection, String source)
      throws Exception {
    try (Topic events = new Topic(testCluster, source + "." + collection)) {
      for (int mark = 0; ; mark++) {
        testCluster.node.graphql(
            "mutation { create_" + collection + "(input: {id: \"m" + mark + "\"}) { _docID } }",
            Map.of());
        visits.put("m" + mark, 0L);
        List<Topic.Event> seen = events.read(1, Duration.ofSeconds(5));
        if (!seen.isEmpty()) {
          return seen.get(0).value().at("/source/seq").asLong();
        }
      }
    }
  }

  /**
   * Checks that each document has one event for each transaction, and that the last one has the
   * correct sum.
   */
  private void checkEvents(TestCluster testCluster, String collection, String source, long since)
      throws Exception {
    final long total = counted();
    List<Long> feed = feed(testCluster, collection, since - 1);
    assertThat(feed).isNotEmpty();
    try (Topic events = new Topic(testCluster, source + "." + collection)) {
      List<Topic.Event> all = events.read(feed.size(), PATIENCE);
      Set<Long> seqs = new HashSet<>();
      Map<String, Long> last = new HashMap<>();
      for (Topic.Event event : all) {
        assertThat(seqs.add(event.value().at("/source/seq").asLong())).as("doubled").isTrue();
        last.put(event.after().path("id").asText(), event.after().path("visits").asLong());
      }
      assertThat(seqs).containsExactlyInAnyOrderElementsOf(feed);
      last.values().removeIf(sum -> sum == 0);
      visits.values().removeIf(sum -> sum == 0);
      assertThat(last).isEqualTo(visits);
    }
    result =
        String.format(
            "%d kills, %d records, %d visits counted, %d events each once: lost 0, doubled 0; %d s",
            RUNS,
            RUNS * RECORDS_A_RUN,
            total,
            feed.size(),
            Duration.ofNanos(System.nanoTime() - begin).toSeconds());
  }

  private static List<Long> feed(TestCluster testCluster, String collection, long after)
      throws InterruptedException {
    List<Long> seqs = new ArrayList<>();
    long since = after;
    while (true) {
      JsonNode page =
          testCluster.node.call(
              "GET",
              "/changes?limit=5000&fold=document&collections=" + collection + "&since=" + since,
              null);
      page.path("results").forEach(entry -> seqs.add(entry.path("seq").asLong()));
      since = page.path("lastSeq").asLong();
      if (page.path("results").isEmpty()) {
        return seqs;
      }
    }
  }
}
