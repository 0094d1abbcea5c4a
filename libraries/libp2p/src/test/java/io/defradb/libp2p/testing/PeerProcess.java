package io.defradb.libp2p.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.testing.JavaCommand;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A peer in its own process, which can be in another network. Not thread-safe. */
public final class PeerProcess implements AutoCloseable {
  private static final long ANSWER_SECONDS = 90;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Process process;
  private final BufferedReader answers;
  private final BufferedWriter commands;
  private final String id;

  private PeerProcess(Process process) throws IOException {
    this.process = process;
    this.answers = process.inputReader(StandardCharsets.UTF_8);
    this.commands = process.outputWriter(StandardCharsets.UTF_8);
    this.id = call("id");
  }

  /**
   * Starts a Java program by a command that runs the given one, such as {@code ip netns}.
   *
   * @param main a class that understands the commands {@code id} and others, like {@link PeerMain}
   */
  static PeerProcess startJava(List<String> prefix, Class<?> main, String... options)
      throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(JavaCommand.of());
    command.addAll(List.of("-Xmx200m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(options));
    return start(command);
  }

  /** Starts any program that understands the commands of {@link PeerMain}. */
  static PeerProcess start(List<String> command) throws IOException {
    return new PeerProcess(
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start());
  }

  public String id() {
    return id;
  }

  /** Sends a command and returns the answer. */
  public String call(String command) throws IOException {
    commands.write(command);
    commands.newLine();
    commands.flush();
    try {
      return PeerOutput.readLine(answers, ANSWER_SECONDS).orElse("(ended)");
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError("the peer does not answer: " + command, e);
    }
  }

  /** Repeats a command until it has the expected answer. */
  public void awaitAnswer(String command, String expected) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(call(command)).isEqualTo(expected));
  }

  /** Ends the peer's input, and waits until it has shut down in order. */
  public void stop() throws IOException, InterruptedException {
    commands.close();
    assertThat(process.waitFor(ANSWER_SECONDS, TimeUnit.SECONDS)).as("ended").isTrue();
  }

  @Override
  public void close() throws IOException {
    commands.close();
    process.destroyForcibly().onExit().join();
  }
}
