package io.defradb.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Compares the generated parts of the manual with the code. */
public final class GeneratedText {
  private GeneratedText() {}

  /**
   * Fails unless a page ends with a marker and a text. It then writes the right page into the
   * folder {@code target}.
   *
   * @param test the name of the calling test, which the marker has
   */
  public static void check(Path page, String test, String expected) throws IOException {
    String mark = "\n<!-- Below: made from the code, kept current by " + test + ". -->\n";
    String stored = Files.readString(page);
    assertThat(stored).contains(mark);
    String right = stored.substring(0, stored.indexOf(mark)) + mark + expected;
    Path copy = Files.createDirectories(Path.of("target")).resolve(page.getFileName());
    if (!right.equals(stored)) {
      Files.writeString(copy, right);
    }
    assertThat(stored).as("replace %s with %s", page, copy.toAbsolutePath()).isEqualTo(right);
  }
}
