package io.defradb.benchmarks.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A database node that a benchmark runs as a child process, to measure its startup time, CPU time
 * and memory. Its costs are read from {@code /proc}, which requires Linux and a command that
 * replaces itself by the node ({@code exec}).
 */
final class NodeProcess {
  private static final long START_MILLIS_MAX = 60_000;
  private static final long MICROS_PER_TICK = 10_000; // USER_HZ is 100 on Linux

  private final Process process;
  private final Map<Path, Long> workers = new HashMap<>();
  private final int port;
  private final double startMillis;

  private NodeProcess(Process process, int port, double startMillis) {
    this.process = process;
    this.port = port;
    this.startMillis = startMillis;
  }

  /**
   * Starts a node and returns when it has answered a query.
   *
   * @param command see {@link NodeCommand}
   */
  static NodeProcess start(String command, Path rootdir, int port) throws IOException {
    var place = new NodeCommand(command, rootdir, port);
    long begin = System.nanoTime();
    Process process = place.start();
    while (true) {
      try (HttpConnection connection = new HttpConnection(port)) {
        connection.graphql("{ __schema { queryType { name } } }");
        return new NodeProcess(process, port, (System.nanoTime() - begin) / 1e6);
      } catch (IOException notYet) {
        if (!process.isAlive() || System.nanoTime() - begin > START_MILLIS_MAX * 1_000_000) {
          process.destroyForcibly();
          throw new IOException("the node did not start, see " + place.log(), notYet);
        }
        pause(1);
      }
    }
  }

  /** Returns the time from the command to the first response to a query. */
  double startMillis() {
    return startMillis;
  }

  HttpConnection connect() throws IOException {
    return new HttpConnection(port);
  }

  /** Stops the node and returns the time that it took in milliseconds. */
  double stop() throws IOException {
    long begin = System.nanoTime();
    process.destroy();
    try {
      if (!process.waitFor(60, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IOException("the node did not stop");
      }
    } catch (InterruptedException stopped) {
      process.destroyForcibly();
      throw new IOException(stopped);
    }
    return (System.nanoTime() - begin) / 1e6;
  }

  /** Kills the node like a crash; none of its shutdown handlers runs. */
  void kill() throws IOException {
    process.destroyForcibly();
    try {
      process.waitFor();
    } catch (InterruptedException stopped) {
      throw new IOException(stopped);
    }
  }

  /** Sends a signal such as {@code STOP} to the node. */
  void signal(String name) throws IOException {
    Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).start();
    if (kill.onExit().join().exitValue() != 0) {
      throw new IOException("the node did not get the signal " + name);
    }
  }

  boolean isAlive() {
    return process.isAlive();
  }

  long pid() {
    return process.pid();
  }

  /** Returns the CPU time of all threads of the node. */
  long cpuMicros() throws IOException {
    String stat = Files.readString(proc("stat"), StandardCharsets.ISO_8859_1);
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) * MICROS_PER_TICK;
  }

  /** Returns the CPU time of the node without that of Java's compilers, in steps of 10 ms. */
  long workMicros() throws IOException {
    return cpuMicros() - threadMicros(true).values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Returns the exact CPU time of the node without that of Java's compilers. It lacks what a thread
   * has used between the last call and its end, so it suits short intervals.
   */
  long briefWorkMicros() throws IOException {
    workers.putAll(threadMicros(false));
    return workers.values().stream().mapToLong(Long::longValue).sum();
  }

  private Map<Path, Long> threadMicros(boolean ofCompilers) throws IOException {
    Map<Path, Long> micros = new HashMap<>();
    try (Stream<Path> threads = Files.list(proc("task"))) {
      for (Path thread : threads.toList()) {
        try {
          if (Files.readString(thread.resolve("comm")).contains("CompilerThre") == ofCompilers) {
            String nanos = Files.readString(thread.resolve("schedstat")).split(" ", -1)[0];
            micros.put(thread, Long.parseLong(nanos) / 1000);
          }
        } catch (NoSuchFileException ended) {
          // The process's total has its time.
        }
      }
    }
    return micros;
  }

  /** Returns a value of {@code /proc/PID/status} in MB (2^20 bytes): VmRSS, VmHWM or RssAnon. */
  double statusMegabytes(String name) throws IOException {
    for (String line : Files.readAllLines(proc("status"))) {
      if (line.startsWith(name + ":")) {
        return Long.parseLong(line.replaceAll("\\D", "")) / 1024.0;
      }
    }
    throw new IOException("no " + name);
  }

  private Path proc(String file) {
    return Path.of("/proc", Long.toString(process.pid()), file);
  }

  static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(stopped);
    }
  }
}
