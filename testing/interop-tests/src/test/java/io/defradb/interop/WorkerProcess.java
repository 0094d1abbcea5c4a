package io.defradb.interop;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;

/** A Connect worker as a process that loads the packaged plugins. */
public final class WorkerProcess implements AutoCloseable {
  /** The root of the checkout. */
  public static final Path HOME =
      Path.of(System.getProperty("defradb.home", "../..")).toAbsolutePath().normalize();

  private final ProcessBuilder builder;
  private final Path log;
  private Process process;

  /** Starts a standalone worker with one Iceberg connector. */
  static WorkerProcess standalone(Path folder, String broker, Map<String, String> connector)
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
                    HOME.resolve("connect-iceberg/target/plugin")
                        + ","
                        + ConnectTestCluster.AVRO_PLUGIN,
                "config.providers", "file",
                "config.providers.file.class",
                    "org.apache.kafka.common.config.provider.FileConfigProvider"));
    return new WorkerProcess(
        folder,
        "ConnectStandalone",
        worker,
        write(folder.resolve("connector.properties"), connector));
  }

  /** Starts a distributed worker with the manual's sample, of which some settings are replaced. */
  public static WorkerProcess distributed(Path folder, Map<String, String> replaced)
      throws IOException {
    var settings = new Properties();
    try (Reader sample =
        Files.newBufferedReader(HOME.resolve("config/connect/worker.properties"))) {
      settings.load(sample);
    }
    settings.putAll(replaced);
    return new WorkerProcess(
        folder, "ConnectDistributed", write(folder.resolve("worker.properties"), settings));
  }

  private WorkerProcess(Path folder, String program, Path... settings) throws IOException {
    log = folder.resolve("worker.log");
    builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + folder,
                "-Dlogback.configurationFile=" + HOME.resolve("config/kafka/logback.xml"),
                "-cp",
                System.getProperty(
                        "iceberg.worker",
                        HOME.resolve("tools/quickstart-app/target/kafka").toString())
                    + "/*",
                "org.apache.kafka.connect.cli." + program)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    Stream.of(settings).forEach(file -> builder.command().add(file.toString()));
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    process = builder.start();
  }

  public void killAndRestart() throws IOException {
    close();
    process = builder.start();
  }

  public String log() throws IOException {
    return Files.readString(log);
  }

  void requireHealth() throws IOException {
    if (!process.isAlive() || log().contains("unrecoverable exception")) {
      throw new IllegalStateException("The worker or a task has failed:\n" + log());
    }
  }

  private static Path write(Path file, Map<?, ?> settings) throws IOException {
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
