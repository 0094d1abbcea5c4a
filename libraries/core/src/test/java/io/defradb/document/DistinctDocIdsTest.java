package io.defradb.document;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Draws documents from few, similar values of every kind, and compares their DocIDs. */
class DistinctDocIdsTest {
  private static final FieldKinds KINDS = name -> FieldKind.valueOf(name.substring(1));

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void givenDifferentStoredValues_whenDocIdsAreDerived_thenTheyDiffer(long seed) {
    var random = new Random(seed);
    Map<DocId, Map<String, Value>> documents = new HashMap<>();
    for (int i = 0; i < 4_000; i++) {
      FieldKind kind = pick(random, List.of(FieldKind.values()));
      var json = new StringJoiner(",", "{", "}");
      json.add("\"a" + kind + "\":" + value(random, kind));
      if (random.nextBoolean()) {
        json.add("\"b" + kind + "\":" + value(random, kind));
      }
      Map<String, Value> stored =
          new HashMap<>(
              DocumentJson.parse(json.toString().getBytes(StandardCharsets.UTF_8), KINDS));
      DocId docId = DocIds.derive(stored, KINDS, "root");
      stored.values().removeIf(Value::isNull);

      assertThat(documents.computeIfAbsent(docId, any -> stored)).isEqualTo(stored);
    }
  }

  private static String value(Random random, FieldKind kind) {
    if (random.nextInt(8) == 0) {
      return "null";
    }
    if (!kind.isArray()) {
      return pick(random, scalars(kind));
    }
    return IntStream.range(0, random.nextInt(3))
        .mapToObj(any ->
            kind.hasNillableElements()
                ? value(random, kind.element())
                : pick(random, scalars(kind.element())))
        .collect(Collectors.joining(",", "[", "]"));
  }

  private static List<String> scalars(FieldKind kind) {
    String values =
        switch (kind) {
          case BOOLEAN -> "true false";
          case INT -> "0 1 -1 9007199254740992 9007199254740993";
          case FLOAT32 -> "0.0 -0.0 1 0.1 0.10000001 1e-45";
          case FLOAT64 -> "0.0 -0.0 1 0.1 0.10000000149011612 1e-300";
          case DECIMAL -> "'0' '1.5' '1.50' '15'";
          case BLOB -> "'' '00' '0a' '0A' '0000'";
          case STRING -> "'' 'null' 'a' 'A' '\\u0000' '\\u00e9' 'e\\u0301'";
          case ID -> "'bae-%1$s0' 'bae-%1$s1'".formatted("00000000-0000-5000-8000-00000000000");
          case DATE_TIME ->
              "'0001-01-01T00:00:00Z' '0001-01-01T01:00:00+01:00' '0001-01-01T02:00:00+02:00'"
                  + " '0001-01-01T00:00:00.000000001Z' '2026-01-01T00:00:00Z'"
                  + " '2026-01-01T00:00:00.5Z' '2026-01-01T01:00:00+01:00'";
          case JSON -> "0 '0' false '' [] {} [null] [{}] [[]] [0,1] [1,0] {'a':null} {'a':{}}";
          default -> throw new AssertionError("no values for " + kind);
        };
    return List.of(values.replace('\'', '"').split(" "));
  }

  private static <T> T pick(Random random, List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
