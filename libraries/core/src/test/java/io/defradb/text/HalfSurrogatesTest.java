package io.defradb.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HalfSurrogatesTest {
  @Test
  void givenHalves_whenEscaped_thenPairsStay() {
    assertThat(HalfSurrogates.escape("a\ud800b\ude00\ud83d\ude00\ud83d"))
        .isEqualTo("a\\ud800b\\ude00\ud83d\ude00\\ud83d");
    String whole = "é \ud83d\ude00";
    assertThat(HalfSurrogates.escape(whole)).isEqualTo(whole);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "\"\\uD800\",               \"\\ufffd\"",
        "\"é\\udc00\\ud83d\\ude00\",  \"é\\ufffd\\ud83d\\ude00\"",
        "\"\\ud800\\ud83d\\ude00\",  \"\\ufffd\\ud83d\\ude00\"",
        "\"\\ud800\\u0041\",         \"\\ufffd\\u0041\"",
        "\"\\\\ud800 \\n\\u00e9\",   \"\\\\ud800 \\n\\u00e9\"",
        "\"\\ud8,                   \"\\ud8",
        "\"\\,                      \"\\"
      })
  void givenAJsonText_whenMasked_thenOnlyHalvesChange(String json, String escaped) {
    byte[] utf8 = json.getBytes(StandardCharsets.UTF_8);
    assertThat(new String(HalfSurrogates.maskJson(utf8), StandardCharsets.UTF_8))
        .isEqualTo(escaped);
  }
}
