package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.connect.consumer.testing.WriterContract;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

class ConnectorContractTest extends WriterContract {
  private TestLake lake;

  @BeforeEach
  void open(@TempDir Path folder) {
    lake = new TestLake(folder);
  }

  @AfterEach
  void close() {
    lake.close();
  }

  @Override
  protected void run(boolean acceptsLoss) {
    lake.settings.put("iceberg.fail-on-data-loss", Boolean.toString(!acceptsLoss));
    TopicSink sink = lake.open(TOPIC, log, 0);
    sink.beginDelivery();
    for (var record : recordsFrom(sink.committed().get(0))) {
      String name = new String(record.key(), StandardCharsets.UTF_8).replaceAll(".*:|\\W", "");
      SinkRecord event = new TestTopic(TOPIC, 1).put(name, name, 1);
      var placed =
          new SinkRecord(
              TOPIC,
              0,
              null,
              event.key(),
              event.valueSchema(),
              event.value(),
              record.offset(),
              record.timestamp(),
              record.timestampType());
      assertThat(sink.take(placed, false)).isTrue();
    }
    sink.commit(() -> true);
  }

  @Override
  protected List<String> names() throws IOException {
    return lake.users().stream().map(row -> row.substring(0, row.indexOf(' '))).toList();
  }
}
