package io.defradb.system.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds every schema of {@code config/schema} to a node, and runs writes and queries on it. */
@Tag("slow")
class ExampleSchemasTest {
  private static final Path FOLDER = Newcomer.CHECKOUT.resolve("config/schema");
  private static final Path REQUESTS = Path.of("src/test/resources/guide/schema-requests.md");

  @TempDir Path home;

  private static List<Path> files() throws IOException {
    try (Stream<Path> all = Files.list(FOLDER)) {
      return all.sorted().toList();
    }
  }

  @Test
  void givenTheExamples_whenTyped_thenEachRequestGetsItsResponse() throws Exception {
    Path beside = Files.createDirectories(home.resolve("config/schema"));
    for (Path file : files()) {
      Files.copy(file, beside.resolve(file.getFileName()));
    }
    try (var newcomer = new Newcomer(home)) {
      var reader = new Reader(newcomer);
      for (Example example : Example.all(Files.readString(REQUESTS))) {
        reader.type(example);
      }
    }
  }

  @Test
  void givenAnySchemaFile_thenItIsListedAndTested() throws IOException {
    String page = Files.readString(FOLDER.resolve("README.md"));
    assertThat(files()).hasSizeGreaterThan(6);
    for (Path path : files()) {
      String file = path.getFileName().toString();
      if (!file.equals("README.md")) {
        assertThat(page).contains("(" + file + ")");
        assertThat(Files.readString(REQUESTS)).contains("schema add -f config/schema/" + file);
      }
    }
  }
}
