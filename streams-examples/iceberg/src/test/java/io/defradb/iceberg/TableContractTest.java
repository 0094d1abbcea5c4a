package io.defradb.iceberg;

import io.defradb.connect.consumer.SweepRule;
import io.defradb.connect.consumer.testing.WriterContract;
import io.defradb.connect.iceberg.table.FeedRule;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.hadoop.HadoopCatalog;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TableContractTest extends WriterContract {
  private static final TableIdentifier NAME = TableIdentifier.of("lake", "users");

  @TempDir Path warehouse;

  @Override
  protected void run(boolean acceptsLoss) throws IOException {
    var consumer = new MockConsumer<byte[], byte[]>("none");
    consumer.updatePartitions(TOPIC, List.of(new PartitionInfo(TOPIC, 0, null, null, null)));
    var isDone = new AtomicBoolean();
    consumer.schedulePollTask(() ->
        recordsFrom(consumer.position(new TopicPartition(TOPIC, 0))).forEach(consumer::addRecord));
    consumer.schedulePollTask(() -> isDone.set(true));
    try (HadoopCatalog catalog = catalog()) {
      var table =
          new TableFolder(
              catalog, NAME, TOPIC, new FeedRule(false, Set.of()), new SweepRule(50, Set.of(), ""));
      try (var writer =
          new TableWriter(consumer, TOPIC, log, table, 1_000, Duration.ofHours(1), acceptsLoss)) {
        writer.run(() -> !isDone.get());
      }
    }
  }

  @Override
  protected List<String> names() throws IOException {
    try (HadoopCatalog catalog = catalog()) {
      return TableDocuments.of(catalog.loadTable(NAME)).stream()
          .map(document -> document.path("name").asText())
          .toList();
    }
  }

  private HadoopCatalog catalog() {
    return new HadoopCatalog(DurableFileSystem.configuration(), warehouse.toUri().toString());
  }
}
