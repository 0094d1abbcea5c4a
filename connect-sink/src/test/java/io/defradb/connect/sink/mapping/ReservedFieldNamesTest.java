package io.defradb.connect.sink.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.document.FieldKind;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Debezium's transforms add fields such as {@code __op}, and GraphQL reserves these names. */
class ReservedFieldNamesTest {
  private static final Map<String, Object> FLATTENED =
      Map.of("name", "n", "__op", "u", "__deleted", "false", "__source_ts_ms", 5L);

  @Test
  void givenFieldsWithTwoUnderscores_whenACollectionIsMade_thenItHasThemWithout() {
    var node = new RecordMapperTest.FixedCollections(null);
    Operation operation =
        RecordMapperTest.mapper(Map.of("auto.create", "true"), node)
            .map(RecordMapperTest.record(Map.of("id", 7L, "__dbz__table", "t1"), FLATTENED))
            .orElseThrow();
    assertThat(node.shape.kinds())
        .containsOnlyKeys("id", "dbz__table", "name", "op", "deleted", "source_ts_ms");
    assertThat(operation.key()).isEqualTo(json("{'id':7,'dbz__table':'t1'}"));
    assertThat(operation.document())
        .isEqualTo(json("{'name':'n','op':'u','deleted':'false','source_ts_ms':5}"));
  }

  @Test
  void givenACollectionWithFieldsOfTwoUnderscores_whenWritten_thenTheyKeepTheirNames() {
    var node =
        new RecordMapperTest.FixedCollections(
            new CollectionSchema(
                "Order",
                Map.of("id", FieldKind.INT, "__op", FieldKind.STRING, "name", FieldKind.STRING),
                Set.of()));
    Operation operation =
        RecordMapperTest.mapper(Map.of("schema.evolution", "basic"), node)
            .map(RecordMapperTest.record(Map.of("id", 7L), FLATTENED))
            .orElseThrow();
    assertThat(operation.document())
        .isEqualTo(json("{'name':'n','__op':'u','deleted':'false','source_ts_ms':5}"));
  }

  @Test
  void givenSuchAColumnThatIsNull_whenMapped_thenItDoesNotGetTheOthersValue() {
    Map<String, Object> value = new HashMap<>(Map.of("__deleted", "false"));
    value.put("deleted", null);
    assertThatThrownBy(() ->
            RecordMapperTest.mapper(
                    Map.of("auto.create", "true"), new RecordMapperTest.FixedCollections(null))
                .map(RecordMapperTest.record(Map.of("id", 7L), value)))
        .hasMessageContaining("field.rename");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "field.exclude.list | __op,__deleted           | {'name':'n','source_ts_ms':5}",
        "field.include.list | __op,name                | {'name':'n','op':'u'}",
        "field.include.list | name                     | {'name':'n'}",
        "field.rename       | __op:change,__deleted:x  |"
            + " {'name':'n','change':'u','x':'false','source_ts_ms':5}",
      })
  void givenSettingsThatNameFieldsWithTwoUnderscores_whenACollectionIsMade_thenTheyHold(
      String setting, String fields, String document) {
    Operation operation =
        RecordMapperTest.mapper(
                Map.of("auto.create", "true", setting, fields),
                new RecordMapperTest.FixedCollections(null))
            .map(RecordMapperTest.record(Map.of("id", 7L), FLATTENED))
            .orElseThrow();
    assertThat(operation.document()).isEqualTo(json(document));
  }

  @Test
  void givenAColumnThatHasTheNameWithoutUnderscores_whenTheValuesDiffer_thenARenameIsRequested() {
    Map<String, Object> value = Map.of("deleted", 3L, "__deleted", "false");
    assertThatThrownBy(() ->
            RecordMapperTest.mapper(
                    Map.of("auto.create", "true"), new RecordMapperTest.FixedCollections(null))
                .map(RecordMapperTest.record(Map.of("id", 7L), value)))
        .isInstanceOf(UnmappableRecordException.class)
        .hasMessageContaining("field.rename")
        .hasMessageContaining("__deleted");
    Operation operation =
        RecordMapperTest.mapper(
                Map.of("auto.create", "true", "field.exclude.list", "__deleted"),
                new RecordMapperTest.FixedCollections(null))
            .map(RecordMapperTest.record(Map.of("id", 7L), value))
            .orElseThrow();
    assertThat(operation.document()).isEqualTo(json("{'deleted':3}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "true  | field.include.list | name,__deleted | {'name':'n','__deleted':'false'}",
        "true  | field.exclude.list | deleted        | {'name':'n','__deleted':'false'}",
        "false | field.include.list | name,__deleted | {'name':'n','deleted':'false'}",
        "false | field.include.list | name,deleted   | {'name':'n','deleted':3}",
        "false | field.exclude.list | deleted        | {'name':'n','deleted':'false'}",
        "false | field.exclude.list | __deleted      | {'name':'n','deleted':3}",
      })
  void givenFieldsThatDifferByTwoUnderscores_whenAListNamesOne_thenItMeansThatOne(
      boolean isInCollection, String setting, String fields, String document) {
    CollectionSchema shape =
        new CollectionSchema(
            "Order",
            Map.of("id", FieldKind.INT, "name", FieldKind.STRING, "__deleted", FieldKind.STRING),
            Set.of());
    Operation operation =
        RecordMapperTest.mapper(
                Map.of("auto.create", "true", setting, fields),
                new RecordMapperTest.FixedCollections(isInCollection ? shape : null))
            .map(
                RecordMapperTest.record(
                    Map.of("id", 7L), Map.of("name", "n", "deleted", 3L, "__deleted", "false")))
            .orElseThrow();
    assertThat(operation.document()).isEqualTo(json(document));
  }

  private static JsonNode json(String text) {
    try {
      return new ObjectMapper()
          .enable(DeserializationFeature.USE_LONG_FOR_INTS)
          .readTree(text.replace('\'', '"'));
    } catch (JsonProcessingException e) {
      throw new AssertionError(e);
    }
  }
}
