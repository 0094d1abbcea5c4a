package io.defradb.system.tiers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.TestTag;
import org.junit.platform.launcher.tagexpression.TagExpression;

/** Proves that every test class belongs to a tier, and that a script runs each tier. */
class TiersTest {
  private static final Path CHECKOUT =
      Path.of(System.getProperty("defradb.home", "../..")).toAbsolutePath().normalize();

  /** These classes are programs that Maven starts by name. They fuzz, or record samples. */
  private static final String PROGRAMS = ".*\\.(LongFuzz|\\w+Maker)";

  private static List<TestSource> tests;
  private static String pom;

  @BeforeAll
  static void read() throws IOException {
    tests = TestSource.findAll(CHECKOUT);
    pom = Files.readString(CHECKOUT.resolve("pom.xml"));
    assertThat(tests).map(TestSource::name).contains(TiersTest.class.getName());
  }

  @Test
  void givenATestClass_whenMavenBuilds_thenItsModuleAndNameLetSurefireFindIt() {
    assertThat(tests)
        .filteredOn(test -> !test.name().matches(PROGRAMS))
        .allSatisfy(test -> {
          assertThat(test.name()).endsWith("Test");
          assertThat(pom.contains("<module>" + test.module() + "</module>"))
              .as("%s is a module", test.module())
              .isTrue();
        });
  }

  @Test
  void givenATestClass_whenItHasTags_thenTheTiersKnowThem() {
    assertThat(tests)
        .allSatisfy(test -> assertThat(test.tags()).isSubsetOf("slow", "long", "seeded"));
  }

  @Test
  void givenATestWithSeeds_whenTheLongTierRuns_thenItsTagSelectsIt() {
    assertThat(tests)
        .filteredOn(test -> test.text().contains("import io.defradb.testing.SeedRange;\n"))
        .isNotEmpty()
        .allSatisfy(test -> assertThat(test.tags()).contains("seeded"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', fast fast-and-slow",
    "slow, slow fast-and-slow",
    "long, long",
    "slow long, long",
    "seeded, fast fast-and-slow long",
    "slow seeded, slow fast-and-slow long",
    "long seeded, long",
    "slow long seeded, long"
  })
  void givenTags_whenTiersSelectTests_thenTheseTiersRunTheTest(String tags, String tiers) {
    Set<TestTag> testTags =
        Stream.of(tags.split(" "))
            .filter(tag -> !tag.isEmpty())
            .map(TestTag::create)
            .collect(Collectors.toSet());
    assertThat(expressionsByTier().entrySet())
        .filteredOn(tier -> tier.getValue().evaluate(testTags))
        .map(Map.Entry::getKey)
        .containsExactlyInAnyOrder(tiers.split(" "));
  }

  private static Map<String, TagExpression> expressionsByTier() {
    return Pattern.compile("<tests.tier>([\\w-]+)</tests.tier>\\s*<tests.tags>([^<]+)<")
        .matcher(pom)
        .results()
        .collect(
            Collectors.toMap(
                tier -> tier.group(1),
                tier ->
                    TagExpression.parseFrom(tier.group(2).replace("&amp;", "&"))
                        .tagExpressionOrThrow(IllegalArgumentException::new)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "README.md | '    mvn verify '",
        ".ci/run | tests fast-and-slow -Plint,benchmarks,fast-and-slow; clients",
        ".ci/run | check_reports ",
        ".ci/long | verify -Plong ",
        ".ci/long | -Dseeds.offset=",
        ".ci/long | check_reports long ",
        ".github/workflows/test.yml | part: \\[lint, fast, slow, clients]$",
        ".github/workflows/nightly.yml | \\.ci/long --list",
        ".github/workflows/release.yml | workflows/test\\.yml$",
        ".github/workflows/release.yml | workflows/nightly\\.yml$"
      })
  void givenATier_whenCiRuns_thenAScriptAndAWorkflowStartIt(String file, String call) {
    assertThat(CHECKOUT.resolve(file)).content().containsPattern("(?m)^(?!#).*" + call);
  }

  @Test
  void givenATestOfTheLongTier_whenItsPartsRun_thenExactlyOneHasTheTest() throws IOException {
    List<String> parts =
        Files.readAllLines(CHECKOUT.resolve(".ci/long-parts")).stream()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(" +")[2])
            .toList();
    assertThat(tests)
        .filteredOn(ReportCheck.Tier.LONG::runs)
        .isNotEmpty()
        .allSatisfy(test -> assertThat(parts).filteredOn(test::isIn).hasSize(1));
  }

  @Test
  void givenTheListOfAllowedSkips_whenRead_thenItNamesOnlyExistingTests() throws IOException {
    List<String> names = tests.stream().map(test -> test.name().replaceAll(".*\\.", "")).toList();
    assertThat(AllowedSkip.readAll(CHECKOUT))
        .flatMap(AllowedSkip::tests)
        .filteredOn(listed -> !names.contains(listed))
        .isEmpty();
  }
}
