package io.defradb.system.simulation;

import io.defradb.connect.source.DefraSourceConnector;
import io.defradb.connect.source.DefraSourceTask;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/**
 * One task of the source, with the part of a worker in exactly-once mode that calls it: records and
 * offsets of a poll become visible together or not at all. Not thread-safe.
 */
final class SourceMember {
  private static final RecordMetadata IN_KAFKA =
      new RecordMetadata(new TopicPartition("any", 0), -1, 0, 0, 0, 0);

  private final Map<String, String> settings;
  private final Random random;
  private int killPercent;
  private final List<SourceRecord> committed = new ArrayList<>();
  private final Map<Map<String, ?>, Map<String, ?>> offsets = new HashMap<>();
  private DefraSourceTask task;
  private int kills;

  SourceMember(Map<String, String> settings, Random random, int killPercent) {
    this.settings = settings;
    this.random = random;
    this.killPercent = killPercent;
    this.task = begin();
  }

  private DefraSourceTask begin() {
    var started = new DefraSourceTask();
    started.initialize(new Context());
    started.start(settings);
    return started;
  }

  /**
   * Runs one iteration of the worker's loop. The worker may die before or after the transaction.
   */
  void turn() throws InterruptedException {
    List<SourceRecord> records = task.poll();
    if (records != null && random.nextInt(100) < killPercent) {
      kill();
      return;
    }
    if (records != null) {
      for (SourceRecord record : records) {
        committed.add(record);
        offsets.put(Map.copyOf(record.sourcePartition()), record.sourceOffset());
        task.commitRecord(record, IN_KAFKA);
      }
    }
    if (random.nextInt(100) < killPercent) {
      kill();
    }
  }

  /** Polls like a worker whose records have not reached Kafka yet. */
  void turnWithoutCommit() throws InterruptedException {
    task.poll();
  }

  /** Polls like a worker whose transform drops every record, and returns their number. */
  int turnAndDrop() throws InterruptedException {
    List<SourceRecord> records = Objects.requireNonNullElse(task.poll(), List.of());
    records.forEach(record -> task.commitRecord(record, null));
    return records.size();
  }

  /** Restarts the task with changed settings. */
  void reconfigure(Map<String, String> changed) {
    settings.putAll(changed);
    kill();
  }

  /** Replaces all offsets, as an operator can, and restarts the task. */
  void alterOffsets(Map<Map<String, ?>, Map<String, ?>> altered) {
    offsets.clear();
    offsets.putAll(altered);
    kill();
  }

  /** Deletes all offsets through the connector, as Connect does, and restarts the task. */
  void resetOffsets() {
    offsets.replaceAll((partition, offset) -> null);
    new DefraSourceConnector().alterOffsets(settings, offsets);
    alterOffsets(Map.of());
  }

  /** Kills the worker and restarts it with its committed offsets. */
  void kill() {
    kills++;
    task.stop();
    task = begin();
  }

  /** Prevents further kills of the worker, so that a slow machine can catch up. */
  void spare() {
    killPercent = 0;
  }

  /**
   * Returns the position up to which everything was read, from the stored offset. Only records
   * carry offsets; heartbeats do if a source partition has no events.
   */
  long reachedSeq() {
    return offsets.values().stream()
        .mapToLong(offset -> offset.get("seq") instanceof Number seq ? seq.longValue() : -1)
        .max()
        .orElse(-1);
  }

  Map<Map<String, ?>, Map<String, ?>> offsets() {
    return Map.copyOf(offsets);
  }

  /** Returns the last event with its position and value; empty = none yet. */
  String lastEvent() {
    return committed.isEmpty() ? "" : committed.get(committed.size() - 1).toString();
  }

  int kills() {
    return kills;
  }

  List<SourceRecord> committed() {
    return committed;
  }

  void stop() {
    task.stop();
  }

  private final class Context implements SourceTaskContext {
    @Override
    public Map<String, String> configs() {
      return settings;
    }

    @Override
    public OffsetStorageReader offsetStorageReader() {
      return new Offsets();
    }

    @Override
    public PluginMetrics pluginMetrics() {
      return new NoMetrics();
    }
  }

  private final class Offsets implements OffsetStorageReader {
    @Override
    @SuppressWarnings("unchecked")
    public <T> @Nullable Map<String, Object> offset(Map<String, T> partition) {
      return (Map<String, Object>) offsets.get(partition);
    }

    @Override
    public <T> Map<Map<String, T>, Map<String, Object>> offsets(
        Collection<Map<String, T>> partitions) {
      Map<Map<String, T>, Map<String, Object>> found = new HashMap<>();
      for (Map<String, T> partition : partitions) {
        Map<String, Object> offset = offset(partition);
        if (offset != null) {
          found.put(partition, offset);
        }
      }
      return found;
    }
  }
}
