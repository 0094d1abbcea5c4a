package io.defradb.connect.sink.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class UnavailableValueTest {
  private static final String TEXT = "__debezium_unavailable_value";

  static Stream<Object> placeholders() {
    return Stream.of(
        List.of("b68a35a7-17ad-35b3-af2a-ae46edb4545a"),
        Map.of(TEXT, TEXT),
        "{\"%1$s\":\"%1$s\"}".formatted(TEXT),
        "{\"%1$s\" : \"%1$s\"}".formatted(TEXT),
        List.of(TEXT.getBytes(StandardCharsets.UTF_8)),
        TEXT.chars().mapToObj(code -> (long) code).toList(),
        TEXT.chars().mapToObj(code -> new Date(code * 86_400_000L)).toList());
  }

  @ParameterizedTest
  @MethodSource("placeholders")
  void givenThePlaceholderOfAColumnType_whenMapped_thenItsFieldIsUnchanged(Object value) {
    Operation operation = map(Map.of(), value);
    assertThat(operation.document()).isEmpty();
    assertThat(operation.row().unchanged()).containsExactly("meta");
  }

  static Stream<Object> data() {
    return Stream.of(
        "b68a35a7-17ad-35b3-af2a-ae46edb4545a",
        Map.of(TEXT, "x"),
        "{\"%s\":1}".formatted(TEXT),
        List.of(TEXT, TEXT),
        List.of(List.of(TEXT)),
        TEXT + ".");
  }

  @ParameterizedTest
  @MethodSource("data")
  void givenAValueThatResemblesThePlaceholder_whenMapped_thenItIsWritten(Object value) {
    assertThat(map(Map.of(), value).document().has("meta")).isTrue();
  }

  @Test
  void givenAConfiguredPlaceholder_whenMapped_thenItReplacesTheDefault() {
    for (String setting : List.of("??>", "hex:3f3f3e")) {
      Map<String, String> settings = Map.of("unavailable.value.placeholder", setting);
      for (Object value :
          List.of("??>", "Pz8+", "Pz8-", List.of(63, 63, 62), Map.of("??>", "??>"))) {
        assertThat(map(settings, value).document()).isEmpty();
      }
      assertThat(map(settings, TEXT).document().has("meta")).isTrue();
    }
  }

  @Test
  void givenAColumnWithTwoUnderscores_whenItHasThePlaceholder_thenItsFieldIsUnchanged() {
    Operation operation =
        RecordMapperTest.map(Map.of(), Map.of("id", "o1"), Map.of("__note", TEXT));
    assertThat(operation.row().unchanged()).containsExactly("note");
  }

  private static Operation map(Map<String, String> settings, Object value) {
    return RecordMapperTest.map(settings, Map.of("id", "o1"), Map.of("meta", value));
  }
}
