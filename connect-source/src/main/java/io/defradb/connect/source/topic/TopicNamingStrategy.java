package io.defradb.connect.source.topic;

import io.defradb.api.PublicApi;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.config.ConfigDef;

/**
 * The plugin interface that chooses the Kafka topics to which the source connector writes change
 * events, heartbeats and other records. The setting {@code topic.naming.strategy} selects an
 * implementation by its class. {@code configure} is called first, with all settings of the
 * connector including defaults. Methods must always return the same result for the same argument,
 * because schemas are named after topics, too. Safe for use by many threads after configuration.
 */
@PublicApi
public interface TopicNamingStrategy extends Configurable {

  /**
   * Returns additional settings of the strategy; none by default. Users write them in the
   * connector's configuration and they are validated with it. {@code configure} receives them with
   * their types, defaults included. Called before {@code configure}.
   */
  default ConfigDef config() {
    return new ConfigDef();
  }

  /** Returns the topic for the change events of a collection. */
  String dataChangeTopic(String collection);

  /** Returns the topic for schema changes. */
  String schemaChangeTopic();

  /** Returns the topic for heartbeats. */
  String heartbeatTopic();

  /** Returns the topic for the beginnings and ends of transactions. */
  String transactionTopic();

  /** Returns the topic for values that lost a merge conflict. */
  String conflictTopic();
}
