package io.defradb.connect.sink.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.document.DocumentJson;
import io.defradb.document.FieldKind;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values as databases send them, and the fields in which they are stored. */
class FieldValuesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Boolean  | 1                            | true",
        "Boolean  | 0                            | false",
        "Boolean  | 1.0                          | true",
        "Boolean  | \"TRUE\"                     | true",
        "Boolean  | \"f\"                        | false",
        "Int      | \"42\"                       | 42",
        "Int      | 42.0                         | 42",
        "Float64  | \"12.50\"                    | 12.50",
        "Float64  | 10                           | 10",
        "JSON     | {\"id\":1234567890123456800}   | {\"id\":1234567890123456800}",
        "JSON     | [0.1, 19.990, 1E+30]         | [0.1,19.990,1E+30]",
        "DateTime | \"2026-01-02T03:04:05+0000\" | \"2026-01-02T03:04:05Z\"",
        "DateTime | \"2026-01-02T03:04:05.120+0530\" | \"2026-01-02T03:04:05.12+05:30\"",
        "DateTime | \"2026-01-02 03:04:05+02\"   | \"2026-01-02T03:04:05+02:00\"",
        "DateTime | \"2026-01-02T03:04Z\"        | \"2026-01-02T03:04:00Z\"",
        "DateTime | \"2026-01-02\"               | \"2026-01-02T00:00:00Z\"",
        "DateTime | \"2026-01-02Z\"              | \"2026-01-02T00:00:00Z\"",
        "DateTime | \"2026-01-02T03:04:05+01:00[Europe/Berlin]\" | \"2026-01-02T03:04:05+01:00\"",
      })
  void givenAValueWhoseMeaningIsCertain_whenConverted_thenTheFieldHoldsIt(
      String kind, String value, String expected) {
    FieldKind field = Objects.requireNonNull(FieldKind.bySdl(kind));
    String json = convert(field, value).toString();
    assertThat(json).isEqualTo(expected);
    assertThat(DocumentJson.parseValue(field, json.getBytes(StandardCharsets.UTF_8)).isNull())
        .as("the node takes it")
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Boolean   | 2                             | neither true nor false",
        "Boolean   | \"yes\"                       | neither true nor false",
        "Int       | 10.5                          | does not fit an Int field",
        "Int       | \"ten\"                       | not a number",
        "Int       | \"1e3\"                       | change the digits",
        "Int       | \"-0\"                        | field.rename",
        "Int       | true                          | not a number",
        "Int       | {\"a\":1}                     | not a number",
        "Float32   | 1e39                          | out of range for its field",
        "Float64   | \"NaN\"                       | not a number",
        "JSON      | {\"a\":[9007199254740993]}    | has more digits",
        "JSON      | 18446744073709551615          | has more digits",
        "JSON      | [0.12345678901234567890]      | has more digits",
        "JSON      | [1234567890123456.78]         | has more digits",
        "Float64   | 9007199254740993              | has more digits",
        "Float32   | 0.123456789                   | field.rename",
        "Boolean   | 3                             | field.rename",
        "JSON      | [1E+400]                      | has more digits",
        "DateTime  | \"infinity\"                  | an offset and a year",
        "DateTime  | \"+294247-01-10T04:00:25.2Z\" | an offset and a year",
        "DateTime  | \"2026-01-02T03:04:05\"       | an offset and a year",
        "DateTime  | \"2026-02-30T00:00:00Z\"      | day out of range",
        "DateTime  | 1767225600000                 | TimestampConverter",
        "DateTime  | true                          | an offset and a year",
        "[Int!]    | 5                             | does not have the type",
        "Blob      | \"aGVsbG8=\"                  | binary.handling.mode",
        "Blob      | 5                             | does not have the type",
        "ID        | 5                             | does not have the type",
      })
  void givenAValueThatItsFieldCannotHold_whenConverted_thenFieldKindAndValueAreNamed(
      String kind, String value, String reason) {
    String shown = String.valueOf(JsonTexts.value(value));
    assertThatThrownBy(() -> convert(Objects.requireNonNull(FieldKind.bySdl(kind)), value))
        .isInstanceOf(UnmappableRecordException.class)
        .hasMessageContaining(reason)
        .hasMessageContaining("Field: f, Kind: " + kind + ", Value: " + shown);
  }

  /** PostgreSQL's infinity is such a day in Debezium's events. */
  @Test
  void givenADayBeyondTheYearsOfADateTime_whenConverted_thenItIsRefused_andATextHoldsIt() {
    Schema day = SchemaBuilder.int32().name("io.debezium.time.Date").build();
    assertThatThrownBy(() -> convert("hex", FieldKind.DATE_TIME, day, Integer.MAX_VALUE))
        .isInstanceOf(UnmappableRecordException.class)
        .hasMessageContaining("Field: f, Kind: DateTime, Value: 2147483647");
    assertThat(convert("hex", FieldKind.STRING, day, Integer.MAX_VALUE))
        .isEqualTo("+5881580-07-11");
  }

  /** In nanoseconds, these numbers are also times of the years 2262 and 1677. */
  @ParameterizedTest
  @CsvSource({"9223372036825200000, infinity", "-9223372036832400000, -infinity"})
  void givenAnInfiniteTimestamp_whenConverted_thenItIsRefused_andATextHoldsIt(
      long amount, String text) {
    Schema time = SchemaBuilder.int64().name("io.debezium.time.NanoTimestamp").build();
    assertThatThrownBy(() -> convert("hex", FieldKind.DATE_TIME, time, amount))
        .isInstanceOf(UnmappableRecordException.class);
    assertThat(convert("hex", FieldKind.STRING, time, amount)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({
    "hex, cafe, cafe",
    "hex, '', ''",
    "base64, aGVsbG8=, 68656c6c6f",
    "base64, abcd, 69b71d",
    "base64, +/+/, fbffbf",
    "base64-url-safe, -_-_, fbffbf",
  })
  void givenBytesAsText_whenTheSettingNamesTheirForm_thenTheFieldHoldsTheBytes(
      String form, String text, String expected) {
    assertThat(convert(form, FieldKind.BLOB, null, text)).isEqualTo(expected);
  }

  @Test
  void givenAValueForAnEncryptedField_whenItIsRefused_thenItIsNotShown() {
    for (Map<String, String> settings :
        List.of(Map.of("defradb.encrypt", "true"), Map.of("defradb.encrypt.fields", "f"))) {
      assertThatThrownBy(() ->
              values(settings)
                  .toJson("f", new RecordFields.Entry(null, "secret"), FieldKind.DATE_TIME))
          .hasMessageContaining("Field: f, Kind: DateTime")
          .hasNoCause()
          .message()
          .doesNotContain("secret");
    }
  }

  @Test
  void givenAMapWithBytesAsKeys_whenConverted_thenItsPropertiesAreNamedInHexadecimal() {
    assertThat(convert("hex", FieldKind.STRING, null, Map.of(new byte[] {1, -1}, 2)))
        .isEqualTo("{\"01ff\":2}");
  }

  private static JsonNode convert(FieldKind kind, String json) {
    return values(Map.of()).toJson("f", new RecordFields.Entry(null, JsonTexts.value(json)), kind);
  }

  private static String convert(
      String form, FieldKind kind, @Nullable Schema schema, Object value) {
    return values(Map.of("binary.handling.mode", form))
        .toJson("f", new RecordFields.Entry(schema, value), kind)
        .asText();
  }

  private static FieldValues values(Map<String, String> settings) {
    return new FieldValues(SinkSettings.of(settings));
  }
}
