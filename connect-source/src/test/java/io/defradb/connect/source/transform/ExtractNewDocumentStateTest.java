package io.defradb.connect.source.transform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExtractNewDocumentStateTest {
  private static final Schema ROW =
      SchemaBuilder.struct()
          .name("p.User.Value")
          .version(2)
          .field("name", Schema.OPTIONAL_STRING_SCHEMA)
          .optional()
          .build();
  private static final Schema SOURCE =
      SchemaBuilder.struct()
          .field("seq", Schema.INT64_SCHEMA)
          .field("table", Schema.OPTIONAL_STRING_SCHEMA)
          .build();
  private static final Schema ENVELOPE =
      SchemaBuilder.struct()
          .name("p.User.Envelope")
          .field("before", ROW)
          .field("after", ROW)
          .field("op", Schema.STRING_SCHEMA)
          .field("source", SOURCE)
          .build();

  @Test
  void givenAChange_whenExtracted_thenTheDocumentStandsAloneWithWhatIsAdded() {
    Map<String, String> settings =
        Map.of("add.fields", "op,source.seq,", "add.headers", "source.seq, ,op");
    SourceRecord record = apply(envelope("u"), ENVELOPE, settings);
    Struct value = (Struct) record.value();
    value.validate();
    assertThat(value.schema().name()).isEqualTo("p.User.Value");
    assertThat(value.getString("name")).isEqualTo("new");
    assertThat(value.getString("__op")).isEqualTo("u");
    assertThat(value.getInt64("__source_seq")).isEqualTo(7);
    assertThat(record.headers().lastWithName("__source_seq").value()).isEqualTo(7L);
  }

  /** Names and values equal those of Debezium's ExtractNewRecordState with the same settings. */
  @Test
  void givenMembersByDebeziumsNames_whenExtracted_thenTheFieldsAreItsFields() {
    Map<String, String> settings =
        Map.of(
            "add.fields", "op:NEW,table,source.seq:when",
            "add.headers", "op:NEW,table",
            "route.by.field", "name");
    SourceRecord record = apply(envelope("u"), ENVELOPE, settings);
    assertThat(record.value()).hasToString("Struct{name=new,__NEW=u,__table=User,__when=7}");
    assertThat(record.headers().lastWithName("__NEW").value()).isEqualTo("u");
    assertThat(record.headers().lastWithName("__table").value()).isEqualTo("User");
    assertThat(record.topic()).isEqualTo("new");
    assertThat(apply(envelope("d"), ENVELOPE, settings).topic()).isEqualTo("old");
    assertThatThrownBy(() -> apply(envelope("u"), ENVELOPE, Map.of("add.fields", "op:")))
        .isInstanceOf(ConfigException.class);
  }

  @Test
  void givenASettingOfDebeziumsThatIsNotHere_whenValidated_thenItIsRefusedWithOurs() {
    for (var refused :
        Map.of(
                "drop.tombstones", "delete.tombstone.handling.mode",
                "delete.handling.mode", "delete.tombstone.handling.mode",
                "drop.fields.header.name", "field.exclude.list")
            .entrySet()) {
      try (var transform = new ExtractNewDocumentState<SourceRecord>()) {
        assertThat(transform.config().validate(Map.of(refused.getKey(), "x")))
            .flatExtracting(ConfigValue::errorMessages)
            .singleElement(InstanceOfAssertFactories.STRING)
            .contains(refused.getKey(), refused.getValue());
        assertThat(transform.config().validate(Map.of()))
            .flatExtracting(ConfigValue::errorMessages)
            .isEmpty();
      }
    }
  }

  @Test
  void givenADelete_whenExtracted_thenTheModeSaysWhatBecomesOfIt() {
    SourceRecord tombstone = apply(envelope("d"), ENVELOPE, Map.of());
    assertThat(tombstone.value()).isNull();
    assertThat(tombstone.valueSchema()).isNull();
    assertThat(apply(envelope("d"), ENVELOPE, mode("drop"))).isNull();
    Struct rewritten = (Struct) apply(envelope("d"), ENVELOPE, mode("rewrite")).value();
    assertThat(rewritten.getString("name")).isEqualTo("old");
    assertThat(rewritten.getString("__deleted")).isEqualTo("true");
    Struct live = (Struct) apply(envelope("c"), ENVELOPE, mode("rewrite")).value();
    assertThat(live.getString("__deleted")).isEqualTo("false");
    Map<String, String> both = mode("rewrite-with-tombstone");
    assertThat(((Struct) apply(envelope("d"), ENVELOPE, both).value()).getString("__deleted"))
        .isEqualTo("true");
    assertThat(apply(null, null, both)).isNotNull();
    assertThat(apply(envelope("d"), ENVELOPE, mode("delete-to-tombstone")).value()).isNull();
  }

  @Test
  void givenTombstonesAndHeartbeats_whenExtracted_thenOnlyTheHeartbeatPasses() {
    assertThat(apply(null, null, Map.of())).isNull();
    Struct heartbeat = new Struct(SOURCE).put("seq", 1L);
    assertThat(apply(heartbeat, SOURCE, Map.of()).value()).isSameAs(heartbeat);
  }

  @Test
  void givenJsonWithoutASchema_whenExtracted_thenItIsTheSame() {
    Map<String, Object> envelope = new HashMap<>();
    envelope.put("op", "u");
    envelope.put("source", Map.of("seq", 7L));
    envelope.put("after", Map.of("name", "new"));
    Object value = apply(envelope, null, Map.of("add.fields", "source.seq")).value();
    assertThat(value).isEqualTo(Map.of("name", "new", "__source_seq", 7L));
  }

  @Test
  void givenATextThatIsNoTopic_whenRouted_thenASourceRefusesItAndASinkTakesIt() {
    Map<String, Object> envelope =
        Map.of("op", "c", "source", Map.of("docID", "bae-1"), "after", Map.of("name", "a b"));
    Map<String, String> settings = Map.of("route.by.field", "name");
    assertThatThrownBy(() -> apply(envelope, null, settings))
        .isInstanceOf(DataException.class)
        .hasMessageContainingAll("bae-1", "name", "U+0020", "route.topic.check");
    Map<String, String> unchecked = Map.of("route.by.field", "name", "route.topic.check", "false");
    assertThat(apply(envelope, null, unchecked).topic()).isEqualTo("a b");
    try (var transform = new ExtractNewDocumentState<SinkRecord>()) {
      transform.configure(settings);
      var record = new SinkRecord("t", 0, null, "k", null, envelope, 0);
      assertThat(transform.apply(record).topic()).isEqualTo("a b");
    }
  }

  @Test
  void givenAMemberWithTheNameOfAField_whenAdded_thenTheErrorNamesTheSetting() {
    Map<String, String> settings = Map.of("add.fields", "op:name", "add.fields.prefix", "");
    Map<String, Object> plain = Map.of("op", "c", "source", Map.of(), "after", Map.of("name", "a"));
    assertThatThrownBy(() -> apply(plain, null, settings))
        .hasMessageContainingAll("add.fields", "field name");
    assertThatThrownBy(() -> apply(envelope("c"), ENVELOPE, settings))
        .hasMessageContainingAll("add.fields", "field name");
  }

  @Test
  void givenANullInAFieldWithADefault_whenExtracted_thenItStaysNull() {
    Schema country = SchemaBuilder.string().optional().defaultValue("DE").build();
    Schema row = SchemaBuilder.struct().field("country", country).build();
    Schema schema =
        SchemaBuilder.struct()
            .name("t.Envelope")
            .field("after", row)
            .field("op", Schema.STRING_SCHEMA)
            .build();
    Struct envelope = new Struct(schema).put("op", "c").put("after", new Struct(row));
    Struct document = (Struct) apply(envelope, schema, Map.of()).value();
    assertThat(document.getWithoutDefault("country")).isNull();
  }

  @Test
  void givenAPlainDocumentWithFieldsOpAndSource_whenExtracted_thenItIsUnchanged() {
    Map<String, Object> document = Map.of("op", "add", "source", "web");
    assertThat(apply(document, null, Map.of()).value()).isSameAs(document);
  }

  private static Map<String, String> mode(String mode) {
    return Map.of("delete.tombstone.handling.mode", mode);
  }

  private static Struct envelope(String op) {
    Struct envelope = new Struct(ENVELOPE).put("op", op);
    envelope.put("source", new Struct(SOURCE).put("seq", 7L).put("table", "User"));
    if (!op.equals("c")) {
      envelope.put("before", new Struct(ROW).put("name", "old"));
    }
    return op.equals("d") ? envelope : envelope.put("after", new Struct(ROW).put("name", "new"));
  }

  private static SourceRecord apply(Object value, Schema schema, Map<String, String> settings) {
    try (var transform = new ExtractNewDocumentState<SourceRecord>()) {
      transform.configure(settings);
      return transform.apply(
          new SourceRecord(Map.of(), Map.of(), "t", null, null, "k", schema, value));
    }
  }

  @Test
  void givenAnErasure_whenExtracted_thenAnEmptyRowOrATombstoneReplacesTheDocument() {
    var delete =
        new SourceRecord(Map.of(), Map.of(), "t", ENVELOPE, envelope("d").put("before", null));
    delete.headers().addBoolean("defradb.erased", true).addLong("defradb.seq", 7);
    SourceRecord tombstone = delete.newRecord("t", null, null, null, null, null, null);
    try (var transform = new ExtractNewDocumentState<SourceRecord>()) {
      transform.configure(mode("rewrite"));
      assertThat(transform.apply(delete).valueSchema())
          .isEqualTo(apply(envelope("u"), ENVELOPE, mode("rewrite")).valueSchema());
      assertThat(transform.apply(tombstone)).isNull();
      transform.configure(mode("drop"));
      assertThat(transform.apply(tombstone)).isSameAs(tombstone);
    }
  }

  @ParameterizedTest
  @CsvSource({"tombstone,true", "rewrite-with-tombstone,true", "rewrite,false", "drop,false"})
  void givenTheMarkerOfASnapshot_whenExtracted_thenItPassesWhereTombstonesDo(
      String mode, boolean passes) {
    var marker = new SourceRecord(Map.of(), Map.of(), "t", null, null, "k", null, null);
    marker.headers().addString("defradb.snapshot.end", "feed=f");
    try (var transform = new ExtractNewDocumentState<SourceRecord>()) {
      transform.configure(Map.of("delete.tombstone.handling.mode", mode));

      assertThat(transform.apply(marker)).isSameAs(passes ? marker : null);
    }
  }
}
