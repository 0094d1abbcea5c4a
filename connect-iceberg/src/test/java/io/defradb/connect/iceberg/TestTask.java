package io.defradb.connect.iceberg;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;

/**
 * Drives a task as a worker does: it seeks where the task says, and delivers no paused partition.
 */
final class TestTask implements SinkTaskContext {
  final DefraIcebergSinkTask task;
  final Map<TopicPartition, Long> positions = new LinkedHashMap<>();
  private final Map<TopicPartition, Long> seeks = new HashMap<>();
  private final Map<TopicPartition, List<SinkRecord>> assigned = new HashMap<>();
  private final Map<String, String> settings;
  private final Set<TopicPartition> paused = new HashSet<>();
  private final List<String> deadLetters;

  /**
   * Starts a task. {@code deadLetters} receives the errors of rejected records, unless it is null.
   */
  TestTask(Map<String, String> settings, List<String> deadLetters) {
    this(new DefraIcebergSinkTask(Runnable::run), settings, deadLetters);
  }

  TestTask(DefraIcebergSinkTask task, Map<String, String> settings, List<String> deadLetters) {
    this.task = task;
    this.settings = settings;
    this.deadLetters = deadLetters;
    task.initialize(this);
    task.start(settings);
  }

  /** Assigns partitions at the end of the topic, where an earlier consumer group may have been. */
  TestTask open(TestTopic topic, int... partitions) {
    List<TopicPartition> added = new ArrayList<>();
    for (int number : partitions) {
      var partition = new TopicPartition(topic.name, number);
      assigned.put(partition, topic.partitions.get(number));
      positions.put(partition, (long) topic.partitions.get(number).size());
      added.add(partition);
    }
    task.open(added);
    return this;
  }

  /** Delivers up to {@code count} records of each partition, and returns whether it took them. */
  boolean poll(int count) {
    positions.putAll(seeks);
    seeks.clear();
    List<SinkRecord> delivery = new ArrayList<>();
    positions.replaceAll((partition, position) -> {
      if (paused.contains(partition)) {
        return position;
      }
      List<SinkRecord> records = assigned.get(partition);
      int from = position > records.size() ? 0 : position.intValue();
      int to = (int) Math.min(records.size(), (long) from + count);
      delivery.addAll(records.subList(from, to));
      return (long) to;
    });
    task.put(delivery);
    return !isPaused();
  }

  boolean isPaused() {
    return !paused.isEmpty();
  }

  /** Polls until the task reports that its tables have all records. */
  void drain() {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofMinutes(3))
        .until(() -> poll(Integer.MAX_VALUE) && committed().equals(ends()));
  }

  Map<TopicPartition, Long> committed() {
    Map<TopicPartition, OffsetAndMetadata> consumed = new HashMap<>();
    positions.forEach(
        (partition, offset) -> consumed.put(partition, new OffsetAndMetadata(offset)));
    Map<TopicPartition, Long> offsets = new HashMap<>();
    task.preCommit(consumed)
        .forEach((partition, offset) -> offsets.put(partition, offset.offset()));
    return offsets;
  }

  private Map<TopicPartition, Long> ends() {
    Map<TopicPartition, Long> ends = new HashMap<>();
    assigned.forEach((partition, records) -> ends.put(partition, (long) records.size()));
    return ends;
  }

  @Override
  public ErrantRecordReporter errantRecordReporter() {
    if (deadLetters == null) {
      return null;
    }
    return (record, error) -> {
      deadLetters.add(error.getMessage());
      return CompletableFuture.completedFuture(null);
    };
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
    return assigned.keySet();
  }

  @Override
  public PluginMetrics pluginMetrics() {
    return null;
  }

  @Override
  public void timeout(long millis) {}

  @Override
  public void pause(TopicPartition... partitions) {
    paused.addAll(List.of(partitions));
  }

  @Override
  public void resume(TopicPartition... partitions) {
    List.of(partitions).forEach(paused::remove);
  }

  @Override
  public void requestCommit() {}
}
