package io.defradb.connect.settings;

import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;

/**
 * A Kafka {@code ConfigDef} validator that restricts a connector setting to a fixed list of values.
 * A single value matches in upper and lower case. For a list, each element must match exactly.
 * Immutable.
 */
public record AllowedValues(List<String> all) implements Validator {
  public static AllowedValues of(String... words) {
    return new AllowedValues(List.of(words));
  }

  @Override
  public void ensureValid(String key, Object value) {
    if (value instanceof List<?> some) {
      some.forEach(word -> require(key, word, all.contains(String.valueOf(word))));
    } else {
      require(key, value, all.contains(String.valueOf(value).toLowerCase(Locale.ROOT)));
    }
  }

  private void require(String key, Object word, boolean isKnown) {
    if (!isKnown) {
      throw new ConfigException(key, word, "must be one of " + this);
    }
  }

  @Override
  public String toString() {
    return String.join(", ", all);
  }
}
