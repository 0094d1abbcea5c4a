package io.defradb.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.node.testing.SyncHub;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Writes to a device with a limit of 10 MB as fast as it accepts. The properties {@code
 * bounded.readings} and {@code bounded.updates} set the numbers of writes.
 */
@Tag("slow")
@Tag("long")
@Timeout(value = 2, unit = TimeUnit.HOURS)
class BoundedDeviceTest {
  private static final String SDL =
      "type Reading @key(fields: [\"sensor\", \"n\"]) { sensor: String n: Int value: Float }";
  private static final int BATCH = 250;

  @TempDir Path root;
  private SyncHub hub;
  private SyncHub device;

  @BeforeEach
  void start() throws Exception {
    hub = new SyncHub(root.resolve("hub"));
    device = new SyncHub(root.resolve("device"));
    hub.start(SDL);
    device.start(SDL);
    JsonNode keeper = hub.send("GET", "/p2p/info", "");
    device.send("POST", "/p2p/replicators", "{\"Info\":" + keeper + "}");
    device.send("PUT", "/retention/Reading", "{\"maxSize\":\"10MB\",\"keepers\":[" + keeper + "]}");
  }

  @AfterEach
  void stop() {
    device.close();
    hub.close();
  }

  @Test
  void givenKeyedReadings_thenNoneIsRejectedAndTheFolderStaysLevel() throws Exception {
    int count = Integer.getInteger("bounded.readings", 400_000);

    write(count, n -> n);

    awaitAtHub("{_count(Reading:{})}", "/_count", count);
  }

  @Test
  void givenUpdatesOfOneDocument_thenNoneIsRejectedAndTheFolderStaysLevel() throws Exception {
    int count = Integer.getInteger("bounded.updates", 300_000);

    write(count, n -> 0);

    awaitAtHub("{Reading{value}}", "/Reading/0/value", count - 1);
  }

  private void write(int count, IntUnaryOperator key) throws Exception {
    List<Long> sizes = new ArrayList<>();
    for (int from = 0; from < count; from += BATCH) {
      String operations =
          IntStream.range(from, from + BATCH)
              .mapToObj(n ->
                  "{'op':'upsert','collection':'Reading','offset':%1$d,'key':{'sensor':'pump','n':%2$d},'document':{'value':%1$d}}"
                      .formatted(n, key.applyAsInt(n)))
              .collect(Collectors.joining(","));
      String batch =
          "{'position':{'sink':'s','clusterId':'c','topic':'t','topicId':'t','partition':0},'digest':'d','operations':[%s]}";
      JsonNode response =
          device.send("POST", "/ingest", batch.formatted(operations).replace('\'', '"'));
      assertThat(response.findValuesAsText("status"))
          .hasSize(BATCH)
          .isSubsetOf("created", "updated");
      sizes.add(bytes(root.resolve("device").toFile()));
    }
    long third = peak(sizes, 2);
    long fourth = peak(sizes, 3);
    System.out.printf(
        "Greatest folder size in each quarter: %d, %d, %d and %d bytes%n",
        peak(sizes, 0), peak(sizes, 1), third, fourth);
    assertThat(fourth).isLessThan(third * 5 / 4).isLessThan(60_000_000);
  }

  private static long peak(List<Long> sizes, int quarter) {
    return sizes.subList(quarter * sizes.size() / 4, (quarter + 1) * sizes.size() / 4).stream()
        .reduce(0L, Math::max);
  }

  /** Tolerates files that disappear meanwhile. */
  private static long bytes(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(BoundedDeviceTest::bytes).sum();
  }

  private void awaitAtHub(String query, String pointer, int expected) {
    await()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () -> assertThat(hub.graphql(query).at(pointer).asInt()).isEqualTo(expected));
  }
}
