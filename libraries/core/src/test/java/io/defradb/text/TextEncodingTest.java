package io.defradb.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextEncodingTest {
  private static final String TEXT = "{\"name\": \"Müller 北 😀\"}";

  @ParameterizedTest
  @CsvSource({
    "UTF-8, ''",
    "UTF-8, \ufeff",
    "UTF-16LE, \ufeff",
    "UTF-16BE, \ufeff",
    "UTF-32LE, \ufeff",
    "UTF-16LE, ''",
    "UTF-16BE, ''"
  })
  void givenAnUnicodeEncoding_whenDecoded_thenTheTextIsTheSameWithoutItsMark(
      String encoding, String mark) throws Exception {
    byte[] saved = (mark + TEXT).getBytes(Charset.forName(encoding));
    assertThat(TextEncoding.decode(saved)).isEqualTo(TEXT);
  }

  @Test
  void givenPlainUtf8_whenConverted_thenNothingIsCopied() throws Exception {
    byte[] text = TEXT.getBytes(StandardCharsets.UTF_8);
    assertThat(TextEncoding.toUtf8(text)).isSameAs(text);
  }

  @Test
  void givenAnotherEncoding_whenDecoded_thenItsLineIsNamed() {
    byte[] saved = "{\n\"name\": \"Müller\"}".getBytes(StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> TextEncoding.decode(saved))
        .isInstanceOf(MalformedTextException.class)
        .hasMessage(
            "not valid UTF-8 in line 2, probably saved or typed in another encoding such as"
                + " Windows-1252; save it as UTF-8");
  }

  @Test
  void givenATextOfOneByteOrNone_whenDecoded_thenItIsRead() throws Exception {
    assertThat(TextEncoding.decode(new byte[0])).isEmpty();
    assertThat(TextEncoding.decode(new byte[] {'7'})).isEqualTo("7");
  }

  @ParameterizedTest
  @CsvSource({"UTF-8", "UTF-16LE", "UTF-16BE"})
  void givenOnlyAMark_whenDecoded_thenTheTextIsEmpty(String encoding) {
    assertThat(TextEncoding.decode("\ufeff".getBytes(Charset.forName(encoding)))).isEmpty();
  }

  @Test
  void givenTruncatedUtf16_whenDecoded_thenItIsRejected() {
    assertThatThrownBy(() -> TextEncoding.decode(new byte[] {-1, -2, 'a', 0, 'b'}))
        .isInstanceOf(MalformedTextException.class)
        .hasMessage("neither valid UTF-8 nor valid UTF-16LE; save it as UTF-8");
  }
}
