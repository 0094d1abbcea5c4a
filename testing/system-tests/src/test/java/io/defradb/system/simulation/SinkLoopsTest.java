package io.defradb.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.connect.source.transform.ExtractNewDocumentState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.SimpleHeaderConverter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A sink ignores the records of its own collection's source, but not those derived from them. */
@Tag("slow")
class SinkLoopsTest extends SharedNode {
  private static final String SINK = "collection.name.format=$T;delete.enabled=true";

  @BeforeEach
  void declare() {
    addSchema("type $T { id: Int text: String price: Float32 tags: [Int!] generation: Int }");
  }

  /** Creates the key 1, deletes it, and creates it again. Returns the source's records. */
  private List<SourceRecord> publish(String more) {
    String source = "topic.prefix=p;collection.include.list=$T;poll.interval.ms=5;";
    Map<String, String> settings = settings(source + more);
    settings.remove("topics");
    settings.put("name", name);
    request("mutation { create_$T(input: {id: 1, text: \"old\", price: 1.1, tags: [2]}) { id } }");
    var member = new SourceMember(settings, new Random(1), 0);
    try {
      read(member, 1);
      request("mutation { delete_$T { id } }");
      request("mutation { create_$T(input: {id: 1, text: \"new\"}) { id } }");
      return read(member, more.contains("format=envelope") ? 4 : 3);
    } finally {
      member.stop();
    }
  }

  private List<SourceRecord> read(SourceMember source, int count) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(5))
        .until(
            () -> {
              source.turn();
              return source.committed().stream()
                  .filter(record -> record.topic().equals("p." + name))
                  .toList();
            },
            records -> records.size() >= count);
  }

  /** Returns the records as a sink receives them from a topic. */
  private static List<SinkRecord> through(
      String topic, boolean hasSchemas, List<SourceRecord> sent) {
    List<SinkRecord> received = new ArrayList<>();
    var converter = new SimpleHeaderConverter();
    for (SourceRecord record : sent) {
      var headers = new ConnectHeaders();
      for (Header header : record.headers()) {
        byte[] bytes =
            converter.fromConnectHeader(topic, header.key(), header.schema(), header.value());
        headers.add(header.key(), converter.toConnectHeader(topic, header.key(), bytes));
      }
      SchemaAndValue key = asJson(hasSchemas, record.keySchema(), record.key());
      SchemaAndValue value = asJson(hasSchemas, record.valueSchema(), record.value());
      received.add(
          new SinkRecord(
              topic,
              0,
              key.schema(),
              key.value(),
              value.schema(),
              value.value(),
              received.size(),
              1L,
              TimestampType.CREATE_TIME,
              headers));
    }
    return received;
  }

  private static SchemaAndValue asJson(
      boolean hasSchemas, @Nullable Schema schema, @Nullable Object value) {
    try (var json = new JsonConverter()) {
      json.configure(Map.of("schemas.enable", hasSchemas), false);
      return json.toConnectData("t", json.fromConnectData("t", schema, value));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "envelope, '', false",
    "document, '', false",
    "commit, '', false",
    "envelope, tombstone, false",
    "envelope, '', true",
    "document, '', true",
    "envelope, rewrite-with-tombstone, true"
  })
  void givenItsOwnRecordsInAnyFormat_thenTheSinkChangesNothing(
      String format, String flattening, boolean isRouted) {
    String keys = format.equals("commit") ? "" : ";message.key.columns=$T:id";
    List<SourceRecord> records = publish("output.format=" + format + keys);
    if (!flattening.isEmpty()) {
      try (var transform = new ExtractNewDocumentState<SourceRecord>()) {
        transform.configure(
            Map.of("delete.tombstone.handling.mode", flattening, "add.fields", "op:kind"));
        records = records.stream().map(transform::apply).filter(Objects::nonNull).toList();
      }
    }
    String before = request("{ $T { _docID text } }");

    for (boolean hasSchemas : List.of(false, true)) {
      String topic = isRouted ? "routed" + name : "p." + name;
      Map<String, String> sink = settings(SINK + ";primary.key.match=index;name=" + hasSchemas);
      // Without an index, the node would reject every record that the sink sent.
      assertThat(SinkRun.over(through(topic, hasSchemas, records), sink)).isEmpty();
    }
    assertThat(request("{ $T { _docID text } }")).isEqualTo(before);
  }

  @Test
  void givenARecordThatAnApplicationHasEnriched_thenItIsWrittenDespiteItsHeaders() {
    SourceRecord created = publish("output.format=document").get(2);
    ((Struct) created.value()).put("text", "enriched");

    assertThat(
            SinkRun.over(
                through("enriched" + name, false, List.of(created)),
                settings(SINK + ";primary.key.mode=docid;insert.mode=update")))
        .isEmpty();
    assertThat(request("{ $T { text } }")).isEqualTo("[{'text':'enriched'}]");
  }

  @Test
  void givenAnotherCollectionOfTheSameNode_thenItGetsTheRecords() {
    List<SourceRecord> records = publish("output.format=document");

    assertThat(
            SinkRun.over(
                through("p." + name, true, records),
                settings("collection.name.format=$TCopy;auto.create=true;delete.enabled=true")))
        .isEmpty();
    assertThat(request("{ $TCopy { text } }")).isEqualTo("[{'text':'new'}]");
  }
}
