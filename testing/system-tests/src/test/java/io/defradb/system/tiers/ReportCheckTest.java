package io.defradb.system.tiers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.defradb.system.tiers.ReportCheck.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs the nested sample classes with JUnit, and checks the reports that it writes. */
class ReportCheckTest {
  private static final String REASON = "no broker";

  @TempDir Path checkout;

  static class Passing {
    @Test
    void test() {}
  }

  static class Failing {
    @Test
    void test() {
      throw new AssertionError("wrong value");
    }
  }

  static class AssumptionInMethod {
    @Test
    void test() {
      abort(REASON);
    }
  }

  static class AssumptionInSetUp extends Passing {
    @BeforeAll
    static void setUp() {
      abort(REASON);
    }
  }

  static class AssumptionInFactory {
    @TestFactory
    List<DynamicTest> tests() {
      return abort(REASON);
    }
  }

  static class AssumptionInArguments {
    static List<String> test() {
      return abort(REASON);
    }

    @ParameterizedTest
    @MethodSource
    void test(String argument) {}
  }

  @EnabledIfSystemProperty(named = "absent", matches = "set", disabledReason = REASON)
  static class ConditionOnClass extends Passing {}

  @BeforeEach
  void allowNoSkips() throws IOException {
    write(".ci/allowed-skips", "# No entries.");
  }

  @Test
  void givenAPassingTest_whenChecked_thenThereIsNoProblem() throws Exception {
    run(Passing.class);
    assertThat(report().times()).containsOnlyKeys(Passing.class.getName());
    assertThat(problems(Tier.FAST_AND_SLOW)).isEmpty();
  }

  @Test
  void givenAFailedTest_whenChecked_thenItIsReported() throws Exception {
    run(Failing.class);
    assertThat(problems(Tier.FAST_AND_SLOW))
        .singleElement()
        .asString()
        .startsWith("FAILED")
        .endsWith("wrong value");
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        AssumptionInMethod.class,
        AssumptionInSetUp.class,
        AssumptionInFactory.class,
        AssumptionInArguments.class,
        ConditionOnClass.class
      })
  void givenASkippedTest_whenChecked_thenItIsReportedWithItsReason(Class<?> sample)
      throws Exception {
    run(sample);
    assertThat(problems(Tier.FAST_AND_SLOW))
        .isNotEmpty()
        .allSatisfy(it -> assertThat(it).startsWith("SKIPPED").contains(sample.getName(), REASON));
  }

  @ParameterizedTest
  @CsvSource({
    "AssumptionInMethod, no broker, true, true",
    "AssumptionInSetUp, no broker, true, false",
    "AssumptionInMethod, no browser, true, false",
    "AssumptionInMethod, no broker, test -d absent, false"
  })
  void givenAnEntryOfTheList_whenChecked_thenClassMessageAndConditionMustAllMatch(
      String sample, String message, String condition, boolean isAllowed) throws Exception {
    String entry = "reason: any\ntests: ReportCheckTest$%s\nmessage: %s\nif: %s\n";
    write(".ci/allowed-skips", entry.formatted(sample, message, condition));
    run(AssumptionInMethod.class);
    assertThat(problems(Tier.FAST_AND_SLOW)).hasSize(isAllowed ? 0 : 1);
  }

  @Test
  void givenTestsWithoutReports_whenChecked_thenEachTierMissesItsOwn() throws Exception {
    String folder = "module/src/test/java/app/";
    write(folder + "FastTest.java", "class FastTest {}");
    write(folder + "SeededTest.java", "class SeededTest {\n  @Seeds(count = 1)\n}");
    write(folder + "Base.java", "@Tag(\"long\")\nabstract class Base {}");
    write(folder + "LongTest.java", "class LongTest extends Base {}");
    assertThat(problems(Tier.FAST_AND_SLOW))
        .containsExactlyInAnyOrder("NOT RUN: app.FastTest", "NOT RUN: app.SeededTest");
    assertThat(problems(Tier.LONG))
        .containsExactlyInAnyOrder("NOT RUN: app.LongTest", "NOT RUN: app.SeededTest");
    write(folder + "SlowTest.java", "@Tag(\"slow\")\nclass SlowTest {}");
    assertThat(problems(Tier.SLOW)).containsExactly("NOT RUN: app.SlowTest");
    assertThat(problems(Tier.FAST))
        .containsExactlyInAnyOrder("NOT RUN: app.FastTest", "NOT RUN: app.SeededTest");
  }

  @Test
  void givenAReportOfAKilledJvm_whenChecked_thenItIsReported() throws Exception {
    run(Passing.class);
    try (Stream<Path> files = Files.list(checkout.resolve("reports"))) {
      Path file = files.findFirst().orElseThrow();
      Files.writeString(file, Files.readString(file).split("<e:finished")[0]);
    }
    assertThat(problems(Tier.FAST_AND_SLOW))
        .singleElement()
        .asString()
        .startsWith("INCOMPLETE REPORT");
  }

  private void run(Class<?> sample) {
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(sample))
                .enableImplicitConfigurationParameters(false)
                .configurationParameter("junit.platform.reporting.open.xml.enabled", "true")
                .configurationParameter(
                    "junit.platform.reporting.output.dir", checkout.resolve("reports").toString())
                .build());
  }

  private JunitReport report() throws IOException {
    return JunitReport.read(checkout.resolve("reports"));
  }

  private List<String> problems(Tier tier) throws Exception {
    List<TestSource> tests = TestSource.findAll(checkout).stream().filter(tier::runs).toList();
    return ReportCheck.problems(checkout, tests, report());
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(checkout.resolve(file).getParent());
    Files.writeString(checkout.resolve(file), text);
  }
}
