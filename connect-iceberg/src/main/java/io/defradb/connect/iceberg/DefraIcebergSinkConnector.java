package io.defradb.connect.iceberg;

import io.defradb.connect.iceberg.settings.IcebergConfigDef;
import io.defradb.connect.iceberg.settings.IcebergSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.sink.SinkConnector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the change events of DefraDB collections to Iceberg tables with their current state. */
public final class DefraIcebergSinkConnector extends SinkConnector {
  static final String TASK_NUMBER = "task.number";

  /** The version in the manifest of the jar. */
  static final String VERSION =
      Objects.requireNonNullElse(
          DefraIcebergSinkConnector.class.getPackage().getImplementationVersion(), "unknown");

  private static final Logger LOG = LoggerFactory.getLogger(DefraIcebergSinkConnector.class);

  private Map<String, String> settings = Map.of();

  @Override
  public String version() {
    return VERSION;
  }

  @Override
  public ConfigDef config() {
    return IcebergConfigDef.create();
  }

  @Override
  public Config validate(Map<String, String> proposed) {
    List<ConfigValue> values = config().validate(proposed);
    if (values.stream().allMatch(value -> value.errorMessages().isEmpty())) {
      try {
        var parsed = new IcebergSettings(proposed);
        parsed.requireSupport();
        CatalogProbe.requireAccess(parsed);
      } catch (ConfigException e) {
        String message = String.valueOf(e.getMessage());
        // Connect shows only the errors of declared settings.
        values.stream()
            .filter(value -> message.startsWith(value.name() + ":"))
            .findFirst()
            .or(() ->
                values.stream().filter(value -> value.name().equals("iceberg.tables")).findFirst())
            .orElseThrow()
            .addErrorMessage(message);
      }
    }
    return new Config(values);
  }

  @Override
  public void start(Map<String, String> started) {
    settings = new HashMap<>(started);
    try {
      new IcebergSettings(started).requireSupport();
    } catch (ConfigException e) { // Connect does not validate an existing connector again.
      LOG.warn(
          "The connector {} has an unsupported setting. {}", started.get("name"), e.getMessage());
    }
  }

  @Override
  public Class<? extends Task> taskClass() {
    return DefraIcebergSinkTask.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int tasksMax) {
    List<Map<String, String>> configs = new ArrayList<>();
    for (int number = 0; number < tasksMax; number++) {
      Map<String, String> config = new HashMap<>(settings);
      config.put(TASK_NUMBER, Integer.toString(number));
      configs.add(config);
    }
    return configs;
  }

  @Override
  public boolean alterOffsets(Map<String, String> config, Map<TopicPartition, Long> offsets) {
    throw new UnsupportedOperationException(
        "The tables have the offsets: stop the connector and drop a table to write it again");
  }

  @Override
  public void stop() {}
}
