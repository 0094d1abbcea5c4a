package io.defradb.connect.iceberg.metrics;

import io.defradb.connect.iceberg.table.TableCounters;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the metrics of one task. Until it is closed, they are available over JMX as {@code
 * io.defradb:type=connector-metrics,context=iceberg,server=<connector>,task=<number>}. Safe for use
 * by many threads.
 */
public final class IcebergMetrics implements IcebergMXBean, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IcebergMetrics.class);

  /** The owners of the registered names. A task that stops late must not remove its successor. */
  private static final Map<ObjectName, IcebergMetrics> OWNERS = new HashMap<>();

  private final TableCounters tables = new TableCounters();
  private final AtomicLong records = new AtomicLong();
  private final AtomicLong deadLetters = new AtomicLong();
  private final AtomicLong retries = new AtomicLong();
  private volatile long bufferedBytes;
  private volatile long oldestRecordMillis = Long.MAX_VALUE;
  private volatile OptionalLong oldestNanos = OptionalLong.empty();
  private @Nullable ObjectName name;

  /** Registers the MBean, and the plugin metrics of workers from Kafka 4.1 on. */
  public void publish(String connector, String task, SinkTaskContext context) {
    String server = connector.matches("[\\w.-]+") ? connector : ObjectName.quote(connector);
    try {
      synchronized (OWNERS) {
        name =
            new ObjectName(
                "io.defradb:type=connector-metrics,context=iceberg,server="
                    + server
                    + ",task="
                    + task);
        if (OWNERS.put(name, this) != null) {
          ManagementFactory.getPlatformMBeanServer().unregisterMBean(name);
        }
        ManagementFactory.getPlatformMBeanServer().registerMBean(this, name);
      }
      PluginGauges.register(context.pluginMetrics(), this);
    } catch (NoSuchMethodError | NoClassDefFoundError e) {
      LOG.info("This worker does not support plugin metrics; use those over JMX");
    } catch (JMException | IllegalArgumentException e) {
      LOG.warn("Registering the metrics failed", e);
    }
  }

  public TableCounters tables() {
    return tables;
  }

  public void countRecord() {
    records.incrementAndGet();
  }

  public void countDeadLetter() {
    deadLetters.incrementAndGet();
  }

  public void setOldestRecord(long timestamp) {
    oldestRecordMillis = timestamp;
  }

  @Override
  public long getMilliSecondsBehindTopic() {
    return Math.max(0, System.currentTimeMillis() - oldestRecordMillis);
  }

  public void countRetry() {
    retries.incrementAndGet();
  }

  /**
   * Sets the state of the buffer.
   *
   * @param oldest {@link System#nanoTime} at which its oldest change arrived
   */
  public void setBuffer(long bytes, OptionalLong oldest) {
    bufferedBytes = bytes;
    oldestNanos = oldest;
  }

  @Override
  public long getTotalNumberOfRecordsTaken() {
    return records.get();
  }

  @Override
  public long getTotalNumberOfDeadLetters() {
    return deadLetters.get();
  }

  @Override
  public long getTotalNumberOfCommits() {
    return tables.commits().get();
  }

  @Override
  public long getTotalNumberOfConflicts() {
    return tables.conflicts().get();
  }

  @Override
  public long getTotalNumberOfCompactions() {
    return tables.compactions().get();
  }

  @Override
  public long getTotalNumberOfPurges() {
    return tables.purges().get();
  }

  @Override
  public long getTotalNumberOfStaleEvents() {
    return tables.staleEvents().get();
  }

  @Override
  public long getTotalNumberOfSweptRows() {
    return tables.sweptRows().get();
  }

  @Override
  public long getTotalNumberOfUnmarkedSnapshots() {
    return tables.unmarkedSnapshots().get();
  }

  @Override
  public long getTotalNumberOfRetries() {
    return retries.get();
  }

  @Override
  public long getBufferedBytes() {
    return bufferedBytes;
  }

  @Override
  public long getMilliSecondsUncommitted() {
    long now = System.nanoTime();
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(now - oldestNanos.orElse(now)));
  }

  @Override
  public void close() {
    synchronized (OWNERS) {
      if (name != null && OWNERS.remove(name, this)) {
        try {
          ManagementFactory.getPlatformMBeanServer().unregisterMBean(name);
        } catch (JMException e) {
          LOG.warn("Removing the metrics failed", e);
        }
      }
    }
  }
}
