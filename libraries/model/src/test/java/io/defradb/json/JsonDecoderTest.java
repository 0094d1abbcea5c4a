package io.defradb.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonType.Int;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonDecoderTest {
  private static final JsonDecoder DECODER =
      new JsonDecoder(JsonWording.PLAIN, ErrorCode.INVALID_ARGUMENT);
  private static final JsonShape FIELD =
      JsonShape.of("field").text("Name").with("Size", new Int("size", 9)).flag("IsKey");
  private static final JsonShape TYPE =
      JsonShape.of("type")
          .integer("Seq")
          .texts("Tags")
          .objects("Fields", FIELD)
          .named("Links", FIELD);

  private static JsonNode parse(String json) throws JsonProcessingException {
    return new ObjectMapper().readTree(json.replace('\'', '"'));
  }

  @Test
  void givenMembersInAnyCase_whenRead_thenTheirValuesAreReturned() throws JsonProcessingException {
    JsonMembers type =
        DECODER.read(
            parse(
                "{'SEQ':-9223372036854775808,'tags':['a',null],'FIELDS':[{'name':'x','Name':'y','size':3,'isKey':true},null],"
                    + "'links':{'b':{'name':'z'}}}"),
            TYPE);

    assertThat(type.get("Seq").asLong()).isEqualTo(Long.MIN_VALUE);
    assertThat(type.texts("Tags")).containsExactly("a", "");
    assertThat(type.list("Fields", field -> field.text("Name"))).containsExactly("y", "");
    assertThat(type.list("Fields", field -> field.integer("Size"))).containsExactly(3, 0);
    assertThat(type.list("Fields", field -> field.flag("IsKey"))).containsExactly(true, false);
    assertThat(type.map("Links", field -> field.text("Name"))).containsEntry("b", "z").hasSize(1);
    assertThat(type.textOrNull("Owner")).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "[]|the JSON value must be object, but is array",
        "{'seq':'a'}|Seq must be integer, but is string",
        "{'tags':'a'}|Tags must be array, but is string",
        "{'fields':[{'name':5}]}|Fields.Name must be text, but is number",
        "{'fields':[{'size':10}]}|Fields.Size must be integer from 0 to 9, but is number",
        "{'links':{'a':{'isKey':1}}}|Links.IsKey must be flag, but is number",
      })
  void givenAnotherType_whenRead_thenTheErrorNamesPlaceAndTypes(String json, String message)
      throws JsonProcessingException {
    JsonNode value = parse(json);

    assertThatThrownBy(() -> DECODER.read(value, TYPE))
        .hasMessage(message)
        .isInstanceOfSatisfying(
            DefraException.class,
            error -> assertThat(error.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
  }
}
