package io.defradb.connect.source.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.client.Change;
import io.defradb.connect.source.offset.SnapshotParts;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EventMapperTest {
  private static final String COMMAND = "sun.java.command";
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final SourcePartition PARTITION = new SourcePartition("p", "User", 0, 1);
  private static final SourceOffset BEFORE =
      new SourceOffset.Streaming("f", 6, 0, SnapshotParts.NONE);
  private static final SourceOffset AFTER =
      new SourceOffset.Streaming("f", 7, 0, SnapshotParts.NONE);
  private static final Map<String, String> OPS =
      Map.of("c", "create", "u", "update", "d", "delete");
  private static final String ENTRY =
      """
      {"seq":7,"txn":{"id":7,"index":0,"size":1},"op":"%s","cid":"bafy1","docID":"bae-1","collection":"User",
       "schemaVersionID":"v1","height":2,"heads":["bafy0"],"time":"2026-01-02T03:04:05.123456Z",
       "origin":{"kind":"local"},"before":{"name":"A","n":9007199254740993},"after":%s}
      """;
  private static final String DELETED =
      """
      {"collection":"User","schemaVersionID":"v1","docID":"bae-1","cid":"bafy1","height":2,"heads":["bafy1"],
       "seq":7,"op":"delete","before":{"name":"A"}}
      """;

  @Test
  void givenAnUpdate_whenMapped_thenTheEnvelopeHasBothImagesAndEveryBitOfAnInt() {
    SourceRecord record =
        map(
                Map.of(),
                "u",
                "{\"name\":\"B\",\"n\":9007199254740993,\"tags\":[\"x\",null],\"j\":{\"a\":1}}")
            .get(0);
    Struct value = (Struct) record.value();
    value.validate();
    assertThat(record.topic()).isEqualTo("p.User");
    assertThat(record.key()).hasToString("Struct{docID=bae-1}");
    assertThat(record.keySchema().name()).isEqualTo("p.User.Key");
    assertThat(record.valueSchema().name()).isEqualTo("p.User.Envelope");
    assertThat(record.valueSchema().parameters()).containsEntry("defradb.schemaVersionID", "v1");
    assertThat(value.getStruct("after").getInt64("n")).isEqualTo(9007199254740993L);
    assertThat(value.getStruct("after").getArray("tags")).containsExactly("x", null);
    assertThat(value.getStruct("after").getString("j")).isEqualTo("{\"a\":1}");
    assertThat(value.getStruct("before").getString("name")).isEqualTo("A");
    assertThat(value.getStruct("source").getInt64("ts_us")).isEqualTo(1767323045123456L);
    assertThat(value.getStruct("source").getString("table")).isEqualTo("User");
    assertThat(value.getStruct("transaction").getString("id")).isEqualTo("f:7");
    assertThat(record.sourceOffset()).isEqualTo(AFTER.toMap());
  }

  /** Connect stores sent records in a hash map, and hashing the values would be expensive. */
  @Test
  void givenEqualRecords_whenHashed_thenTheyAgreeWhateverTheValue() {
    SourceRecord record = map(Map.of(), "u", "{\"name\":\"B\"}").get(0);
    SourceRecord again = map(Map.of(), "u", "{\"name\":\"B\"}").get(0);
    SourceRecord other = map(Map.of(), "u", "{\"name\":\"C\"}").get(0);
    assertThat(again.value()).isEqualTo(record.value());
    assertThat(again).hasSameHashCodeAs(record);
    assertThat(other).isNotEqualTo(record).hasSameHashCodeAs(record);
  }

  @Test
  void givenADocumentOfASnapshotThatWasDeleted_whenMapped_thenItIsADeleteOfNoTransaction() {
    List<SourceRecord> records = readDeleted(Map.of());
    assertThat(records).hasSize(2);
    Struct value = (Struct) records.get(0).value();
    value.validate();
    assertThat(value.getString("op")).isEqualTo("d");
    assertThat(value.getStruct("before").getString("name")).isEqualTo("A");
    assertThat(value.getStruct("after")).isNull();
    assertThat(value.getStruct("source").getString("snapshot")).isEqualTo("true");
    assertThat(value.getStruct("transaction")).isNull();
    assertThat(records.get(0).sourceOffset()).isEqualTo(BEFORE.toMap());
    assertThat(records.get(1).value()).isNull();
    assertThat(records.get(1).sourceOffset()).isEqualTo(AFTER.toMap());
    List<SourceRecord> documents = readDeleted(Map.of("output.format", "document"));
    assertThat(documents).hasSize(1);
    assertThat(documents.get(0).value()).isNull();
    assertThat(documents.get(0).sourceOffset()).isEqualTo(AFTER.toMap());
  }

  @Test
  void givenADelete_whenMapped_thenATombstoneFollowsAndOnlyItMovesTheOffset() {
    List<SourceRecord> records = map(Map.of(), "d", "null");
    assertThat(records).hasSize(2);
    Struct value = (Struct) records.get(0).value();
    assertThat(value.getStruct("before").getString("name")).isEqualTo("A");
    assertThat(value.getStruct("after")).isNull();
    assertThat(records.get(0).sourceOffset()).isEqualTo(BEFORE.toMap());
    assertThat(records.get(1).value()).isNull();
    assertThat(records.get(1).sourceOffset()).isEqualTo(AFTER.toMap());
    assertThat(map(Map.of("tombstones.on.delete", "false"), "d", "null")).hasSize(1);
  }

  @Test
  void givenTheDocumentFormat_whenMapped_thenTheAfterImageStandsAlone() {
    SourceRecord created = map(Map.of("output.format", "document"), "c", "{\"name\":\"B\"}").get(0);
    assertThat(((Struct) created.value()).getString("name")).isEqualTo("B");
    assertThat(map(Map.of("output.format", "document"), "d", "null").get(0).value()).isNull();
  }

  @Test
  void givenFieldsToSend_whenMapped_thenTheRowHasNoOthers() {
    String after = "{\"name\":\"B\",\"n\":1,\"j\":{\"a\":[1,{}]}}";
    assertThat(fields(Map.of("field.include.list", "name,User.n"), after))
        .containsExactly("name", "n");
    assertThat(fields(Map.of("field.exclude.list", "j,Other.n"), after))
        .containsExactly("name", "n", "tags", "raw", "vector", "at", "boss_id", "n_id", "f");
  }

  @Test
  void givenARelationInAFieldList_whenMapped_thenItsIdFieldIsMeant() {
    assertThat(fields(Map.of("field.exclude.list", "User.boss,n"), "{}"))
        .doesNotContain("boss_id", "n")
        .contains("n_id");
    assertThat(fields(Map.of("field.include.list", "boss"), "{}")).containsExactly("boss_id");
    VersionSchemas schemas = schemas(source(Map.of("field.exclude.list", "boss")));
    assertThat(schemas.isSent("v1", "boss_id")).as("in conflicts").isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"2e+23", "\"a\\n\"", "[]", "{\"a\":[0.00007,-0,{\"b\":null}],\"c\":1e+21}"})
  void givenAJsonField_whenMapped_thenItsTextIsTheNodes(String json) {
    Struct value = (Struct) map(Map.of(), "c", "{\"j\":" + json + ",\"n\":7}").get(0).value();
    assertThat(value.getStruct("after").get("j")).isEqualTo(json);
    assertThat(value.getStruct("after").get("n")).isEqualTo(7L);
  }

  /** The nearest double of the second number lies midway between two floats. */
  @Test
  void givenFloats_whenMapped_thenEveryBitIsKept() {
    Struct value =
        (Struct) map(Map.of(), "c", "{\"f\":-0,\"vector\":[7.038531e-26,-0]}").get(0).value();
    assertThat(value.getStruct("after").get("f")).isEqualTo(-0.0);
    assertThat(value.getStruct("after").getArray("vector")).containsExactly(7.038531e-26f, -0f);
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', 1100000, true",
    "'', '', 1000000, false",
    "output.format, document, 1100000, true",
    "producer.override.max.request.size, 2000000, 1100000, false",
    "producer.override.max.request.size, 50000, 60000, true",
    "event.oversize.handling.mode, send, 1100000, false",
    "transforms, unwrap, 1100000, false",
    "value.converter, com.example.AvroConverter, 1100000, false",
    "errors.tolerance, all, 1100000, false",
    "producer.max.request.size, 2000000, 1100000, false",
    "producer.max.request.size, 50000, 60000, true",
    "producer.max.request.size, ${env:LIMIT}, 1100000, false"
  })
  void givenALargeDocument_whenTheProducerWouldRejectItsRecord_thenTheErrorNamesDocumentAndRemedy(
      String key, String value, int length, boolean isRejected, @TempDir Path folder)
      throws IOException {
    boolean isOfWorker = key.equals("producer.max.request.size");
    Map<String, String> settings = isOfWorker ? Map.of() : Map.of(key, value);
    Path worker =
        Files.writeString(
            folder.resolve("worker.properties"),
            "value.converter="
                + JsonConverter.class.getName()
                + "\n"
                + (isOfWorker ? key + "=" + value : ""));
    SourceRecord record = map(settings, "u", "{\"name\":\"" + "x".repeat(length) + "\"}").get(0);
    String command = System.getProperty(COMMAND, "");
    System.setProperty(COMMAND, "org.apache.kafka.connect.cli.ConnectDistributed " + worker);
    RecordSizeCheck sizes;
    try {
      sizes = new RecordSizeCheck(source(settings).producerLimit());
    } finally {
      System.setProperty(COMMAND, command);
    }
    if (isRejected) {
      assertThatThrownBy(() -> sizes.check(record))
          .hasMessageContainingAll(
              "bae-1", "p.User", "max.request.size", "event.oversize.handling.mode");
    } else {
      assertThatCode(() -> sizes.check(record)).doesNotThrowAnyException();
    }
  }

  @Test
  void givenAnEvent_whenMeasured_thenItHasTheSizeThatTheJsonConverterWrites() {
    String after =
        "{\"name\":\"\\\"\\n\\u0001\\u00e9\",\"vector\":[1.5,2],\"raw\":\"00ff\",\"n\":7}";
    SourceRecord record = map(Map.of("binary.handling.mode", "bytes"), "u", after).get(0);
    try (var converter = new JsonConverter()) {
      converter.configure(Map.of("schemas.enable", "false"), false);
      int written = converter.fromConnectData("t", record.valueSchema(), record.value()).length;
      assertThat(JsonSize.of(record.value())).isEqualTo(written);
      assertThat(JsonSize.atMost(record.value())).isGreaterThanOrEqualTo(written);
    }
  }

  @Test
  void givenHowEventsAreToLook_whenMapped_thenNamesAndBlobsAreSo() {
    SourceRecord plain = map(Map.of("topic.prefix", "p-1.2"), "c", "{\"raw\":\"00ff\"}").get(0);
    assertThat(plain.valueSchema().name()).isEqualTo("p-1.2.User.Envelope");
    assertThat(((Struct) plain.value()).getStruct("after").get("raw")).isEqualTo("00ff");
    Map<String, String> settings =
        Map.of(
            "topic.prefix", "p-1.2",
            "schema.name.adjustment.mode", "avro",
            "binary.handling.mode", "bytes",
            "extended.headers.enabled", "true");
    SourceRecord record = map(settings, "c", "{\"raw\":\"00ff\"}").get(0);
    assertThat(record.topic()).isEqualTo("p-1.2.User");
    assertThat(record.valueSchema().name()).isEqualTo("p_1._2.User.Envelope");
    assertThat(record.keySchema().name()).isEqualTo("p_1._2.User.Key");
    assertThat(((Struct) record.value()).getStruct("after").getBytes("raw"))
        .containsExactly(0, 0xff);
    assertThat(record.headers().lastWithName("__debezium.context.taskId").value()).isEqualTo("3");
  }

  /** The node accepts them and stores them as text. */
  @Test
  void givenABlobWithAnOddNumberOfDigits_whenMapped_thenItsBytesAreThoseOfTheNumber() {
    for (var mode : Map.of("hex", "abc", "base64", "Crw=", "base64-url-safe", "Crw=").entrySet()) {
      assertThat(blob(mode.getKey(), "abc").get("raw")).isEqualTo(mode.getValue());
    }
    assertThat(blob("bytes", "abc").getBytes("raw")).containsExactly(0x0a, 0xbc);
  }

  /** The node stores what a peer has written unchanged. */
  @Test
  void givenABlobOfAPeerThatIsNoHexadecimal_whenMapped_thenItsTextIsSentAsBytes() {
    assertThat(blob("hex", "zz").get("raw")).isEqualTo("zz");
    assertThat(blob("bytes", "zz").getBytes("raw")).containsExactly('z', 'z');
  }

  private static Struct blob(String mode, String digits) {
    String after = "{\"raw\":\"" + digits + "\"}";
    SourceRecord record = map(Map.of("binary.handling.mode", mode), "c", after).get(0);
    return ((Struct) record.value()).getStruct("after");
  }

  /** The last one belongs to a year that the node cannot write as text in UTC. */
  @ParameterizedTest
  @CsvSource({
    "2026-01-02T03:04:05.123456789+02:00, 2026-01-02T01:04:05.123Z",
    "1969-12-31T23:59:59.9999Z, 1969-12-31T23:59:59.999Z",
    "9999-12-31T23:30:00-01:00, +10000-01-01T00:30:00Z"
  })
  void givenTimesOfConnect_whenMapped_thenADateTimeIsItsMillisecond(String text, Instant moment) {
    Map<String, String> settings = Map.of("time.precision.mode", "connect");
    String after = "{\"at\":\"" + text + "\"}";
    Struct value = (Struct) map(settings, "u", after).get(0).value();
    value.validate();
    Struct row = value.getStruct("after");
    assertThat(row.schema().field("at").schema()).isEqualTo(Timestamp.builder().optional().build());
    assertThat(row.get("at")).isEqualTo(Date.from(moment));
    assertThat(value.getStruct("before").get("at")).isNull();
    Struct plain = (Struct) map(Map.of(), "u", after).get(0).value();
    assertThat(plain.getStruct("after").get("at")).isEqualTo(text);
  }

  @Test
  void givenTimesOfConnect_whenADocumentHasNone_thenItIsNull() {
    Map<String, String> settings =
        Map.of("time.precision.mode", "connect", "output.format", "document");
    Struct row = (Struct) map(settings, "c", "{\"name\":\"B\",\"at\":null}").get(0).value();
    row.validate();
    assertThat(row.get("at")).isNull();
  }

  /** One such document would stop the stream at each attempt. */
  @Test
  void givenANullInAListThatTakesNone_whenMapped_thenItIsAZeroAsInTheNode() {
    Struct value = (Struct) map(Map.of(), "c", "{\"vector\":[1.5,null]}").get(0).value();
    assertThat(value.getStruct("after").getArray("vector")).containsExactly(1.5f, 0f);
  }

  @Test
  void givenNamesOfAvro_whenMapped_thenEachIsAlsoOneOfProtobuf() {
    for (String format : List.of("envelope", "document", "commit")) {
      Map<String, String> settings =
          Map.of(
              "topic.prefix", "1p-1.2",
              "schema.name.adjustment.mode", "avro",
              "output.format", format);
      SourceRecord record = map(settings, "u", "{\"raw\":\"00ff\"}").get(0);
      requireNamesOfProtobuf(record.keySchema());
      requireNamesOfProtobuf(record.valueSchema());
    }
  }

  /**
   * Checks that every message has a name, and that names have only characters valid in Protobuf.
   */
  private static void requireNamesOfProtobuf(Schema schema) {
    switch (schema.type()) {
      case STRUCT -> {
        assertThat(schema.name()).matches("[A-Za-z_]\\w*(\\.[A-Za-z_]\\w*)*");
        for (Field field : schema.fields()) {
          assertThat(field.name()).matches("[A-Za-z_]\\w*");
          requireNamesOfProtobuf(field.schema());
        }
      }
      case ARRAY -> {
        assertThat(schema.valueSchema().type()).isNotEqualTo(Schema.Type.ARRAY);
        requireNamesOfProtobuf(schema.valueSchema());
      }
      default -> assertThat(schema.type().isPrimitive()).isTrue();
    }
  }

  @Test
  void givenAnEventThatIsTooLarge_whenMapped_thenItsGreatestValuesAreClaimsOrItIsAnError() {
    String after = "{\"name\":\"%s\",\"n\":7}".formatted("x".repeat(200));
    Map<String, String> claim =
        Map.of("event.oversize.handling.mode", "claim", "event.oversize.threshold.bytes", "150");
    SourceRecord record = map(claim, "u", after).get(0);
    Struct value = (Struct) record.value();
    assertThat(value.getStruct("after").getString("name")).isNull();
    assertThat(value.getStruct("after").getInt64("n")).isEqualTo(7);
    assertThat(value.getStruct("before").getString("name")).isEqualTo("A");
    assertThat(record.headers().lastWithName("defradb.claim").value()).isEqualTo("after.name");
    assertThat(map(claim, "u", "{\"name\":\"B\"}").get(0).headers().lastWithName("defradb.claim"))
        .isNull();
    Map<String, String> fail =
        Map.of("event.oversize.handling.mode", "fail", "event.oversize.threshold.bytes", "150");
    assertThatThrownBy(() -> map(fail, "u", after))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("bae-");
  }

  /**
   * Quotes, line ends and control characters are longer in JSON, and bytes are encoded in base64.
   */
  @Test
  void givenValuesThatAreLongerInJson_whenMapped_thenTheRecordFitsAnyway() throws Exception {
    Map<String, String> settings =
        Map.of(
            "event.oversize.handling.mode", "claim",
            "event.oversize.threshold.bytes", "5000",
            "binary.handling.mode", "bytes");
    for (String after :
        List.of(
            "{\"name\":\"" + "\\\"".repeat(3000) + "\"}",
            "{\"name\":\"" + "\\u0001".repeat(1000) + "\"}",
            "{\"name\":\"" + "\\n".repeat(3000) + "\"}",
            "{\"j\":[" + "\"\",".repeat(1500) + "1]}",
            "{\"raw\":\"" + "00".repeat(4500) + "\"}")) {
      SourceRecord record = map(settings, "c", after).get(0);
      Struct value = (Struct) record.value();
      try (var converter = new JsonConverter()) {
        converter.configure(Map.of("schemas.enable", "false"), false);
        assertThat(converter.fromConnectData("t", value.schema(), value)).hasSizeLessThan(6000);
      }
      assertThat(record.headers().lastWithName("defradb.claim"))
          .as(after.substring(0, 9))
          .isNotNull();
    }
  }

  private static List<String> fields(Map<String, String> settings, String after) {
    Struct value = (Struct) map(settings, "u", after).get(0).value();
    return value.getStruct("after").schema().fields().stream().map(Field::name).toList();
  }

  private static List<SourceRecord> map(Map<String, String> settings, String op, String after) {
    SourceSettings source = source(settings);
    VersionSchemas schemas = schemas(source);
    Change<Struct> entry =
        Changes.parse(ENTRY.formatted(OPS.get(op), after), new RowReader(schemas));
    List<SourceRecord> records = new ArrayList<>();
    mapper(source, schemas)
        .map(PARTITION, "f", new DocumentChange(op, entry, entry, 1), BEFORE, AFTER, records);
    return records;
  }

  private static List<SourceRecord> readDeleted(Map<String, String> settings) {
    SourceSettings source = source(settings);
    VersionSchemas schemas = schemas(source);
    Change<Struct> document = Changes.parse(DELETED, new RowReader(schemas));
    List<SourceRecord> records = new ArrayList<>();
    mapper(source, schemas).read(PARTITION, document, "true", 7, BEFORE, AFTER, records);
    return records;
  }

  private static SourceSettings source(Map<String, String> settings) {
    Map<String, String> given =
        new HashMap<>(Map.of("name", "s", "topic.prefix", "p", "collection.include.list", "User"));
    given.putAll(settings);
    return SourceSettings.of(given);
  }

  private static EventMapper mapper(SourceSettings source, VersionSchemas schemas) {
    var clock = Clock.fixed(Instant.parse("2026-01-02T03:04:06Z"), ZoneOffset.UTC);
    return new EventMapper(source, 3, "1", clock, schemas);
  }

  private static VersionSchemas schemas(SourceSettings source) {
    CollectionDescription collection =
        CollectionDescription.parse(
            json(
                """
                {"Name":"User","VersionID":"v1","Fields":[{"Name":"_docID","Kind":1},{"Name":"name","Kind":11},
                 {"Name":"n","Kind":4},{"Name":"tags","Kind":21},{"Name":"j","Kind":14},{"Name":"raw","Kind":13},{"Name":"boss","Kind":{"Root":"x"}},
                 {"Name":"vector","Kind":9},{"Name":"at","Kind":10},{"Name":"boss_id","Kind":1},{"Name":"n_id","Kind":4},{"Name":"f","Kind":6}]}
                """),
            1);
    return new VersionSchemas(source, id -> collection);
  }

  private static JsonNode json(String text) {
    try {
      return JSON.readTree(text);
    } catch (JsonProcessingException e) {
      throw new AssertionError(e);
    }
  }
}
