package io.defradb.connect.sink.settings;

import io.defradb.connect.settings.ConfigRecommenders;
import io.defradb.connect.settings.NodeConfigKeys;
import io.defradb.connect.settings.VisibleWhen;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Builds the Kafka {@code ConfigDef} with all settings of the sink connector, named as in
 * Debezium's JDBC sink where it has the same ones.
 */
public final class SinkConfigDef {
  private static final Map<String, VisibleWhen> NEEDS =
      Map.of(
          DocumentConfigKeys.ENCRYPT_FIELDS, VisibleWhen.not(DocumentConfigKeys.ENCRYPT, "true"),
          WriteConfigKeys.RETRY_DELAY, VisibleWhen.not(WriteConfigKeys.RETRIES_MAX, "0"));

  public static final ConfigDef DEF = ConfigRecommenders.of(definition(), NEEDS);

  private SinkConfigDef() {}

  private static ConfigDef definition() {
    var def = new ConfigDef();
    NodeConfigKeys.define(def);
    DocumentConfigKeys.define(def);
    SchemaConfigKeys.define(def);
    WriteConfigKeys.define(def);
    return def;
  }
}
