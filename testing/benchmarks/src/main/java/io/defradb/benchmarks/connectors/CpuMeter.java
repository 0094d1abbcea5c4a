package io.defradb.benchmarks.connectors;

import io.defradb.quickstart.server.ManagedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures the CPU time that each server process of the Kafka connector benchmark, and the
 * benchmark itself, has used since the meter was created.
 */
final class CpuMeter {
  private final Map<String, ManagedProcess> servers;
  private final Map<String, Duration> before;

  CpuMeter(Map<String, ManagedProcess> servers) {
    this.servers = servers;
    this.before = now();
  }

  /** Returns the CPU time per unit of work in microseconds, by process. */
  Map<String, Double> microsFor(long units) {
    Map<String, Double> micros = new LinkedHashMap<>();
    now()
        .forEach((name, total) ->
            micros.put(
                name,
                total.minus(before.getOrDefault(name, Duration.ZERO)).toNanos() / 1e3 / units));
    return micros;
  }

  /** Formats the values of the processes and their sum. */
  static String text(Map<String, Double> micros) {
    List<String> parts = new ArrayList<>();
    double total = 0;
    for (Map.Entry<String, Double> part : micros.entrySet()) {
      parts.add(String.format(Locale.ROOT, "%s %.0f", part.getKey(), part.getValue()));
      total += part.getValue();
    }
    return String.format(
        Locale.ROOT, "%s, total %.0f us per record", String.join(", ", parts), total);
  }

  private Map<String, Duration> now() {
    Map<String, Duration> now = new LinkedHashMap<>();
    servers.forEach((name, server) -> now.put(name, server.cpuTime()));
    now.put("driver", ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO));
    return now;
  }
}
