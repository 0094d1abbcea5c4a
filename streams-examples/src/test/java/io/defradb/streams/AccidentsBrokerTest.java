package io.defradb.streams;

import static io.defradb.streams.fixture.Events.event;
import static io.defradb.streams.fixture.Events.key;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.streams.fixture.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs an example as a process, with several partitions and the offsets of a real broker. */
@Tag("long")
class AccidentsBrokerTest {
  private final List<Process> running = new ArrayList<>();
  private TestBroker broker;
  private String events;
  private String table;

  @AfterEach
  void stop() {
    running.forEach(Process::destroyForcibly);
  }

  @Test
  void givenASnapshotThenLostRecordsThenMorePartitions_thenItSweepsAndStopsWithRemedies()
      throws Exception {
    broker = TestBroker.shared();
    events = broker.topic("accidents", 3);
    table = broker.topic("accidents-table", 1);
    for (int i = 0; i < 60; i++) {
      broker.post(events, key("bae-" + i), event("c", i + 1, "{'n':0}"));
    }
    for (int i = 10; i < 60; i++) {
      broker.post(events, key("bae-" + i), event("r", 100, "{'n':1}"));
    }
    broker.flush();
    String end = "feed=f seq=100 shard=0/1 continues= complete=true";
    broker.sendTombstone(events, key("marker"), "defradb.snapshot.end", end);
    Process first = start();
    Map<String, JsonNode> rows = broker.awaitTable(table, it -> it.size() == 60 && live(it) == 50);
    assertThat(live(rows)).isEqualTo(50);
    assertThat(rows).containsEntry("bae-0", null).containsEntry("bae-9", null);
    first.destroy();
    assertThat(first.waitFor(3, TimeUnit.MINUTES)).isTrue();

    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
      broker.send(events, key("bae-lost"), event("c", 101, "{'n':2}"));
      for (int partition = 0; partition < 3; partition++) {
        var all = Map.of(new TopicPartition(events, partition), RecordsToDelete.beforeOffset(-1));
        admin.deleteRecords(all).all().get();
      }
      assertThat(failure()).contains("has deleted the records before", "--accept-loss");

      admin.createPartitions(Map.of(events, NewPartitions.increaseTo(4))).all().get();
      assertThat(failure()).contains("another number of partitions", "topic.prefix");
    }
  }

  private static long live(Map<String, JsonNode> rows) {
    return rows.values().stream().filter(Objects::nonNull).count();
  }

  /** Runs the example until it fails, and returns the line with its reason. */
  private String failure() throws Exception {
    Process example = start();
    assertThat(example.waitFor(3, TimeUnit.MINUTES)).isTrue();
    assertThat(example.exitValue()).isEqualTo(1);
    return Files.readAllLines(broker.folder().resolve("example-latest-state.log")).stream()
        .filter(line -> line.contains("It ends: "))
        .reduce("", (earlier, later) -> later);
  }

  private Process start() throws IOException {
    String options =
        "latest-state --topic %s --table %s --port 0 -s session.timeout.ms=6000 --state-dir"
            .formatted(events, table);
    List<String> arguments = new ArrayList<>(List.of(options.split(" ", -1)));
    arguments.add(broker.folder().resolve("state-accidents").toString());
    Process example = broker.example(arguments.toArray(String[]::new));
    running.add(example);
    return example;
  }
}
