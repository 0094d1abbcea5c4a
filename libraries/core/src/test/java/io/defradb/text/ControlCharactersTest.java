package io.defradb.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ControlCharactersTest {
  @ParameterizedTest
  @ValueSource(
      ints = {0, 0x1b, 0x1f, 0x7f, 0x80, 0x9b, 0x9f, 0x2028, 0x202a, 0x202e, 0x2066, 0x2069})
  void givenACharacterThatATerminalObeys_whenEscaped_thenItIsShown(int c) {
    assertThat(ControlCharacters.escape("a" + (char) c + "b")).isEqualTo("a\\u%04xb".formatted(c));
  }

  @Test
  void givenLineBreaksAndTabs_whenEscaped_thenTheTextIsOneLine() {
    assertThat(ControlCharacters.escape("a\r\n\tb")).isEqualTo("a\\r\\n\\tb");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "C:\\new \"x\" ~", "\u00a0é\u2027\u202f\u2065\u206a語😀"})
  void givenTextThatIsShownAsItIs_whenEscaped_thenItStays(String text) {
    assertThat(ControlCharacters.escape(text)).isSameAs(text);
  }
}
