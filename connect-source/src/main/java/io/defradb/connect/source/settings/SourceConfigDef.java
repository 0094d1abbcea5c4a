package io.defradb.connect.source.settings;

import io.defradb.connect.settings.ConfigRecommenders;
import io.defradb.connect.settings.NodeConfigKeys;
import io.defradb.connect.settings.VisibleWhen;
import io.defradb.connect.source.topic.RegexTopicNamingStrategy;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.Width;

/**
 * Builds the Kafka {@code ConfigDef} with all settings of the source connector, named as in
 * Debezium's connectors where they have the same ones.
 */
public final class SourceConfigDef {
  public static final String COLLECTIONS = FilterConfigKeys.COLLECTIONS;
  public static final String FILTER = FilterConfigKeys.FILTER;
  public static final String SHARDS = "defradb.shards";
  public static final int SHARDS_MAX = 256;
  static final String BATCH_SIZE = "max.batch.size";
  public static final String POLL_INTERVAL = "poll.interval.ms";
  static final String HEARTBEAT_INTERVAL = "heartbeat.interval.ms";
  static final String QUEUE_SIZE = "max.queue.size";
  static final String QUEUE_BYTES = "max.queue.size.in.bytes";
  static final String RETRIES_MAX = "errors.max.retries";
  static final String RETRY_PAUSE_MAX = "retriable.restart.connector.wait.ms";

  public static final String SNAPSHOT_FILTER = SnapshotConfigKeys.FILTER;

  private static final String READING = "Reading";

  private static final Map<String, VisibleWhen> NEEDS =
      Map.ofEntries(
          Map.entry(TopicConfigKeys.REGEX, isByRegex()),
          Map.entry(TopicConfigKeys.REPLACEMENT, isByRegex()),
          Map.entry(
              TopicConfigKeys.TRANSACTION_TOPIC,
              VisibleWhen.is(TopicConfigKeys.TRANSACTIONS, "true")),
          Map.entry(
              TopicConfigKeys.CONFLICT_TOPIC, VisibleWhen.is(TopicConfigKeys.CONFLICTS, "true")),
          Map.entry(TopicConfigKeys.HEARTBEAT_PREFIX, VisibleWhen.not(HEARTBEAT_INTERVAL, "0")),
          Map.entry(
              EventConfigKeys.OVERSIZE_BYTES,
              new VisibleWhen(EventConfigKeys.OVERSIZE, EventConfigKeys::hasThreshold)),
          Map.entry(Guardrail.ACTION, VisibleWhen.not(Guardrail.MAX, "0")),
          Map.entry(SignalConfigKeys.TOPIC, VisibleWhen.has(SignalConfigKeys.CHANNELS, "kafka")),
          Map.entry(SignalConfigKeys.BROKERS, VisibleWhen.has(SignalConfigKeys.CHANNELS, "kafka")),
          Map.entry(SignalConfigKeys.FILE, VisibleWhen.has(SignalConfigKeys.CHANNELS, "file")),
          Map.entry(SignalConfigKeys.EVERY, VisibleWhen.not(SignalConfigKeys.CHANNELS, "[]")),
          Map.entry(SignalConfigKeys.CHUNK_SIZE, VisibleWhen.not(SignalConfigKeys.CHANNELS, "[]")),
          Map.entry(
              NotificationConfigKeys.TOPIC,
              VisibleWhen.has(NotificationConfigKeys.CHANNELS, "sink")),
          Map.entry(
              SnapshotConfigKeys.SINCE_TIME, VisibleWhen.is(SnapshotConfigKeys.MODE, "since")),
          Map.entry(SnapshotConfigKeys.SINCE, VisibleWhen.is(SnapshotConfigKeys.MODE, "since")));

  public static final ConfigDef DEF = ConfigRecommenders.of(definition(), NEEDS);

  private SourceConfigDef() {}

  private static VisibleWhen isByRegex() {
    return new VisibleWhen(TopicConfigKeys.STRATEGY, RegexTopicNamingStrategy.class::equals);
  }

  private static ConfigDef definition() {
    var def = new ConfigDef();
    NodeConfigKeys.define(def);
    HubGroups.define(def);
    TopicConfigKeys.define(def);
    EventConfigKeys.define(def);
    FilterConfigKeys.define(def);
    Guardrail.define(def);
    SignalConfigKeys.define(def);
    NotificationConfigKeys.define(def);
    SnapshotConfigKeys.define(def);
    def.define(
        SHARDS,
        Type.INT,
        1,
        Range.between(1, SHARDS_MAX),
        Importance.MEDIUM,
        "Number of parts into which each collection is divided by DocID, at most one per task."
            + " When it is changed, each part resumes where the previous ones were.",
        READING,
        1,
        Width.SHORT,
        "Shards");
    def.define(
        BATCH_SIZE,
        Type.INT,
        8192,
        Range.between(1, 10_000),
        Importance.MEDIUM,
        "Approximate number of changes requested from the node and sent to Kafka at once, or"
            + " 8 MiB; a transaction is never split.",
        READING,
        2,
        Width.SHORT,
        "Batch size");
    def.define(
        POLL_INTERVAL,
        Type.LONG,
        500L,
        Range.between(1, 60_000),
        Importance.LOW,
        "Milliseconds that a poll waits for a first event.",
        READING,
        3,
        Width.SHORT,
        "Poll interval");
    def.define(
        HEARTBEAT_INTERVAL,
        Type.LONG,
        0L,
        Range.between(0, 86_400_000),
        Importance.MEDIUM,
        "Milliseconds between heartbeat records, which advance the offset of quiet collections; 0:"
            + " none.",
        READING,
        4,
        Width.SHORT,
        "Heartbeat interval");
    def.define(
        QUEUE_SIZE,
        Type.INT,
        16_384,
        Range.between(2, 20_000),
        Importance.LOW,
        "Maximum number of changes that wait between the node and Kafka, for each shard; no batch"
            + " is more than half of them.",
        READING,
        5,
        Width.SHORT,
        "Queue size");
    def.define(
        QUEUE_BYTES,
        Type.LONG,
        16L << 20,
        Range.between(64L << 10, 1L << 30),
        Importance.LOW,
        "Approximate maximum of waiting response bytes for each shard, and of the documents in a"
            + " snapshot's batch; a single change that is larger is still sent.",
        READING,
        6,
        Width.SHORT,
        "Queue bytes");
    def.define(
        RETRIES_MAX,
        Type.INT,
        -1,
        Range.between(-1, 100_000),
        Importance.LOW,
        "Retries while the node is unavailable, busy or failing, before the task fails; -1:"
            + " unlimited.",
        READING,
        7,
        Width.SHORT,
        "Retries");
    def.define(
        RETRY_PAUSE_MAX,
        Type.LONG,
        10_000L,
        Range.between(10, 600_000),
        Importance.LOW,
        "Maximum backoff between retries in milliseconds.",
        READING,
        8,
        Width.SHORT,
        "Retry pause");
    return def;
  }
}
