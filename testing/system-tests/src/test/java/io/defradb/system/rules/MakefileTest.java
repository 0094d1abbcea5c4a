package io.defradb.system.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class MakefileTest {
  private static final Path HOME = Path.of(System.getProperty("defradb.home", "../.."));

  /** For a declared target without a rule, {@code make} does nothing and succeeds. */
  @Test
  void everyDeclaredTargetHasARule() throws IOException {
    String text = Files.readString(HOME.resolve("Makefile"));
    List<String> targets =
        Pattern.compile("(?m)^\\.PHONY: (.+)$")
            .matcher(text)
            .results()
            .flatMap(line -> Pattern.compile(" ").splitAsStream(line.group(1)))
            .toList();
    assertThat(targets).contains("build", "images");
    for (String target : targets) {
      assertThat(text).containsPattern("(?m)^" + Pattern.quote(target) + ":");
    }
  }
}
