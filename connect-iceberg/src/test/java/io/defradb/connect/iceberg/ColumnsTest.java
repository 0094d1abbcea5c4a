package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ColumnsTest extends LakeFixture {
  private static final Schema TEXT = Schema.OPTIONAL_STRING_SCHEMA;
  private static final Schema AMOUNT =
      Decimal.builder(2).parameter("connect.decimal.precision", "5").build();
  private static final Schema ZONED =
      SchemaBuilder.string().name("io.debezium.time.ZonedTimestamp").build();
  private static final Schema VARIABLE =
      SchemaBuilder.struct()
          .name("io.debezium.data.VariableScaleDecimal")
          .field("scale", Schema.INT32_SCHEMA)
          .field("value", Schema.BYTES_SCHEMA)
          .build();
  private static final UUID ID = UUID.fromString("f79c3e09-677c-4bbd-a479-3f349cb785e7");

  private record Case(Schema schema, Object value, String column, Object stored) {}

  private static final List<Case> CASES =
      List.of(
          new Case(Schema.BOOLEAN_SCHEMA, true, "boolean", true),
          new Case(Schema.INT16_SCHEMA, (short) 7, "int", 7),
          new Case(Schema.FLOAT32_SCHEMA, 0.1f, "float", 0.1f),
          new Case(
              Schema.BYTES_SCHEMA, new byte[] {1, 2}, "binary", ByteBuffer.wrap(new byte[] {1, 2})),
          new Case(
              SchemaBuilder.array(Schema.OPTIONAL_FLOAT64_SCHEMA).build(),
              Arrays.asList(1.5, null),
              "list<double>",
              Arrays.asList(1.5, null)),
          new Case(AMOUNT, new BigDecimal("-999.99"), "decimal(5, 2)", new BigDecimal("-999.99")),
          new Case(
              Decimal.schema(40), new BigDecimal("1E-40"), "string", "0." + "0".repeat(39) + "1"),
          new Case(
              VARIABLE,
              new Struct(VARIABLE).put("scale", 3).put("value", new byte[] {-1}),
              "string",
              "-0.001"),
          new Case(
              org.apache.kafka.connect.data.Date.SCHEMA,
              new java.util.Date(-86_400_000),
              "date",
              LocalDate.parse("1969-12-31")),
          new Case(
              org.apache.kafka.connect.data.Time.SCHEMA,
              new java.util.Date(1_001),
              "time",
              LocalTime.parse("00:00:01.001")),
          new Case(
              org.apache.kafka.connect.data.Timestamp.SCHEMA,
              new java.util.Date(-1),
              "timestamptz",
              OffsetDateTime.parse("1969-12-31T23:59:59.999Z")),
          new Case(
              SchemaBuilder.int32().name("io.debezium.time.Date").build(),
              1,
              "date",
              LocalDate.parse("1970-01-02")),
          new Case(
              SchemaBuilder.int64().name("io.debezium.time.MicroTime").build(),
              1L,
              "time",
              LocalTime.parse("00:00:00.000001")),
          new Case(
              SchemaBuilder.int64().name("io.debezium.time.MicroTimestamp").build(),
              -1L,
              "timestamp",
              LocalDateTime.parse("1969-12-31T23:59:59.999999")),
          new Case(
              ZONED,
              "1960-01-02T03:04:05.123456789+01:00",
              "timestamptz",
              OffsetDateTime.parse("1960-01-02T02:04:05.123456Z")),
          new Case(
              ZONED,
              "2020-01-01T00:00:00+23:00",
              "timestamptz",
              OffsetDateTime.parse("2019-12-31T01:00Z")),
          new Case(
              ZONED,
              "2020-01-01T00:00:00.5-23:59",
              "timestamptz",
              OffsetDateTime.parse("2020-01-01T23:59:00.5Z")),
          new Case(
              SchemaBuilder.string().name("io.debezium.data.Uuid").build(),
              ID.toString(),
              "uuid",
              ID));

  @Test
  void givenANewFieldOfEachType_whenWritten_thenItHasItsTypeAndOldRowsHaveNull() throws Exception {
    topic.put("a", "Ann", 1);
    lake.write(topic);
    SchemaBuilder fields = TestTopic.fields();
    IntStream.range(0, CASES.size()).forEach(i -> fields.field("f" + i, CASES.get(i).schema()));
    var document = new Struct(fields.build());
    IntStream.range(0, CASES.size()).forEach(i -> document.put("f" + i, CASES.get(i).value()));
    topic.put("b", document);
    lake.write(topic);

    List<Record> rows = lake.rows(TestLake.USERS);
    for (int i = 0; i < CASES.size(); i++) {
      assertThat(lake.table().schema().findType("f" + i)).hasToString(CASES.get(i).column());
      assertThat(rows.get(0).getField("f" + i)).isNull();
      assertThat(rows.get(1).getField("f" + i)).isEqualTo(CASES.get(i).stored());
    }
  }

  @Test
  void givenAWiderTypeOfAPartitionColumn_whenOneBatchHasBoth_thenTheColumnIsWidened()
      throws Exception {
    lake.settings.put("iceberg.table.lake.User.partition-by", "age");
    topic.put("a", document("age", Schema.INT32_SCHEMA, 1));
    topic.put("c", document("age", Schema.INT32_SCHEMA, 1));
    lake.write(topic);
    topic.put("b", document("age", Schema.INT32_SCHEMA, 2));
    topic.put("a", "Ann", Long.MAX_VALUE);
    lake.write(topic);

    assertThat(lake.users()).containsExactly("a Ann " + Long.MAX_VALUE, "b null 2", "c null 1");
    assertThat(lake.table().spec().fields()).hasSize(1);
  }

  @Test
  void givenATableWithChosenTypes_whenValuesFitOrNot_thenTheyAreExactOrDeadLetters()
      throws Exception {
    lake.deadLetters = new ArrayList<>();
    lake.catalog.createTable(
        TestLake.USERS,
        new org.apache.iceberg.Schema(
            NestedField.optional(1, "name", Types.StringType.get()),
            NestedField.optional(2, "age", Types.DecimalType.of(4, 2))));
    topic.put("a", document("name", ZONED, "2026-01-02T03:04:05.123456789+01:00"));
    topic.put("b", document("age", TEXT, "8.750"));
    topic.put("c", document("age", TEXT, "8.755"));
    topic.put("c", document("age", AMOUNT, new BigDecimal("1.00")));
    topic.put("d", document("age", Schema.BOOLEAN_SCHEMA, true));
    topic.send("d", Map.of("op", "c"));
    topic.put("d", "Dan", 1).headers().addString("defradb.docID", "d");
    lake.write(topic);

    assertThat(lake.users())
        .containsExactly(
            "a 2026-01-02T03:04:05.123456789+01:00 null", "b null 8.75", "c null 1.00");
    assertThat(lake.deadLetters).hasSize(4);
    assertThat(String.join("\n", lake.deadLetters))
        .contains(
            "shop.User-1 at offset 1",
            "does not fit",
            "rename or drop",
            "schemas.enable",
            "message.key.columns")
        .doesNotContain("8.755");
    assertThat(lake.deadLetters)
        .allMatch(error -> error.matches(".*: document [cd]: .*get past it.*new snapshot"));
  }

  @Test
  void givenNamesThatEnginesDoNotDistinguish_whenAFieldIsRemoved_thenEachKeepsItsColumn()
      throws Exception {
    Schema all =
        TestTopic.fields().field("Name", TEXT).field("name", TEXT).field("__seq", TEXT).build();
    topic.put("a", new Struct(all).put("Name", "A").put("name", "a").put("__seq", "mine"));
    lake.write(topic);
    topic.put("b", document("name", TEXT, "b"));
    lake.write(topic);

    assertThat(lake.rows(TestLake.USERS))
        .map(row ->
            row.getField("Name") + " " + row.getField("___name") + " " + row.getField("_____seq"))
        .containsExactly("A a mine", "null b null");
  }

  @Test
  void givenATableWithNamesInLowerCase_whenWritten_thenTheTaskFailsUntilTheyAreRenamed()
      throws Exception {
    lake.catalog.createTable(
        TestLake.USERS,
        new org.apache.iceberg.Schema(
            NestedField.optional(1, "_docid", Types.StringType.get()),
            NestedField.optional(2, "firstname", Types.StringType.get())));
    topic.put("a", document("firstName", TEXT, "Ada"));

    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContainingAll("column _docid", "to _docID");
    lake.table().updateSchema().renameColumn("_docid", "_docID").commit();
    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContainingAll("column firstname", "to firstName");
    lake.table().updateSchema().renameColumn("firstname", "firstName").commit();
    lake.write(topic);

    assertThat(lake.table().schema().columns())
        .map(NestedField::name)
        .containsExactly("_docID", "firstName", "__feed", "__seq", "__cid");
    assertThat(lake.rows(TestLake.USERS))
        .map(row -> row.getField("firstName"))
        .containsExactly("Ada");
  }

  @Test
  void givenValuesThatTheSourceHasLeftOut_whenWritten_thenTheirRowsNameThemUntilTheyArrive()
      throws Exception {
    topic.put("a", document("name", TEXT, null));
    lake.write(topic);
    assertThat(lake.table().schema().findField("__omitted")).isNull();

    topic
        .put("b", document("name", TEXT, null))
        .headers()
        .addString("defradb.claim", "after.name,before.name");
    topic
        .put("c", document("name", TEXT, null))
        .headers()
        .addBytes("defradb.claim", "after.name".getBytes(StandardCharsets.UTF_8));
    lake.write(topic);
    assertThat(lake.rows(TestLake.USERS))
        .map(row -> String.valueOf(row.getField("__omitted")))
        .containsExactly("null", "[name]", "[name]");

    topic
        .put("c", document("name", TEXT, "Cid"))
        .headers()
        .addString("defradb.claim", "before.name");
    lake.write(topic);
    assertThat(lake.rows(TestLake.USERS))
        .map(row -> row.getField("name") + " " + row.getField("__omitted"))
        .containsExactly("null null", "null [name]", "Cid null");
  }

  @Test
  void givenNoCreationOrEvolution_whenTheyAreNeeded_thenTheTaskFails() {
    topic.put("a", "Ann", 1);
    lake.settings.put("iceberg.tables.auto-create-enabled", "false");
    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("lake.User does not exist");

    lake.settings.remove("iceberg.tables.auto-create-enabled");
    lake.settings.put("iceberg.tables.default-partition-by", "day(born)");
    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContainingAll("cannot be partitioned", "born");

    lake.settings.remove("iceberg.tables.default-partition-by");
    lake.settings.put("iceberg.tables.evolve-schema-enabled", "false");
    lake.write(topic);
    topic.put("b", document("city", TEXT, "Bonn"));
    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContaining("the field city has no column");
  }

  /** The expected partitions count whole periods since 1970, as Iceberg's specification does. */
  @ParameterizedTest
  @CsvSource({
    "hour, 1969-12-31T23:00:00.999999Z, -1",
    "day, 1969-12-31T00:00:00.999999Z, -1",
    "day, 1969-12-30T23:59:59.999999Z, -2",
    "month, 1969-11-01T00:00:00.999999Z, -2",
    "year, 1960-01-01T00:00:00.999999Z, -10",
    "year, 1960-01-01T00:00:00Z, -10"
  })
  void givenATimeBefore1970_whenPartitioned_thenItsFileHasTheSpecifiedPartition(
      String period, String time, int partition) throws Exception {
    lake.settings.put("iceberg.tables.default-partition-by", period + "(born)");
    topic.put("a", document("born", ZONED, time));

    lake.write(topic);

    try (var files = lake.table().newScan().filter(Expressions.equal("born", time)).planFiles()) {
      assertThat(files)
          .extracting(task -> task.file().partition().get(0, Integer.class))
          .containsExactly(partition);
    }
  }

  private static Struct document(String field, Schema schema, Object value) {
    return new Struct(TestTopic.fields().field(field, schema).build()).put(field, value);
  }
}
