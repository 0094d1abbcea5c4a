package io.defradb.lake;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LakeWriterTest {
  private static final String TOPIC = "defradb.User";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  private static final String EVENT =
      """
      {"schema":{"fields":[{"type":"struct","field":"after","fields":[]}]},
       "payload":{"op":"c","after":{},"source":{"docID":"a","feedId":"f","seq":1}}}\
      """;

  @TempDir Path lake;

  /**
   * A source that sends exactly once ends each transaction with a marker, which has an offset. When
   * a topic's records have expired, it begins after the last marker.
   */
  @Test
  void givenAMarkerAfterTheLastRecord_whenWritten_thenTheNextWriterBeginsBehindIt()
      throws Exception {
    var consumer = new MockConsumer<byte[], byte[]>("none");
    consumer.updatePartitions(TOPIC, List.of(new PartitionInfo(TOPIC, 0, null, null, null)));
    consumer.updateBeginningOffsets(Map.of(PARTITION, 0L));
    byte[] event = EVENT.getBytes(StandardCharsets.UTF_8);
    consumer.schedulePollTask(
        () -> consumer.addRecord(new ConsumerRecord<>(TOPIC, 0, 0, new byte[0], event)));
    consumer.schedulePollTask(() -> consumer.seek(PARTITION, 2)); // the marker has offset 1
    var polls = new AtomicInteger();
    try (Connection duck = Lake.memory();
        var writer = new LakeWriter(consumer, lake, "defradb", 1_000, Duration.ofHours(1), duck)) {
      writer.run(() -> polls.getAndIncrement() < 2);
    }
    try (Connection duck = Lake.memory();
        var changelog =
            new Changelog(lake.resolve("User/__partition=0"), duck, new ObjectMapper())) {
      assertThat(changelog.next()).isEqualTo(2);
    }
  }
}
