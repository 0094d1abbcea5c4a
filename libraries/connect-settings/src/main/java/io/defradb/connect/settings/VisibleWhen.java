package io.defradb.connect.settings;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.config.ConfigDef.Recommender;

/**
 * A Kafka {@code ConfigDef} recommender that shows a connector setting in user interfaces only
 * while another setting's value meets a condition. It counts as met if the other value cannot be
 * read.
 *
 * @param key name of the other setting
 */
public record VisibleWhen(String key, Predicate<Object> isMet) implements Recommender {
  /**
   * Requires a value.
   *
   * @param wanted the value as text, in any case
   */
  public static VisibleWhen is(String key, String wanted) {
    return new VisibleWhen(key, value -> String.valueOf(value).equalsIgnoreCase(wanted));
  }

  /**
   * Excludes a value.
   *
   * @param unwanted the value as text, in any case
   */
  public static VisibleWhen not(String key, String unwanted) {
    return new VisibleWhen(key, is(key, unwanted).isMet().negate());
  }

  /** Requires an element of a list. */
  public static VisibleWhen has(String key, String wanted) {
    return new VisibleWhen(key, value -> value instanceof List<?> some && some.contains(wanted));
  }

  @Override
  public List<Object> validValues(String name, Map<String, Object> values) {
    return List.of();
  }

  @Override
  public boolean visible(String name, Map<String, Object> values) {
    Object value = values.get(key);
    return value == null || isMet.test(value);
  }
}
