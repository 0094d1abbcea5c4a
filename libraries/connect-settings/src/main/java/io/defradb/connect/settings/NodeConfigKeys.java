package io.defradb.connect.settings;

import io.defradb.crypto.KeyType;
import io.defradb.error.DefraException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Width;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * Defines and reads the settings with which both Kafka connectors connect to a DefraDB node. They
 * are added to the connector's {@link ConfigDef}.
 */
public final class NodeConfigKeys {
  private static final String GROUP = "Node";
  private static final VisibleWhen IDENTITY =
      new VisibleWhen(NodeSetting.IDENTITY_KEY.key(), key -> !text(key).isEmpty());

  static final Map<String, VisibleWhen> NEEDS =
      Map.of(
          NodeSetting.IDENTITY_KEY_TYPE.key(), IDENTITY,
          NodeSetting.TOKEN_LIFETIME.key(), IDENTITY);

  private NodeConfigKeys() {}

  public static void define(ConfigDef def) {
    int order = 1;
    for (NodeSetting setting : NodeSetting.values()) {
      def.define(
          setting.key(),
          setting.type(),
          setting.initial(),
          LambdaValidator.with((name, value) -> check(setting, value), setting::range),
          setting == NodeSetting.URL ? Importance.HIGH : Importance.LOW,
          setting.meaning(),
          GROUP,
          order++,
          Width.LONG,
          setting.display());
    }
  }

  /**
   * Adds an error if the identity key is valid, but not of the configured type, or if logins
   * contradict each other.
   */
  public static void checkTogether(Config config) {
    Map<String, ConfigValue> values = new HashMap<>();
    config.configValues().forEach(value -> values.put(value.name(), value));
    NodeLogin.conflicts(setting -> !rightText(values.get(setting.key())).isEmpty())
        .forEach((setting, clause) -> ConfigErrors.add(config, setting.key(), clause));
    String key = rightText(values.get(NodeSetting.IDENTITY_KEY.key()));
    String type = rightText(values.get(NodeSetting.IDENTITY_KEY_TYPE.key()));
    if (!key.isEmpty() && !type.isEmpty() && !NodeSetting.isKey(KeyType.byWord(type), key)) {
      ConfigErrors.add(
          config,
          NodeSetting.IDENTITY_KEY_TYPE.key(),
          "is " + type + ", but " + NodeSetting.IDENTITY_KEY.key() + " has another type");
    }
  }

  /** Returns the text of a valid setting; empty if it is missing or has an error. */
  private static String rightText(@Nullable ConfigValue value) {
    return value == null || value.value() == null || !value.errorMessages().isEmpty()
        ? ""
        : text(value.value());
  }

  /**
   * Returns the connection. Throws {@link ConfigException} if its settings contradict each other.
   */
  public static NodeConnectionConfig access(AbstractConfig config) {
    Map<String, ?> given = config.values();
    Function<NodeSetting, String> values =
        setting -> text(Objects.requireNonNull(given.get(setting.key())));
    NodeLogin.conflicts(setting -> !values.apply(setting).isEmpty())
        .forEach((setting, clause) -> {
          throw new ConfigException(setting.key() + " " + clause);
        });
    try {
      return NodeConnectionConfig.of(values);
    } catch (DefraException e) {
      throw new ConfigException(
          NodeSetting.IDENTITY_KEY.key() + " is not of the configured type: " + e.getMessage());
    }
  }

  private static void check(NodeSetting setting, Object value) {
    try {
      setting.require(text(value));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(setting.key(), value, e.getMessage());
    }
  }

  private static String text(Object value) {
    return value instanceof Password secret ? secret.value() : String.valueOf(value);
  }
}
