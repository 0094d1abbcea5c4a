package io.defradb.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class DocumentJsonTest {
  private static final FieldKinds KINDS =
      Map.of("s", FieldKind.STRING, "i", FieldKind.INT, "j", FieldKind.JSON)::get;

  static Stream<Arguments> faults() {
    return Stream.of(
        Arguments.of("", "cannot parse JSON: cannot parse empty string; unparsed tail: \"\""),
        Arguments.of(
            "{", "cannot parse JSON: cannot parse object: missing '}'; unparsed tail: \"\""),
        Arguments.of(
            "{name: \"Eric\"}",
            "cannot parse JSON: cannot parse object: cannot find opening '\"\" for object key;"
                + " unparsed tail: \"name: \\\"Eric\\\"}\""),
        Arguments.of(
            "{\"j\":[1,}",
            "cannot parse JSON: cannot parse object: cannot parse object value: cannot parse array:"
                + " cannot parse array value: cannot parse number: unexpected char: \"}\";"
                + " unparsed tail: \"}\""),
        Arguments.of("{} x", "unexpected tail: \"x\""),
        Arguments.of(
            "[".repeat(301),
            "cannot parse JSON: "
                + "cannot parse array: cannot parse array value: ".repeat(300)
                + "too big depth for the nested JSON; it exceeds 300; unparsed tail: \"[\""));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void givenAMalformedText_whenParsed_thenTheErrorSaysWhereAsTheReferenceDoes(
      String json, String error) {
    assertThatThrownBy(() -> DocumentJson.parse(json, KINDS)).hasMessageStartingWith(error);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'s':'a',@ 'i':1,@}|'}' in line 3, column 1: JSON has no comma before a closing bracket",
        "{@ 'j': Infinity}|in line 2, column 10: JSON has no NaN and no infinity",
        "{'s':'a'}@,|unexpected tail: ',' in line 2, column 1",
        "{'s':'a',@'i':'1'}|number; it contains string. Field: i, Value: '1', Expected: an integer of 64 bits",
      })
  void givenATextOfSeveralLines_whenItIsWrong_thenThePlaceIsNamed(String json, String end) {
    String lines = json.replace('\'', '"').replace('@', '\n');
    assertThatThrownBy(() -> DocumentJson.parse(lines, KINDS))
        .hasMessageEndingWith(end.replace('\'', '"'));
  }

  @Test
  void givenSurrogateEscapes_whenParsed_thenPairsAreOneCharacterAndHalvesAreRejected() {
    assertThat(DocumentJson.parse("{\"s\":\"\\ud83d\\ude00 \\u12 \\q\"}", KINDS))
        .containsEntry("s", new Value.Text("😀 \\u12 \\q"));
    assertThatThrownBy(() -> DocumentJson.parse("{\"j\":{\"\\ud800A\":1}}", KINDS))
        .hasMessageContaining("half of a surrogate pair")
        .hasMessageEndingWith("Field: j, Value: {\"\\ud800A\":1}");
  }

  @Test
  void givenFieldsInAnyOrder_whenParsed_thenTheOrderStaysAndARepeatedKeyIsRejected() {
    assertThat(DocumentJson.parse("{\"s\":\"a\",\"i\":1}", KINDS).keySet())
        .containsExactly("s", "i");
    assertThatThrownBy(() -> DocumentJson.parse("{\"j\":{\"a\":1,\n\"a\":2}}", KINDS))
        .hasMessage("a key occurs twice in one object in line 2, column 1; remove one. Key: \"a\"");
  }

  @Test
  void givenAnotherEncoding_whenParsed_thenThePlaceOfTheFirstInvalidByteIsNamed() {
    byte[] json = "{\"i\":1,\n\"s\":\"Malmö\"}".getBytes(StandardCharsets.ISO_8859_1);

    assertThatThrownBy(() -> DocumentJson.parse(json, KINDS))
        .hasMessageContaining("not valid UTF-8 in line 2, column 10");
  }

  @ParameterizedTest
  @CsvSource({"1.0,1", "1e3,1000", "-0,0", "9007199254740993.0,9007199254740993"})
  void givenAnIntegerInAnotherForm_whenParsed_thenItsValueIsKept(String text, long expected) {
    assertThat(DocumentJson.parse("{\"i\":" + text + "}", KINDS))
        .containsEntry("i", new Value.Int(expected));
  }

  /** The forms of Java before version 19 are not always the shortest or the closest. */
  @Test
  void givenAnyFloatAsJavaPrintsIt_whenConverted_thenItIsAccepted() {
    var random = new Random(54);
    for (int i = 0; i < 50_000; i++) {
      double number = Double.longBitsToDouble(random.nextLong(0x7ffL << 52));
      float single = Float.intBitsToFloat(random.nextInt(0xff << 23));
      double round = Double.parseDouble(random.nextInt(1000) + "e" + random.nextInt(-40, 36));
      for (double each : new double[] {number, single, round}) {
        assertThat(ValueConverter.EXACT.value(FieldKind.FLOAT64, new NumberLiteral("" + each)))
            .isEqualTo(new Value.Float64(each));
      }
      for (String each : List.of("" + single, "" + (double) single)) {
        assertThat(ValueConverter.EXACT.value(FieldKind.FLOAT32, new NumberLiteral(each)))
            .isEqualTo(new Value.Float32(single));
      }
    }
  }

  @Test
  void givenAnArray_whenParsed_thenEveryElementMustBeADocument() {
    byte[] documents = " [{\"i\":1},{\"i\":2}]".getBytes(StandardCharsets.UTF_8);
    assertThat(DocumentJson.isArray(documents)).isTrue();
    assertThat(DocumentJson.parseAll(documents, KINDS))
        .isEqualTo(List.of(Map.of("i", new Value.Int(1)), Map.of("i", new Value.Int(2))));
    byte[] mixed = "[{\"i\":1},3]".getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(() -> DocumentJson.parseAll(mixed, KINDS))
        .hasMessage("value doesn't contain object; it contains number. Document: 2 of 2");
    byte[] wrong = "[{\"i\":1},{\"s\":1},{}]".getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(() -> DocumentJson.parseAll(wrong, KINDS))
        .hasMessage(
            "value doesn't contain string; it contains number. Field: s, Value: 1, Document: 2 of 3");
  }

  @ParameterizedTest
  @CsvSource({
    "1e5,100000.0",
    "-1.5e-7,-1.5e-7",
    "1e300,1e300",
    "1e301,1e301",
    ".5,0.5",
    "007,7.0",
    "-inf,-Infinity",
    "+INF,Infinity",
    "12345678901234567890,1.2345678901234567e19",
    "0.12345678901234567,0.12345678901234567"
  })
  void givenANumber_whenReadAsFloat_thenItIsTheReferences(String text, double expected) {
    assertThat(JsonNumbers.float64(text)).isEqualTo(expected);
  }

  /** The Go node computes 7 * 1e23 and 3 * 1e-1, which are other numbers. */
  @Test
  void givenNumbersWithExponents_whenReadAsFloat_thenTheyAreTheNearest() {
    assertThat(JsonNumbers.float64("7e23")).isEqualTo(Double.parseDouble("7e23"));
    assertThat(JsonNumbers.float64("3e-1")).isEqualTo(0.3);
  }

  @Test
  void givenNumbersWithExponents_whenReadExactly_thenTheyAreRoundedOnce() {
    var random = new Random(53);
    var numbers = new ArrayList<Value>(List.of(new Value.Float64(7e23), new Value.Float64(0.3)));
    var text = new StringBuilder("{\"j\": [7E+23, 3e-1");
    for (int i = 0; i < 1_000; i++) {
      double number = random.nextDouble() * Math.pow(10, random.nextInt(-300, 300));
      numbers.add(new Value.Float64(number));
      text.append(", ").append(number);
    }
    byte[] json = text.append("]}").toString().getBytes(StandardCharsets.UTF_8);
    assertThat(DocumentJson.parse(json, KINDS)).containsEntry("j", new Value.Items(numbers));
  }

  @ParameterizedTest
  @Seeds(first = 51, count = 2)
  void givenPlainDecimals_whenReadAsFloat_thenTheyAreRoundedOnce(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 20_000; i++) {
      String text =
          random.nextLong() / 2 + (random.nextBoolean() ? "." + random.nextInt(9999) : "");
      String shorter = random.nextInt(1_000_000) + "." + random.nextInt(1_000_000_000);
      assertThat(JsonNumbers.float64(text)).as("seed %d", seed).isEqualTo(Double.parseDouble(text));
      assertThat(JsonNumbers.float64(shorter))
          .as("seed %d", seed)
          .isEqualTo(Double.parseDouble(shorter));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-", ".", "1-2", "1e", "1e+", "--1", "e5", "1.5.5", "1e5x"})
  void givenWhatIsNoNumber_whenReadAsFloat_thenItIsRefused(String text) {
    assertThatThrownBy(() -> JsonNumbers.float64(text)).isInstanceOf(DefraException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "zzz|malformed document ID, missing either version or cid",
        "nope-1|selected encoding not supported",
        "bai-0a24cf29-b2c2-5861-9d00-abd6250c475d|invalid document ID version",
        "-1|cannot decode multibase for zero length string",
        "0001-01-01T00:00:00Z|uuid: incorrect UUID length 15 in string \"01-01T00:00:00Z\"",
        "ba-1|EOF",
        "f80-1|unexpected EOF",
        "b!-1|illegal base32 data at input byte 0",
        "bae-zz|uuid: incorrect UUID length 2 in string \"zz\"",
        "bae-0a24cf29-b2c2-5861-9d00-abd6250c475z|uuid: invalid UUID format"
      })
  void givenWhatIsNoDocId_whenParsed_thenTheErrorIsTheReferences(String text, String error) {
    assertThatThrownBy(() -> DocIds.parse(text)).hasMessage(error);
  }
}
