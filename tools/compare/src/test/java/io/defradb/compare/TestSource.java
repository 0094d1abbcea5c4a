package io.defradb.compare;

import io.defradb.connect.source.DefraSourceConnector;
import io.defradb.connect.source.DefraSourceTask;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.source.SourceConnectorContext;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** Runs the real task of the source connector, without stored offsets. */
final class TestSource implements SourceTaskContext, OffsetStorageReader, AutoCloseable {
  private final DefraSourceTask task = new DefraSourceTask();
  private final Map<String, String> config;

  TestSource(Map<String, String> connectorConfig) {
    DefraSourceConnector connector = newConnector();
    connector.start(connectorConfig);
    config = connector.taskConfigs(1).get(0);
    connector.stop();
    task.initialize(this);
    task.start(config);
  }

  /** Returns the next records of collections. */
  List<SourceRecord> poll() throws InterruptedException {
    List<SourceRecord> records =
        new ArrayList<>(Objects.requireNonNullElse(task.poll(), List.of()));
    for (SourceRecord record : records) {
      task.commitRecord(record, null);
    }
    records.removeIf(record -> record.topic().startsWith("__"));
    return records;
  }

  @Override
  public Map<String, String> configs() {
    return config;
  }

  @Override
  public OffsetStorageReader offsetStorageReader() {
    return this;
  }

  @Override
  public PluginMetrics pluginMetrics() {
    throw new NoSuchMethodError("a worker before Kafka 4.1");
  }

  @Override
  public <T> Map<String, Object> offset(Map<String, T> partition) {
    return null;
  }

  @Override
  public <T> Map<Map<String, T>, Map<String, Object>> offsets(
      Collection<Map<String, T>> partitions) {
    return Map.of();
  }

  @Override
  public void close() {
    task.stop();
  }

  static DefraSourceConnector newConnector() {
    var connector = new DefraSourceConnector();
    connector.initialize(
        new SourceConnectorContext() {
          @Override
          public OffsetStorageReader offsetStorageReader() {
            throw new UnsupportedOperationException();
          }

          @Override
          public void requestTaskReconfiguration() {}

          @Override
          public PluginMetrics pluginMetrics() {
            return null;
          }

          @Override
          public void raiseError(Exception failure) {
            throw new AssertionError(failure);
          }
        });
    return connector;
  }
}
