package io.defradb.lake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.connect.consumer.SweepRule;
import io.defradb.connect.consumer.testing.TestLog;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LakeWriterTest {
  private static final String TOPIC = "defradb.User";
  private static final String OTHER = "defradb.Note";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  private static final String EVENT =
      """
      {"schema":{"fields":[{"type":"struct","field":"after","fields":[]}]},
       "payload":{"op":"c","after":{},"source":{"docID":"a","feedId":"f","seq":1}}}\
      """;

  private final MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("none");
  @TempDir Path lake;

  @BeforeEach
  void createTopics() {
    for (String topic : List.of(TOPIC, OTHER)) {
      consumer.updatePartitions(topic, List.of(new PartitionInfo(topic, 0, null, null, null)));
    }
  }

  /**
   * A source that sends exactly once ends each transaction with a marker, which has an offset. When
   * a topic's records have expired, it begins after the last marker.
   */
  @Test
  void givenAMarkerAfterTheLastRecord_whenWritten_thenTheNextWriterBeginsBehindIt()
      throws Exception {
    byte[] event = EVENT.getBytes(StandardCharsets.UTF_8);
    consumer.schedulePollTask(
        () -> consumer.addRecord(new ConsumerRecord<>(TOPIC, 0, 0, new byte[0], event)));
    consumer.schedulePollTask(() -> consumer.seek(PARTITION, 2)); // the marker has offset 1
    var polls = new AtomicInteger();
    try (Connection duck = Lake.memory();
        var writer = writer(duck)) {
      writer.run(() -> polls.getAndIncrement() < 2);
    }
    try (Connection duck = Lake.memory();
        var changelog =
            new Changelog(lake.resolve("User/__partition=0"), duck, new ObjectMapper())) {
      assertThat(changelog.next()).isEqualTo(2);
    }
  }

  @Test
  void givenAnUnreadableRecord_whenItStopsTheWriter_thenAllEarlierRowsAreWritten()
      throws Exception {
    consumer.schedulePollTask(() -> {
      consumer.addRecord(Records.record(OTHER, 0, 0, 1, "", EVENT));
      consumer.addRecord(Records.record(TOPIC, 0, 0, 1, "", EVENT));
    });
    consumer.schedulePollTask(() -> consumer.addRecord(Records.record(TOPIC, 0, 1, 1, "", "?")));
    try (Connection duck = Lake.memory();
        var writer = writer(duck)) {
      assertThatThrownBy(() -> writer.run(() -> true)).hasMessageContaining("at offset 1");
    }

    for (String collection : List.of("Note", "User")) {
      assertThat(Lake.files(lake.resolve(collection)))
          .singleElement()
          .matches(file -> file.endsWith(new ChangelogFile(0, 0).name()));
    }
  }

  @Test
  void givenRetentionThatOvertakesTheWriter_whenItPolls_thenItNamesTheRemedy() throws Exception {
    consumer.setPollException(new OffsetOutOfRangeException(Map.of(PARTITION, 0L)));
    try (Connection duck = Lake.memory();
        var writer = writer(duck)) {
      assertThatThrownBy(() -> writer.run(() -> true))
          .hasMessageContainingAll(TOPIC, "--accept-loss");
    }
  }

  private LakeWriter writer(Connection duck) {
    var sweeps = new SweepRule(0, Set.of(), "");
    var options = new WriterOptions(1_000, Duration.ofHours(1), false, sweeps, Set.of());
    return new LakeWriter(consumer, any -> new TestLog(), lake, "defradb", options, duck);
  }
}
