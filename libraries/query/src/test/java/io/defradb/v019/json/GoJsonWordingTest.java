package io.defradb.v019.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonDecoder;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType.Int;
import io.defradb.json.JsonType.ListOf;
import io.defradb.json.JsonType.MapOf;
import io.defradb.json.JsonType.ObjectOf;
import io.defradb.json.JsonType.Simple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GoJsonWordingTest {
  private static final JsonDecoder DECODER = GoJsonWording.decoder(ErrorCode.INVALID_JSON);
  private static final ObjectMapper MAPPER =
      new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
  private static final JsonShape INNER = JsonShape.of("model.inner").text("Path");

  private static final JsonShape SHAPE =
      JsonShape.of("http.request")
          .text("Name")
          .flag("isBig")
          .texts("Words")
          .with("Any", Simple.OBJECT)
          .with("Filter", Simple.ANY)
          .with("Data", new ListOf(Simple.OBJECT))
          .with("Size", new Int("uint8", 255))
          .integer("Seq")
          .with("Parts", new MapOf(Simple.RAW))
          .named("Named", INNER)
          .with("Own", new ListOf(new ObjectOf(INNER, true)))
          .object("Lens", LensShapes.LENS)
          .separate("Maybe", JsonShape.of("model.Inner").text("Path"));

  private static JsonNode parse(String json) throws JsonProcessingException {
    return MAPPER.readTree(json.replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "[]|array into Go value of type http.request" + "; give a JSON object",
        "5|number into Go value of type http.request" + "; give a JSON object",
        "{'Name': 5}|number into Go struct field request.Name of type string"
            + "; give a JSON string",
        "{'NAME': true}|bool into Go struct field request.Name of type string"
            + "; give a JSON string",
        "{'isBig': 'x'}|string into Go struct field request.isBig of type bool"
            + "; give a JSON boolean",
        "{'Words': 'x'}|string into Go struct field request.Words of type []string"
            + "; give a JSON array",
        "{'Words': ['a', 5]}|number into Go struct field request.Words of type string"
            + "; give a JSON string",
        "{'Any': []}|array into Go struct field request.Any of type map[string]interface {}"
            + "; give a JSON object",
        "{'Any': {'a': [21e400]}}"
            + "|number 21e400 into Go struct field request.Any of type float64"
            + "; give a JSON number in the range of a double",
        "{'Filter': -1e400}|number -1e400 into Go struct field request.Filter of type float64"
            + "; give a JSON number in the range of a double",
        "{'Data': [5]}|number into Go struct field request.Data of type map[string]interface {}"
            + "; give a JSON object",
        "{'Size': 256}|number 256 into Go struct field request.Size of type uint8"
            + "; give a JSON integer from 0 to 255",
        "{'Size': 1.5}|number 1.5 into Go struct field request.Size of type uint8"
            + "; give a JSON integer from 0 to 255",
        "{'Seq': 1.5}|number 1.5 into Go struct field request.Seq of type int64"
            + "; give a JSON integer",
        "{'Seq': 9223372036854775808}"
            + "|number 9223372036854775808 into Go struct field request.Seq of type int64"
            + "; give a JSON integer",
        "{'Size': '1'}|string into Go struct field request.Size of type uint8"
            + "; give a JSON integer from 0 to 255",
        "{'Parts': 5}|number into Go struct field request.Parts of type map[string]json.RawMessage"
            + "; give a JSON object",
        "{'Named': 5}|number into Go struct field request.Named of type map[string]*model.inner"
            + "; give a JSON object",
        "{'Named': {'a': {'Path': 5}}}"
            + "|number into Go struct field inner.Named.Path of type string"
            + "; give a JSON string",
        "{'Own': 5}|number into Go struct field request.Own of type []model.Inner"
            + "; give a JSON array",
        "{'Own': [5]}|number into Go struct field request.Own of type model.inner"
            + "; give a JSON object",
        "{'Own': [{'Path': 5}]}|number into Go struct field request.Own.Path of type string"
            + "; give a JSON string",
        "{'Lens': 5}|number into Go struct field request.Lens of type model.Lens"
            + "; give a JSON object",
        "{'Lens': {'Lenses': 5}}"
            + "|number into Go struct field Lens.Lens.Lenses of type []model.LensModule"
            + "; give a JSON array",
        "{'Lens': {'Lenses': [{'Path': 5}]}}"
            + "|number into Go struct field LensModule.Lens.Lenses.Path of type string"
            + "; give a JSON string",
        "{'Maybe': {'Path': 5}}|number into Go struct field request.Maybe.Path of type string"
            + "; give a JSON string",
      })
  void givenAnotherKind_whenChecked_thenItIsRefusedInTheWordsUsersKnow(String body, String words)
      throws JsonProcessingException {
    JsonNode value = parse(body);
    assertThatThrownBy(() -> DECODER.read(value, SHAPE))
        .hasMessage("json: cannot unmarshal " + words);
  }

  @ParameterizedTest
  @CsvSource({"true,bool", "5,number", "'\"x\"',string", "[],array", "{},object", "null,null"})
  void givenAValue_whenItsKindIsNamed_thenAsInGo(String json, String kind)
      throws JsonProcessingException {
    assertThat(GoJsonWording.kind(MAPPER.readTree(json))).isEqualTo(kind);
  }

  @Test
  void givenNullsAndUnknownMembers_whenChecked_thenTheyPass() throws JsonProcessingException {
    assertThat(DECODER.read(parse("null"), SHAPE).object()).isEmpty();
    String body = "{'Name': null, 'Words': ['a'], 'other': 5, 'Lens': {'x': 1}}";
    assertThat(DECODER.read(parse(body), SHAPE).object()).hasSize(4);
  }
}
