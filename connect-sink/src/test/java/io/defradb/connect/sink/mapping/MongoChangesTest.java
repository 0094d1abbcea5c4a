package io.defradb.connect.sink.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.document.FieldKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MongoDB's change events for a whole document, and those without one. */
class MongoChangesTest {
  private static final Map<String, String> SETTINGS =
      Map.of("primary.key.mode", "record_value", "primary.key.fields", "id");
  private static final String REPLACE =
      """
      {"operationType":"replace","ns":{"db":"d","coll":"c"},"documentKey":{"_id":"a1"},
       "fullDocument":{"_id":"a1","amount":2}}
      """;

  @Test
  void givenAReplacedDocument_whenItsEventDoesNotSayWhatWasThere_thenAllOtherFieldsAreNull() {
    assertThat(cleared(RecordMapperTest.map(SETTINGS, null, REPLACE)))
        .containsExactlyInAnyOrder("price", "at", "note", "tags", "raw", "meta", "customer_id");
    Map<String, Object> event = new HashMap<>(Map.of("op", "u", "source", Map.of()));
    event.put("after", "{\"_id\":\"a1\",\"amount\":2}");
    event.put("updateDescription", null);
    assertThat(cleared(RecordMapperTest.map(Map.of(), Map.of("id", "\"a1\""), event)))
        .as("as Debezium sends it")
        .hasSize(7);
    event.put("op", "c");
    assertThat(cleared(RecordMapperTest.map(Map.of(), Map.of("id", "\"a1\""), event))).isEmpty();
  }

  @Test
  void givenAReplacedDocument_whenSomeFieldsAreNotWrittenHere_thenTheyStayAsTheyAre() {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.put("field.include.list", "amount,note,tags");
    settings.put("field.exclude.list", "tags");
    assertThat(cleared(RecordMapperTest.map(settings, null, REPLACE))).containsExactly("note");
    settings.put("field.include.list", "amount,__note");
    assertThat(cleared(RecordMapperTest.map(settings, null, REPLACE)))
        .as("the name without underscores that __note has here")
        .containsExactly("note");
    String knowing =
        REPLACE.replace(
            "\"fullDocument\"", "\"fullDocumentBeforeChange\":{\"note\":\"x\"},\"fullDocument\"");
    assertThat(cleared(RecordMapperTest.map(SETTINGS, null, knowing))).containsExactly("note");
  }

  /** The node creates a vector only if none is written, and null counts as a written one. */
  @Test
  void givenAReplacedDocument_whenTheNodeMakesAFieldItself_thenThatIsLeftToTheNode() {
    CollectionSchema order = RecordMapperTest.SHAPE;
    Map<String, FieldKind> kinds = new HashMap<>(order.kinds());
    kinds.put("note_v", FieldKind.FLOAT32_ARRAY);
    var shape = new CollectionSchema("Order", kinds, order.counters(), Set.of("note_v"));
    Operation operation = RecordMapperTest.map(shape, Map.of("_data", "82"), REPLACE);
    assertThat(cleared(operation)).contains("note").doesNotContain("note_v");
  }

  /**
   * With the worker's own converter a source writes the document this way, and the key has no
   * further information.
   */
  @Test
  void givenAKeyWithItsSchemaBesideIt_whenMapped_thenItIsRefusedOnlyWhereItIsNeeded() {
    Map<String, Object> key =
        Map.of("schema", Map.of("type", "string"), "payload", "{\"_data\":\"82\"}");
    assertThat(RecordMapperTest.map(Map.of(), key, REPLACE).key()).hasToString("{\"id\":\"a1\"}");
    Map<String, Object> event =
        Map.of("op", "c", "source", Map.of(), "after", "{\"_id\":\"a1\",\"amount\":2}");
    assertThat(RecordMapperTest.map(SETTINGS, key, event).key()).hasToString("{\"id\":\"a1\"}");
    assertKeyRefused(Map.of(), key, event);
    Map<String, Object> update = new HashMap<>(Map.of("op", "u", "source", Map.of()));
    update.put("updateDescription", Map.of("updatedFields", "{\"amount\":5}"));
    update.put("after", null);
    assertKeyRefused(SETTINGS, key, update);
    Map<String, Object> delete = new HashMap<>(Map.of("op", "d", "source", Map.of()));
    delete.put("updateDescription", null);
    delete.put("before", null);
    assertKeyRefused(Map.of("delete.enabled", "true"), key, delete);
  }

  private static void assertKeyRefused(Map<String, String> settings, Object key, Object event) {
    assertThatThrownBy(() -> RecordMapperTest.map(settings, key, event))
        .isInstanceOf(UnmappableRecordException.class)
        .hasMessageContaining("key.converter.schemas.enable=true");
  }

  private static List<String> cleared(Operation operation) {
    assertThat(operation.document().get("amount").asLong()).isEqualTo(2);
    return operation.document().properties().stream()
        .filter(field -> field.getValue().isNull())
        .map(Map.Entry::getKey)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"drop", "dropDatabase", "rename"})
  void givenAnEventOfAWholeCollection_whenMapped_thenItIsRefusedAndMakesNoDocument(String type) {
    String event =
        "{\"_id\":{\"_data\":\"82\"},\"operationType\":\"%s\",\"ns\":{\"db\":\"d\"}}"
            .formatted(type);
    assertThatThrownBy(() -> RecordMapperTest.map(SETTINGS, null, event))
        .isInstanceOf(UnmappableRecordException.class)
        .hasMessageContaining("drops or renames a whole collection")
        .hasMessageContaining("OperationType: " + type);
  }

  @ParameterizedTest
  @ValueSource(strings = {"invalidate", "createIndexes"})
  void givenAnEventThatIsAboutNoDocument_whenMapped_thenItAsksForNothing(String type) {
    String event =
        "{\"_id\":{\"_data\":\"82\"},\"operationType\":\"%s\",\"clusterTime\":1}".formatted(type);
    assertThat(RecordMapperTest.mapped(Map.of(), Map.of("_data", "82"), event)).isEmpty();
    Map<String, Object> withSchema =
        Map.of("_id", "{\"_data\":\"82\"}", "operationType", type, "ns", Map.of("db", "d"));
    assertThat(RecordMapperTest.mapped(Map.of(), "{\"_data\":\"82\"}", withSchema))
        .as("as output.format.value=schema has it")
        .isEmpty();
  }

  @Test
  void givenADocumentWithMembersOfAnEvent_whenItIsNone_thenItIsWritten() {
    Map<String, String> evolving = Map.of("schema.evolution", "basic");
    for (Map<String, Object> value :
        List.<Map<String, Object>>of(
            Map.of("operationType", "sale", "ns", "shop"),
            Map.of("operationType", "create", "ns", "shop", "user", "ann"),
            Map.of("_id", "o1", "operationType", "drop", "ns", "shop", "user", "ann"),
            Map.of("op", "t", "source", "web"),
            Map.of("op", "m", "source", Map.of("app", "web")))) {
      Map<String, Object> written = new HashMap<>(value);
      written.remove("_id"); // the key
      assertThat(RecordMapperTest.map(evolving, Map.of("id", "o1"), value).document().fieldNames())
          .toIterable()
          .containsExactlyInAnyOrderElementsOf(written.keySet());
    }
  }

  @Test
  void givenAnEnvelopeWithoutARow_whenMapped_thenATruncateIsRefusedAndAMessageIsIgnored() {
    Map<String, Object> truncate = Map.of("op", "t", "source", Map.of(), "ts_ms", 1L);
    assertThatThrownBy(() -> RecordMapperTest.map(Map.of(), Map.of("id", "o1"), truncate))
        .isInstanceOf(UnmappableRecordException.class)
        .hasMessageContainingAll("truncates a table", "Op: t");
    Map<String, Object> message = Map.of("op", "m", "source", Map.of(), "ts_ms", 1L);
    assertThat(RecordMapperTest.mapped(Map.of(), Map.of("id", "o1"), message)).isEmpty();
  }
}
