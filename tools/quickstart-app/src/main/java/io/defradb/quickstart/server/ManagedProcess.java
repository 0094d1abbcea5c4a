package io.defradb.quickstart.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Starts, monitors and stops a server (DefraDB node, Kafka broker or Connect worker) as a child
 * process of the quickstart. Its output goes to a log file, and its identity to another file, so
 * that a later run finds the process if this one is killed.
 */
public final class ManagedProcess implements AutoCloseable {
  /** Checks whether a starting server is ready. */
  @FunctionalInterface
  public interface Readiness {
    boolean check() throws InterruptedException;
  }

  private static final Duration STOP_WAIT = Duration.ofSeconds(20);
  private static final Duration POLL = Duration.ofMillis(25);
  private static final int LOG_LINES_SHOWN = 15;

  /**
   * Makes servers ignore Ctrl-C, which a terminal sends to all its processes. This process then
   * stops them in the right order.
   */
  private static final List<String> DEAF_TO_CTRL_C =
      List.of("sh", "-c", "trap '' INT HUP; exec \"$@\"", "sh");

  private final String name;
  private final Path log;
  private final Path identity;
  private final ProcessBuilder builder;
  private @Nullable Process process;

  public ManagedProcess(
      String name, Path folder, List<String> command, Map<String, String> environment) {
    this.name = name;
    this.log = folder.resolve(name + ".log");
    this.identity = folder.resolve(name + ".pid");
    List<String> words = new ArrayList<>(DEAF_TO_CTRL_C);
    words.addAll(command);
    this.builder =
        new ProcessBuilder(words)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(environment);
  }

  public Path log() {
    return log;
  }

  /**
   * Starts the process and waits until {@code isReady}. Throws with the end of its log if it ends
   * or the time is over.
   */
  public void start(Duration wait, Readiness isReady) throws InterruptedException {
    Process started;
    try {
      started = builder.start();
      process = started;
      Files.writeString(identity, ProcessIdentity.of(started.toHandle()).toText());
    } catch (IOException e) {
      throw new QuickstartException("The " + name + " cannot be started: " + e.getMessage(), e);
    }
    long end = System.nanoTime() + wait.toNanos();
    while (!isReady.check()) {
      if (!started.isAlive()) {
        throw new QuickstartException("The " + name + " ended during its start. " + tail());
      }
      if (System.nanoTime() > end) {
        throw new QuickstartException(
            "The " + name + " is not ready after " + wait.toSeconds() + " s. " + tail());
      }
      Thread.sleep(POLL);
    }
  }

  public boolean isAlive() {
    Process running = process;
    return running != null && running.isAlive();
  }

  /** Returns the process ID. Throws {@code IllegalStateException} if it was not started. */
  public long pid() {
    Process running = process;
    if (running == null) {
      throw new IllegalStateException("the " + name + " was not started");
    }
    return running.pid();
  }

  /** Returns the CPU time of all its threads since the start; zero if it is not running. */
  public Duration cpuTime() {
    Process running = process;
    return running == null
        ? Duration.ZERO
        : running.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /** Kills the process like a crash. */
  public void kill() throws InterruptedException {
    Process running = process;
    if (running != null) {
      running.destroyForcibly().waitFor();
      forget();
    }
  }

  /** Requests the process to stop, and kills it if it does not. */
  @Override
  public void close() {
    Process running = process;
    if (running == null) {
      return;
    }
    running.destroy();
    try {
      if (!running.waitFor(STOP_WAIT.toSeconds(), TimeUnit.SECONDS)) {
        running.destroyForcibly().waitFor();
      }
    } catch (InterruptedException e) {
      running.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    forget();
  }

  private void forget() {
    try {
      Files.deleteIfExists(identity);
    } catch (IOException e) {
      throw new QuickstartException("The file " + identity + " cannot be removed", e);
    }
  }

  private String tail() {
    try {
      List<String> lines = Files.readAllLines(log);
      List<String> last = lines.subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size());
      return "Its log, " + log + ", ends with:\n  " + String.join("\n  ", last);
    } catch (IOException e) {
      return "Its log, " + log + ", cannot be read: " + e.getMessage();
    }
  }
}
