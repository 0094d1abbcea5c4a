package io.defradb.interop;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Prints the slowest test classes of a build, from the Surefire reports of all modules. */
public final class SlowestTests {
  private static final int SHOWN = 20;
  private static final int REPORT_DEPTH_MAX = 5;
  private static final Pattern SUMMARY =
      Pattern.compile("Tests run: .* Time elapsed: ([0-9.]+) s.* -- in (\\S+)");

  private record Timing(double seconds, String testClass) {}

  private SlowestTests() {}

  /**
   * Prints the table.
   *
   * @param arguments the root folder of the build, and its start as an ISO 8601 time
   */
  public static void main(String[] arguments) throws IOException {
    List<Timing> timings = new ArrayList<>();
    for (Path report : reports(Path.of(arguments[0]), Instant.parse(arguments[1]).toEpochMilli())) {
      Matcher summary = SUMMARY.matcher(Files.readString(report, StandardCharsets.ISO_8859_1));
      if (summary.find()) {
        timings.add(new Timing(Double.parseDouble(summary.group(1)), summary.group(2)));
      }
    }
    timings.sort(Comparator.comparingDouble(Timing::seconds).reversed());
    double total = timings.stream().mapToDouble(Timing::seconds).sum();
    System.out.printf(
        Locale.ROOT,
        "The slowest of %d test classes, which took %.0f s together:%n",
        timings.size(),
        total);
    timings.stream()
        .limit(SHOWN)
        .forEach(it -> System.out.printf(Locale.ROOT, "%7.1f s  %s%n", it.seconds, it.testClass));
  }

  /** Returns the reports of this build. Those of the other tier may still be there. */
  private static List<Path> reports(Path root, long startMillis) throws IOException {
    try (Stream<Path> found =
        Files.find(
            root,
            REPORT_DEPTH_MAX,
            (file, attributes) ->
                file.toString().endsWith("Test.txt")
                    && file.getParent().endsWith("surefire-reports")
                    && attributes.lastModifiedTime().toMillis() >= startMillis)) {
      return found.toList();
    }
  }
}
