package io.defradb.benchmarks.connectors;

import java.net.URI;
import java.nio.file.Path;
import java.util.Map;

/**
 * Configures Debezium's connectors as the baseline of the connector benchmark. The JDBC sink does
 * the same work as the DefraDB sink: upserts by the key's field, in batches of 500. It requires
 * schemas, which the converter adds to the same records. The PostgreSQL source then sends the new
 * rows exactly once, with the worker's converters.
 */
final class Debezium {
  static final String SINK = "speed-jdbc";
  static final String SOURCE = "speed-postgres";
  static final String EVENTS = "postgres.public." + SinkRun.TOPIC;
  static final Path PLUGIN = Path.of("testing/benchmarks/debezium/target/plugin");

  private static final String CONVERTER = "org.apache.kafka.connect.json.JsonConverter";
  private static final String KEY_SCHEMA = struct(field("id", "string"));
  private static final String VALUE_SCHEMA =
      struct(
          field("name", "string"),
          field("age", "int64"),
          field("score", "double"),
          field("sent", "int64"));

  private Debezium() {}

  static Map<String, String> sink(String url, int tasks) {
    return Map.ofEntries(
        Map.entry("connector.class", "io.debezium.connector.jdbc.JdbcSinkConnector"),
        Map.entry("tasks.max", String.valueOf(tasks)),
        Map.entry("topics", SinkRun.TOPIC),
        Map.entry("connection.url", url),
        Map.entry("connection.username", "postgres"),
        Map.entry("connection.password", ""),
        Map.entry("schema.evolution", "basic"),
        Map.entry("insert.mode", "upsert"),
        Map.entry("quote.identifiers", "true"),
        Map.entry("primary.key.mode", "record_key"),
        Map.entry("consumer.override.auto.offset.reset", "earliest"),
        Map.entry("key.converter", CONVERTER),
        Map.entry("key.converter.schema.content", KEY_SCHEMA),
        Map.entry("value.converter", CONVERTER),
        Map.entry("value.converter.schema.content", VALUE_SCHEMA));
  }

  static Map<String, String> source(String url) {
    URI server = URI.create(url.substring("jdbc:".length()));
    return Map.ofEntries(
        Map.entry("connector.class", "io.debezium.connector.postgresql.PostgresConnector"),
        Map.entry("database.hostname", server.getHost()),
        Map.entry("database.port", String.valueOf(server.getPort())),
        Map.entry("database.dbname", server.getPath().substring(1)),
        Map.entry("database.user", "postgres"),
        Map.entry("plugin.name", "pgoutput"),
        Map.entry("topic.prefix", "postgres"),
        Map.entry("snapshot.mode", "no_data"),
        Map.entry("exactly.once.support", "required"),
        Map.entry("topic.creation.default.partitions", "1"),
        Map.entry("topic.creation.default.replication.factor", "1"));
  }

  private static String struct(String... fields) {
    return "{\"type\":\"struct\",\"fields\":[" + String.join(",", fields) + "]}";
  }

  private static String field(String name, String type) {
    return "{\"field\":\"" + name + "\",\"type\":\"" + type + "\"}";
  }
}
