package io.defradb.quickstart.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Identifies an operating system process by PID and start time, so that the quickstart can safely
 * stop servers left over from an earlier run. A PID alone may have been reused.
 */
public record ProcessIdentity(long pid, String startedAt) {

  public static ProcessIdentity of(ProcessHandle handle) {
    return new ProcessIdentity(
        handle.pid(), handle.info().startInstant().map(Instant::toString).orElse(""));
  }

  public String toText() {
    return pid + " " + startedAt + "\n";
  }

  /** Stops processes in {@code folder} that a killed run left behind. */
  public static void stopLeftovers(Path folder) throws InterruptedException {
    if (!Files.isDirectory(folder)) {
      return;
    }
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".pid")).toList()) {
        stop(Files.readString(file).strip().split(" ", 2));
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new QuickstartException(
          "The folder " + folder + " cannot be read: " + e.getMessage(), e);
    }
  }

  private static void stop(String[] parts) throws InterruptedException {
    if (parts.length != 2 || parts[1].isEmpty()) {
      return;
    }
    var identity = new ProcessIdentity(Long.parseLong(parts[0]), parts[1]);
    Optional<ProcessHandle> left =
        ProcessHandle.of(identity.pid).filter(handle -> of(handle).equals(identity));
    if (left.isPresent() && left.get().destroyForcibly()) {
      left.get().onExit().orTimeout(Duration.ofSeconds(10).toSeconds(), TimeUnit.SECONDS).join();
    }
  }
}
