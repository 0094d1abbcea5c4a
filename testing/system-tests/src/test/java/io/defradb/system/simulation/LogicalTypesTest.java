package io.defradb.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.connect.source.record.SnapshotMarkers;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The types of columns pass through a sink, a real node and a source. */
@Tag("slow")
class LogicalTypesTest extends SharedNode {
  private static final String SINK = "auto.create=true;logical.types.enabled=true";
  private static final String TYPED = "logical.types.enabled=true";
  private static final String DEBEZIUM = "io.debezium.";

  private final DebeziumTable table =
      new DebeziumTable("public", name).columns("id", Schema.INT32_SCHEMA);
  private @Nullable SourceMember source;

  @AfterEach
  void stopSource() {
    if (source != null) {
      source.stop();
      source = null;
    }
  }

  private void startSource(String more) {
    stopSource();
    Map<String, String> settings =
        settings("topic.prefix=p;collection.include.list=$T;poll.interval.ms=20;" + more);
    settings.remove("topics");
    source = new SourceMember(settings, new Random(1), 0);
  }

  /** Returns the source's event with a number, from 0. */
  private SourceRecord event(int number) {
    return await()
        .atMost(Duration.ofMinutes(2))
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .until(
            () -> {
              source.turn();
              return source.committed().stream()
                  .filter(it -> it.topic().equals("p." + name) && !SnapshotMarkers.isMarker(it))
                  .toList();
            },
            events -> events.size() > number)
        .get(number);
  }

  private Struct after(int number) {
    return ((Struct) event(number).value()).getStruct("after");
  }

  private static SchemaBuilder named(SchemaBuilder schema, String name) {
    return schema.name(DEBEZIUM + name).version(1);
  }

  /** Adds a column for each schema and value, and expects the source to send them unchanged. */
  private void assertRoundTrip(String settings, Object... columns) {
    Object[] row = new Object[1 + columns.length / 2];
    row[0] = 1;
    for (int i = 1; i < row.length; i++) {
      table.column("c" + i, ((SchemaBuilder) columns[2 * i - 2]).optional().build());
      row[i] = columns[2 * i - 1];
    }
    assertThat(run(table.insert(row), SINK)).isEmpty();
    startSource(settings);

    Struct sent = after(0);
    sent.validate();
    for (int i = 1; i < row.length; i++) {
      assertThat(sent.get("c" + i)).as("c" + i).isEqualTo(row[i]);
      assertThat(sent.schema().field("c" + i).schema().name())
          .isEqualTo(((Schema) columns[2 * i - 2]).name());
    }
  }

  @Test
  void givenDebeziumsTypes_thenEachValueLeavesAsItCame() {
    assertRoundTrip(
        TYPED + ";message.key.columns=$T:id",
        SchemaBuilder.int8(),
        (byte) -128,
        SchemaBuilder.int16(),
        (short) 7,
        SchemaBuilder.float32(),
        0.1f,
        SchemaBuilder.bytes(),
        new byte[] {0, -1},
        Decimal.builder(2),
        new BigDecimal("-8.50"),
        named(SchemaBuilder.int32(), "time.Date"),
        -1,
        named(SchemaBuilder.int32(), "time.Time"),
        86_399_999,
        named(SchemaBuilder.int64(), "time.MicroTime"),
        1L,
        named(SchemaBuilder.int64(), "time.NanoTime"),
        1L,
        named(SchemaBuilder.int64(), "time.Timestamp"),
        -1L,
        named(SchemaBuilder.int64(), "time.MicroTimestamp"),
        -1L,
        named(SchemaBuilder.int64(), "time.NanoTimestamp"),
        Long.MIN_VALUE,
        named(SchemaBuilder.int64(), "time.MicroDuration"),
        -1L,
        named(SchemaBuilder.string(), "time.ZonedTimestamp"),
        "2024-02-29T10:00:00.5+02:00",
        named(SchemaBuilder.string(), "time.ZonedTime"),
        "10:00:00Z",
        named(SchemaBuilder.string(), "data.Uuid"),
        "0a0b0c0d-0000-4000-8000-00000000000f",
        named(SchemaBuilder.string(), "data.Json"),
        "[1]",
        SchemaBuilder.array(Schema.INT16_SCHEMA),
        List.of((short) 1));
    assertThat(((Struct) event(0).key()).get("id")).isEqualTo(1);
  }

  @Test
  void givenConnectsTypes_whenTheSourceAsksForThem_thenFinerTimesStillKeepEveryDigit() {
    assertRoundTrip(
        TYPED + ";time.precision.mode=connect",
        org.apache.kafka.connect.data.Date.builder(),
        new Date(86_400_000),
        Time.builder(),
        new Date(1),
        Timestamp.builder(),
        new Date(-1),
        named(SchemaBuilder.int64(), "time.MicroTimestamp"),
        1L);
  }

  @Test
  void givenASourceWithoutTheSetting_thenItsSchemasStay() {
    run(table.column("n", Decimal.schema(2)).insert(1, new BigDecimal("8.50")), SINK);
    startSource("name=plain");

    assertThat(List.of(after(0).get("id"), after(0).get("n"))).containsExactly(1L, "8.50");
  }

  @Test
  void givenAWiderColumn_whenAValueNeedsIt_thenSinkAndRunningSourceFollow() {
    run(table.column("n", Schema.INT16_SCHEMA).insert(1, (short) 1), SINK);
    startSource(TYPED);
    assertThat(after(0).get("n")).isEqualTo((short) 1);

    table.column("n", Schema.INT32_SCHEMA).update(1, 2).update(1, 70_000);
    assertThat(run(table, SINK)).singleElement().asString().contains("logical type", "smallint");
    assertThat(after(1).get("n")).isEqualTo((short) 2);

    assertThat(run(table.update(1, 80_000), SINK + ";schema.evolution=basic")).isEmpty();
    assertThat(after(2).get("n")).isEqualTo(80_000);
  }

  @Test
  void givenAnExistingCollection_thenTheSinkDeclaresItsTypesAndTheNodeKeepsThem() {
    run(table.column("n", Decimal.schema(2)).insert(1, new BigDecimal("8.50")), "auto.create=true");
    String version =
        node.sendRequest(client -> client.collection(name)).at("/version/VersionID").asText();
    assertThat(run(table.insert(2, new BigDecimal("1.00")), SINK)).isEmpty();
    node.restart();

    assertThat(
            node.sendRequest(client -> client.collection(name)).at("/version/VersionID").asText())
        .isEqualTo(version);
    assertThatThrownBy(() -> request("mutation { update_$T(input: {n: \"0.125\"}) { id } }"))
        .hasMessageContainingAll("does not fit", "Field: n", "numeric(*,2)");
    assertThat(request("{ $T(order: {id: ASC}) { n } }")).isEqualTo("[{'n':'8.50'},{'n':'1.00'}]");
  }

  @Test
  void givenAValueFromBeforeTheDeclaration_thenTheSourceFailsOrNamesWhatItLeavesOut() {
    addSchema("type $T { code: String n: Int @logical(type: \"smallint\") }");
    request("mutation { create_$T(input: {code: \"x\", n: 1}) { n } }");
    addSchema("extend type $T @logical(field: \"code\", type: \"uuid\")");
    String lenient = TYPED + ";event.converting.failure.handling.mode=warn";

    startSource(TYPED);
    assertThatThrownBy(() -> event(0))
        .isInstanceOf(ConnectException.class)
        .hasMessageContainingAll("bae-", "after.code=uuid");
    startSource(lenient + ";message.key.columns=$T:code");
    assertThatThrownBy(() -> event(0)).hasMessageContaining("a key cannot be left out");

    startSource(lenient);
    assertThat(after(0).get("code")).isNull();
    assertThat(after(0).get("n")).isEqualTo((short) 1);
    assertThat(event(0).headers().lastWithName("defradb.claim").value()).isEqualTo("after.code");
    startSource(TYPED + ";column.mask.with.2.chars=code");
    assertThat(after(0).get("code")).isEqualTo("**");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          @logical(field: "n", type: "smallint")             | can only be widened
          @logical(field: "m", type: "smallint")             | does not have
          @logical(type: "date")                             | needs a field
          { s: String @logical(type: "date") }               | of the kind DateTime
          { s: String @logical(type: "guid") }               | unknown logical type
          { c: Int @crdt(type: pncounter) @logical(type: "integer") } | counter
          """)
  void givenAnInvalidDeclaration_thenItIsRejected(String extension, String error) {
    addSchema("type $T { n: Int @logical(type: \"integer\") }");

    assertThatThrownBy(() -> addSchema("extend type $T " + extension)).hasMessageContaining(error);
  }
}
