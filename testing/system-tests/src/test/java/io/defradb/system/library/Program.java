package io.defradb.system.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.testing.JavaCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** A process of a test, whose output is collected in a file. */
final class Program implements AutoCloseable {
  static final String QUICK_START = "-XX:TieredStopAtLevel=1";
  private static final int MINUTES_MAX = 15;

  private final Path output;
  private final Process process;

  Program(Path directory, List<String> command) throws IOException {
    output = Files.createTempFile(directory, "output", ".txt");
    var builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().merge("MAVEN_OPTS", " " + QUICK_START, String::concat);
    process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  static Program java(Path directory, String... arguments) throws IOException {
    List<String> command = JavaCommand.of(QUICK_START);
    command.addAll(List.of(arguments));
    return new Program(directory, command);
  }

  /** Ends the input, waits for the expected exit code, and returns the output. */
  String awaitExit(int code) throws IOException, InterruptedException {
    try (this) {
      process.getOutputStream().close();
      assertThat(process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)).as("%s", output()).isTrue();
      assertThat(process.exitValue()).as("%s", output()).isEqualTo(code);
      return output();
    }
  }

  /** Sends a line, and returns the rest of the next line of output that has the prefix. */
  String request(String line, String prefix) throws IOException {
    int start = output().length();
    process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
    var response = Pattern.compile("(?m)^" + Pattern.quote(prefix) + "(.*)\n").matcher("");
    await()
        .atMost(2, TimeUnit.MINUTES)
        .until(() -> !process.isAlive() || response.reset(output()).find(start));
    assertThat(process.isAlive()).as("%s: %s", line, output()).isTrue();
    return response.group(1);
  }

  String output() throws IOException {
    return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
  }

  /** Kills the process, as {@code kill -9} does. */
  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
