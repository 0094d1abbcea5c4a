package io.defradb.connect.iceberg;

import io.defradb.connect.iceberg.metrics.IcebergMetrics;
import io.defradb.connect.iceberg.settings.IcebergSettings;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Connects Kafka Connect's calls to a {@link StartedTask}. */
public final class DefraIcebergSinkTask extends SinkTask {
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(work -> {
        var made = new Thread(work, "defradb-iceberg-maintenance");
        made.setDaemon(true);
        return made;
      });
  private final Executor maintaining;
  private @Nullable StartedTask task;

  public DefraIcebergSinkTask() {
    maintaining = thread;
  }

  /** Creates a task whose tables are maintained by an executor that runs one job at a time. */
  public DefraIcebergSinkTask(Executor maintaining) {
    this.maintaining = maintaining;
  }

  @Override
  public String version() {
    return DefraIcebergSinkConnector.VERSION;
  }

  @Override
  public void start(Map<String, String> config) {
    var settings = new IcebergSettings(config);
    var metrics = new IcebergMetrics();
    String number = config.getOrDefault(DefraIcebergSinkConnector.TASK_NUMBER, "0");
    task = new StartedTask(settings, context, metrics, number.equals("0"), maintaining);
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
    thread.shutdownNow();
    try {
      if (!thread.awaitTermination(2, TimeUnit.SECONDS)) {
        LoggerFactory.getLogger(DefraIcebergSinkTask.class)
            .info("The maintenance ends after its current request");
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
