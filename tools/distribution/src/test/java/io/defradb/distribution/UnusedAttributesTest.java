package io.defradb.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnusedAttributesTest {
  private static final String SOURCE =
      """
      public class Sample implements java.util.function.Function<String, Integer> {
        public record Row(java.util.List<String> cells) {}
        public java.util.Set<Long> numbers;
        public Integer apply(String digitsOfANumber) {
          return Integer.valueOf(digitsOfANumber);
        }
        static <T> Object list() { return new java.util.ArrayList<T>() {}; }
      }
      """;

  @TempDir Path folder;

  @Test
  void givenAClass_whenItIsRewritten_thenItRunsWithLineNumbersButHasNoNamesOfVariables()
      throws Exception {
    try (URLClassLoader loader = rewritten()) {
      @SuppressWarnings("unchecked") // see the source
      var sample =
          (Function<String, Integer>) loader.loadClass("Sample").getConstructor().newInstance();

      assertThat(sample.apply("12")).isEqualTo(12);
      assertThatThrownBy(() -> sample.apply("x")).hasStackTraceContaining("(Sample.java:5)");
    }
    assertThat(Files.readString(folder.resolve("Sample.class"), StandardCharsets.ISO_8859_1))
        .doesNotContain("digitsOfANumber", "Ljava/util/Set<");
  }

  @Test
  void givenAClassAndARecord_whenTheyAreRewritten_thenReflectionFindsTheirTypesAndNames()
      throws Exception {
    try (URLClassLoader loader = rewritten()) {
      Method cells = loader.loadClass("Sample$Row").getMethod("cells");

      assertThat(cells.getDeclaringClass().getCanonicalName()).isEqualTo("Sample.Row");
      assertThat(loader.loadClass("Sample$1").getGenericSuperclass())
          .hasToString("java.util.ArrayList<T>");
      assertThat(cells.getGenericReturnType()).hasToString("java.util.List<java.lang.String>");
      assertThat(loader.loadClass("Sample").getGenericInterfaces()[0].getTypeName())
          .endsWith("<java.lang.String, java.lang.Integer>");
    }
  }

  private URLClassLoader rewritten() throws Exception {
    Path source = Files.writeString(folder.resolve("Sample.java"), SOURCE);
    JdkTool.run("javac", List.of("-g", source.toString()));
    UnusedAttributes.remove(folder);
    return new URLClassLoader(new URL[] {folder.toUri().toURL()});
  }
}
