package io.defradb.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NonFiniteJsonConverterTest {
  private static final Map<String, String> SETTINGS = Map.of("replace.null.with.default", "false");

  @ParameterizedTest
  @ValueSource(doubles = {Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY, 1.5})
  void givenAFloatThatKafkasConverterHasWritten_whenRead_thenItIsTheSame(double number) {
    Schema row =
        SchemaBuilder.struct()
            .field("wide", Schema.FLOAT64_SCHEMA)
            .field("list", SchemaBuilder.array(Schema.OPTIONAL_FLOAT32_SCHEMA).build())
            .field("map", SchemaBuilder.map(Schema.STRING_SCHEMA, Schema.FLOAT64_SCHEMA).build())
            .field("text", Schema.STRING_SCHEMA)
            .field("none", SchemaBuilder.float64().optional().defaultValue(2.0).build())
            .build();
    Schema event = SchemaBuilder.struct().field("after", row).build();
    Struct after =
        new Struct(row)
            .put("wide", number)
            .put("list", Arrays.asList(1f, null, (float) number))
            .put("map", Map.of("a", number))
            .put("text", "NaN");
    Struct value = new Struct(event).put("after", after);
    var reader = new NonFiniteJsonConverter();
    reader.configure(SETTINGS, false);
    try (var writer = new JsonConverter()) {
      writer.configure(SETTINGS, false);
      assertThat(reader.toConnectData("t", writer.fromConnectData("t", event, value)).value())
          .isEqualTo(value);
    }
  }
}
