package io.defradb.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LogicalTypeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          tinyint        | -128                                   | 128
          smallint       | 32767                                  | -32769
          integer        | -2147483648                            | 2147483648
          numeric(5,2)   | "-999.990"                             | "1000"
          numeric(5,2)   | "0e9"                                  | "0.001"
          numeric(2,-2)  | "9900"                                 | "9950"
          numeric(*,1)   | "12345678901234567890.5"               | "0.25"
          numeric        | "1e-30"                                | "NaN"
          uuid           | "0a0b0c0d-0000-4000-8000-00000000000f" | "1-1-1-1-1"
          varchar(2)     | "😀ü"                                  | "abc"
          bytea          | "00ff"                                 | "0ff"
          time(3)        | "23:59:59.999"                         | "23:59:59.9991"
          time           | "10:00"                                | "24:00:00"
          timetz         | "10:00:00+02:00"                       | "10:00:00"
          duration       | "PT-1H-0.000001S"                      | "P1M"
          date           | "2024-02-29T00:00:00Z"                 | "2024-02-29T00:00:00+01:00"
          timestamp      | "0001-01-01T00:00:00.000001Z"          | "2024-02-29T00:00:00.0000001Z"
          timestamp      | "2024-02-29T10:00:00+00:00"            | "2024-02-29T10:00:00+01:00"
          timestamp(9)   | "2262-01-01T00:00:00.000000001Z"       | "2263-01-01T00:00:00Z"
          timestamptz(0) | "2024-02-29T10:00:00+01:00"            | "2024-02-29T10:00:00.5Z"
          hstore         | {"a":null,"b":"1"}                     | {"a":1}
          """)
  void givenAType_thenItAcceptsOnlyValuesThatItKeepsExactly(
      String name, String fitting, String other) {
    LogicalType type = LogicalType.parse(name);

    assertThat(type).hasToString(name);
    assertThat(type.accepts(value(type, fitting))).isTrue();
    assertThat(type.accepts(value(type, other))).isFalse();
    assertThat(type.accepts(Value.NULL)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          smallint      | integer       | integer
          numeric(12,2) | NUMERIC(12, 4) | numeric(14,4)
          numeric(12)   | numeric(*,1)  | numeric(*,1)
          numeric(12,2) | numeric       | numeric
          char(9)       | varchar(3)    | varchar(9)
          uuid          | varchar(3)    | text
          date          | timestamp(3)  | timestamp(3)
          timestamp     | timestamptz(0) | timestamptz
          """)
  void givenTwoTypes_thenTheirUnionHasTheValuesOfBoth(String first, String second, String union) {
    assertThat(LogicalType.parse(first).union(LogicalType.parse(second))).hasToString(union);
    assertThat(LogicalType.parse(second).union(LogicalType.parse(first))).hasToString(union);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "datee", "varchar", "varchar(0)", "time(10)", "uuid(1)", "char(1,1)"})
  void givenAnUnknownTypeOrSize_thenItIsRejected(String text) {
    assertThatThrownBy(() -> LogicalType.parse(text)).hasMessageContaining("logical type");
  }

  private static Value value(LogicalType type, String json) {
    return DocumentJson.parseValue(type.kind(), json.getBytes(StandardCharsets.UTF_8));
  }
}
