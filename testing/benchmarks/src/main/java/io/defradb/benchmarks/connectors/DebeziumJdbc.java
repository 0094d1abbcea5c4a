package io.defradb.benchmarks.connectors;

import java.nio.file.Path;
import java.util.Map;

/**
 * Configures Debezium's JDBC sink connector as the baseline against which a benchmark compares the
 * DefraDB sink connector. Both do the same work: upserts by the key's field, in batches of 500.
 * Debezium's sink has no upsert for H2 and therefore inserts. It requires schemas, which the
 * converter adds to the same records.
 */
final class DebeziumJdbc {
  static final String CONNECTOR = "speed-jdbc";
  static final Path PLUGIN = Path.of("testing/benchmarks/jdbc-sink/target/plugin");

  private static final String CONVERTER = "org.apache.kafka.connect.json.JsonConverter";
  private static final String KEY_SCHEMA = struct(field("id", "string"));
  private static final String VALUE_SCHEMA =
      struct(
          field("name", "string"),
          field("age", "int64"),
          field("score", "double"),
          field("sent", "int64"));

  private DebeziumJdbc() {}

  static Map<String, String> settings(String url, int tasks) {
    return Map.ofEntries(
        Map.entry("connector.class", "io.debezium.connector.jdbc.JdbcSinkConnector"),
        Map.entry("tasks.max", String.valueOf(tasks)),
        Map.entry("topics", SinkRun.TOPIC),
        Map.entry("connection.url", url),
        Map.entry("connection.username", "postgres"),
        Map.entry("connection.password", ""),
        Map.entry("schema.evolution", "basic"),
        Map.entry("insert.mode", url.startsWith("jdbc:h2:") ? "insert" : "upsert"),
        Map.entry("quote.identifiers", "true"),
        Map.entry("primary.key.mode", "record_key"),
        Map.entry("consumer.override.auto.offset.reset", "earliest"),
        Map.entry("key.converter", CONVERTER),
        Map.entry("key.converter.schema.content", KEY_SCHEMA),
        Map.entry("value.converter", CONVERTER),
        Map.entry("value.converter.schema.content", VALUE_SCHEMA));
  }

  private static String struct(String... fields) {
    return "{\"type\":\"struct\",\"fields\":[" + String.join(",", fields) + "]}";
  }

  private static String field(String name, String type) {
    return "{\"field\":\"" + name + "\",\"type\":\"" + type + "\"}";
  }
}
