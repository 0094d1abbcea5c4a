package io.defradb.connect.source.settings;

import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Type;

/**
 * The largest record that Kafka's producer accepts, as far as the source connector's settings show
 * it. A connector cannot read the settings of its worker.
 *
 * @param isEnforced whether a larger record fails the task before it reaches the producer
 */
public record ProducerLimit(long bytes, boolean isEnforced) {
  public static final String KEY = "producer.override.max.request.size";

  private static final String KAFKA_DEFAULT = "1048576";

  /**
   * Reads the limit. It is not enforced if a transform or a converter may shrink the record, or if
   * Kafka Connect is to skip the records that the producer rejects.
   */
  static ProducerLimit of(Map<String, String> given, EventFormat.Oversize.Mode mode) {
    boolean isEnforced =
        mode == EventFormat.Oversize.Mode.AUTO
            && given.getOrDefault("transforms", "").isBlank()
            && given.getOrDefault("value.converter", "JsonConverter").contains("JsonConverter")
            && !given.getOrDefault("errors.tolerance", "").strip().equalsIgnoreCase("all");
    Object bytes = ConfigDef.parseType(KEY, given.getOrDefault(KEY, KAFKA_DEFAULT), Type.LONG);
    return new ProducerLimit((Long) bytes, isEnforced);
  }
}
