package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.types.Types;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A column keeps one encoding, and the remedies for a record that does not fit it work. */
@Tag("slow")
class EncodingsTest extends LakeFixture {
  private static final Form HEX = new Form(Schema.STRING_SCHEMA, "d35db7", null);
  private static final Form BYTES = new Form(Schema.BYTES_SCHEMA, new byte[] {-45, 93, -73}, null);
  private static final Form ZONED =
      named(SchemaBuilder.string(), "ZonedTimestamp", "1970-01-01T00:00:00.001001Z");
  private static final Form MILLIS = new Form(Timestamp.SCHEMA, new Date(1), null);
  private static final Form DURATION = named(SchemaBuilder.int64(), "MicroDuration", 5L);

  /** A value as a source sends it. {@code declared} is null for a released source. */
  private record Form(Schema schema, Object value, String declared) {
    Form declaring(String encoding) {
      return new Form(schema, value, encoding);
    }

    Form inAList() {
      return new Form(SchemaBuilder.array(schema).build(), List.of(value), declared);
    }

    Struct in(String field) {
      SchemaBuilder document = TestTopic.fields().field(field, schema);
      if (declared != null) {
        document.parameter(
            "defradb.encodings", declared.equals("none") ? declared : field + "=" + declared);
      }
      return new Struct(document.build()).put(field, value);
    }
  }

  private record Switch(Form before, Form after) {}

  @Test
  void givenAnotherEncodingThatTheTypeCouldStore_whenANewTaskGetsIt_thenItIsRejected()
      throws Exception {
    List<Switch> switches =
        List.of(
            new Switch(HEX, BYTES),
            new Switch(HEX, DURATION),
            new Switch(HEX.inAList(), DURATION.inAList()),
            new Switch(HEX, decimal(8, 2, "1.50")),
            new Switch(decimal(50, 2, "1.50"), decimal(52, 4, "1.5000")),
            new Switch(ZONED, MILLIS),
            new Switch(MILLIS, ZONED),
            new Switch(DURATION, MILLIS),
            new Switch(HEX.declaring("none"), HEX.declaring("base64")),
            new Switch(HEX.declaring("truncated:8"), HEX.declaring("none")),
            new Switch(decimal(8, 2, "1.50"), new Form(Schema.STRING_SCHEMA, "1", "truncated:1")));

    write(switches);

    assertThat(lake.deadLetters).hasSameSizeAs(switches).allMatch(it -> it.contains("encoding"));
    assertThat(lake.rows(TestLake.USERS)).hasSameSizeAs(switches);
  }

  @Test
  void givenAnotherFormThatStoresEqualValues_whenWritten_thenTheColumnTakesIt() throws Exception {
    String id = "f79c3e09-677c-4bbd-a479-3f349cb785e7";
    List<Switch> switches =
        List.of(
            new Switch(
                new Form(Schema.STRING_SCHEMA, id, "none"),
                new Form(SchemaBuilder.string().name("io.debezium.data.Uuid").build(), id, "none")),
            new Switch(
                new Form(Schema.INT64_SCHEMA, 7L, null),
                new Form(Schema.INT16_SCHEMA, (short) 7, null)),
            new Switch(
                named(SchemaBuilder.int64(), "Timestamp", 1L),
                named(SchemaBuilder.int64(), "MicroTimestamp", 1000L)),
            new Switch(decimal(8, 2, "1.50"), decimal(12, 4, "1.5000")),
            new Switch(ZONED, ZONED.declaring("none")));

    write(switches);

    assertThat(lake.deadLetters).isEmpty();
    for (int i = 0; i < switches.size(); i++) {
      assertThat(values("f" + i)).filteredOn(it -> !it.equals("null")).hasSize(2);
      assertThat(values("f" + i).stream().distinct()).hasSize(2);
    }
  }

  @Test
  void givenATableAndEventsOfARelease_whenTheSourceIsUpgraded_thenOnlyALaterChangeIsRejected()
      throws Exception {
    topic.put("a", HEX.in("body"));
    lake.write(topic);
    UpdateProperties release = lake.table().updateProperties();
    lake.table().properties().keySet().stream()
        .filter(name -> name.startsWith("defradb."))
        .forEach(release::remove);
    release.commit();
    topic.put("b", HEX.in("body"));
    topic.put("d", HEX.declaring("base64").in("body"));
    topic.put("c", HEX.in("body"));
    lake.write(topic);
    assertThat(values("body")).hasSize(4);

    topic
        .put("a", HEX.declaring("none").in("body"))
        .headers()
        .addString("defradb.claim", "after.x");
    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContainingAll("document a", "\"string:plain\"", "\"string:base64\"");
  }

  @Test
  void givenAWiderScale_whenTheColumnIsRenamedAndASnapshotSent_thenNoValueIsLost()
      throws Exception {
    topic.put("a", decimal(8, 2, "1.50").in("amount"));
    topic.put("evicted", decimal(8, 2, "2.50").in("amount"));
    lake.write(topic);
    topic.put("b", decimal(12, 4, "1.2345").in("amount"));
    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContainingAll(
            "document b", "decimal(12, 4)", "rename or drop the column amount", "execute-snapshot")
        .hasMessageNotContaining("1.2345");

    lake.table().updateSchema().renameColumn("amount", "before").commit();
    lake.write(topic);
    topic.put("a", decimal(12, 4, "1.5000").in("amount"));
    lake.write(topic);

    assertThat(values("amount")).containsExactly("1.5000", "1.2345", "null");
    assertThat(values("before")).containsExactly("null", "null", "2.50");
  }

  @Test
  void givenAnOutdatedRecordInAnotherPartition_whenBothRemediesAreApplied_thenTheColumnIsRefilled()
      throws Exception {
    topic.put("a", HEX.in("body"));
    lake.write(topic);
    topic.put("c", HEX.in("body"));
    topic.put("b", BYTES.in("body"));
    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("document b");

    lake.table().updateSchema().deleteColumn("body").commit();
    assertThatThrownBy(() -> lake.write(topic)).hasMessageContainingAll("document c", "get past");
    lake.deadLetters = new ArrayList<>();
    List.of("a", "b", "c").forEach(docId -> topic.put(docId, BYTES.in("body")));
    lake.write(topic);

    assertThat(lake.deadLetters).hasSize(1);
    assertThat(lake.table().schema().findType("body")).isEqualTo(Types.BinaryType.get());
    assertThat(values("body")).hasSize(3).doesNotContain("null");
    assertThat(lake.table().properties().entrySet())
        .filteredOn(property -> property.getKey().startsWith("defradb.encoding."))
        .map(Map.Entry::getValue)
        .containsExactly("value");
  }

  @Test
  void givenAValueThatNoColumnCouldStore_whenRejected_thenTheRemedyIsToCorrectTheDocument() {
    topic.put("a", named(SchemaBuilder.string(), "ZonedTimestamp", "yesterday").in("at"));

    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContainingAll("document a", "Correct the document", "errors.tolerance=all")
        .hasMessageNotContainingAny("rename", "yesterday");
  }

  /** Writes each form to a document of its own, with one field for each switch. */
  private void write(List<Switch> switches) {
    lake.deadLetters = new ArrayList<>();
    for (int i = 0; i < switches.size(); i++) {
      topic.put("before" + i, switches.get(i).before().in("f" + i));
    }
    lake.write(topic);
    for (int i = 0; i < switches.size(); i++) {
      topic.put("after" + i, switches.get(i).after().in("f" + i));
    }
    lake.write(topic);
  }

  private List<String> values(String column) throws IOException {
    return lake.rows(TestLake.USERS).stream()
        .map(row -> String.valueOf(row.getField(column)))
        .toList();
  }

  private static Form named(SchemaBuilder schema, String name, Object value) {
    return new Form(schema.name("io.debezium.time." + name).build(), value, null);
  }

  private static Form decimal(int precision, int scale, String value) {
    return new Form(
        Decimal.builder(scale)
            .parameter("connect.decimal.precision", Integer.toString(precision))
            .build(),
        new BigDecimal(value),
        null);
  }
}
