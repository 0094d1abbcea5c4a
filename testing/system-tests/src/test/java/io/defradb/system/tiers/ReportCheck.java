package io.defradb.system.tiers;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Fails a CI run unless every test of its tiers has passed or is allowed to be skipped. It also
 * prints the slowest test classes. The scripts in {@code .ci} run it after Maven.
 */
public final class ReportCheck {
  private static final int SLOWEST_SHOWN = 40;

  /** The selections of tests that the scripts in {@code .ci} run. */
  enum Tier {
    FAST,
    SLOW,
    FAST_AND_SLOW,
    LONG;

    /** Returns whether the tier has at least one test of a class. */
    boolean runs(TestSource test) {
      return switch (this) {
        case FAST -> FAST_AND_SLOW.runs(test) && !test.classTags().contains("slow");
        case SLOW -> FAST_AND_SLOW.runs(test) && test.tags().contains("slow");
        case FAST_AND_SLOW -> !test.classTags().contains("long");
        case LONG -> test.tags().contains("long") || test.tags().contains("seeded");
      };
    }
  }

  private ReportCheck() {}

  /**
   * Prints the problems, and exits with 1 if there are any.
   *
   * @param arguments the tier, a regular expression for {@link TestSource#isIn}, the checkout, and
   *     the folder of this run's reports
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Tier tier = Tier.valueOf(arguments[0].toUpperCase(Locale.ROOT).replace('-', '_'));
    Path checkout = Path.of(arguments[2]).toAbsolutePath().normalize();
    JunitReport report = JunitReport.read(Path.of(arguments[3]));
    printSlowest(arguments[0], report.times());
    List<TestSource> tests =
        TestSource.findAll(checkout).stream()
            .filter(test -> tier.runs(test) && test.isIn(arguments[1]))
            .toList();
    List<String> problems = problems(checkout, tests, report);
    problems.forEach(System.out::println);
    System.out.printf(
        "%d test classes, %d skips, %d problems%n",
        report.times().size(), report.skipped().size(), problems.size());
    System.exit(problems.isEmpty() ? 0 : 1);
  }

  static List<String> problems(Path checkout, List<TestSource> tests, JunitReport report)
      throws IOException, InterruptedException {
    List<String> problems = new ArrayList<>();
    report.failed().forEach(failure -> problems.add("FAILED: " + failure));
    report.incomplete().forEach(file -> problems.add("INCOMPLETE REPORT: " + file));
    tests.stream()
        .filter(test -> test.name().endsWith("Test") && !report.times().containsKey(test.name()))
        .forEach(test -> problems.add("NOT RUN: " + test.name()));
    List<JunitReport.Outcome> unlisted = new ArrayList<>(report.skipped());
    for (AllowedSkip allowed : AllowedSkip.readAll(checkout)) {
      if (unlisted.stream().anyMatch(allowed::matches) && allowed.applies(checkout)) {
        unlisted.removeIf(allowed::matches);
      }
    }
    unlisted.forEach(skip -> problems.add("SKIPPED, not in .ci/allowed-skips: " + skip));
    return problems;
  }

  private static void printSlowest(String tier, Map<String, Duration> times) {
    System.out.printf(
        "The slowest of %d classes in the %s tier, which took %d s together:%n",
        times.size(),
        tier,
        times.values().stream().reduce(Duration.ZERO, Duration::plus).toSeconds());
    times.entrySet().stream()
        .sorted(Map.Entry.<String, Duration>comparingByValue().reversed())
        .limit(SLOWEST_SHOWN)
        .forEach(it -> System.out.printf("%6d s  %s%n", it.getValue().toSeconds(), it.getKey()));
  }
}
