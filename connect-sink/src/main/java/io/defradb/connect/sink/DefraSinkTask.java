package io.defradb.connect.sink;

import io.defradb.connect.settings.Version;
import io.defradb.connect.settings.WorkerFile;
import io.defradb.connect.sink.settings.SinkSettings;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Kafka Connect {@code SinkTask} that writes the records of its assigned partitions to a
 * DefraDB node. It only opens, fills and closes its {@link StartedSink}. One thread calls it.
 */
public final class DefraSinkTask extends SinkTask {
  private static final Logger LOG = LoggerFactory.getLogger(DefraSinkTask.class);
  private static final String ISOLATION = "consumer.override.isolation.level";

  private @Nullable StartedSink started;

  @Override
  public String version() {
    return Version.TEXT;
  }

  @Override
  public void start(Map<String, String> given) {
    started = StartedSink.start(SinkSettings.of(given), context, reporter(given));
    Optional<String> level =
        Optional.ofNullable(given.get(ISOLATION)).or(WorkerFile::isolationLevel);
    if (!level.orElse("").strip().equalsIgnoreCase("read_committed")) {
      LOG.warn(
          "This task writes the records of aborted Kafka transactions{}: set {}=read_committed",
          level.isPresent()
              ? ""
              : ", unless its worker has consumer.isolation.level=read_committed",
          ISOLATION);
    }
  }

  @Override
  public void open(Collection<TopicPartition> partitions) {
    running().open(partitions);
  }

  @Override
  public void close(Collection<TopicPartition> partitions) {
    running().close(partitions);
  }

  @Override
  public void put(Collection<SinkRecord> records) {
    running().put(records);
  }

  @Override
  public Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> delivered) {
    return running().committable(delivered);
  }

  @Override
  public void stop() {
    StartedSink running = started;
    started = null;
    if (running != null) {
      running.close();
    }
  }

  private StartedSink running() {
    StartedSink running = started;
    if (running == null) {
      throw new IllegalStateException("the task is not started");
    }
    return running;
  }

  /**
   * Returns the error reporter; {@code null} = errors fail the task. Connect provides none if it
   * tolerates errors, but reports them nowhere; they are then only logged and counted by this task.
   */
  private @Nullable ErrantRecordReporter reporter(Map<String, String> given) {
    ErrantRecordReporter reporter = workersReporter();
    return reporter == null && DefraSinkConnector.isTolerant(given)
        ? (record, error) -> CompletableFuture.completedFuture(null)
        : reporter;
  }

  /** Returns the worker's reporter, which workers before 2.6 do not have. */
  private @Nullable ErrantRecordReporter workersReporter() {
    try {
      return context.errantRecordReporter();
    } catch (NoSuchMethodError | NoClassDefFoundError e) {
      return null;
    }
  }
}
