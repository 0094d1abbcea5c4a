package io.defradb.heap;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class BodyWeightTest {
  private static final String PERSON = "{\"name\":\"a \\\"b\\\" {[,:\",\"age\":7}";

  private static BodyWeight weigh(String json, int portion) {
    byte[] body = json.getBytes(StandardCharsets.UTF_8);
    var weight = new BodyWeight();
    for (int i = 0; i < body.length; i += portion) {
      weight.add(body, i, Math.min(portion, body.length - i));
    }
    return weight;
  }

  @Test
  void givenABodyInParts_whenWeighed_thenItWeighsTheSame() {
    for (int portion = 1; portion < PERSON.length(); portion++) {
      assertThat(weigh(PERSON, portion).whole()).isEqualTo(weigh(PERSON, 1000).whole());
    }
  }

  @Test
  void givenAnArray_whenWeighed_thenAllWeighsMoreWithEachElementAndOneDoesNot() {
    BodyWeight few = weigh("[" + (PERSON + ",").repeat(10) + PERSON + "]", 1000);
    BodyWeight many = weigh("[" + (PERSON + ",").repeat(1000) + PERSON + "]", 1000);
    assertThat(many.whole()).isGreaterThan(50 * few.whole());
    assertThat(many.element()).isEqualTo(few.element()).isPositive();
  }

  @Test
  void givenALongText_whenWeighed_thenItsCopiesCount() {
    int chars = 100_000;
    assertThat(weigh("{\"a\":\"" + "x".repeat(chars) + "\"}", 1000).whole())
        .isBetween(8L * chars, 8L * chars + 1000);
  }

  @Test
  void givenManyTexts_whenWeighed_thenTheyWeighMoreInOneDocumentThanInMany() {
    int chars = 10_000;
    String text = "\"" + "x".repeat(chars) + "\"";
    String member = ",\"a\":" + text;
    String one = "{\"b\":{\"c\":[" + text + "]}" + member.repeat(99) + "}";
    String many = "{\"d\":[{}" + (",{\"a\":" + text + "}").repeat(100) + "]}";
    assertThat(weigh(one, 1000).whole() / chars).isBetween(600L, 610L);
    assertThat(weigh(many, 1000).whole() / chars).isBetween(200L, 215L);
  }
}
