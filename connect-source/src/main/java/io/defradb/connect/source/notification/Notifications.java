package io.defradb.connect.source.notification;

import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.management.ObjectName;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the Kafka source's status notifications, such as snapshot progress, to the configured
 * channels: a Kafka topic, the log or JMX. For the task's thread; must be closed.
 *
 * <p>Records for the topic wait until the task has a position that they can carry; they never
 * change it. If more than a thousand wait, the oldest are dropped.
 */
public final class Notifications implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Notifications.class);
  private static final int WAITING_MAX = 1000;
  private static final Schema KEY =
      SchemaBuilder.struct()
          .name("io.defradb.connector.NotificationKey")
          .version(1)
          .field("id", Schema.STRING_SCHEMA)
          .build();
  private static final Schema VALUE =
      SchemaBuilder.struct()
          .name("io.defradb.connector.NotificationValue")
          .version(1)
          .field("id", Schema.STRING_SCHEMA)
          .field("aggregate_type", Schema.STRING_SCHEMA)
          .field("type", Schema.STRING_SCHEMA)
          .field(
              "additional_data",
              SchemaBuilder.map(Schema.STRING_SCHEMA, Schema.STRING_SCHEMA).optional().build())
          .field("timestamp", Schema.INT64_SCHEMA)
          .build();

  private final NotificationSettings settings;
  private final String connector;
  private final Clock clock;
  private final Deque<Notification> waiting = new ArrayDeque<>();
  private final @Nullable JmxNotifications jmx;

  /**
   * @param connector logical name that every notification contains
   * @param bean name of the MBean, if there is one
   */
  public Notifications(
      NotificationSettings settings, String connector, Clock clock, ObjectName bean) {
    this.settings = settings;
    this.connector = connector;
    this.clock = clock;
    this.jmx = settings.channels().contains("jmx") ? new JmxNotifications(bean) : null;
  }

  /**
   * Sends a notification.
   *
   * @param data details by name
   */
  public void send(String id, String aggregateType, String type, Map<String, String> data) {
    if (settings.channels().isEmpty()) {
      return;
    }
    Map<String, String> all = new TreeMap<>(data);
    all.put("connector_name", connector);
    var notification = new Notification(id, aggregateType, type, all, clock.millis());
    if (settings.channels().contains("log")) {
      LOG.info("{} {}: {} {}", aggregateType, type, id, all);
    }
    if (jmx != null) {
      jmx.send(notification);
    }
    if (settings.channels().contains("sink")) {
      if (waiting.size() == WAITING_MAX) {
        waiting.remove();
      }
      waiting.add(notification);
    }
  }

  public boolean isWaiting() {
    return !waiting.isEmpty();
  }

  /** Returns the waiting notifications as records with a position that has been reached. */
  public List<SourceRecord> drain(Map<String, ?> partition, Map<String, ?> offset) {
    List<SourceRecord> records = new ArrayList<>();
    for (Notification next = waiting.poll(); next != null; next = waiting.poll()) {
      records.add(
          new SourceRecord(
              partition,
              offset,
              settings.topic(),
              null,
              KEY,
              new Struct(KEY).put("id", next.id()),
              VALUE,
              new Struct(VALUE)
                  .put("id", next.id())
                  .put("aggregate_type", next.aggregateType())
                  .put("type", next.type())
                  .put("additional_data", next.data())
                  .put("timestamp", next.timestamp()),
              System.currentTimeMillis()));
    }
    return records;
  }

  @Override
  public void close() {
    if (jmx != null) {
      jmx.close();
    }
  }
}
