package io.defradb.interop;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

/** A standalone Connect worker with one connector, as a process that loads the packaged plugin. */
final class WorkerProcess implements AutoCloseable {
  private final ProcessBuilder builder;
  private final Path log;
  private Process process;

  WorkerProcess(Path home, Path folder, String broker, Map<String, String> connector)
      throws IOException {
    Path worker =
        write(
            folder.resolve("worker.properties"),
            Map.of(
                "bootstrap.servers", broker,
                "listeners", "http://127.0.0.1:0",
                "key.converter", "org.apache.kafka.connect.json.JsonConverter",
                "value.converter", "org.apache.kafka.connect.json.JsonConverter",
                "offset.storage.file.filename", folder.resolve("offsets").toString(),
                "plugin.discovery", "service_load",
                "plugin.path",
                    home.resolve("connect-iceberg/target/plugin")
                        + ","
                        + ConnectTestCluster.AVRO_PLUGIN,
                "config.providers", "file",
                "config.providers.file.class",
                    "org.apache.kafka.common.config.provider.FileConfigProvider"));
    log = folder.resolve("worker.log");
    builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + folder,
                "-Dlogback.configurationFile=" + home.resolve("config/kafka/logback.xml"),
                "-cp",
                System.getProperty(
                        "iceberg.worker",
                        home.resolve("tools/quickstart-app/target/kafka").toString())
                    + "/*",
                "org.apache.kafka.connect.cli.ConnectStandalone",
                worker.toString(),
                write(folder.resolve("connector.properties"), connector).toString())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    process = builder.start();
  }

  void killAndRestart() throws IOException {
    close();
    process = builder.start();
  }

  String log() throws IOException {
    return Files.readString(log);
  }

  void requireHealth() throws IOException {
    if (!process.isAlive() || log().contains("unrecoverable exception")) {
      throw new IllegalStateException("The worker or a task has failed:\n" + log());
    }
  }

  private static Path write(Path file, Map<String, String> settings) throws IOException {
    var properties = new Properties();
    properties.putAll(settings);
    try (Writer writer = Files.newBufferedWriter(file)) {
      properties.store(writer, null);
    }
    return file;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
