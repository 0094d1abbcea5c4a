package io.defradb.system.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The engine knows plain semantics only. What imitates the Go node stands in {@code
 * io.defradb.v019} and in the packages in front of it, so that another dialect is a new package.
 */
class DialectTest {
  private static final Path SOURCES = Path.of("../../libraries/database/src/main/java/io/defradb");

  private static final List<String> ENGINE =
      List.of(
          "query",
          "request",
          "db",
          "schema",
          "json",
          "acp",
          "lens",
          "event",
          "embedding",
          "engine",
          "cache",
          "heap");

  private static final Pattern DIALECT =
      Pattern.compile(
          "reference node|the reference\\b|\\bGo\\b|map\\[string]|\\[]interface|interface \\{}"
              + "|\"client\\.[A-Z]|io\\.defradb\\.v019");

  @Test
  void givenTheSourcesOfTheEngine_whenSearched_thenNoneNamesTheReferenceOrItsTypes()
      throws IOException {
    List<String> found = new ArrayList<>();
    for (String folder : ENGINE) {
      try (Stream<Path> files = Files.walk(SOURCES.resolve(folder))) {
        for (Path file : files.filter(it -> it.toString().endsWith(".java")).toList()) {
          for (String line : Files.readAllLines(file)) {
            if (DIALECT.matcher(line).find()) {
              found.add(SOURCES.relativize(file) + ": " + line.strip());
            }
          }
        }
      }
    }
    assertThat(found).isEmpty();
  }
}
