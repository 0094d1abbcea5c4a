package io.defradb.system.simulation;

import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.slf4j.LoggerFactory;

/** A source task for each test, which reads the collection of the test's name. */
abstract class SourceOnNode extends SharedNode {
  static final Duration PATIENCE = Duration.ofSeconds(40);

  SourceMember source;
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.defradb.connect.source");

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  @AfterEach
  void stopSource() {
    source.stop();
  }

  /** Adds the type with some documents, and waits until a new source has sent them. */
  void publish(String fields, String more, int... numbers) {
    addSchema("type $T { " + fields + " }");
    Arrays.stream(numbers).forEach(this::create);
    startSource(more);
    turnUntil(() -> copy().column("n").size() == numbers.length);
  }

  void startSource(String more) {
    source =
        new SourceMember(
            settings(
                "name=$T;topic.prefix=$T;collection.include.list=$T;poll.interval.ms=5;"
                    + "defradb.request.timeout.ms=1000;retriable.restart.connector.wait.ms=100"
                    + (more.isEmpty() ? "" : ";" + more)),
            new Random(1),
            0);
  }

  void create(int n) {
    request("mutation { create_$T(input: {n: " + n + "}) { n } }");
  }

  /** Erases a document, and returns the path of the order. */
  String erase(int n) {
    String docId =
        request("{ $T(filter: {n: {_eq: " + n + "}}) { _docID } }")
            .replaceAll(".*(bae-[-\\w]+).*", "$1");
    String order = "{\"collection\": \"%s\", \"docIDs\": [\"%s\"]}".formatted(name, docId);
    return "/erasure/orders/" + call("POST", "/erasure/orders", order).path("order").asText();
  }

  long erasures() {
    return source.committed().stream()
        .filter(record -> record.headers().lastWithName("defradb.erased") != null)
        .count();
  }

  String activeVersion() {
    return node.sendRequest(client -> client.collection(name)).at("/schema/VersionID").asText();
  }

  JsonNode state() {
    return call("GET", "/changes/info?connector=" + name + "&collections=" + name, "")
        .path("collections")
        .path(name);
  }

  void awaitPublication() {
    turnUntil(() -> !state().path("publications").isEmpty());
  }

  static JsonNode call(String method, String path, String body) {
    return node.sendRequest(client ->
        client.call(method, path, body.isEmpty() ? null : body.getBytes(StandardCharsets.UTF_8)));
  }

  TopicCopy copy() {
    return new TopicCopy(source.committed());
  }

  void awaitColumn(String field, String... values) {
    turnUntil(() -> copy().column(field).equals(List.of(values)));
  }

  void awaitWarning(String phrase) {
    turnUntil(() -> hasWarned(phrase));
  }

  boolean hasWarned(String phrase) {
    synchronized (log) { // the appender's lock
      return log.list.stream()
          .anyMatch(it -> it.getLevel().equals(Level.WARN) && it.getMessage().contains(phrase));
    }
  }

  void turnUntil(Callable<Boolean> isDone) {
    await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(20))
        .until(() -> {
          source.turn();
          return isDone.call();
        });
  }
}
