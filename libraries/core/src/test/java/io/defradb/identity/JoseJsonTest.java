package io.defradb.identity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JoseJsonTest {
  private static final String CLAIMS =
      "{\"aud\":[\"a\",true],\"exp\":1,\"exp\":2e3,\"sub\":null,\"act\":{\"n\":7}}";

  @Test
  void givenValuesOfEveryKind_whenParsed_thenNumbersAreDoublesAndTheLastDuplicateCounts()
      throws IOException {
    assertThat(JoseJson.parseObject(CLAIMS.getBytes(UTF_8)))
        .hasSize(4)
        .containsEntry("aud", List.of("a", true))
        .containsEntry("exp", 2000.0)
        .containsEntry("sub", null)
        .containsEntry("act", Map.of("n", 7.0));
  }

  @Test
  void givenTruncatedDeepOrSurplusInput_whenParsed_thenItIsRejected() {
    String deep = "{\"a\":" + "[".repeat(20) + "]".repeat(20) + "}";
    List<String> inputs = new ArrayList<>(List.of("[]", "{}{}", "{\"a\":+1}", deep));
    for (int length = 0; length < CLAIMS.length(); length++) {
      inputs.add(CLAIMS.substring(0, length));
    }
    for (String input : inputs) {
      assertThatIOException()
          .as(input)
          .isThrownBy(() -> JoseJson.parseObject(input.getBytes(UTF_8)));
    }
  }
}
