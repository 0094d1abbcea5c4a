package io.defradb.connect.source.settings;

import io.defradb.connect.settings.NodeConfigKeys;
import io.defradb.connect.settings.NodeConnectionConfig;
import io.defradb.connect.source.notification.NotificationSettings;
import io.defradb.connect.source.signal.SignalSettings;
import io.defradb.connect.source.topic.TopicNames;
import io.defradb.connect.source.topic.TopicNamingStrategy;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * The parsed and validated configuration of a Kafka Connect source task. Immutable.
 *
 * @param name name of the connector
 * @param group name of the hub group that {@code node} describes; empty = unnamed
 * @param isOneOfMany whether the events of a topic can come from several feeds
 * @param otherTopics topics in use that belong to no collection, by the setting that names each
 * @param choice configured selection of collections
 * @param collections selected collections: all that were named, or those that the connector has
 *     found, without those whose topic Kafka rejects
 * @param heartbeat interval of heartbeats; zero = none
 */
public record SourceSettings(
    String name,
    NodeConnectionConfig node,
    String group,
    List<NodeConnectionConfig> otherGroups,
    boolean isOneOfMany,
    String topicPrefix,
    TopicNamingStrategy topics,
    Map<String, String> otherTopics,
    CollectionSelector choice,
    Guardrail guardrail,
    List<String> collections,
    Duration discovery,
    OutputFormat format,
    EventFormat eventFormat,
    ProducerLimit producerLimit,
    boolean areTombstonesSent,
    ChangeFilter filter,
    Omissions omissions,
    boolean hasTransactionEvents,
    boolean hasConflictEvents,
    boolean hasSchemaChangeEvents,
    SnapshotStart start,
    int shards,
    int batchSize,
    Duration pollWait,
    Duration heartbeat,
    ReadLimits limits,
    int chunkSize,
    SignalSettings signals,
    NotificationSettings notifications,
    Map<String, String> metricTags) {
  /**
   * The setting by which the connector passes the found collections to its tasks; users never write
   * it.
   */
  public static final String CHOSEN = "defradb.task.collections";

  public enum OutputFormat {
    ENVELOPE,
    DOCUMENT,
    COMMIT
  }

  public enum SnapshotMode {
    INITIAL,
    ALWAYS,
    INITIAL_ONLY,
    NO_DATA,
    WHEN_NEEDED,
    SINCE;

    /** Returns whether a partition gets a new snapshot when it cannot resume. */
    public boolean isRepeated() {
      return this == ALWAYS || this == WHEN_NEEDED;
    }
  }

  public static SourceSettings of(Map<String, String> given) {
    var config = new AbstractConfig(SourceConfigDef.DEF, given, false);
    String prefix = config.getString(TopicConfigKeys.PREFIX);
    TopicNamingStrategy topics = TopicConfigKeys.strategy(config);
    CollectionSelector choice = FilterConfigKeys.collections(config);
    EventFormat eventFormat = EventConfigKeys.eventFormat(config);
    NodeConnectionConfig node = NodeConfigKeys.access(config);
    return new SourceSettings(
        given.getOrDefault("name", prefix),
        node,
        given.getOrDefault(HubGroups.CURRENT, HubGroups.UNNAMED),
        HubGroups.others(given),
        node.hasHubs() || !HubGroups.names(given).isEmpty(),
        prefix,
        topics,
        TopicConfigKeys.otherTopics(config, topics),
        choice,
        Guardrail.of(config),
        choice.of(chosen(given)).stream()
            .filter(collection -> TopicNames.fault(topics, collection) == null)
            .toList(),
        Duration.ofMillis(config.getLong(FilterConfigKeys.DISCOVERY)),
        OutputFormat.valueOf(upper(config.getString(EventConfigKeys.OUTPUT_FORMAT))),
        eventFormat,
        ProducerLimit.of(given, eventFormat.oversize().mode()),
        config.getBoolean(EventConfigKeys.TOMBSTONES),
        ChangeFilter.of(config),
        new Omissions(given, config),
        config.getBoolean(TopicConfigKeys.TRANSACTIONS),
        config.getBoolean(TopicConfigKeys.CONFLICTS),
        config.getBoolean(TopicConfigKeys.SCHEMA_CHANGES),
        SnapshotConfigKeys.start(config),
        config.getInt(SourceConfigDef.SHARDS),
        config.getInt(SourceConfigDef.BATCH_SIZE),
        Duration.ofMillis(config.getLong(SourceConfigDef.POLL_INTERVAL)),
        Duration.ofMillis(config.getLong(SourceConfigDef.HEARTBEAT_INTERVAL)),
        ReadLimits.of(config),
        config.getInt(SignalConfigKeys.CHUNK_SIZE),
        SignalConfigKeys.settings(config, prefix),
        NotificationConfigKeys.settings(config),
        NotificationConfigKeys.tags(config));
  }

  private static List<String> chosen(Map<String, String> given) {
    String names = given.getOrDefault(CHOSEN, "");
    return names.isEmpty() ? List.of() : List.of(names.split(","));
  }

  /** Returns a name of the reader of some shards, which stays the same across restarts. */
  public String readerName(List<Integer> shards) {
    return name + "-" + (group.isEmpty() ? "" : group + "-") + shards;
  }

  public String topic(String collection) {
    return topics.dataChangeTopic(collection);
  }

  public SnapshotMode snapshotMode() {
    return start.mode();
  }

  private static String upper(String word) {
    return word.toUpperCase(Locale.ROOT);
  }
}
