package io.defradb.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTreesTest {
  private static final ObjectMapper PLAIN = new ObjectMapper();
  private static final ObjectMapper EXACT =
      new ObjectMapper()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        " true ",
        "\"a\\u00e4\\n\\ud83d\\ude00 <&>\"",
        "[[], {}, [false, {\"a\": [null]}]]",
        "{\"b\": 1, \"a\": 2, \"b\": {\"\": 3}}",
        "[0, -1, 2147483647, 2147483648, -9223372036854775808, 9223372036854775808]",
        "[-0, -0.0, 0.0, 1.50, 100.0, 1e2, 0.12345678901234567890123, 1e400, 1e-400]",
        "[100e2147483647]"
      })
  void givenAText_thenItIsReadAndWrittenAsByJacksonsMapper(String json) throws IOException {
    JsonNode plain = JsonTrees.parse(json.getBytes(UTF_8));
    assertThat((Object) plain).isEqualTo(PLAIN.readTree(json));
    assertThat(JsonTrees.toBytes(plain)).isEqualTo(PLAIN.writeValueAsBytes(PLAIN.readTree(json)));

    JsonNode expected = EXACT.readTree(new SignedZeros(EXACT.createParser(json)));
    JsonNode exact =
        JsonTrees.exact(JsonNodeFactory.instance).read(new SignedZeros(EXACT.createParser(json)));
    assertThat((Object) exact).isEqualTo(expected).hasToString(expected.toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", " ", "1 2", "{} x", "[1", "[1,", "{\"a\"", "{\"a\":", "{\"a\":1", "[}"})
  void givenNotExactlyOneValue_thenItIsRejected(String json) {
    assertThatIOException().isThrownBy(() -> JsonTrees.parse(json.getBytes(UTF_8)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "1 2", "{\"a\": [1.5]} x"})
  void givenNoValueOrMoreText_whenTheFirstIsParsed_thenItIsThatOfJacksonsMapper(String json)
      throws IOException {
    assertThat((Object) JsonTrees.parseFirst(json.getBytes(UTF_8))).isEqualTo(PLAIN.readTree(json));
  }

  @ParameterizedTest
  @ValueSource(strings = {"[", "{\"a\":"})
  void givenEndlessNesting_thenItIsRejectedBeforeTheStackEnds(String level) {
    assertThatIOException()
        .isThrownBy(() -> JsonTrees.parse(level.repeat(100_000).getBytes(UTF_8)))
        .withMessageContaining("nesting depth");
  }
}
