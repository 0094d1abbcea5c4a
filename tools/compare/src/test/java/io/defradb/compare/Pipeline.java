package io.defradb.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.client.DefraClient;
import io.defradb.junit.NodeExtension;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/** A real source task and a real table, between which a test moves, changes or drops records. */
final class Pipeline implements AutoCloseable {
  static final ObjectMapper JSON = new ObjectMapper();
  static final String USER = "type User { name: String age: Int }";
  private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("compare.seconds", 60));

  final DefraClient node;
  final TestCopy copy;
  final TestSource source;
  final Path signals;

  /** The records that the source has sent since the last {@link #take}, and the table has got. */
  final List<SourceRecord> delivered = new ArrayList<>();

  private final String sourceFile;

  /** The exit code and the output of the command. */
  record Outcome(int exitCode, String text) {
    JsonNode table() throws IOException {
      return JSON.readTree(text).path("tables").path(0);
    }

    /** Returns the counts of each table that are not zero, such as {@code 2 equal, 1 stale}. */
    String counts() throws IOException {
      List<String> tables = new ArrayList<>();
      for (JsonNode table : JSON.readTree(text).path("tables")) {
        List<String> counts = new ArrayList<>();
        for (var count : table.path("counts").properties()) {
          if (count.getValue().asLong() > 0) {
            counts.add(count.getValue() + " " + count.getKey());
          }
        }
        tables.add(String.join(", ", counts));
      }
      return String.join("; ", tables);
    }

    List<String> samples() throws IOException {
      List<String> samples = new ArrayList<>();
      for (JsonNode sample : table().path("samples")) {
        samples.add(sample.path("state").asText() + " " + sample.path("docID").asText());
      }
      return samples;
    }

    Outcome expect(int expectedCode, String expectedCounts) throws IOException {
      assertThat(counts()).as(text).isEqualTo(expectedCounts);
      assertThat(exitCode).as(text).isEqualTo(expectedCode);
      return this;
    }
  }

  /** Starts the source. {@code settings} are further keys and values of its configuration. */
  Pipeline(NodeExtension hub, TestCopy.Kind kind, Path folder, String... settings)
      throws IOException {
    node = hub.client();
    signals = folder.resolve("signals.txt");
    Map<String, String> config = new HashMap<>();
    config.put("defradb.url", hub.url().toString());
    config.put("topic.prefix", "test");
    config.put("collection.include.list", "User");
    config.put("poll.interval.ms", "10");
    config.put("signal.enabled.channels", "file");
    config.put("signal.file", signals.toString());
    config.put("signal.poll.interval.ms", "10");
    for (int i = 0; i < settings.length; i += 2) {
      config.put(settings[i], settings[i + 1]);
    }
    sourceFile = save(folder.resolve("source.json"), config);
    copy = TestCopy.open(kind, folder);
    source = new TestSource(config);
  }

  static String save(Path file, Map<String, String> config) throws IOException {
    Files.writeString(file, JSON.writeValueAsString(Map.of("name", "test", "config", config)));
    return file.toString();
  }

  static String create(DefraClient node, String name) throws InterruptedException {
    return mutate(node, "create_User(input: {name: \"" + name + "\", age: 1})");
  }

  static void setAge(DefraClient node, String docId, int age) throws InterruptedException {
    mutate(node, "update_User(docID: \"" + docId + "\", input: {age: " + age + "})");
  }

  static void replicate(NodeExtension from, NodeExtension to) throws InterruptedException {
    from.client().setReplicator(to.peerAddress(), List.of("User"), Map.of());
  }

  /** Waits until a node has exactly the users with these ages. */
  static void awaitAges(DefraClient node, String... ages) {
    until(() ->
        node.graphql("{ User(order: {age: ASC}) { age } }", Map.of())
            .findValuesAsText("age")
            .equals(List.of(ages)));
  }

  static String mutate(DefraClient node, String mutation) throws InterruptedException {
    return node.graphql("mutation { " + mutation + " { _docID } }", Map.of())
        .findPath("_docID")
        .asText();
  }

  /** Waits for a number of events, and returns them with their tombstones. */
  List<SourceRecord> take(int events) {
    delivered.clear();
    List<SourceRecord> records = new ArrayList<>();
    until(() -> {
      records.addAll(source.poll());
      return records.stream().filter(record -> record.value() != null).count() >= events;
    });
    return records;
  }

  /** Waits for a number of events, and commits them. */
  void deliver(int events) throws Exception {
    copy.write(take(events));
  }

  static Predicate<SourceRecord> of(String docId) {
    return record -> ((Struct) record.key()).getString("docID").equals(docId);
  }

  /** Returns a part of the first event of a document, which a test may change. */
  static Struct part(List<SourceRecord> records, String docId, String name) {
    return ((Struct) records.stream().filter(of(docId)).findFirst().orElseThrow().value())
        .getStruct(name);
  }

  /** Turns the event of a document into that of a document which the node has never had. */
  static void rename(List<SourceRecord> records, String docId, String otherDocId) {
    part(records, docId, "source").put("docID", otherDocId);
  }

  List<String> arguments(String... more) {
    List<String> arguments = new ArrayList<>(List.of("--source", sourceFile));
    arguments.addAll(copy.arguments());
    arguments.addAll(List.of(more));
    return arguments;
  }

  static Outcome run(List<String> arguments) {
    var out = new StringWriter();
    int exitCode = CompareCommand.execute(new PrintWriter(out), arguments.toArray(String[]::new));
    return new Outcome(exitCode, out.toString());
  }

  /** Compares without waiting for the table. */
  Outcome compare() {
    return run(arguments("--json", "--wait", "0"));
  }

  CompletableFuture<Outcome> start(String... more) {
    List<String> arguments = arguments(more);
    arguments.add("--json");
    return CompletableFuture.supplyAsync(() -> run(arguments), task -> new Thread(task).start());
  }

  /** Delivers all records until a command has ended. */
  <T> T deliverUntil(CompletableFuture<T> command) {
    until(() -> {
      List<SourceRecord> records = source.poll();
      if (!records.isEmpty()) {
        delivered.addAll(records);
        copy.write(records);
      }
      return command.isDone();
    });
    return command.join();
  }

  Outcome repair(String... more) {
    List<String> arguments = new ArrayList<>(List.of("--repair", "--wait", "0"));
    arguments.addAll(List.of(more));
    return deliverUntil(start(arguments.toArray(String[]::new)));
  }

  /** Runs a repair that must request nothing. The source is not polled meanwhile. */
  Outcome repairUnanswered(String... more) {
    List<String> arguments = arguments("--json", "--repair", "--wait", "0");
    arguments.addAll(List.of(more));
    Outcome outcome = run(arguments);
    assertThat(signals).doesNotExist();
    return outcome;
  }

  static void until(Callable<Boolean> condition) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .atMost(PATIENCE)
        .until(condition);
  }

  @Override
  public void close() {
    source.close();
    copy.close();
  }
}
