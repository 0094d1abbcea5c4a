package io.defradb.http.body;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.ALWAYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.document.JsonWriter;
import io.defradb.json.JsonShape;
import io.defradb.json.MemberCheck;
import io.defradb.json.Required;
import io.defradb.json.Selector;
import io.defradb.v019.json.JsonBody;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One record determines how a body is read, written and described. */
class JsonRecordsTest {
  private record Request(
      @Required String name,
      @JsonProperty("docIDs") @Selector List<String> docIds,
      boolean isDry,
      @Nullable Long limit) {}

  private record Report(
      @JsonUnwrapped Request request, DayOfWeek day, @JsonInclude(ALWAYS) @Nullable Instant time) {
    public boolean isLate() {
      return true;
    }
  }

  private static Request read(String json) {
    JsonShape shape = RecordShapes.of(Request.class);
    JsonNode object =
        JsonBody.DECODER.read(JsonBody.parse(json.replace('\'', '"')), shape).object();
    MemberCheck.require(object, shape);
    return JsonRecords.read(object, Request.class);
  }

  private static String write(Record body) {
    return new String(JsonRecords.write(body).toBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void givenOmittedFields_whenRead_thenOnlyNullableOnesAreNull() {
    assertThat(read("{'name':null}")).isEqualTo(new Request("", List.of(), false, null));
    assertThat(read("{'NAME':'a','docids':['b'],'dry':true,'limit':0}"))
        .isEqualTo(new Request("a", List.of("b"), true, 0L));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'nme':'a'} | did you mean name?
          {'docIDs':[]} | the field docIDs is empty
          {'dry':null} | the field dry is null
          {'limit':'secret'} | limit of type int64; give a JSON integer
          """)
  void givenAMistake_whenRead_thenTheErrorNamesTheFieldWithoutItsValue(String json, String reason) {
    assertThatThrownBy(() -> read(json))
        .hasMessageContaining(reason)
        .hasMessageNotContaining("secret");
  }

  @Test
  void givenARecord_whenWrittenAndDescribed_thenBothHaveTheSameFields() {
    var report = new Report(new Request("a", List.of(), true, null), DayOfWeek.MONDAY, null);

    assertThat(write(report))
        .isEqualTo(
            "{'name':'a','docIDs':[],'dry':true,'day':'monday','time':null}".replace('\'', '"'));
    var schema = JsonBody.parse(RecordSchemas.of(Report.class));
    assertThat(schema.get("properties").fieldNames())
        .toIterable()
        .containsExactly("name", "docIDs", "dry", "limit", "day", "time");
    assertThat(schema.get("required")).hasToString("[\"name\"]");
    assertThat(schema.at("/properties/day/enum/0").asText()).isEqualTo("monday");
    assertThat(schema.at("/properties/time/nullable").asBoolean()).isTrue();
  }

  @Test
  void givenSpecialCharacters_whenWritten_thenTheyAreEscapedAsInDocuments() {
    String text = "<a>&\"\\\n\u001f\u2028é😀";

    assertThat(write(new Request(text, List.of(), false, null)))
        .contains(new String(new JsonWriter().string(text).toBytes(), StandardCharsets.UTF_8));
  }
}
