package io.defradb.quickstart;

import io.defradb.quickstart.server.JavaLauncher;
import io.defradb.quickstart.server.ManagedProcess;
import io.defradb.quickstart.server.ServerSettings;
import io.defradb.quickstart.server.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs an MQTT broker on the loopback interface: Mosquitto if it is installed, or else Moquette.
 */
final class MqttBroker implements AutoCloseable {

  private static final Duration START_WAIT = Duration.ofSeconds(60);

  private final ServerSettings settings;
  private final int port;
  private final Optional<Path> mosquitto;
  private final Path file;
  private final ManagedProcess process;

  MqttBroker(ServerSettings settings, int port, boolean isMoquette) {
    this.mosquitto = isMoquette ? Optional.empty() : findMosquitto();
    this.settings = settings;
    this.port = port;
    this.file = settings.folder().resolve("mqtt.conf");
    this.process = new ManagedProcess("mqtt", settings.folder(), command(), Map.of());
  }

  /** Debian and Homebrew install the program in a folder that is not on the path of users. */
  private static Optional<Path> findMosquitto() {
    String path = System.getenv().getOrDefault("PATH", "");
    return Stream.of((path + ":/usr/sbin:/usr/local/sbin:/opt/homebrew/sbin").split(":"))
        .map(folder -> Path.of(folder, "mosquitto").toAbsolutePath())
        .filter(it -> Files.isRegularFile(it) && Files.isExecutable(it))
        .findFirst();
  }

  private List<String> command() {
    if (mosquitto.isPresent()) {
      return List.of(mosquitto.get().toString(), "-c", file.toString());
    }
    Path target = settings.home().resolve("tools/quickstart-app/target");
    return JavaLauncher.command(
        "-Xmx128m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-Dlogback.configurationFile=" + settings.home().resolve("config/kafka/logback.xml"),
        "-cp",
        target.resolve("quickstart-app.jar")
            + ":"
            + target.resolve("mqtt")
            + "/*:"
            + target.resolve("kafka")
            + "/*",
        MoquetteMain.class.getName(),
        file.toString());
  }

  private String configuration() {
    String text =
        mosquitto.isPresent()
            ? """
            user %2$s
            listener %1$d 127.0.0.1
            allow_anonymous true
            max_queued_messages 1000000
            persistence true
            autosave_interval 10
            """
            : """
            host 127.0.0.1
            port %1$d
            allow_anonymous true
            persistence_enabled false
            telemetry_enabled false
            """;
    return String.format(Locale.ROOT, text, port, System.getProperty("user.name"));
  }

  String name() {
    return mosquitto.isPresent() ? "Mosquitto" : "Moquette";
  }

  /** Returns the newest version of the protocol that the broker has. */
  String version() {
    return mosquitto.isPresent() ? "5" : "3.1.1";
  }

  String address() {
    return "127.0.0.1:" + port;
  }

  void start() throws IOException, InterruptedException {
    Servers.requireFree(port, "the MQTT broker (--mqtt-port)");
    Files.writeString(file, configuration());
    process.start(START_WAIT, () -> Servers.isListening(port));
  }

  @Override
  public void close() {
    process.close();
  }
}
