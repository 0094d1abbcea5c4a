package io.defradb.interop.operations;

import io.defradb.interop.IcebergReaders;
import io.defradb.interop.IcebergSample;
import io.defradb.interop.KafkaBroker;
import io.defradb.interop.PostgresServer;
import io.defradb.interop.SeaweedServer;
import io.defradb.interop.WorkerProcess;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/** The running parts of a test: the node, both connectors, and clients of Kafka and the lake. */
record Stack(
    NodeProcess node,
    WorkerProcess worker,
    Connector source,
    Connector sink,
    Topics topics,
    Tables tables) {

  /** The work of a test on a stack whose connectors are not created yet. */
  interface Use {
    void accept(Stack stack) throws Exception;
  }

  /** Starts all servers in a folder, and stops them after their use. */
  static void run(Path folder, boolean isExactlyOnce, Use use) throws Exception {
    IcebergReaders.assumeInstalled();
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    String rest = "http://127.0.0.1:" + FreePorts.next();
    try (var s3 = new SeaweedServer(Files.createDirectory(folder.resolve("s3")));
        var node = new NodeProcess(folder.resolve("node"));
        var postgres = new PostgresServer(Files.createDirectory(folder.resolve("postgres")));
        var broker = new KafkaBroker(Files.createDirectory(folder.resolve("kafka")));
        var worker =
            WorkerProcess.distributed(
                Files.createDirectory(folder.resolve("worker")),
                workerSettings(broker, rest, isExactlyOnce));
        var topics = new Topics(broker.address())) {
      postgres.create("lake").close();
      s3.createBuckets("lake", "tables");
      topics.createSignalTopic();
      node.awaitHealth();
      var source = new Connector(rest, sourceSettings(node, broker));
      var sink = new Connector(rest, sinkSettings(s3, postgres));
      try (var tables = new Tables(s3, postgres, folder)) {
        use.accept(new Stack(node, worker, source, sink, topics, tables));
      }
    }
  }

  private static Map<String, String> workerSettings(
      KafkaBroker broker, String rest, boolean isExactlyOnce) {
    Map<String, String> settings = new HashMap<>();
    settings.put("bootstrap.servers", broker.address());
    settings.put("listeners", rest);
    settings.put(
        "plugin.path",
        WorkerProcess.HOME.resolve("connect-source/target/plugin")
            + ","
            + WorkerProcess.HOME.resolve("connect-iceberg/target/plugin"));
    settings.put("exactly.once.source.support", isExactlyOnce ? "enabled" : "disabled");
    settings.put("session.timeout.ms", "10000");
    settings.put("heartbeat.interval.ms", "1000");
    settings.put("task.shutdown.graceful.timeout.ms", "60000");
    return settings;
  }

  private static Map<String, String> sourceSettings(NodeProcess node, KafkaBroker broker) {
    Map<String, String> settings = new HashMap<>();
    settings.put("name", "source");
    settings.put("connector.class", "io.defradb.connect.source.DefraSourceConnector");
    settings.put("defradb.url", node.url());
    settings.put(
        "defradb.identity.key",
        HexFormat.of().formatHex(node.sourceIdentity().privateKey().raw().toArray()));
    settings.put("topic.prefix", "defradb");
    settings.put("collection.include.list", "Customer,Ticket,Book");
    settings.put(
        "collection.filter",
        "{\"Ticket\": {\"level\": {\"_ge\": " + Dataset.FILTERED_LEVEL + "}}}");
    settings.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
    settings.put("value.converter.schemas.enable", "true");
    settings.put("topic.creation.default.partitions", "2");
    settings.put("topic.creation.default.replication.factor", "1");
    settings.put("signal.enabled.channels", "kafka");
    settings.put("signal.kafka.bootstrap.servers", broker.address());
    settings.put("signal.poll.interval.ms", "500");
    settings.put("retriable.restart.connector.wait.ms", "1000");
    settings.put("producer.override.metadata.max.age.ms", "1000");
    return settings;
  }

  private static Map<String, String> sinkSettings(SeaweedServer s3, PostgresServer postgres)
      throws IOException {
    Map<String, String> settings = IcebergSample.settings(s3, postgres);
    settings.put("iceberg.control.commit.interval-ms", "500");
    settings.put("consumer.override.metadata.max.age.ms", "1000");
    settings.put("consumer.override.session.timeout.ms", "10000");
    settings.put("consumer.override.heartbeat.interval.ms", "500");
    return settings;
  }
}
