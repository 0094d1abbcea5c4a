package io.defradb.db.account;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual's entries and the shipped alerts derive from the catalog. */
class NoticeTest {
  private static final Path PAGE = Path.of("../../docs/reference/status.md");
  private static final Pattern ENTRY =
      Pattern.compile("### `(\\w+)`\n\n(.*?)\n\n(?=##)", Pattern.DOTALL);
  private static final Map<Notice.End, String> ENDS =
      Map.of(
          Notice.End.REMEDY, "*It ends with its cause.*",
          Notice.End.ACKNOWLEDGEMENT, "*It ends when you acknowledge it.*",
          Notice.End.EITHER, "*It ends with its cause, or when you acknowledge it.*",
          Notice.End.DAY, "*It ends at the latest a day after its last document.*");

  /** An entry begins with a generated paragraph. Its other paragraphs are written by hand. */
  @Test
  void theManualHasTheRemedyAndTheEndOfEachCause() throws IOException {
    String page = Files.readString(PAGE);
    String right =
        ENTRY
            .matcher(page)
            .replaceAll(
                entry -> Matcher.quoteReplacement(generate(entry.group(1), entry.group(2))));
    Files.writeString(Path.of("target/status.md"), right);
    assertThat(page).as("replace %s with target/status.md", PAGE).isEqualTo(right);
    assertThat(Notice.values())
        .allSatisfy(it -> assertThat(page).contains("### `" + it.label() + "`"));
  }

  private static String generate(String label, String stored) {
    Stream<String> generated =
        Stream.of(Notice.values())
            .filter(it -> it.label().equals(label))
            .map(it -> it.remedy() + " " + ENDS.get(it.end()));
    Stream<String> byHand =
        Stream.of(stored.split("\n\n"))
            .filter(paragraph -> ENDS.values().stream().noneMatch(paragraph::endsWith));
    return Stream.concat(generated, byHand)
        .collect(Collectors.joining("\n\n", "### `" + label + "`\n\n", "\n\n"));
  }

  @Test
  void theAlertsNameOnlyCausesOfTheCatalog() throws IOException {
    String rules = Files.readString(Path.of("../../config/monitoring/alerts.yml"));
    assertThat(
            Pattern.compile("(?:cause|reason)=\"(\\w+)\"")
                .matcher(rules)
                .results()
                .map(it -> it.group(1)))
        .isNotEmpty()
        .isSubsetOf(Stream.of(Notice.values()).map(Notice::label).toList());
  }

  @Test
  void eachReleasedReasonIsAWithheldOrLostWriteOfTheCatalog() {
    assertThat(Reason.values())
        .allSatisfy(reason ->
            assertThat(Notice.ofAccount(reason.label()).map(it -> it.severity().name()))
                .contains(reason.state().name()));
  }
}
