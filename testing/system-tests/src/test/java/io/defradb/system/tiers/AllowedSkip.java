package io.defradb.system.tiers;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * An entry of {@code .ci/allowed-skips}, which describes its own format.
 *
 * @param tests the simple names of test classes
 * @param message must be found in the reason of the skip
 * @param condition a shell command that must succeed
 */
record AllowedSkip(List<String> tests, Pattern message, String condition) {

  static List<AllowedSkip> readAll(Path checkout) throws IOException {
    List<AllowedSkip> entries = new ArrayList<>();
    for (String paragraph : Files.readString(checkout.resolve(".ci/allowed-skips")).split("\n\n")) {
      var entry = new Properties();
      entry.load(new StringReader(paragraph));
      if (entry.isEmpty()) {
        continue;
      }
      if (!entry.keySet().containsAll(List.of("reason", "tests", "message"))) {
        throw new IllegalArgumentException(
            "an entry needs reason, tests and message: " + paragraph);
      }
      entries.add(
          new AllowedSkip(
              List.of(entry.getProperty("tests").split("\\s+")),
              Pattern.compile(entry.getProperty("message")),
              entry.getProperty("if", "true")));
    }
    return entries;
  }

  boolean matches(JunitReport.Outcome skip) {
    return tests.stream().anyMatch(name -> skip.testClass().endsWith("." + name))
        && message.matcher(skip.message()).find();
  }

  /** Returns whether the entry's condition holds on this machine. */
  boolean applies(Path checkout) throws IOException, InterruptedException {
    var shell = new ProcessBuilder("sh", "-c", condition).directory(checkout.toFile());
    shell.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
    return shell.start().waitFor() == 0;
  }
}
