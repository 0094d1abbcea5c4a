package io.defradb.connect.source.transform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class OutboxRouterTest {
  private static final Schema ROW =
      SchemaBuilder.struct()
          .field("aggregatetype", Schema.OPTIONAL_STRING_SCHEMA)
          .field("aggregateid", Schema.OPTIONAL_INT64_SCHEMA)
          .field("payload", Schema.OPTIONAL_STRING_SCHEMA)
          .field("tenant", Schema.OPTIONAL_STRING_SCHEMA)
          .field("at", Timestamp.builder().optional().build())
          .optional()
          .build();
  private static final Schema ENVELOPE =
      SchemaBuilder.struct()
          .name("p.Outbox.Envelope")
          .field("after", ROW)
          .field("op", Schema.STRING_SCHEMA)
          .build();

  @Test
  void givenADocument_whenRouted_thenItsMessageIsLeft() {
    SourceRecord message =
        apply(Map.of("collection.fields.additional.placement", "tenant:header:who"), event("c"));
    assertThat(message.topic()).isEqualTo("outbox.event.order");
    assertThat(message.key()).isEqualTo("17");
    assertThat(message.value()).isEqualTo("{\"n\":1}");
    assertThat(message.headers().lastWithName("id").value()).isEqualTo("bae-1");
    assertThat(message.headers().lastWithName("who").value()).isEqualTo("acme");
  }

  @Test
  void givenASwitchOfHubs_whenACreationIsRepeated_thenOnlyAnotherGroupSendsItAgain() {
    try (var router = new OutboxRouter<SourceRecord>()) {
      router.configure(Map.of());

      assertThat(router.apply(creation("north", "feed-a", "cid-1"))).isNotNull();
      assertThat(router.apply(creation("north", "feed-b", "cid-1"))).isNull();
      assertThat(router.apply(creation("north", "feed-b", "cid-2"))).isNotNull();
      assertThat(router.apply(creation("north", "feed-a", "cid-1"))).isNull();
      assertThat(router.apply(creation("south", "feed-c", "cid-1"))).isNotNull();
    }
  }

  private static SourceRecord creation(String group, String feed, String cid) {
    Map<String, Object> event =
        Map.of(
            "op", "c",
            "source", Map.of("feedId", feed, "cid", cid),
            "after", Map.of("aggregatetype", "order"));
    return new SourceRecord(Map.of("group", group), Map.of(), "p.Outbox", null, event);
  }

  @Test
  void givenOtherNames_whenRouted_thenTheyAreApplied_andJsonIsSentAsWhatItSays() {
    Map<String, String> settings =
        Map.of(
            "route.by.field", "tenant",
            "route.topic.replacement", "to-${routedByValue}",
            "collection.field.event.id", "aggregatetype",
            "collection.expand.json.payload", "true");
    SourceRecord message = apply(settings, event("r"));
    assertThat(message.topic()).isEqualTo("to-acme");
    assertThat(message.value()).isEqualTo(Map.of("n", 1));
    assertThat(message.headers().lastWithName("id").value()).isEqualTo("order");
  }

  @Test
  void givenWhatIsNoMessage_whenRouted_thenOnlyTheForeignPasses() {
    assertThat(apply(Map.of(), event("d"))).isNull();
    assertThat(apply(Map.of(), null)).isNull();
    Struct foreign = new Struct(ROW).put("tenant", "x");
    assertThat(apply(Map.of(), foreign).value()).isSameAs(foreign);
    assertThatThrownBy(() -> apply(Map.of("route.by.field", "nothing"), event("c")))
        .isInstanceOf(DataException.class)
        .hasMessageContaining("nothing");
    assertThatThrownBy(
            () -> apply(Map.of("collection.fields.additional.placement", "tenant"), event("c")))
        .isInstanceOf(ConfigException.class);
  }

  /** Debezium's names for tables are supported, too. */
  @Test
  void givenAnUpdate_whenRouted_thenItIsLeftOutUnlessItIsToFail() {
    assertThat(apply(Map.of(), event("u"))).isNull();
    assertThat(apply(Map.of("table.op.invalid.behavior", "error"), event("u"))).isNull();
    for (String key : List.of("table.op.invalid.behavior", "collection.op.invalid.behavior")) {
      assertThatThrownBy(() -> apply(Map.of(key, "fatal"), event("u")))
          .isInstanceOf(DataException.class)
          .hasMessageContaining("Outbox documents must not be updated");
    }
  }

  @Test
  void givenFieldsWithoutAValue_whenRouted_thenTheMessageHasNone() {
    Struct event = event("c");
    event.getStruct("after").put("aggregateid", null).put("payload", null).put("tenant", null);
    Map<String, String> settings =
        Map.of("table.field.event.id", "tenant", "table.fields.additional.placement", "no:header");
    SourceRecord message = apply(settings, event);
    assertThat(message.topic()).isEqualTo("outbox.event.order");
    assertThat(message.key()).isNull();
    assertThat(message.value()).isNull();
    assertThat(message.headers().lastWithName("id").value()).isNull();
    assertThat(message.headers().lastWithName("no").value()).isNull();
  }

  @Test
  void givenAPayloadThatIsNoJson_whenItIsToBeExpanded_thenItIsSentAsItIs() {
    Struct event = event("c");
    event.getStruct("after").put("payload", "{no");
    SourceRecord message = apply(Map.of("collection.expand.json.payload", "true"), event);
    assertThat(message.value()).isEqualTo("{no");
    assertThat(message.valueSchema()).isEqualTo(Schema.STRING_SCHEMA);
  }

  @Test
  void givenDebeziumsOtherSettings_whenRouted_thenTheyMeanTheSame() {
    Struct event = event("c");
    event.getStruct("after").put("payload", "").put("at", new Date(5));
    Map<String, String> settings =
        Map.of(
            "route.topic.regex", "(.*)der",
            "route.topic.replacement", "x.$1",
            "route.tombstone.on.empty.payload", "true",
            "table.field.event.timestamp", "at");
    SourceRecord message = apply(settings, event);
    assertThat(message.topic()).isEqualTo("x.or");
    assertThat(message.value()).isNull();
    assertThat(message.timestamp()).isEqualTo(5);
    assertThat(apply(Map.of("route.topic.regex", "other"), event("c")).topic()).isEqualTo("order");
  }

  @Test
  void givenATimeWhoseOffsetExceeds18Hours_whenRouted_thenItIsTheTimestamp() {
    Map<String, Object> row = Map.of("aggregatetype", "order", "at", "1970-01-01T23:00:01+23:00");
    Map<String, Object> event = Map.of("op", "c", "source", Map.of(), "after", row);

    assertThat(apply(Map.of("table.field.event.timestamp", "at"), event).timestamp())
        .isEqualTo(1000);
  }

  @Test
  void givenJsonWithoutASchema_whenRouted_thenItIsTheSame() {
    Map<String, Object> row = new HashMap<>();
    row.put("aggregatetype", "order");
    row.put("aggregateid", 17L);
    row.put("payload", Map.of("n", List.of(1)));
    SourceRecord message = apply(Map.of(), Map.of("op", "c", "source", Map.of(), "after", row));
    assertThat(message.key()).isEqualTo("17");
    assertThat(message.value()).isEqualTo(Map.of("n", List.of(1)));
  }

  @Test
  void givenATimeOfConnect_whenRouted_thenItIsTextInUtcWhereverItStands() {
    String text = "2026-01-02T03:04:05.678Z";
    Struct event = event("c");
    event.getStruct("after").put("at", Date.from(Instant.parse(text)));
    Map<String, String> settings =
        Map.of(
            "collection.field.event.key", "at",
            "collection.field.event.payload", "at",
            "collection.fields.additional.placement", "at:header");
    SourceRecord message = apply(settings, event);
    assertThat(message.key()).isEqualTo(text);
    assertThat(message.value()).isEqualTo(text);
    assertThat(message.headers().lastWithName("at").value()).isEqualTo(text);
  }

  /** A number that the node stores as a float may be printed as a long integer. */
  @Test
  void givenAnIntegerBeyond64Bits_whenItsPayloadIsExpanded_thenAConverterCanTakeIt() {
    Struct event = event("c");
    event.getStruct("after").put("payload", "{\"n\":[12345678901234567000,7,null]}");
    Object value = apply(Map.of("collection.expand.json.payload", "true"), event).value();
    assertThat(value).isEqualTo(Map.of("n", Arrays.asList(12345678901234567000.0, 7, null)));
  }

  @ParameterizedTest
  @CsvSource({"1234567890123456.78", "12345678901234567891", "1e400"})
  void givenANumberThatWouldLoseDigits_whenItsPayloadIsExpanded_thenTheErrorNamesTheSetting(
      String number) {
    Struct event = event("c");
    event.getStruct("after").put("payload", "{\"amounts\":[19.90," + number + "]}");
    assertThatThrownBy(() -> apply(Map.of("collection.expand.json.payload", "true"), event))
        .isInstanceOf(DataException.class)
        .hasMessageContainingAll("bae-1", "collection.expand.json.payload");
    event.getStruct("after").put("payload", "[19.90,2e23]");
    assertThat(apply(Map.of("collection.expand.json.payload", "true"), event).value())
        .isEqualTo(List.of(19.9, Double.parseDouble("2e23")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"12 apples", "{\"a\":1} {\"b\":2}", "{\"a\":1,\"a\":2}"})
  void givenMoreThanOneJsonValue_whenItIsToBeExpanded_thenNoPartIsLost(String payload) {
    Struct event = event("c");
    event.getStruct("after").put("payload", payload);
    assertThat(apply(Map.of("collection.expand.json.payload", "true"), event).value())
        .isEqualTo(payload);
  }

  @Test
  void givenEventsWithoutThePayloadsField_whenRouted_thenTheyAreNoTombstones() {
    assertThatThrownBy(() -> apply(Map.of("collection.field.event.payload", "body"), event("c")))
        .isInstanceOf(DataException.class)
        .hasMessageContainingAll("bae-1", "body", "field.exclude.list");
  }

  @Test
  void givenBytesAsKey_whenRouted_thenEqualBytesGiveEqualKeys() {
    Map<String, Object> row = Map.of("aggregatetype", "a", "aggregateid", new byte[] {0, -1});
    assertThat(apply(Map.of(), Map.of("op", "c", "source", Map.of(), "after", row)).key())
        .isEqualTo("00ff");
  }

  /** A message without its payload would be a tombstone, and delete the aggregate. */
  @ParameterizedTest
  @CsvSource({"after.payload", "'after.at,after.tenant'"})
  void givenAnEventThatWasTooLarge_whenAFieldOfItsMessageWasLeftOut_thenTheErrorIsThatDocuments(
      String claim) {
    Map<String, String> settings =
        Map.of("collection.fields.additional.placement", "tenant:header");
    Struct event = event("c");
    event.getStruct("after").put("payload", null).put("tenant", null);
    SourceRecord record = record(event);
    record.headers().addString("defradb.claim", claim);
    assertThatThrownBy(() -> routed(settings, record))
        .isInstanceOf(DataException.class)
        .hasMessageContainingAll("bae-1", "event.oversize");
  }

  @Test
  void givenAnEventThatWasTooLarge_whenItsMessageIsWhole_thenItIsSent() {
    SourceRecord record = record(event("c"));
    record.headers().addString("defradb.claim", "after.at,before.payload");
    assertThat(routed(Map.of(), record).value()).isEqualTo("{\"n\":1}");
  }

  static Stream<Arguments> topicsThatKafkaRefuses() {
    return Stream.of(
        arguments("order line", "U+0020 (SPACE)"),
        arguments("a/b", "U+002F (SOLIDUS)"),
        arguments("a\nb", "U+000A"),
        arguments("caf\u00e9", "U+00E9"),
        arguments("\ud83d\ude00", "U+1F600"),
        arguments("\ud83d", "U+D83D"),
        arguments("", "has no"),
        arguments(".", "is .,"),
        arguments("..", "is ..,"),
        arguments("x".repeat(100_000), "has 100000 characters"),
        arguments("x".repeat(250), "has 250 characters"));
  }

  @ParameterizedTest
  @MethodSource("topicsThatKafkaRefuses")
  void givenATextThatIsNoTopic_whenRouted_thenTheErrorIsThatDocuments(String text, String fault) {
    Map<String, String> settings = Map.of("route.topic.replacement", "${routedByValue}");
    Struct event = event("c");
    event.getStruct("after").put("aggregatetype", text);
    assertThatThrownBy(() -> apply(settings, event))
        .isInstanceOf(DataException.class)
        .hasMessageContainingAll("bae-1", "aggregatetype", fault)
        .message()
        .hasSizeLessThan(300);
    assertThat(apply(settings, event("c")).topic()).isEqualTo("order");
  }

  @Test
  void givenTopicsThatDifferInDotsAndUnderscores_whenRouted_thenTheLaterOneIsRefused() {
    try (var transform = new OutboxRouter<SourceRecord>()) {
      transform.configure(Map.of());
      assertThat(transform.apply(record("order.line")).topic())
          .isEqualTo("outbox.event.order.line");
      assertThatThrownBy(() -> transform.apply(record("order_line")))
          .isInstanceOf(DataException.class)
          .hasMessageContainingAll(
              "bae-1", "aggregatetype", "outbox.event.order.line", "route.topic.check");
      assertThat(transform.apply(record("order.line")).topic())
          .isEqualTo("outbox.event.order.line");
      assertThat(transform.apply(record("order-line")).topic())
          .isEqualTo("outbox.event.order-line");
    }
  }

  /** This is a chain with Kafka's RegexRouter after it. */
  @Test
  void givenTopicsThatALaterTransformRenames_whenTheyAreNotChecked_thenTheyPass() {
    try (var transform = new OutboxRouter<SourceRecord>()) {
      transform.configure(
          Map.of("route.topic.check", "false", "route.topic.replacement", "to ${routedByValue}"));
      for (String type : List.of("order.line", "order_line", "order line", "")) {
        assertThat(transform.apply(record(type)).topic()).isEqualTo("to " + type);
      }
    }
  }

  @Test
  void givenAFieldThatHoldsNoText_whenItIsToNameTheTopic_thenTheErrorIsThatDocuments() {
    for (Object value : Arrays.asList(null, List.of("a"), Map.of("a", 1), new byte[] {1})) {
      Map<String, Object> row = new HashMap<>();
      row.put("aggregatetype", value);
      Map<String, Object> event =
          Map.of("op", "c", "source", Map.of("docID", "bae-2"), "after", row);
      assertThatThrownBy(() -> apply(Map.of(), event))
          .isInstanceOf(DataException.class)
          .hasMessageContainingAll("bae-1", "aggregatetype");
    }
  }

  /** This happens after a transform that creates the key from one of its fields. */
  @Test
  void givenAKeyThatIsTextOrNothing_whenRouted_thenTheIdIsThatOfTheEventsSource() {
    Map<String, Object> event =
        Map.of(
            "op", "c", "source", Map.of("docID", "bae-2"), "after", Map.of("aggregatetype", "a"));
    for (Object key : Arrays.asList("bae-2", null, 5, Map.of("other", 1))) {
      try (var transform = new OutboxRouter<SourceRecord>()) {
        transform.configure(Map.of());
        SourceRecord message =
            transform.apply(new SourceRecord(Map.of(), Map.of(), "t", 0, null, key, null, event));
        assertThat(message.headers().lastWithName("id").value()).isEqualTo("bae-2");
      }
    }
  }

  @Test
  void givenAReplacementThatKafkaRefuses_whenConfigured_thenTheSettingIsAtFault() {
    assertThatThrownBy(() -> apply(Map.of("route.topic.replacement", "to ${routedByValue}"), null))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("route.topic.replacement", "U+0020");
  }

  private static SourceRecord record(String type) {
    Struct event = event("c");
    event.getStruct("after").put("aggregatetype", type);
    return record(event);
  }

  private static SourceRecord record(Object value) {
    Schema schema = value instanceof Struct struct ? struct.schema() : null;
    return new SourceRecord(
        Map.of(), Map.of(), "t", 0, null, Map.of("docID", "bae-1"), schema, value);
  }

  private static Struct event(String op) {
    Struct row =
        new Struct(ROW)
            .put("aggregatetype", "order")
            .put("aggregateid", 17L)
            .put("payload", "{\"n\":1}")
            .put("tenant", "acme");
    return new Struct(ENVELOPE).put("op", op).put("after", row);
  }

  private static SourceRecord apply(Map<String, String> settings, Object value) {
    return routed(settings, record(value));
  }

  private static SourceRecord routed(Map<String, String> settings, SourceRecord record) {
    try (var transform = new OutboxRouter<SourceRecord>()) {
      transform.configure(settings);
      return transform.apply(record);
    }
  }
}
