package io.defradb.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.defradb.testing.Seeds;
import java.io.IOException;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PackingNodeFactoryTest {
  private static final ObjectMapper PLAIN = mapper().build();
  private static final ObjectMapper PACKING =
      mapper().nodeFactory(new PackingNodeFactory()).build();

  private static JsonMapper.Builder mapper() {
    return JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
  }

  private static void assertReadAsUsual(String json) throws IOException {
    JsonNode packed = PACKING.readTree(json);
    JsonNode plain = PLAIN.readTree(json);
    assertThat((Object) packed).as(json).isEqualTo(plain).hasToString(plain.toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[]",
        "[0, -1, 2147483647, 2147483648, -9223372036854775808, 9223372036854775807]",
        "[1, 9223372036854775808, 2]",
        "[0.0, 1.50, 1e2, -1.2345678901234567e-8, 0.999999999999999999, 1e120, 1e-120]",
        "[1.5, 0.9999999999999999999]",
        "[1.5, 1e121, 1e-121, 1e127, 1e128, 1e-128, 1e2000000000]",
        "[1, 2, null, 3, \"four\", [5, 6.5], {\"seven\": [7]}]"
      })
  void givenAnyArray_whenRead_thenItsElementsAreTheUsualOnes(String json) throws IOException {
    assertReadAsUsual(json);
  }

  @ParameterizedTest
  @Seeds(count = 5)
  void givenRandomNumbers_whenRead_thenEachKeepsItsValueAndType(long seed) throws IOException {
    var random = new Random(seed);
    assertReadAsUsual(
        Stream.generate(() ->
                random.nextBoolean()
                    ? Long.toString(random.nextLong() >> random.nextInt(64))
                    : Double.toString(random.nextGaussian() * Math.pow(10, random.nextInt(30))))
            .limit(1_000)
            .collect(Collectors.joining(",", "[", "]")));
  }

  @Test
  void givenAVector_whenRead_thenItHoldsNoObjectForAnElement() throws IOException {
    JsonNode vector = PACKING.readTree("[0.12345678901234567, 1000, 12345678901]");
    for (int i = 0; i < vector.size(); i++) {
      assertThat((Object) vector.get(i)).isNotSameAs(vector.get(i));
    }
  }

  @Test
  void givenAnArrayOfNumbers_whenChanged_thenItBehavesLikeAnyOther() throws IOException {
    assertThat((Object) numbers().insert(1, 9)).hasToString("[1,9,2,3]");
    ArrayNode replaced = numbers();
    replaced.set(0, "one");
    assertThat((Object) replaced.add(4)).hasToString("[\"one\",2,3,4]");
    assertThat((Object) numbers().removeAll().add(5)).hasToString("[5]");
  }

  private static ArrayNode numbers() throws IOException {
    return (ArrayNode) PACKING.readTree("[1, 2, 3]");
  }
}
