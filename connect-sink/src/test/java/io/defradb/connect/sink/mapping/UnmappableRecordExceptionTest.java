package io.defradb.connect.sink.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.document.DocumentJson;
import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import java.time.DateTimeException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Values that no document can contain cause an error of their record, and never one of the task.
 */
class UnmappableRecordExceptionTest {
  @ParameterizedTest
  @CsvSource({
    "Time, 86400000",
    "MicroTime, 86400000000",
    "MicroTime, -1000000",
    "NanoTime, -1",
  })
  void givenATimeBeyondADay_whenItsFieldIsAString_thenItIsRefused_elseItIsANumber(
      String type, long amount) {
    Schema time = SchemaBuilder.int64().name("io.debezium.time." + type).build();
    assertRefused(struct("note", time, amount), "not a valid time of day");
    assertThat(document(struct("amount", time, amount))).isEqualTo("{\"amount\":" + amount + "}");
  }

  @Test
  void givenANumberWithAMilliardPlaces_whenMapped_thenItIsRefusedBeforeItFillsTheMemory() {
    assertRefused("{\"note\":1e999999999}", "too many digits");
    assertRefused("{\"note\":1e-999999999}", "too many digits");
    assertRefused("{\"amount\":1e999999999}", "does not fit an Int field");
    var shape = new CollectionSchema("Order", Map.of("active", FieldKind.BOOLEAN), Set.of());
    assertThatThrownBy(
            () -> RecordMapperTest.map(shape, Map.of("id", "o1"), "{\"active\":1e999999999}"))
        .isInstanceOf(UnmappableRecordException.class)
        .hasMessageContaining("neither true nor false");
    assertThat(document("{\"note\":1e30}")).isEqualTo("{\"note\":\"1" + "0".repeat(30) + "\"}");
  }

  @Test
  void givenJsonAsDeepAsTheNodeTakes_whenMapped_thenItPasses_andOneLevelMoreIsRefused() {
    int levels = Nesting.DEPTH_MAX - 1; // the document itself counts as one level
    String taken = "{\"meta\":" + nested(levels) + "}";
    assertThat(document(taken)).isEqualTo(taken);
    assertThat(DocumentJson.parse(taken, name -> FieldKind.JSON)).containsOnlyKeys("meta");
    String deeper = "{\"meta\":" + nested(levels + 1) + "}";
    assertRefused(deeper, "nested too deeply");
    assertThatThrownBy(() -> DocumentJson.parse(deeper, name -> FieldKind.JSON))
        .isInstanceOf(DefraException.class);
    assertRefused(Map.of("meta", nested(2000)), "exceeds the parser");
  }

  private static String nested(int levels) {
    return "[".repeat(levels) + "1" + "]".repeat(levels);
  }

  @Test
  void givenAnyOtherErrorOfAValue_whenMapped_thenTheRecordIsRefusedWithItsCause() {
    Schema decimal =
        SchemaBuilder.struct()
            .name("io.debezium.data.VariableScaleDecimal")
            .field("scale", Schema.INT64_SCHEMA)
            .field("value", Schema.BYTES_SCHEMA)
            .build();
    Object odd =
        struct("note", decimal, new Struct(decimal).put("scale", 1L).put("value", new byte[] {1}));
    assertThatThrownBy(() -> document(odd))
        .isInstanceOf(UnmappableRecordException.class)
        .hasMessageContaining("cannot be converted")
        .hasCauseInstanceOf(DataException.class);
    Schema day = SchemaBuilder.int64().name("io.debezium.time.Date").build();
    assertThatThrownBy(() -> document(struct("at", day, Long.MAX_VALUE)))
        .isInstanceOf(UnmappableRecordException.class)
        .hasCauseInstanceOf(DateTimeException.class);
  }

  @Test
  void givenANullInAList_whenItsFieldTakesNone_thenItIsRefusedAndBecomesNoEmptyText() {
    assertRefused(Map.of("tags", Arrays.asList("a", null)), "Kind: [String!]");
    assertThat(document(Map.of("meta", Arrays.asList(1L, null)))).isEqualTo("{\"meta\":[1,null]}");
  }

  @Test
  void givenAnArrayThatMongoCutShort_whenMapped_thenTheRecordIsRefusedWithItsPath() {
    assertRefused(
        """
        {"operationType":"update","documentKey":{"_id":"o1"},"updateDescription":
         {"updatedFields":{"amount":1},"truncatedArrays":[{"field":"tags","newSize":2}]}}
        """,
        "Path: tags");
  }

  @Test
  void givenAColumnNamedGeneration_whenTheNodeCountsLivesThere_thenOnlyItsOwnEventsBringOne() {
    Map<String, Object> row = Map.of("amount", 1L, CollectionSchema.GENERATION, 4L);
    assertThatThrownBy(() -> withGenerations(Map.of("id", "o1"), row))
        .isInstanceOf(UnmappableRecordException.class)
        .hasMessageContaining("field.rename");
    Map<String, Object> none = new HashMap<>(row);
    none.put(CollectionSchema.GENERATION, null);
    assertThat(withGenerations(Map.of("id", "o1"), none)).isNotNull();
    Map<String, Object> source = Map.of("feedId", "feed2", "collection", "Order");
    assertThat(
            withGenerations(Map.of("id", "o1"), Map.of("op", "u", "source", source, "after", row)))
        .isNotNull();
    assertThat(withGenerations(Map.of("docID", "bae-1"), row)).isNotNull();
  }

  private static Operation withGenerations(Object key, Object value) {
    Map<String, FieldKind> kinds = new HashMap<>(RecordMapperTest.SHAPE.kinds());
    kinds.put(CollectionSchema.GENERATION, FieldKind.INT);
    kinds.put("docID", FieldKind.STRING);
    var shape = new CollectionSchema("Order", kinds, Set.of());
    return RecordMapperTest.map(shape, key, value);
  }

  private static Struct struct(String field, Schema schema, @Nullable Object value) {
    return new Struct(SchemaBuilder.struct().field(field, schema).build()).put(field, value);
  }

  private static String document(Object value) {
    return RecordMapperTest.map(Map.of(), Map.of("id", "o1"), value).document().toString();
  }

  private static void assertRefused(Object value, String reason) {
    assertThatThrownBy(() -> document(value))
        .isInstanceOf(UnmappableRecordException.class)
        .hasMessageContaining(reason);
  }
}
