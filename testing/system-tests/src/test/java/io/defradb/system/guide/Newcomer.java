package io.defradb.system.guide;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * A new user: a shell with an empty home directory and {@code defradb} on the path. Unlike in the
 * guide, the first start uses a free port, which later commands find in the configuration file.
 */
public final class Newcomer implements AutoCloseable {
  public static final Path CHECKOUT =
      Path.of(System.getProperty("defradb.home", "../..")).toAbsolutePath().normalize();
  private static final Duration WAIT = Duration.ofMinutes(3);

  /** The folder for unpacked native libraries, one for all tests. */
  private static final Path CACHE = CHECKOUT.resolve("testing/system-tests/target/defradb-cache");

  private static final ObjectMapper JSON = new ObjectMapper();

  final Path home;
  public final int port;
  private final List<Process> running = new ArrayList<>();

  public Newcomer(Path home) throws IOException, InterruptedException {
    this.home = home;
    this.port = FreePorts.next();
    assertThat(type("defradb --prepare").code()).isZero();
  }

  /** The output of a command. */
  public record Printed(int code, String out, String err) {
    JsonNode json() throws IOException {
      return JSON.readTree(out);
    }
  }

  private ProcessBuilder shell(String script) {
    var builder = new ProcessBuilder("bash", "-c", script).directory(home.toFile());
    var environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("DEFRA_"));
    environment.put("HOME", home.toString());
    environment.put("PATH", CHECKOUT.resolve("bin") + ":" + System.getenv("PATH"));
    environment.put("DEFRADB_CACHE", CACHE.toString());
    return builder;
  }

  /** Runs {@code script} and waits for its end. */
  Printed type(String script) throws IOException, InterruptedException {
    Path out = Files.createTempFile(home, "typed", ".out");
    Path err = Files.createTempFile(home, "typed", ".err");
    Process process =
        shell(script).redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    if (!process.waitFor(WAIT.toSeconds(), TimeUnit.SECONDS)) {
      process.destroyForcibly().onExit().join();
      throw new AssertionError("does not end: " + script);
    }
    return new Printed(process.exitValue(), Files.readString(out), Files.readString(err));
  }

  /** Runs a command that must succeed. */
  public Printed succeed(String script) throws IOException, InterruptedException {
    Printed printed = type(script);
    assertThat(printed.code()).as("%s%n%s", script, printed).isZero();
    return printed;
  }

  /** Runs a command that must fail with a message of one sentence, and returns the message. */
  String refused(String script) throws IOException, InterruptedException {
    Printed printed = type(script);
    assertThat(printed.code()).as("%s%n%s", script, printed).isEqualTo(1);
    assertThat(printed.err()).as(script).doesNotContain("\tat ").contains("Error: ");
    return printed.err().substring(printed.err().indexOf("Error: "));
  }

  /** Starts a script in the background and returns the file with its output. */
  Path keepRunning(String script) throws IOException {
    Path log = Files.createTempFile(home, "terminal", ".log");
    running.add(
        shell("exec " + script).redirectErrorStream(true).redirectOutput(log.toFile()).start());
    return log;
  }

  /** Starts a node, waits until it is ready, and returns its log. */
  public Path start(String script) throws IOException {
    Path log = keepRunning(script);
    awaitText(log, "Providing GraphQL endpoint at ");
    return log;
  }

  static void awaitText(Path log, String text) {
    Awaitility.await(text)
        .atMost(WAIT)
        .untilAsserted(() -> assertThat(Files.readString(log)).contains(text));
  }

  /** Stops the newest background process like Ctrl-C, and returns its exit code. */
  int stop() throws InterruptedException {
    newest().destroy();
    return awaitEnd();
  }

  /** Sends signals, such as {@code HUP}, to the newest background process. */
  void signal(String... names) throws IOException, InterruptedException {
    for (String name : names) {
      succeed("kill -" + name + " " + newest().pid());
    }
  }

  /** Waits for the end of the newest background process, and returns its exit code. */
  int awaitEnd() throws InterruptedException {
    Process newest = newest();
    assertThat(newest.waitFor(WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    running.remove(newest);
    return newest.exitValue();
  }

  private Process newest() {
    return running.get(running.size() - 1);
  }

  /**
   * Waits for the end of every process, because one that still writes would prevent the deletion.
   */
  @Override
  public void close() {
    running.forEach(Process::destroyForcibly);
    running.forEach(process -> process.onExit().join());
  }
}
