package io.defradb.connect.settings;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Recommender;

/**
 * Creates the Kafka {@code ConfigDef} recommenders that give user interfaces the allowed values of
 * a connector setting, and hide the setting when other settings make it irrelevant. It never
 * rejects a setting.
 */
public final class ConfigRecommenders {
  private ConfigRecommenders() {}

  private record Choice(List<String> words) implements Recommender {
    @Override
    public List<Object> validValues(String name, Map<String, Object> values) {
      return List.copyOf(words);
    }

    @Override
    public boolean visible(String name, Map<String, Object> values) {
      return true;
    }
  }

  /**
   * Returns a copy of the definition with these descriptions.
   *
   * @param needs conditions of the connector's own settings, by name; those of {@link
   *     NodeConfigKeys} are included
   */
  public static ConfigDef of(ConfigDef plain, Map<String, VisibleWhen> needs) {
    Map<String, VisibleWhen> all = new HashMap<>(NodeConfigKeys.NEEDS);
    all.putAll(needs);
    var def = new ConfigDef();
    for (ConfigKey key : plain.configKeys().values()) {
      def.define(
          key.name,
          key.type,
          key.defaultValue,
          key.validator,
          key.importance,
          key.documentation,
          key.group,
          key.orderInGroup,
          key.width,
          key.displayName,
          dependents(key.name, all),
          recommender(key, all));
    }
    return def;
  }

  private static List<String> dependents(String key, Map<String, VisibleWhen> needs) {
    return needs.entrySet().stream()
        .filter(entry -> entry.getValue().key().equals(key))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  private static Recommender recommender(ConfigKey key, Map<String, VisibleWhen> needs) {
    VisibleWhen visibleWhen = needs.get(key.name);
    if (visibleWhen != null) {
      return visibleWhen;
    }
    return new Choice(
        key.validator instanceof AllowedValues allowedValues ? allowedValues.all() : List.of());
  }
}
