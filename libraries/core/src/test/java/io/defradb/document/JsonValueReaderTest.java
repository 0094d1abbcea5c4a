package io.defradb.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonValueReaderTest {
  private static List<String> values(String json) throws IOException {
    var in = new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8));
    var reader = new JsonValueReader(in);
    var values = new ArrayList<String>();
    for (byte[] value = reader.next(); value != null; value = reader.next()) {
      values.add(new String(value, StandardCharsets.UTF_8));
    }
    assertThat(reader.next()).isNull();
    return values;
  }

  @Test
  void givenAnArray_whenRead_thenItsElementsAreAsWritten() throws IOException {
    assertThat(values(" [ {\"a\":[1, {\"b\":\"]}\\\"\"}]} ,{},\n -0.10 , null,\"\\\\\",[[]] ]\n"))
        .containsExactly(
            "{\"a\":[1, {\"b\":\"]}\\\"\"}]}", "{}", "-0.10", "null", "\"\\\\\"", "[[]]");
    assertThat(values("[]")).isEmpty();
  }

  @Test
  void givenValuesThatFollowEachOther_whenRead_thenEachIsOne() throws IOException {
    assertThat(values("{\"a\":1}\n{\"a\":2}\r\n\n{\"a\":3}"))
        .containsExactly("{\"a\":1}", "{\"a\":2}", "{\"a\":3}");
    assertThat(values("")).isEmpty();
  }

  @Test
  void givenValuesLongerThanABuffer_whenRead_thenTheyAreWhole() throws IOException {
    String text = "\"" + "é".repeat(70_000) + "\"";
    assertThat(values("[" + text + "," + text + "]")).containsExactly(text, text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"[", "[{}", "[{} {}]", "[{},]", "[,]", "[{}] x", "{\"a\":", "[\"a", "[1,"})
  void givenABrokenText_whenRead_thenItIsRefused(String json) {
    assertThatThrownBy(() -> values(json))
        .isInstanceOf(DefraException.class)
        .hasMessageStartingWith("cannot parse JSON: ");
  }
}
