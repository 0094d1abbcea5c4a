package io.defradb.node.query;

import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class SlowQueriesTest {
  private final Logger log = (Logger) LoggerFactory.getLogger("io.defradb.http");
  private final Level level = log.getLevel();
  private final ListAppender<ILoggingEvent> events = new ListAppender<>();

  @TempDir Path root;
  private DefraNode node;

  private void start(Duration slowQuery) throws Exception {
    NodeConfig usual = TestNodes.inMemory(root);
    NodeConfig.Api api = usual.api();
    node =
        DefraNode.start(
            new NodeConfig(
                root,
                new NodeConfig.Api(
                    api.host(),
                    0,
                    List.of(),
                    null,
                    false,
                    List.of(),
                    api.queryTimeout(),
                    null,
                    List.of(),
                    api.logins(),
                    null,
                    slowQuery),
                usual.store(),
                usual.keys(),
                usual.net(),
                usual.acp(),
                0,
                true,
                null));
    events.start();
    log.addAppender(events);
    log.setLevel(Level.INFO);
    send("POST", "/schema", "type T { s: String @index(unique: true) n: Int j: JSON }");
  }

  @AfterEach
  void stop() {
    log.detachAppender(events);
    log.setLevel(level);
    node.close();
  }

  @Test
  void givenSlowRequests_thenEachIsLoggedAndCountedOnceWithoutItsValues() throws Exception {
    start(Duration.ofNanos(1));
    String create = "mutation { create_T(input: {s: `secret`, j: {secret: secret}}) { n } }";

    graphql(create);
    graphql(create);
    graphql(
        "query Find($v: Int = 4711) { all: T(filter: {_or: [{s: {_in: [`secret`]}}, {n: {_gt: $v}}],"
            + " j: {field: secret, a: {_eq: {secret: true}}}}, order: {n: DESC}, limit: 4711)"
            + " { ...F } } fragment F on T { s } # secret");
    send("DELETE", "/collections/T", "{'filter': {'s': {'_eq': 'secret'}}}");

    String route = " Route=\"POST /api/v0/graphql\" Query=";
    assertThat(lines())
        .containsExactly(
            "Completed=true" + route + "\"mutation { create_T(input: ?) { n } }\"",
            "Completed=false" + route + "\"mutation { create_T(input: ?) { n } }\"",
            "Completed=true"
                + route
                + "\"query Find { all: T(filter: {_or: [{s: {_in: ?}}, {n: {_gt: ?}}], j: {field: ?,"
                + " a: {_eq: ?}}}, order: {n: DESC}, limit: ?) { ...F } } fragment F { s }\" MissingIndex=T(n)",
            "Completed=true Route=\"DELETE /api/v0/collections/T\"");
    assertThat(metrics()).contains("\ndefradb_queries_slow_total 4");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 600})
  void givenNoThresholdOrAHighOne_thenNothingIsLogged(long seconds) throws Exception {
    start(Duration.ofSeconds(seconds));

    graphql("{ T { n } }");

    assertThat(lines()).isEmpty();
    assertThat(metrics()).contains("\ndefradb_queries_slow_total 0");
  }

  /** Returns the lines about slow queries, from the field after their time. */
  private List<String> lines() {
    synchronized (events) {
      return events.list.stream()
          .map(ILoggingEvent::getFormattedMessage)
          .filter(line -> line.startsWith("Slow query"))
          .map(line -> line.replaceFirst("Slow query Millis=\\d+ ", ""))
          .toList();
    }
  }

  private String metrics() throws Exception {
    return sendRequest(node, "GET", "/metrics", "").body();
  }

  private void graphql(String request) throws Exception {
    send("POST", "/graphql", "{'query': '" + request.replace("`", "\\'") + "'}");
  }

  private void send(String method, String path, String body) throws Exception {
    sendRequest(node, method, "/api/v0" + path, body.replace('\'', '"'));
  }
}
