package io.defradb.simulation.worker;

import io.defradb.connect.iceberg.DefraIcebergSinkTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.jspecify.annotations.Nullable;

/** Drives the task of the Iceberg connector as a worker does, with all partitions of the broker. */
public final class SinkWorker implements SinkTaskContext {
  /** A task commits, sweeps or fails within so many periods without a record. */
  private static final int IDLE_PERIODS = 3;

  private static final Duration PERIOD = Duration.ofSeconds(3);

  /** The settings of the next start. */
  public final Map<String, String> settings = new TreeMap<>();

  private final Machine machine;
  private final Map<TopicPartition, Long> positions = new LinkedHashMap<>();
  private final Map<TopicPartition, Long> seeks = new HashMap<>();
  private final List<SinkRecord> delivery = new ArrayList<>();
  private final Map<String, SinkRecord> delivered = new HashMap<>();
  private @Nullable SinkTask task;
  private Duration periodBegin = Duration.ZERO;
  private int idlePeriods;

  public SinkWorker(Machine machine) {
    this.machine = machine;
  }

  /**
   * Starts the task if necessary, and delivers records.
   *
   * @param count is asked for each partition how many of its records are fetched
   * @throws org.apache.kafka.connect.errors.ConnectException if the task fails
   */
  public void turn(IntSupplier count) {
    SinkTask running = started();
    List<TopicPartition> added = new ArrayList<>(machine.broker.partitions());
    added.removeAll(positions.keySet());
    if (!added.isEmpty()) {
      added.forEach(partition -> positions.put(partition, 0L));
      running.open(added);
    }
    positions.putAll(seeks);
    seeks.clear();
    if (delivery.isEmpty()) {
      positions.replaceAll((partition, position) -> fetch(partition, position, count.getAsInt()));
    }
    if (!delivery.isEmpty()) {
      beginPeriod(0);
    } else if (machine.now().minus(periodBegin).compareTo(PERIOD) >= 0) {
      beginPeriod(idlePeriods + 1);
    }
    try {
      running.put(List.copyOf(delivery));
      delivery.clear();
    } catch (RetriableException repeated) {
      beginPeriod(0);
    }
  }

  private SinkTask started() {
    if (task == null) {
      task = PluginLoader.createWithoutThread(DefraIcebergSinkTask.class, SinkTask.class);
      task.initialize(this);
      task.start(settings);
    }
    return task;
  }

  private void beginPeriod(int earlier) {
    periodBegin = machine.now();
    idlePeriods = earlier;
  }

  /** Returns the next position. A consumer that is beyond the end begins at the first record. */
  private long fetch(TopicPartition partition, long position, int count) {
    Topic topic = machine.broker.topic(partition.topic());
    long next = position > topic.end(partition.partition()) ? 0 : position;
    for (SinkRecord record :
        topic.recordsFrom(partition.partition(), next).stream().limit(count).toList()) {
      delivery.add(record);
      if (record.value() instanceof Struct event && event.get("after") != null) {
        delivered.put(partition + "@" + record.kafkaOffset() + Broker.docId(record), record);
      }
      next = record.kafkaOffset() + 1;
    }
    return next;
  }

  /**
   * Returns the last record with values of a document that was delivered at an offset of a
   * partition such as {@code a-0}. A topic that was created again can have a delete there.
   */
  public Optional<SinkRecord> delivered(String partition, long offset, String docId) {
    return Optional.ofNullable(delivered.get(partition + "@" + offset + docId));
  }

  /** Returns whether the task has all records, and has had the time to act on them. */
  public boolean isCaughtUp() {
    return idlePeriods >= IDLE_PERIODS
        && machine.broker.partitions().stream().allMatch(this::isRead);
  }

  private boolean isRead(TopicPartition partition) {
    return machine
        .broker
        .topic(partition.topic())
        .recordsFrom(partition.partition(), positions.getOrDefault(partition, 0L))
        .isEmpty();
  }

  /** Stops the task in order. The next turn starts another task. */
  public void stop() {
    if (task != null) {
      task.close(List.copyOf(positions.keySet()));
    }
    kill();
  }

  /** Ends the task without a commit of the records that it has collected. */
  public void kill() {
    if (task != null) {
      task.stop();
      task = null;
    }
    positions.clear();
    seeks.clear();
    delivery.clear();
    beginPeriod(0);
  }

  @Override
  public @Nullable ErrantRecordReporter errantRecordReporter() {
    return settings.containsKey("errors.deadletterqueue.topic.name")
        ? (record, error) -> CompletableFuture.completedFuture(null)
        : null;
  }

  @Override
  public void offset(Map<TopicPartition, Long> offsets) {
    seeks.putAll(offsets);
  }

  @Override
  public void offset(TopicPartition partition, long offset) {
    seeks.put(partition, offset);
  }

  @Override
  public Map<String, String> configs() {
    return settings;
  }

  @Override
  public Set<TopicPartition> assignment() {
    return positions.keySet();
  }

  @Override
  public PluginMetrics pluginMetrics() {
    throw new NoSuchMethodError("as in a worker of Kafka 4.0");
  }

  @Override
  public void timeout(long millis) {}

  @Override
  public void requestCommit() {}

  @Override
  public void pause(TopicPartition... partitions) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void resume(TopicPartition... partitions) {
    throw new UnsupportedOperationException();
  }
}
