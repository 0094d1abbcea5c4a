package io.defradb.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.Transaction;
import io.defradb.db.feed.Deliveries;
import io.defradb.db.feed.Deliveries.Delivered;
import io.defradb.engine.DatabaseEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node learns from a source task about the documents in Kafka. */
@Tag("slow")
class DeliveryReportsTest {
  @TempDir Path folder;
  private RestartingNode node;
  private SourceMember source;

  @BeforeEach
  void open() {
    node = new RestartingNode(folder);
    node.sendRequest(client -> client.addSchema("type Reading { n: Int } type Idle { n: Int }"));
    assertThat(delivered().blockingReason()).contains("has not reported");
  }

  @AfterEach
  void close() {
    source.stop();
    node.close();
  }

  @Test
  void givenIdleShardsAndCollections_whenWritesStop_thenExactlyTheCommittedChangesCount() {
    long first = create(1);
    start(Map.of("defradb.shards", "3", "defradb.task.shards", "0,1,2"));
    turnUntilDelivered(0, first);
    long second = create(2);
    for (int reports = 0; reports < 2; reports++) {
      Instant before = leaseEnd();
      repeatUntil(() -> {
        source.turnWithoutCommit();
        return leaseEnd().isAfter(before);
      });
    }
    assertThat(delivered()).isEqualTo(new Delivered(0, first, ""));

    source.reconfigure(Map.of("defradb.shards", "2", "defradb.task.shards", "0,1"));
    turnUntilDelivered(0, second);
    assertThat(leases().size()).isOne();
  }

  @Test
  void givenAFilterThatWasRemoved_whenReported_thenEarlierDocumentsCountOnlyAfterANewSnapshot() {
    long filtered = create(1);
    start(Map.of("field.exclude.list", "Reading.n"));
    repeatUntil(() -> {
      source.turn();
      return source.offsets().size() == 2;
    });
    assertThat(delivered().blockingReason()).contains("field.exclude.list");

    source.reconfigure(Map.of("field.exclude.list", "Idle.n"));
    long complete = create(2);
    turnUntilDelivered(filtered, complete);

    source.reconfigure(Map.of("snapshot.mode", "always"));
    turnUntilDelivered(0, complete);
  }

  @Test
  void givenNoSnapshot_whenReported_thenEarlierDocumentsDoNotCount() {
    long unsent = create(1);
    start(Map.of("snapshot.mode", "no_data"));
    turnUntilDelivered(unsent, unsent);
    source.reconfigure(Map.of("snapshot.mode", "initial"));
    turnUntilDelivered(unsent, create(2));
  }

  private void start(Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.putAll(
        Map.of(
            "name",
            "lake",
            "defradb.url",
            node.url(),
            "topic.prefix",
            "delivered",
            "collection.include.list",
            "Reading,Idle",
            "poll.interval.ms",
            "5",
            "defradb.request.timeout.ms",
            "1000"));
    source = new SourceMember(settings, new Random(1), 0);
  }

  private long create(int n) {
    node.sendRequest(client ->
        client.graphql("mutation { create_Reading(input: {n: " + n + "}) { n } }", Map.of()));
    return node.sendRequest(client -> client.changesInfo()).path("newestSeq").asLong();
  }

  private Instant leaseEnd() {
    return Instant.parse(leases().at("/0/expires").asText());
  }

  private JsonNode leases() {
    return node.sendRequest(client -> client.call("GET", "/changes/consumers", null));
  }

  private Delivered delivered() {
    DatabaseEngine engine = node.engine();
    try (Transaction transaction = engine.database().begin(true)) {
      return Deliveries.of(
          engine.feedState(),
          transaction.local(),
          "lake",
          transaction.catalog().activeByName("Reading").orElseThrow());
    }
  }

  private void turnUntilDelivered(long after, long through) {
    repeatUntil(() -> {
      source.turn();
      return delivered().equals(new Delivered(after, through, ""));
    });
  }

  private static void repeatUntil(Callable<Boolean> step) {
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(5))
        .until(step);
  }
}
