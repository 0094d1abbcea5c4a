package io.defradb.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.spi.Row;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the values that objects get in documents. */
class MappedValuesTest {
  enum Colour {
    RED
  }

  record Part(String name, long count) {}

  record Sample(
      long whole,
      float small,
      double large,
      Instant time,
      BigDecimal price,
      UUID uuid,
      Colour colour,
      Optional<String> note,
      List<Part> parts,
      Map<String, Long> counts) {}

  record Tagged(Set<String> tags) {}

  record Narrow(int number) {}

  record Measured(double value) {}

  private static <T> T stored(Class<T> type, T object) {
    ClassMapping<T> mapping = ClassMapping.of(type);
    return mapping.decode(new Row("id", mapping.encode(object)));
  }

  @Test
  void givenBoundaryValues_whenTheyAreEncodedAndDecoded_thenTheObjectIsEqual() {
    var sample =
        new Sample(
            Long.MAX_VALUE,
            0.1f,
            Double.MIN_VALUE,
            Instant.parse("2026-01-01T00:00:00.123456789Z"),
            new BigDecimal("12345678901234567890.10"),
            new UUID(1, 2),
            Colour.RED,
            Optional.of("ü"),
            List.of(new Part("bolt", Long.MIN_VALUE)),
            Map.of("odd", (1L << 53) + 1));

    assertThat(stored(Sample.class, sample)).isEqualTo(sample);
  }

  @Test
  void givenADocumentWithoutValues_whenItIsDecoded_thenPropertiesAreUnset() {
    assertThat(ClassMapping.of(Sample.class).decode(new Row("id", Map.of())))
        .isEqualTo(new Sample(0, 0, 0, null, null, null, null, Optional.empty(), null, null));
  }

  @Test
  void givenEqualSetsInDifferentOrders_whenTheyAreEncoded_thenTheirValuesAreEqual() {
    ClassMapping<Tagged> mapping = ClassMapping.of(Tagged.class);

    assertThat(mapping.encode(new Tagged(new LinkedHashSet<>(List.of("b", "a")))))
        .isEqualTo(mapping.encode(new Tagged(new LinkedHashSet<>(List.of("a", "b")))));
  }

  @Test
  void givenANumberBeyondItsProperty_whenItIsDecoded_thenItIsRejectedAndNotTruncated() {
    var row = new Row("id", Map.of("number", new Value.Int(1L << 40)));

    assertThatThrownBy(() -> ClassMapping.of(Narrow.class).decode(row))
        .hasMessageContaining("does not fit its class");
  }

  @ParameterizedTest
  @ValueSource(doubles = {Double.NaN, Double.POSITIVE_INFINITY})
  void givenANumberThatNoFieldHolds_whenItIsEncoded_thenItIsRejected(double value) {
    assertThatThrownBy(() -> ClassMapping.of(Measured.class).encode(new Measured(value)))
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_VALUE));
  }
}
