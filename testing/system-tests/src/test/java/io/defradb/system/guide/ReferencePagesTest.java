package io.defradb.system.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the examples of the pages that need one node, page by page. */
@Tag("long")
class ReferencePagesTest {
  private static final Path MANUAL = Newcomer.CHECKOUT.resolve("docs");

  @TempDir Path home;

  static List<String> pages() {
    return List.of(
        "guide/concepts.md",
        "guide/first-node.md",
        "guide/production.md",
        "guide/schema-changes.md",
        "reference/schema.md",
        "reference/access-control.md",
        "reference/changes.md",
        "reference/cli.md",
        "reference/configuration.md",
        "reference/erasure.md",
        "reference/files.md",
        "reference/http-api.md",
        "reference/ingest.md",
        "reference/logins.md",
        "reference/query-language.md",
        "reference/security.md");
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
