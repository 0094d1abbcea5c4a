package io.defradb.embedded;

import static io.defradb.objects.Filters.eq;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.objects.Property;
import io.defradb.objects.TypedCollection;
import io.defradb.testing.SeedRange;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles random pairs of class versions, writes with both, and lets a plain Jackson mapper judge.
 */
@Tag("seeded")
@Tag("slow")
class ClassVersionsTest {
  private static final ObjectMapper JACKSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void givenTwoVersionsOfAClass_whenBothWrite_thenEachReadsAsJacksonAndDestroysNothing(
      @TempDir Path folder) throws Exception {
    Map<Integer, ClassPair> pairs = new TreeMap<>();
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", System.getProperty("java.class.path")));
    for (int seed : SeedRange.of("versions", 1, 20).stream().toArray()) {
      var pair = new ClassPair("Item", new Random(seed * 7919L), 0);
      pairs.put(seed, pair);
      arguments.add(
          Files.writeString(
                  folder.resolve("Seed" + seed + ".java"),
                  """
                  import com.fasterxml.jackson.annotation.*; import io.defradb.objects.*; import java.util.*;
                  public class Seed%d { public enum State1 { A, B } public enum State2 { A, B, C } %s %s }
                  """
                      .formatted(seed, pair.source(1), pair.source(2)))
              .toString());
    }
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, arguments.toArray(String[]::new)))
        .isZero();

    try (var classes =
        new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader())) {
      for (Map.Entry<Integer, ClassPair> pair : pairs.entrySet()) {
        String prefix = "Seed" + pair.getKey() + "$Item";
        try (EmbeddedDatabase database = EmbeddedDatabase.builder().open()) {
          check(
              pair.getValue(),
              new Version<>(database, classes.loadClass(prefix + 1)),
              new Version<>(database, classes.loadClass(prefix + 2)),
              new Random(pair.getKey()));
        } catch (AssertionError | RuntimeException failure) {
          throw new AssertionError(
              "-Dversions.seed=" + pair.getKey() + "\n" + pair.getValue().source(2), failure);
        }
      }
    }
  }

  private record Version<T>(EmbeddedDatabase database, Class<T> type) {
    TypedCollection<T> all() {
      return database.collection(type);
    }

    JsonNode judged(JsonNode json) {
      return JACKSON.valueToTree(JACKSON.convertValue(json, type));
    }

    JsonNode get(String key) {
      return JACKSON.valueToTree(all().get(key).orElseThrow());
    }

    void save(JsonNode json) {
      all().save(JACKSON.convertValue(json, type));
    }

    void update(String key, JsonNode json) {
      all().update(key, any -> JACKSON.convertValue(json, type));
    }

    void checkFilter(String name) {
      Property<T, Object> property = all().property(name);
      List<T> objects = all().list();
      for (T object : objects) {
        assertThat(all().where(eq(property, property.get(object))).count())
            .as(name)
            .isEqualTo(
                objects.stream()
                    .filter(it -> Objects.equals(property.get(it), property.get(object)))
                    .count());
      }
    }
  }

  private static void check(ClassPair pair, Version<?> older, Version<?> newer, Random random)
      throws Exception {
    int unreadable = 0;
    for (int i = 0; i < 2; i++) {
      JsonNode old = older.judged(pair.object(1));
      older.save(old);
      checkEdit(older, newer, old, newer.judged(old), random);

      JsonNode recent = newer.judged(pair.object(2));
      newer.save(recent);
      JsonNode underOldNames = JACKSON.readTree(recent.toString().replace("New\":", "\":"));
      if (catchThrowable(() -> older.judged(underOldNames)) == null) {
        checkEdit(newer, older, recent, older.judged(underOldNames), random);
      } else {
        unreadable++;
      }
    }
    assertThat(older.all().skipUnreadable().list()).hasSize(4 - unreadable);
    assertThat(older.all().unreadable()).hasSize(unreadable);
    pair.scalars().forEach(newer::checkFilter);
  }

  /** Lets the editor change one title at any depth, or remove one element of a list. */
  private static void checkEdit(
      Version<?> author, Version<?> editor, JsonNode written, JsonNode seen, Random random) {
    String key = written.get("key").asText();
    assertThat(author.get(key)).isEqualTo(written);
    assertThat(editor.get(key)).isEqualTo(seen);
    List<String> known = objects(seen).map(it -> it.get("key").asText()).toList();
    String target = known.get(random.nextInt(known.size()));
    boolean isRemoval = random.nextBoolean();
    edit(written, target, isRemoval);
    edit(seen, target, isRemoval);

    if (random.nextBoolean()) {
      editor.save(seen);
    } else {
      editor.update(key, seen);
    }

    assertThat(editor.get(key)).isEqualTo(seen);
    assertThat(author.get(key)).isEqualTo(written);
  }

  private static Stream<JsonNode> objects(JsonNode json) {
    return Stream.concat(
        Stream.of(json).filter(it -> it.has("key")),
        json.valueStream().flatMap(ClassVersionsTest::objects));
  }

  private static void edit(JsonNode json, String target, boolean isRemoval) {
    if (isRemoval && json instanceof ArrayNode list) {
      list.removeIf(it -> it.path("key").asText().equals(target));
    } else if (json instanceof ObjectNode object && object.path("key").asText().equals(target)) {
      object.put("title", "edited");
    }
    json.forEach(child -> edit(child, target, isRemoval));
  }
}
