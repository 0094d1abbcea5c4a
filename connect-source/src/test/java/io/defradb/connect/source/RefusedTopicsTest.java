package io.defradb.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.topic.CollectionTopicNamingStrategy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceConnectorContext;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Topics with names that Kafka rejects are detected before a record is sent to them. */
class RefusedTopicsTest {
  private static final String LONG = "p".repeat(245);

  /** Gives the collection A an invalid name, and C none. */
  public static final class OwnStrategy extends CollectionTopicNamingStrategy {
    @Override
    public String dataChangeTopic(String collection) {
      if (collection.equals("C")) {
        throw new IllegalStateException("no tenant for C");
      }
      return collection.equals("A") ? "p/A" : super.dataChangeTopic(collection);
    }
  }

  private static final class Context implements SourceConnectorContext {
    @Override
    public void requestTaskReconfiguration() {}

    @Override
    public void raiseError(Exception e) {
      throw new AssertionError(e);
    }

    @Override
    public OffsetStorageReader offsetStorageReader() {
      throw new UnsupportedOperationException();
    }

    @Override
    public PluginMetrics pluginMetrics() {
      throw new UnsupportedOperationException();
    }
  }

  private FakeNode node;

  @BeforeEach
  void start() throws IOException {
    node = new FakeNode();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void givenTopicsOfTheSourceItself_whenValidated_thenTheSettingOfEachIsAtFault() {
    Map<String, String> settings = new HashMap<>();
    settings.put("topic.prefix", LONG);
    settings.put("include.conflicts", "true");
    settings.put("provide.transaction.metadata", "true");
    settings.put("heartbeat.interval.ms", "1000");
    settings.put("signal.enabled.channels", "kafka");
    settings.put("signal.kafka.bootstrap.servers", "127.0.0.1:1");
    settings.put("notification.enabled.channels", "sink");
    settings.put("notification.sink.topic.name", "my notes");
    Map<String, String> faults = faults(settings);
    assertThat(faults)
        .containsOnlyKeys(
            "topic.conflict",
            "topic.transaction",
            "topic.heartbeat.prefix",
            "signal.kafka.topic",
            "notification.sink.topic.name");
    assertThat(faults.get("topic.conflict")).contains("has 254 characters");
    assertThat(faults.get("notification.sink.topic.name")).contains("U+0020");
    assertThat(faults(Map.of("topic.prefix", LONG))).as("none is used").isEmpty();
    assertThat(faults(Map.of("topic.prefix", "..", "include.schema.changes", "true")))
        .containsOnlyKeys("topic.prefix");
  }

  @Test
  void givenAPrefixThatLeavesNoRoom_whenValidated_thenItIsAtFault() {
    assertThat(faults(Map.of("topic.prefix", "p".repeat(248)))).containsOnlyKeys("topic.prefix");
    assertThat(faults(Map.of("topic.prefix", "p".repeat(247)))).isEmpty();
  }

  @Test
  void givenNamedCollections_whenValidated_thenThoseWithoutATopicAreNamed() {
    Map<String, String> tooLong =
        Map.of("topic.prefix", LONG, "collection.include.list", "Abc,Abcd,Abcde");
    assertThat(faults(tooLong)).containsOnlyKeys("collection.include.list");
    assertThat(faults(tooLong).get("collection.include.list"))
        .contains("Abcd,", "has 250 characters", "Abcde,", "has 251 characters")
        .doesNotContain("Abc,");
    Map<String, String> own =
        Map.of(
            "topic.prefix", "p",
            "collection.include.list", "A,B,C",
            "topic.naming.strategy", OwnStrategy.class.getName());
    assertThat(faults(own).get("collection.include.list"))
        .contains("U+002F (SOLIDUS)", "no tenant for C");
  }

  @Test
  void givenAReplacementThatKafkaRefuses_whenValidated_thenItIsAtFault() {
    Map<String, String> settings =
        Map.of(
            "topic.prefix", "p",
            "topic.naming.strategy", "io.defradb.connect.source.topic.RegexTopicNamingStrategy",
            "topic.regex", "p\\.(.*)",
            "topic.replacement", "all of $1");
    assertThat(faults(settings)).containsOnlyKeys("topic.replacement");
  }

  @Test
  void givenACollectionWithoutATopic_whenOthersAreStreamed_thenTheyContinue() {
    node.on("collections", FakeNode::sendDescription);
    node.on(
        "changes",
        call ->
            FakeNode.send(
                call, 200, "{\"feedId\":\"f\",\"results\":[],\"lastSeq\":10,\"newestSeq\":10}"));
    Map<String, String> settings =
        Map.of(
            "topic.naming.strategy", OwnStrategy.class.getName(),
            "collection.include.list", "A,B,C",
            "snapshot.mode", "no_data",
            "heartbeat.interval.ms", "1");
    DefraSourceTask task = node.started(settings, Map.of());
    try {
      List<SourceRecord> records = new ArrayList<>();
      while (records.size() < 3) {
        List<SourceRecord> polled = task.poll();
        records.addAll(polled == null ? List.of() : polled);
      }
      assertThat(records)
          .extracting(SourceRecord::sourcePartition)
          .containsOnly(new SourcePartition("p", "B", 0, 1).toPartition());
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    } finally {
      task.stop();
    }
  }

  /** The collection appears on a node whose connector reads all collections. */
  @Test
  void givenALaterCollectionWithoutATopic_whenTasksAreMade_thenTheyReadTheOthers() {
    List<String> present = new ArrayList<>(List.of("A"));
    node.on("collections", call -> FakeNode.send(call, 200, collections(present)));
    var connector = new DefraSourceConnector();
    connector.initialize(new Context());
    connector.start(Map.of("name", "s", "topic.prefix", "p", "defradb.url", node.url()));
    try {
      assertThat(chosen(connector)).isEqualTo("A");
      present.add("L".repeat(300));
      present.add("Z");
      assertThat(chosen(connector)).isEqualTo("A,Z");
    } finally {
      connector.stop();
    }
  }

  /** An empty list of tasks would end the former tasks, whose metrics show the outage. */
  @Test
  void givenANodeThatIsDownAtTheStart_whenTasksAreMade_thenConnectMustAskAgain() {
    var connector = new DefraSourceConnector();
    connector.initialize(new Context());
    connector.start(Map.of("name", "s", "topic.prefix", "p", "defradb.url", "http://127.0.0.1:1"));
    try {
      assertThatThrownBy(() -> connector.taskConfigs(1)).isInstanceOf(RetriableException.class);
    } finally {
      connector.stop();
    }
  }

  private static String chosen(DefraSourceConnector connector) {
    return connector.taskConfigs(1).get(0).get(SourceSettings.CHOSEN);
  }

  private static String collections(List<String> names) {
    return names.stream()
        .map(name -> "{\"schema\":{\"Name\":\"" + name + "\"}}")
        .collect(Collectors.joining(",", "[", "]"));
  }

  /** Returns the errors, except that there is no node. */
  private static Map<String, String> faults(Map<String, String> settings) {
    Map<String, String> given = new HashMap<>(settings);
    given.put("name", "s");
    given.put("defradb.url", "http://127.0.0.1:1");
    Stream<ConfigValue> values = new DefraSourceConnector().validate(given).configValues().stream();
    return values
        .filter(value -> !value.errorMessages().isEmpty() && !value.name().equals("defradb.url"))
        .collect(Collectors.toMap(ConfigValue::name, value -> value.errorMessages().toString()));
  }
}
