package io.defradb.http.endpoint.graphql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.v019.json.JsonBody;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueryOnlyBodyTest {
  private static final List<String> PIECES =
      List.of(
          "a",
          " ",
          "{",
          "}",
          ",",
          ":",
          "\"",
          "\\",
          "\\\"",
          "\\\\",
          "n",
          "t",
          "u0041",
          "/",
          "\n",
          "\u007f",
          "ä",
          "\"}",
          "\",\"query\":\"");

  @ParameterizedTest
  @ValueSource(strings = {"", " "})
  void givenOnlyAQuery_thenItIsUnescaped(String blank) {
    String body = "{\"query\":" + blank + "\"{\\n\\tUser(docID: \\\"a\\\\b\\\") }\"}";

    assertThat(QueryOnlyBody.query(body.getBytes(UTF_8))).isEqualTo("{\n\tUser(docID: \"a\\b\") }");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{\"query\":\"}",
        "{\"query\": \"}",
        "{\"query\":\"a\\\"}",
        "{\"query\":1\"}",
        "{\"other\":\"a\"}",
        "{\"query\":\"a\",\"operationName\":\"b\"}"
      })
  void givenAnotherForm_thenItIsLeftToTheParser(String body) {
    assertThat(QueryOnlyBody.query(body.getBytes(UTF_8))).isNull();
  }

  @Test
  void givenRandomBodies_whenOneIsRecognized_thenTheParserFindsOnlyTheSameQuery() {
    var random = new Random(1);
    int recognized = 0;
    for (int i = 0; i < 20_000; i++) {
      var body = new StringBuilder("{\"query\":\"");
      for (int left = random.nextInt(6); left > 0; left--) {
        body.append(PIECES.get(random.nextInt(PIECES.size())));
      }
      byte[] bytes = body.append("\"}").toString().getBytes(UTF_8);

      String query = QueryOnlyBody.query(bytes);

      if (query != null) {
        recognized++;
        JsonNode parsed = JsonBody.parse(bytes);
        assertThat(parsed.size()).as("%s", body).isOne();
        assertThat(parsed.path("query").textValue()).as("%s", body).isEqualTo(query);
      }
    }
    assertThat(recognized).isBetween(5_000, 15_000);
  }
}
