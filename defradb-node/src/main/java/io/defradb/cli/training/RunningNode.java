package io.defradb.cli.training;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node started as a child process for the training run that records the AOT caches. It has a
 * folder of its own and listens on free local ports.
 */
final class RunningNode implements AutoCloseable {
  private static final Pattern ADDRESS =
      Pattern.compile("Providing GraphQL endpoint at (http://\\S+)/api/v0/graphql");
  private static final long START_SECONDS_MAX = 120;

  /** The JVM writes its recorded classes and profiles before it exits, which can take minutes. */
  private static final long STOP_SECONDS_MAX = 600;

  private final Process process;
  private final URI url;

  private RunningNode(Process process, URI url) {
    this.process = process;
    this.url = url;
  }

  /**
   * Starts a node and returns when it serves requests.
   *
   * @param command the package's program
   * @param work folder for the node's files and log, also the current directory of the process
   * @param javaOptions options of the JVM, separated by blanks
   */
  static RunningNode start(Path command, Path work, String javaOptions)
      throws IOException, InterruptedException {
    Path log = work.resolve("node.log");
    Process process =
        process(
            command,
            work,
            log,
            javaOptions,
            List.of(
                "start",
                "--rootdir",
                "node",
                "--url",
                "127.0.0.1:0",
                "--p2paddr",
                "/ip4/127.0.0.1/tcp/0"));
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS_MAX);
    while (process.isAlive() && System.nanoTime() < end) {
      Matcher line = ADDRESS.matcher(Files.readString(log));
      if (line.find()) {
        return new RunningNode(process, URI.create(line.group(1)));
      }
      process.waitFor(100, TimeUnit.MILLISECONDS);
    }
    process.destroyForcibly();
    throw new IOException("the node did not start: " + Files.readString(log));
  }

  /** Runs a command of the package that must succeed, and returns its standard output. */
  static String run(Path command, Path work, String javaOptions, List<String> arguments)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile(work, "command", ".txt");
    Process process = process(command, work, output, javaOptions, arguments);
    if (!process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS) || process.exitValue() != 0) {
      process.destroyForcibly();
      throw new IOException("failed: " + arguments + ": " + Files.readString(output));
    }
    return Files.readString(output);
  }

  private static Process process(
      Path command, Path work, Path output, String javaOptions, List<String> arguments)
      throws IOException {
    var words = new ArrayList<>(List.of(command.toString()));
    words.addAll(arguments);
    var builder =
        new ProcessBuilder(words)
            .directory(work.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    var environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("DEFRA"));
    environment.put("HOME", work.toString());
    environment.put("DEFRA_KEYRING_SECRET", "training");
    environment.put("DEFRADB_JAVA_OPTS", javaOptions);
    Process process = builder.start();
    process.getOutputStream().close();
    // An interrupted training leaves no processes behind.
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    return process;
  }

  URI url() {
    return url;
  }

  /** Stops the node and waits until its JVM has written everything. */
  @Override
  public void close() throws IOException {
    process.destroy();
    try {
      if (!process.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
        throw new IOException("the node does not stop");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      process.destroyForcibly();
    }
  }
}
