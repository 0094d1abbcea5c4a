package io.defradb.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.hadoop.HadoopCatalog;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A topic whose records expire: it then begins after the last offset of any kind. */
@Tag("slow")
class TableWriterTest {
  private static final String TOPIC = "defradb.User";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  private static final String CREATED =
      """
      {"schema":{"fields":[{"type":"struct","field":"after","fields":[]}]},
       "payload":{"op":"c","after":{},"source":{"docID":"a","feedId":"f","seq":1}}}\
      """;

  private final MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("none");
  @TempDir Path warehouse;
  private HadoopCatalog catalog;
  private UpsertTable table;
  private TableWriter writer;

  @BeforeEach
  void open() {
    catalog = new HadoopCatalog(new Configuration(), warehouse.toUri().toString());
    table = UpsertTable.open(catalog, TableIdentifier.of("lake", "users"));
    consumer.updatePartitions(TOPIC, List.of(new PartitionInfo(TOPIC, 0, null, null, null)));
    consumer.updateBeginningOffsets(Map.of(PARTITION, 0L));
    writer = new TableWriter(consumer, TOPIC, table, 1_000, Duration.ofHours(1));
  }

  @AfterEach
  void close() throws IOException {
    writer.close();
    catalog.close();
  }

  /** A source that sends exactly once ends each transaction with a marker, which has an offset. */
  @Test
  void givenAMarkerAfterTheLastRecord_whenWritten_thenThePositionIsBehindIt() throws Exception {
    write(() -> send(0, CREATED), () -> consumer.seek(PARTITION, 2));

    assertThat(table.position().offsets()).containsEntry(0, 2L);
  }

  @Test
  void givenATombstoneThatExpiredAfterItWasRead_whenAnEventFollows_thenItIsWritten()
      throws Exception {
    write(() -> send(0, CREATED));
    write(() -> send(1, null));
    consumer.updateBeginningOffsets(Map.of(PARTITION, 2L));
    write(() -> send(2, CREATED));

    assertThat(table.position().offsets()).containsEntry(0, 3L);
  }

  /** Runs the writer for as many polls as there are steps, each of which precedes one. */
  private void write(Runnable... steps) throws IOException {
    var isDone = new AtomicBoolean();
    List.of(steps).forEach(consumer::schedulePollTask);
    consumer.schedulePollTask(() -> isDone.set(true));
    writer.run(() -> !isDone.get());
  }

  private void send(long offset, @Nullable String event) {
    byte[] value = event == null ? null : event.getBytes(StandardCharsets.UTF_8);
    consumer.addRecord(new ConsumerRecord<>(TOPIC, 0, offset, new byte[0], value));
  }
}
