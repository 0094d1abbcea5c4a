package io.defradb.system.bridge;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;

/**
 * Records the state of servers that make no progress, for later analysis: the status of the worker
 * and its consumer group, and the stack traces of all processes. They are written to {@code
 * target/standstill.txt}; the servers' logs are in {@code target/cluster*}.
 */
final class Standstill {
  private static final Path FILE = Path.of("target/standstill.txt");
  private static final long PATIENCE_SECONDS = 20;

  private final StringBuilder text = new StringBuilder();

  private interface Question {
    String sendRequest() throws Exception;
  }

  private Standstill() {}

  /** Writes the file and returns its path. */
  static Path of(TestCluster testCluster) throws Exception {
    var standstill = new Standstill();
    standstill.report(
        "connectors", () -> testCluster.connect.call("GET", "/connectors?expand=status", ""));
    standstill.report("the worker's group", () -> group(testCluster.settings.kafkaAddress()));
    standstill.report("the node's feed", () -> testCluster.node.changesInfo().toString());
    ProcessHandle.current()
        .descendants()
        .filter(process -> process.info().command().orElse("").endsWith("java"))
        .forEach(process ->
            standstill.report(
                process.info().commandLine().orElse("") + " " + process.pid(),
                () -> threads(process.pid())));
    return Files.writeString(FILE, standstill.text).toAbsolutePath();
  }

  private void report(String what, Question question) {
    String answer;
    try {
      answer = question.sendRequest();
    } catch (Exception e) {
      answer = e.toString(); // a component that hangs must not prevent the rest of the report
    }
    text.append("== ").append(what).append('\n').append(answer).append("\n\n");
  }

  private static String group(String brokers) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers))) {
      return admin
          .describeClassicGroups(List.of("defradb-connect"))
          .all()
          .get(PATIENCE_SECONDS, TimeUnit.SECONDS)
          .toString();
    }
  }

  private static String threads(long pid) throws Exception {
    Path jstack = Path.of(System.getProperty("java.home"), "bin", "jstack");
    Process running =
        new ProcessBuilder(
                "timeout", PATIENCE_SECONDS + "s", jstack.toString(), String.valueOf(pid))
            .redirectErrorStream(true)
            .start();
    return new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
