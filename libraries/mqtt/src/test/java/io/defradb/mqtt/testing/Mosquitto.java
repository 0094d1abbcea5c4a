package io.defradb.mqtt.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A Mosquitto broker on loopback, with its own publisher. It keeps its port across restarts. */
public final class Mosquitto implements AutoCloseable {
  private static final Path PROGRAM = Path.of("/usr/sbin/mosquitto");

  private final Path folder;
  private final int port = FreePorts.next();
  private @Nullable Process process;

  /** Skips the test if Mosquitto is not installed. */
  public Mosquitto(Path folder) throws IOException {
    assumeThat(PROGRAM).as("Mosquitto").isExecutable();
    this.folder = Files.createDirectories(folder);
  }

  /** Starts the broker with further lines of its configuration. */
  public Mosquitto start(String... settings) throws IOException {
    String config =
        """
        per_listener_settings true
        user %s
        max_queued_messages 0
        persistence_location %s/
        listener %d 127.0.0.1
        allow_anonymous true
        """
            .formatted(System.getProperty("user.name"), folder, port);
    Path file =
        Files.writeString(
            folder.resolve("mosquitto.conf"), config + String.join("\n", settings) + "\n");
    Path log = folder.resolve("log");
    process =
        new ProcessBuilder(PROGRAM.toString(), "-c", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> Files.readString(log).contains(" running") || !process.isAlive());
    assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
    return this;
  }

  public int port() {
    return port;
  }

  public String url() {
    return "mqtt://127.0.0.1:" + port;
  }

  /** Publishes each line as a message, and returns when the broker has them. */
  public void publish(String topic, int qos, List<String> lines)
      throws IOException, InterruptedException {
    publish(
        (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8),
        "-t",
        topic,
        "-q",
        "" + qos,
        "-l");
  }

  /** Runs {@code mosquitto_pub} with its input and options. */
  public void publish(byte[] input, String... options) throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of("mosquitto_pub", "-h", "127.0.0.1", "-p", "" + port));
    command.addAll(List.of(options));
    Path file = Files.write(Files.createTempFile(folder, "input", ""), input);
    Process publisher =
        new ProcessBuilder(command).redirectInput(file.toFile()).redirectErrorStream(true).start();
    String output = new String(publisher.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(publisher.waitFor()).as(output).isZero();
  }

  /** Stops the broker, which saves its sessions if it has {@code persistence true}. */
  @Override
  public void close() {
    if (process != null) {
      process.destroy();
      process.onExit().join();
    }
  }
}
