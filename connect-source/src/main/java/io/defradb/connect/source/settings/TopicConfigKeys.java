package io.defradb.connect.source.settings;

import io.defradb.connect.settings.ConfigErrors;
import io.defradb.connect.source.notification.NotificationSettings;
import io.defradb.connect.source.signal.SignalSettings;
import io.defradb.connect.source.topic.CollectionTopicNamingStrategy;
import io.defradb.connect.source.topic.RegexTopicNamingStrategy;
import io.defradb.connect.source.topic.TopicNames;
import io.defradb.connect.source.topic.TopicNamingStrategy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigDef.Width;
import org.apache.kafka.common.config.ConfigException;

/**
 * Defines the Kafka source connector's settings for the names of its topics, and for enabling
 * optional topics.
 */
final class TopicConfigKeys {
  static final String PREFIX = "topic.prefix";
  static final String TRANSACTIONS = "provide.transaction.metadata";
  static final String CONFLICTS = "include.conflicts";
  static final String SCHEMA_CHANGES = "include.schema.changes";
  private static final String DELIMITER = "topic.delimiter";
  static final String STRATEGY = "topic.naming.strategy";
  static final String REGEX = "topic.regex";
  static final String REPLACEMENT = "topic.replacement";
  static final String TRANSACTION_TOPIC = "topic.transaction";
  static final String CONFLICT_TOPIC = "topic.conflict";
  static final String HEARTBEAT_PREFIX = "topic.heartbeat.prefix";
  private static final String GROUP = "Topics";

  /**
   * The characters that Kafka allows in topic names. An invalid name would end the task at its
   * first record.
   */
  private static final Pattern TOPIC_LETTERS = Pattern.compile("[a-zA-Z0-9._-]+");

  private static final Validator TOPIC_PART =
      LambdaValidator.with(TopicConfigKeys::checkTopicPart, () -> "letters a to z, digits, . _ -");

  private TopicConfigKeys() {}

  static void define(ConfigDef def) {
    def.define(
        PREFIX,
        Type.STRING,
        ConfigDef.NO_DEFAULT_VALUE,
        TOPIC_PART,
        Importance.HIGH,
        "Logical name of this source: topics are named <prefix>.<collection>, and offsets are"
            + " stored under it.",
        GROUP,
        1,
        Width.MEDIUM,
        "Topic prefix");
    def.define(
        DELIMITER,
        Type.STRING,
        ".",
        TOPIC_PART,
        Importance.LOW,
        "Separator of prefix and collection in topic names.",
        GROUP,
        2,
        Width.SHORT,
        "Topic delimiter");
    def.define(
        STRATEGY,
        Type.CLASS,
        CollectionTopicNamingStrategy.class,
        LambdaValidator.with(
            TopicConfigKeys::checkStrategy, () -> "class that is a TopicNamingStrategy"),
        Importance.MEDIUM,
        "Class that names topics. io.defradb.connect.source.topic.CollectionTopicNamingStrategy: a"
            + " topic per collection; io.defradb.connect.source.topic.RegexTopicNamingStrategy:"
            + " renamed by topic.regex; or a class of your own.",
        GROUP,
        3,
        Width.LONG,
        "Naming strategy");
    def.define(
        REGEX,
        Type.STRING,
        "",
        LambdaValidator.with(Regexes::check, () -> "regular expression"),
        Importance.LOW,
        "For the regex strategy: topics of collections whose whole name matches are renamed.",
        GROUP,
        4,
        Width.LONG,
        "Topic regex");
    def.define(
        REPLACEMENT,
        Type.STRING,
        "",
        Importance.LOW,
        "For the regex strategy: the new name; $1 is the first group.",
        GROUP,
        5,
        Width.LONG,
        "Topic replacement");
    def.define(
        TRANSACTIONS,
        Type.BOOLEAN,
        false,
        Importance.LOW,
        "Whether a separate topic reports the beginning and end of each transaction of the node,"
            + " and its number of events by collection. With several shards, each reports"
            + " its own part.",
        GROUP,
        6,
        Width.SHORT,
        "Transactions");
    def.define(
        TRANSACTION_TOPIC,
        Type.STRING,
        "transaction",
        TOPIC_PART,
        Importance.LOW,
        "Name of that topic, after the prefix.",
        GROUP,
        7,
        Width.MEDIUM,
        "Transaction topic");
    def.define(
        CONFLICTS,
        Type.BOOLEAN,
        false,
        Importance.MEDIUM,
        "Whether a separate topic reports each value that lost a merge conflict: the field, both"
            + " values, both commits, their signers and the peers that sent them.",
        GROUP,
        8,
        Width.SHORT,
        "Conflicts");
    def.define(
        CONFLICT_TOPIC,
        Type.STRING,
        "conflict",
        TOPIC_PART,
        Importance.LOW,
        "Name of that topic, after the prefix.",
        GROUP,
        9,
        Width.MEDIUM,
        "Conflict topic");
    def.define(
        SCHEMA_CHANGES,
        Type.BOOLEAN,
        false,
        Importance.LOW,
        "Whether the topic <topic.prefix> reports each new version of a collection, with all its"
            + " fields, in order with the changes of the first shard.",
        GROUP,
        10,
        Width.SHORT,
        "Schema changes");
    def.define(
        HEARTBEAT_PREFIX,
        Type.STRING,
        "__defradb-heartbeat",
        TOPIC_PART,
        Importance.LOW,
        "Topic of heartbeats: <this>.<topic.prefix>.",
        GROUP,
        11,
        Width.MEDIUM,
        "Heartbeat prefix");
  }

  private static void checkTopicPart(String key, Object value) {
    if (value != null && !TOPIC_LETTERS.matcher(String.valueOf(value)).matches()) {
      throw new ConfigException(key, value, "must be made of letters a to z, digits, . _ and -");
    }
  }

  private static void checkStrategy(String key, Object value) {
    if (value instanceof Class<?> type && !TopicNamingStrategy.class.isAssignableFrom(type)) {
      throw new ConfigException(
          key, type.getName(), "must implement " + TopicNamingStrategy.class.getName());
    }
  }

  /** Creates the strategy. Throws {@code ConfigException} if it rejects the settings. */
  static TopicNamingStrategy strategy(AbstractConfig config) {
    TopicNamingStrategy strategy = create(config.getClass(STRATEGY));
    Map<String, Object> settings = new HashMap<>(config.originals());
    settings.putAll(strategy.config().parse(config.originals()));
    settings.putAll(config.values());
    strategy.configure(settings);
    return strategy;
  }

  private static TopicNamingStrategy create(Class<?> type) {
    try {
      return type.asSubclass(TopicNamingStrategy.class).getDeclaredConstructor().newInstance();
    } catch (NoSuchMethodException e) {
      throw new KafkaException(type.getName() + " has no constructor without arguments", e);
    } catch (ReflectiveOperationException e) {
      throw new KafkaException(type.getName() + " cannot be instantiated", e);
    }
  }

  /** Returns the selected strategy's own settings; none if it cannot be created. */
  static ConfigDef ownSettings(Map<String, String> given) {
    try {
      String chosen =
          given.getOrDefault(STRATEGY, CollectionTopicNamingStrategy.class.getName()).strip();
      Object type = ConfigDef.parseType(STRATEGY, chosen, Type.CLASS);
      checkStrategy(STRATEGY, type);
      return create((Class<?>) type).config();
    } catch (KafkaException e) {
      return new ConfigDef(); // the error is reported at the strategy's setting
    }
  }

  /**
   * Reports why a strategy cannot be created or rejects its settings, and invalid topic names that
   * it returns.
   */
  static void check(Config config, Map<String, String> given) {
    try {
      var settings = new AbstractConfig(SourceConfigDef.DEF, given, false);
      TopicNamingStrategy strategy = strategy(settings);
      checkOwnTopics(config, settings, strategy);
      checkCollections(config, FilterConfigKeys.collections(settings), strategy);
    } catch (KafkaException e) {
      ConfigErrors.add(config, STRATEGY, "cannot be used: " + e.getMessage());
    }
  }

  /** Checks the topics that are in use; a strategy need not name the others. */
  private static void checkOwnTopics(
      Config config, AbstractConfig settings, TopicNamingStrategy strategy) {
    boolean isUsual = strategy.getClass().equals(CollectionTopicNamingStrategy.class);
    String shortest = isUsual ? TopicNames.fault(strategy, "A") : null;
    if (shortest != null) {
      ConfigErrors.add(
          config, PREFIX, "is too long for a collection: the shortest topic " + shortest);
    }
    otherTopics(settings, strategy).forEach((key, topic) -> checkName(config, key, topic));
    String replacement = settings.getString(REPLACEMENT);
    String fault = TopicNames.faultOfReplacement(replacement);
    if (strategy instanceof RegexTopicNamingStrategy && fault != null) {
      ConfigErrors.add(config, REPLACEMENT, fault);
    }
  }

  /** Returns the topics in use that belong to no collection, by the setting that names each. */
  static Map<String, String> otherTopics(AbstractConfig settings, TopicNamingStrategy strategy) {
    Map<String, String> topics = new HashMap<>();
    if (settings.getBoolean(TRANSACTIONS)) {
      topics.put(TRANSACTION_TOPIC, strategy.transactionTopic());
    }
    if (settings.getBoolean(CONFLICTS)) {
      topics.put(CONFLICT_TOPIC, strategy.conflictTopic());
    }
    if (settings.getBoolean(SCHEMA_CHANGES)) {
      topics.put(PREFIX, strategy.schemaChangeTopic());
    }
    if (settings.getLong(SourceConfigDef.HEARTBEAT_INTERVAL) > 0
        || SnapshotConfigKeys.start(settings).mode() == SourceSettings.SnapshotMode.NO_DATA) {
      topics.put(HEARTBEAT_PREFIX, strategy.heartbeatTopic());
    }
    SignalSettings signals = SignalConfigKeys.settings(settings, settings.getString(PREFIX));
    if (signals.channels().contains("kafka")) {
      topics.put(SignalConfigKeys.TOPIC, signals.topic());
    }
    NotificationSettings notifications = NotificationConfigKeys.settings(settings);
    if (notifications.channels().contains("sink")) {
      topics.put(NotificationConfigKeys.TOPIC, notifications.topic());
    }
    return Map.copyOf(topics);
  }

  /**
   * Checks collections that are listed by name. Others may appear and disappear, and are checked
   * when they exist.
   */
  private static void checkCollections(
      Config config, CollectionSelector choice, TopicNamingStrategy strategy) {
    for (String collection : choice.isFixed() ? choice.of(List.of()) : List.<String>of()) {
      String fault = TopicNames.fault(strategy, collection);
      if (fault != null) {
        ConfigErrors.add(
            config, FilterConfigKeys.COLLECTIONS, "names " + collection + ", whose topic " + fault);
      }
    }
  }

  /** Reports an error if Kafka rejects the topic that {@code key} names. */
  private static void checkName(Config config, String key, String topic) {
    String fault = TopicNames.fault(topic);
    if (fault != null) {
      ConfigErrors.add(config, key, "names a topic that " + fault);
    }
  }
}
