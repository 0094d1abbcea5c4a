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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every example of the manual, page by page. */
@Tag("slow")
class ReferencePagesTest {
  private static final Path MANUAL = Newcomer.CHECKOUT.resolve("docs");

  /** Pages with examples outside the folder {@code reference}. */
  private static final List<String> CHAPTERS =
      List.of(
          "access-control.md",
          "concepts.md",
          "erasure.md",
          "files.md",
          "guide.md",
          "logins.md",
          "production.md",
          "security.md",
          "query-language.md",
          "schema-changes.md");

  @TempDir Path home;

  static List<String> pages() throws IOException {
    try (Stream<Path> files = Files.list(MANUAL.resolve("reference"))) {
      Stream<String> reference =
          files
              .filter(file -> !file.endsWith("production.md")) // only a link to the chapter
              .map(file -> "reference/" + file.getFileName());
      return Stream.concat(CHAPTERS.stream(), reference).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("pages")
  void givenAPage_whenEveryExampleIsTyped_thenItAnswersAsItSays(String page) throws Exception {
    List<Example> examples = Example.all(Files.readString(MANUAL.resolve(page)));
    assertThat(examples).isNotEmpty();
    Files.writeString(home.resolve(".env"), "DEFRA_KEYRING_SECRET=a secret\n");
    try (var newcomer = new Newcomer(home)) {
      var reader = new Reader(newcomer);
      for (Example example : examples) {
        reader.type(example);
      }
    }
  }

  @Test
  void givenAllPages_thenEveryFenceIsOfAKindThatIsTyped() throws IOException {
    for (String page : pages()) {
      String text = Files.readString(MANUAL.resolve(page));
      long fences = text.lines().filter(line -> line.strip().startsWith("```")).count();
      assertThat(2L * Example.all(text).size()).as(page).isEqualTo(fences);
    }
  }
}
