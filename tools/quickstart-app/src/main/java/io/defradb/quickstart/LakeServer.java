package io.defradb.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.quickstart.server.JavaLauncher;
import io.defradb.quickstart.server.ManagedProcess;
import io.defradb.quickstart.server.QuickstartException;
import io.defradb.quickstart.server.ServerSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs the Parquet data lake example as child processes of the quickstart: one long-running writer,
 * and a short process for each SQL query.
 */
public final class LakeServer implements AutoCloseable {
  private static final Duration START_WAIT = Duration.ofSeconds(30);
  private static final Duration WAIT = Duration.ofSeconds(120);

  private final ServerSettings settings;
  private final ManagedProcess writer;
  private final ObjectMapper json = new ObjectMapper();

  public LakeServer(ServerSettings settings) {
    this.settings = settings;
    this.writer =
        new ManagedProcess(
            "lake",
            settings.folder(),
            command(
                "write",
                "--brokers",
                settings.kafkaAddress(),
                "--dir",
                folder().toString(),
                "--seconds",
                "1"),
            Map.of());
  }

  public Path folder() {
    return settings.folder().resolve("lake");
  }

  public void start() throws InterruptedException {
    writer.start(START_WAIT, writer::isAlive);
  }

  /** Kills the writer like a crash. After a restart it resumes after its last complete file. */
  void kill() throws InterruptedException {
    writer.kill();
  }

  public void requireAlive() {
    if (!writer.isAlive()) {
      throw new QuickstartException("The lake's writer has ended: see " + writer.log());
    }
  }

  /** Waits for a condition while the writer runs, and prints how long that took. */
  void await(Terminal terminal, String what, ManagedProcess.Readiness isTrue)
      throws InterruptedException {
    long began = System.nanoTime();
    while (!isTrue.check()) {
      requireAlive();
      if (System.nanoTime() - began > WAIT.toNanos()) {
        throw new QuickstartException("Not true after " + WAIT.toSeconds() + " s: " + what);
      }
      Thread.sleep(250);
    }
    terminal.line("  %-39s after %.1f s", what, (System.nanoTime() - began) / 1e9);
  }

  /** Returns the airports by DocID, as the lake's SQL returns them. */
  Map<String, Map<String, String>> airports() throws InterruptedException {
    return documents("Airport");
  }

  /** Returns the documents of a collection by DocID. */
  Map<String, Map<String, String>> documents(String collection) throws InterruptedException {
    Map<String, Map<String, String>> rows = new HashMap<>();
    for (String line : query("documents", "--dir", folder().toString(), collection)) {
      try {
        JsonNode row = json.readTree(line);
        rows.put(row.path("_docID").asText(), NodeApi.values(row));
      } catch (IOException e) {
        throw new QuickstartException("The lake's response is not JSON: " + line, e);
      }
    }
    return rows;
  }

  /** Returns the rows of one statement; empty while the lake has no file. */
  public List<String> query(String... arguments) throws InterruptedException {
    try {
      Process process =
          new ProcessBuilder(command(arguments))
              .redirectError(settings.folder().resolve("lake-ask.log").toFile())
              .start();
      List<String> lines = new ArrayList<>(process.inputReader().lines().toList());
      return process.waitFor() == 0 ? lines : List.of();
    } catch (IOException e) {
      throw new QuickstartException("The lake cannot be queried: " + e.getMessage(), e);
    }
  }

  private List<String> command(String... arguments) {
    Path target = settings.home().resolve("streams-examples/lake/target");
    List<String> command =
        JavaLauncher.command("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp");
    command.add(target.resolve("lake-example.jar") + ":" + target.resolve("lib") + "/*");
    command.add("io.defradb.lake.LakeCommand");
    command.addAll(List.of(arguments));
    return command;
  }

  @Override
  public void close() {
    writer.close();
  }
}
