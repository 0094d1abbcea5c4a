package io.defradb.connect.source.settings;

import io.defradb.connect.settings.AllowedValues;
import io.defradb.connect.settings.ConfigErrors;
import java.util.Locale;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.Width;

/**
 * A configurable limit on the number of collections that the Kafka source connector captures. A
 * regular expression that matches a thousand collections is often a mistake. Immutable.
 *
 * @param max 0 = unlimited
 * @param isFailing whether exceeding the limit stops the connector or only logs a warning
 */
public record Guardrail(int max, boolean isFailing) {
  static final String MAX = "guardrail.collections.max";
  static final String ACTION = "guardrail.collections.limit.action";
  private static final String GROUP = "Filters";

  static void define(ConfigDef def) {
    def.define(
        MAX,
        Type.INT,
        0,
        Range.between(0, 1_000_000),
        Importance.LOW,
        "Maximum number of collections, in case expressions match more than intended; 0: any"
            + " number.",
        GROUP,
        11,
        Width.SHORT,
        "Collections at most");
    def.define(
        ACTION,
        Type.STRING,
        "warn",
        AllowedValues.of("warn", "fail"),
        Importance.LOW,
        "Action above this limit: warn, a log message; fail, the connector is rejected, or fails as"
            + " soon as a new collection exceeds the limit, and reads nothing.",
        GROUP,
        12,
        Width.SHORT,
        "Too many collections");
  }

  static Guardrail of(AbstractConfig config) {
    return new Guardrail(
        config.getInt(MAX), config.getString(ACTION).toLowerCase(Locale.ROOT).equals("fail"));
  }

  public boolean isExceededBy(int collections) {
    return max > 0 && collections > max;
  }

  /** Returns a complete description of the violation. */
  public String text(int collections) {
    return collections + " collections are to be read, and " + MAX + " is " + max;
  }

  /** Reports an error if these collections would stop the connector. */
  public void check(Config config, int collections) {
    if (isFailing && isExceededBy(collections)) {
      ConfigErrors.add(config, MAX, "is too low: " + text(collections));
    }
  }
}
