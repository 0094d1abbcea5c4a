package io.defradb.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.debezium.transforms.ByLogicalTableRouter;
import io.debezium.transforms.ExtractChangedRecordState;
import io.debezium.transforms.ExtractNewRecordState;
import io.debezium.transforms.TimezoneConverter;
import io.debezium.transforms.outbox.EventRouter;
import io.debezium.transforms.partitions.PartitionRouting;
import io.debezium.transforms.tracing.ActivateTracingSpan;
import io.defradb.connect.source.transform.ExtractNewDocumentState;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.ValueToKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs Debezium's transforms, which are often used between a change topic and a sink. */
class DebeziumTransformTest {
  @TempDir Path folder;

  @Test
  void givenCreatesUpdatesAndDeletes_whenExtracted_thenRowsAndTombstonesAreLeft() throws Exception {
    try (var topic = new ChangeTopic(folder);
        var transform = new ExtractNewRecordState<SinkRecord>()) {
      transform.configure(Map.of());
      topic.mutate("create_User(input: {name: \"Bob\", age: 31}) { _docID }");
      topic.mutate("update_User(filter: {name: {_eq: \"Bob\"}}, input: {age: 32}) { _docID }");
      topic.mutate("delete_User(filter: {name: {_eq: \"Bob\"}}) { _docID }");
      List<SinkRecord> rows =
          topic.take(4).stream().map(transform::apply).filter(row -> row != null).toList();
      assertThat(((Struct) rows.get(0).value()).getInt64("age")).isEqualTo(31);
      assertThat(((Struct) rows.get(1).value()).getInt64("age")).isEqualTo(32);
      assertThat(rows.subList(2, rows.size()))
          .isNotEmpty()
          .allMatch(row -> row.value() == null && row.key() != null);
    }
  }

  @Test
  void givenRewrittenDeletes_whenExtracted_thenTheRowBeforeIsMarkedAndMetadataIsThere()
      throws Exception {
    try (var topic = new ChangeTopic(folder);
        var transform = new ExtractNewRecordState<SinkRecord>()) {
      transform.configure(
          Map.of(
              "delete.tombstone.handling.mode", "rewrite",
              "add.fields", "op,source.docID,source.cid,source.seq,source.ts_ms"));
      topic.mutate("create_User(input: {name: \"Eve\", age: 7}) { _docID }");
      SinkRecord created = transform.apply(topic.take(1).get(0));
      Struct row = (Struct) created.value();
      assertThat(row.getString("__op")).isIn("c", "r");
      assertThat(row.getString("__source_docID"))
          .isEqualTo(((Struct) created.key()).getString("docID"));
      assertThat(row.getString("__source_cid")).startsWith("bafy");
      assertThat(row.getString("__deleted")).isEqualTo("false");
      topic.mutate("delete_User(filter: {name: {_eq: \"Eve\"}}) { _docID }");
      Struct deleted = (Struct) transform.apply(topic.take(2).get(0)).value();
      assertThat(deleted.getString("__deleted")).isEqualTo("true");
      assertThat(deleted.getString("name")).isEqualTo("Eve");
      assertThat(deleted.getInt64("age")).isEqualTo(7);
    }
  }

  /** The manual recommends this chain for a key that is a field. */
  @Test
  void givenRewrittenDeletes_whenValueToKeyFollows_thenEveryRecordHasTheFieldAsKey()
      throws Exception {
    try (var topic = new ChangeTopic(folder);
        var document = new ExtractNewDocumentState<SinkRecord>();
        var key = new ValueToKey<SinkRecord>()) {
      document.configure(Map.of("delete.tombstone.handling.mode", "rewrite"));
      key.configure(Map.of("fields", "name"));
      topic.mutate("create_User(input: {name: \"Eve\"}) { _docID }");
      topic.mutate("delete_User(filter: {name: {_eq: \"Eve\"}}) { _docID }");
      assertThat(
              topic.take(3).stream().map(document::apply).filter(Objects::nonNull).map(key::apply))
          .extracting(row -> row.key() + " " + ((Struct) row.value()).get("__deleted"))
          .containsExactly("Struct{name=Eve} false", "Struct{name=Eve} true");
    }
  }

  @Test
  void givenAnUpdate_whenDebeziumsOtherTransformsSeeIt_thenEachDoesItsWork() throws Exception {
    try (var topic = new ChangeTopic(folder)) {
      topic.mutate(
          "create_User(input: {name: \"Bob\", age: 31, born: \"1990-01-02T03:04:05.123Z\"}) {"
              + " _docID }");
      topic.mutate("update_User(filter: {name: {_eq: \"Bob\"}}, input: {age: 32}) { _docID }");
      SinkRecord update = topic.take(2).get(1);

      SinkRecord sinkRecord =
          through(
              new ExtractChangedRecordState<>(),
              Map.of("header.changed.name", "changed", "header.unchanged.name", "unchanged"),
              update);
      assertThat(sinkRecord.headers().lastWithName("changed").value()).isEqualTo(List.of("age"));
      assertThat((List<?>) sinkRecord.headers().lastWithName("unchanged").value()).hasSize(4);

      SinkRecord converted =
          through(new TimezoneConverter<>(), Map.of("converted.timezone", "Asia/Tokyo"), update);
      assertThat(((Struct) converted.value()).getStruct("after").getString("born"))
          .isEqualTo("1990-01-02T12:04:05.123+09:00");

      SinkRecord routed =
          through(
              new ByLogicalTableRouter<>(),
              Map.of("topic.regex", "defra\\.(.*)", "topic.replacement", "all.$1"),
              update);
      assertThat(routed.topic()).isEqualTo("all.User");
      assertThat(((Struct) routed.key()).getString("docID"))
          .isEqualTo(((Struct) update.key()).getString("docID"));

      SourceRecord parted =
          through(
              new PartitionRouting<>(),
              Map.of("partition.payload.fields", "change.name", "partition.topic.num", "100"),
              beforeKafka(update));
      assertThat(parted.kafkaPartition()).isBetween(0, 99);
    }
  }

  @Test
  void givenAnOutbox_whenRouted_thenItsDocumentsAreMessagesAndItsCleanUpIsNone() throws Exception {
    try (var topic = new ChangeTopic(folder, Map.of("collection.include.list", "Outbox"));
        var router = new EventRouter<SourceRecord>()) {
      String outbox =
          "type Outbox { id: String aggregatetype: String aggregateid: String payload: JSON }";
      topic.client().addSchema(outbox);
      router.configure(Map.of());
      topic.mutate(
          "create_Outbox(input: {id: \"e1\", aggregatetype: \"order\", aggregateid: \"17\","
              + " payload: {item: \"tea\"}}) { _docID }");
      SourceRecord message = router.apply(beforeKafka(topic.take(1).get(0)));
      assertThat(message.topic()).isEqualTo("outbox.event.order");
      assertThat(message.key()).isEqualTo("17");
      assertThat(message.value()).isEqualTo("{\"item\":\"tea\"}");
      assertThat(message.headers().lastWithName("id").value()).isEqualTo("e1");
      topic.mutate("delete_Outbox(filter: {id: {_eq: \"e1\"}}) { _docID }");
      assertThat(topic.take(2)).allMatch(record -> router.apply(beforeKafka(record)) == null);
    }
  }

  @Test
  void givenADocumentThatNamesItsTrace_whenTraced_thenTheRecordCarriesItOn() throws Exception {
    String trace = "00-0af7651916cd43dd8448eb211c80319c-";
    String parent = trace + "b7ad6b7169203331-01";
    GlobalOpenTelemetry
        .resetForTest(); // the transform that returned it before has already acknowledged it
    GlobalOpenTelemetry.set(
        OpenTelemetrySdk.builder()
            .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
            .build());
    try (var topic = new ChangeTopic(folder)) {
      topic.addField("tracingspancontext", "String");
      topic.mutate(
          "create_User(input: {name: \"Bob\", tracingspancontext: \"traceparent="
              + parent
              + "\"}) { _docID }");
      SinkRecord traced = through(new ActivateTracingSpan<>(), Map.of(), topic.take(1).get(0));
      assertThat((String) traced.headers().lastWithName("traceparent").value()).startsWith(trace);
    }
  }

  @Test
  void givenScripts_whenTheyReadEvents_thenTheseAreFilteredAndRoutedByContent() throws Exception {
    try (var topic = new ChangeTopic(folder);
        var filter = scripted("Filter", "condition", "value.op == 'u' && value.after.age > 30");
        var router =
            scripted(
                "ContentBasedRouter",
                "topic.expression",
                "value.after?.name == 'Eve' ? topic + '.eve' : null")) {
      topic.mutate("create_User(input: {name: \"Bob\", age: 31}) { _docID }");
      topic.mutate("create_User(input: {name: \"Eve\", age: 7}) { _docID }");
      topic.mutate("update_User(filter: {name: {_eq: \"Bob\"}}, input: {age: 32}) { _docID }");
      topic.mutate("update_User(filter: {name: {_eq: \"Eve\"}}, input: {age: 8}) { _docID }");
      topic.mutate("delete_User(filter: {name: {_eq: \"Bob\"}}) { _docID }");
      List<SinkRecord> events = topic.take(6);
      SinkRecord tombstone = events.get(5);
      assertThat(events.stream().filter(event -> filter.apply(event) != null))
          .containsExactly(events.get(2), tombstone);
      assertThat(events.stream().map(event -> router.apply(event).topic()))
          .containsExactly(
              "defra.User",
              "defra.User.eve",
              "defra.User",
              "defra.User.eve",
              "defra.User",
              "defra.User");
    }
  }

  /**
   * Returns a record for transforms that run only in the source's worker, before a partition is
   * chosen.
   */
  private static SourceRecord beforeKafka(SinkRecord record) {
    return new SourceRecord(
        Map.of(),
        Map.of(),
        record.topic(),
        record.keySchema(),
        record.key(),
        record.valueSchema(),
        record.value());
  }

  /**
   * Creates a transform by name, like a worker, because the build adds these transforms only for
   * tests.
   */
  @SuppressWarnings("unchecked")
  private static Transformation<SinkRecord> scripted(String name, String setting, String script)
      throws ReflectiveOperationException {
    var transform =
        (Transformation<SinkRecord>)
            Class.forName("io.debezium.transforms." + name).getConstructor().newInstance();
    transform.configure(Map.of("language", "jsr223.groovy", setting, script));
    return transform;
  }

  private static <R extends ConnectRecord<R>> R through(
      Transformation<R> transform, Map<String, String> settings, R record) {
    try (transform) {
      transform.configure(settings);
      return transform.apply(record);
    }
  }
}
