package io.defradb.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.v019.json.JsonBody;
import io.defradb.v019.json.JsonErrorExplainer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonFaultTest {
  /** Less than one call for each level of the nested texts needs. */
  private static final int STACK_BYTES = 256 * 1024;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{User{name}}|invalid character 'U' looking for beginning of object key string",
        "{|unexpected end of JSON input",
        "``|unexpected end of JSON input",
        "zz|invalid character 'z' looking for beginning of value",
        "[1,]|invalid character ']' looking for beginning of value",
        "{\"a\":1 \"b\"}|invalid character '\"' after object key:value pair",
        "{\"a\" 1}|invalid character '1' after object key",
        "[1 2]|invalid character '2' after array element",
        "nul|unexpected end of JSON input",
        "nulx|invalid character 'x' in literal null (expecting 'l')",
        "é|invalid character 'Ã' looking for beginning of value",
        "\ufeff{}|invalid character 'ï' looking for beginning of value",
        "{Àx|invalid character 'Ã' looking for beginning of object key string",
        "1 2|invalid character '2' after top-level value",
        "-x|invalid character 'x' in numeric literal",
        "1.x|invalid character 'x' after decimal point in numeric literal",
        "\"\\q\"|invalid character 'q' in string escape code",
      })
  void givenABrokenText_whenExplained_thenTheWordsAreTheReferences(String json, String message) {
    assertThat(JsonErrorExplainer.explain(json.getBytes(StandardCharsets.UTF_8)))
        .isEqualTo(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"é\": 1,@}|object key string in line 2, column 1: JSON has no comma before a closing"
            + " bracket",
        "{@  \"é\": [1, ]@}|value in line 2, column 12: JSON has no comma before a closing bracket",
        "{@// c@}|object key string in line 2, column 1: JSON has no comments",
        "{@'a': 1}|object key string in line 2, column 1: JSON has double quotation marks only",
        "{@“a”: 1}|object key string in line 2, column 1: JSON has no typographic quotation marks",
        "{@\"a\": NaN}|beginning of value in line 2, column 6: JSON has no NaN and no infinity",
      })
  void givenALongerText_whenExplained_thenPlaceAndCauseAreNamed(String json, String end) {
    byte[] text = json.replace('@', '\n').getBytes(StandardCharsets.UTF_8);
    assertThat(JsonErrorExplainer.explain(text)).startsWith("invalid character '").endsWith(end);
  }

  @Test
  void givenADeeplyNestedText_whenExplainedOnASmallStack_thenTheErrorIsFound() throws Exception {
    String objects = "{\"a\":".repeat(9_999);
    assertThat(explainOnSmallStack(objects + "x"))
        .startsWith("invalid character 'x' looking for beginning of value in line 1, column 49996");
    assertThat(explainOnSmallStack(objects + "[1]" + "}".repeat(9_998) + "]"))
        .startsWith("invalid character ']' after object key:value pair in line 1, column 59997");
    assertThat(explainOnSmallStack("[".repeat(1_000_000)))
        .startsWith("invalid character '[' exceeded max depth in line 1, column 10001");
  }

  @Test
  void givenAValidTextWithTooManyLevels_whenParsed_thenTheErrorNamesTheLimit() {
    assertThatThrownBy(() -> JsonBody.parse("[".repeat(1_001) + "]".repeat(1_001)))
        .isInstanceOf(DefraException.class)
        .hasMessage(
            "invalid JSON: Document nesting depth (1001) exceeds the maximum allowed (1000)");
  }

  private static String explainOnSmallStack(String json) throws Exception {
    var explained =
        new FutureTask<>(() -> JsonErrorExplainer.explain(json.getBytes(StandardCharsets.UTF_8)));
    new Thread(null, explained, "explainer", STACK_BYTES).start();
    return explained.get(1, TimeUnit.MINUTES);
  }

  @Test
  void givenAnExponentBeyondAnyNumber_whenParsed_thenItIsRefused() {
    assertThatThrownBy(() -> JsonBody.parse("{\"a\": 2e07370955161}"))
        .isInstanceOf(DefraException.class)
        .hasMessage(
            "json: cannot unmarshal number into Go value of type float64"
                + "; give a JSON number in the range of a double");
  }
}
