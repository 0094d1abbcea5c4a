package io.defradb.connect.source.settings;

import io.defradb.connect.settings.WorkerFile;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * The largest record that Kafka's producer accepts, as far as the settings of the source connector
 * and of its worker show it.
 *
 * @param isEnforced whether a larger record fails the task before it reaches the producer
 */
public record ProducerLimit(long bytes, boolean isEnforced) {
  public static final String KEY = "producer.override.max.request.size";

  private static final String WORKER_KEY = "producer.max.request.size";
  private static final String CONVERTER = "value.converter";
  private static final long KAFKA_DEFAULT = 1_048_576;

  /**
   * Reads the limit. It is enforced only if the producer would certainly reject the record: the
   * limit is known, no transform or converter may shrink the record, and Kafka Connect is not to
   * skip it.
   */
  static ProducerLimit of(Map<String, String> given, EventFormat.Oversize.Mode mode) {
    Optional<Properties> worker = WorkerFile.read();
    Optional<Long> bytes =
        Optional.ofNullable(given.get(KEY))
            .or(() -> worker.map(it -> it.getProperty(WORKER_KEY, Long.toString(KAFKA_DEFAULT))))
            .map(String::strip)
            .filter(text -> text.matches("\\d{1,18}")) // a config provider may supply the value
            .map(Long::valueOf);
    boolean isJson =
        Optional.ofNullable(given.get(CONVERTER))
            .or(() -> worker.map(it -> it.getProperty(CONVERTER)))
            .filter(name -> name.contains("JsonConverter"))
            .isPresent();
    boolean isEnforced =
        mode == EventFormat.Oversize.Mode.AUTO
            && bytes.isPresent()
            && isJson
            && given.getOrDefault("transforms", "").isBlank()
            && !given.getOrDefault("errors.tolerance", "").strip().equalsIgnoreCase("all");
    return new ProducerLimit(bytes.orElse(KAFKA_DEFAULT), isEnforced);
  }
}
