package io.defradb.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs installed programs in a folder, with only the given environment, and stops them. */
public final class Programs implements AutoCloseable {
  /** The exit code and the output of a program. */
  public record Result(int code, String out, String err) {
    /** Returns the output of a program that must have succeeded. */
    public String successfulOutput() {
      assertThat(code).as(err).isZero();
      return out.strip();
    }
  }

  private final Path folder;
  private final Map<String, String> environment;
  private final List<Process> started = new ArrayList<>();

  public Programs(Path folder, Map<String, String> environment) throws IOException {
    this.folder = Files.createDirectories(folder);
    this.environment = environment;
  }

  /** Skips the test unless all programs are on the path. */
  public static void assumeInstalled(String... names) {
    String[] path = System.getenv().getOrDefault("PATH", "").split(File.pathSeparator);
    for (String name : names) {
      assumeTrue(
          Stream.of(path).anyMatch(it -> Files.isExecutable(Path.of(it, name))),
          name + " is not installed");
    }
  }

  /** Starts a program whose output goes to the files {@code log.out} and {@code log.err}. */
  public Process start(String log, String input, List<String> command) throws IOException {
    var builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectInput(Files.writeString(folder.resolve(log + ".in"), input).toFile())
            .redirectOutput(folder.resolve(log + ".out").toFile())
            .redirectError(folder.resolve(log + ".err").toFile());
    builder.environment().clear();
    builder.environment().put("HOME", folder.toString());
    builder.environment().putAll(environment);
    Process process = builder.start();
    started.add(process);
    return process;
  }

  /** Runs a program to its end. */
  public Result run(String input, List<String> command) throws IOException, InterruptedException {
    Process process = start("command", input, command);
    assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("%s has ended", command).isTrue();
    return new Result(process.exitValue(), read("command.out"), read("command.err"));
  }

  /** Splits a command line at its spaces. */
  public static List<String> words(String line) {
    return List.of(line.split(" "));
  }

  /** Returns the content of a file in the folder. */
  public String read(String file) throws IOException {
    return Files.readString(folder.resolve(file));
  }

  @Override
  public void close() {
    started.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
