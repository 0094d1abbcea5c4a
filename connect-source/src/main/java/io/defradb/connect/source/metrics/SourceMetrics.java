package io.defradb.connect.source.metrics;

import io.defradb.client.jmx.RegisteredBean;
import io.defradb.connect.source.jmx.BeanNames;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the snapshot, streaming and queue metrics of one Kafka source task, and publishes them
 * over JMX until it is closed.
 */
public final class SourceMetrics implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SourceMetrics.class);
  private static final String TYPE = "connector-metrics";

  private final QueueMetrics queue = new QueueMetrics();
  private final StreamingMetrics streaming;
  private final SnapshotMetrics snapshot;
  private final List<RegisteredBean> beans;

  public SourceMetrics(BeanNames names, List<String> collections, Clock clock) {
    String[] tables = collections.toArray(String[]::new);
    this.streaming = new StreamingMetrics(clock, queue, tables);
    this.snapshot = new SnapshotMetrics(clock, queue, tables);
    this.beans =
        List.of(
            RegisteredBean.<StreamingMXBean>show(
                names.of(TYPE, "streaming"), streaming, StreamingMXBean.class),
            RegisteredBean.<SnapshotMXBean>show(
                names.of(TYPE, "snapshot"), snapshot, SnapshotMXBean.class));
  }

  /** Registers the plugin metrics with tags, which distinguish the hub groups of one task. */
  public void showIn(SourceTaskContext context, Map<String, String> tags) {
    try {
      new PluginGauges(context.pluginMetrics(), tags).register(this);
    } catch (NoSuchMethodError | NoClassDefFoundError e) {
      LOG.info("This worker does not support plugin metrics; use those over JMX");
    } catch (IllegalArgumentException taken) { // an earlier task was not stopped in time
      LOG.warn("Another task still owns the plugin metrics; use those over JMX", taken);
    }
  }

  public QueueMetrics queue() {
    return queue;
  }

  public StreamingMetrics streaming() {
    return streaming;
  }

  public SnapshotMetrics snapshot() {
    return snapshot;
  }

  @Override
  public void close() {
    beans.forEach(RegisteredBean::close);
  }
}
