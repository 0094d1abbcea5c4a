package io.defradb.connect.iceberg;

import io.defradb.connect.iceberg.metrics.IcebergMetrics;
import io.defradb.connect.iceberg.settings.IcebergSettings;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.jspecify.annotations.Nullable;

/** Connects Kafka Connect's calls to a {@link StartedTask}. */
public final class DefraIcebergSinkTask extends SinkTask {
  private @Nullable StartedTask task;

  @Override
  public String version() {
    return DefraIcebergSinkConnector.VERSION;
  }

  @Override
  public void start(Map<String, String> config) {
    var settings = new IcebergSettings(config);
    var metrics = new IcebergMetrics();
    String number = config.getOrDefault(DefraIcebergSinkConnector.TASK_NUMBER, "0");
    task = new StartedTask(settings, context, metrics, number.equals("0"));
    metrics.publish(config.getOrDefault("name", ""), number, context);
  }

  @Override
  public void open(Collection<TopicPartition> partitions) {
    Objects.requireNonNull(task).open(partitions);
  }

  @Override
  public void put(Collection<SinkRecord> records) {
    Objects.requireNonNull(task).put(records);
  }

  @Override
  public Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> consumed) {
    return task == null ? Map.of() : task.committed(consumed);
  }

  @Override
  public void close(Collection<TopicPartition> partitions) {
    if (task != null) {
      task.close(partitions);
    }
  }

  @Override
  public void stop() {
    if (task != null) {
      task.stop();
      task = null;
    }
  }
}
