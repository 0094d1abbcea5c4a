package io.defradb.db.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.testing.GeneratedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class RecordKindTest {
  @Test
  void givenAnyKey_thenItHasAtMostOneKind() {
    for (Space space : Space.values()) {
      for (int letter = 0; letter < 256; letter++) {
        var key = new byte[8];
        Arrays.fill(key, (byte) letter);
        key[0] = (byte) space.number();
        assertThat(RecordKind.values()).filteredOn(kind -> kind.has(key)).hasSizeLessThan(2);
      }
    }
  }

  /** A drop and a repair remove ranges that have the records of all kinds in such a space. */
  @Test
  void givenKindsThatShareARange_thenTheyShareItsLifetime() {
    for (RecordKind kind : RecordKind.values()) {
      assertThat(RecordKind.values())
          .filteredOn(other -> other.space() == kind.space())
          .allMatch(other -> other.is(Lifetime.DERIVED) == kind.is(Lifetime.DERIVED));
      if (kind.space().isByCollection()) {
        assertThat(kind.is(Lifetime.ENDS_WITH_COLLECTION)).as(kind.name()).isTrue();
      }
    }
  }

  @Test
  void theManualListsTheKindsOfTheCode() throws IOException {
    var text =
        new StringBuilder(
            "\n| kind | space | letters | number | drop | erasure | restore |\n|---|---|---|---|---|---|---|\n");
    for (RecordKind kind : RecordKind.values()) {
      String erasure = kind.is(Lifetime.KEEPS_DOC_ID) ? "keeps the DocID" : "";
      String restore = kind.is(Lifetime.WRITTEN_BY_RESTORE) ? "changes" : "";
      text.append(
              String.join(
                  " | ",
                  "| "
                      + kind.name().toLowerCase(Locale.ROOT).replace('_', ' ')
                      + (kind.is(Lifetime.DERIVED) ? " (a cache)" : ""),
                  Integer.toString(kind.space().number()),
                  kind.letters().isEmpty() ? "" : "`" + kind.letters() + "`",
                  describe(kind.bound()),
                  kind.is(Lifetime.ENDS_WITH_COLLECTION) ? "deletes" : "",
                  kind.is(Lifetime.ENDS_WITH_DOCUMENT) ? "deletes" : erasure,
                  kind.is(Lifetime.RESTRICTED_BY_RESTORE) ? "restricts" : restore))
          .append(" |\n");
    }
    GeneratedText.check(
        Path.of("../../docs/formats/local-records.md"), "RecordKindTest", text.toString());
  }

  private static String describe(Bound bound) {
    String limit = bound.max() > 1 ? String.format(Locale.ROOT, "up to %,d", bound.max()) : "1";
    return bound.unit().isEmpty()
        ? limit
        : (bound.max() == 0 ? "" : limit + " ") + "per " + bound.unit();
  }
}
