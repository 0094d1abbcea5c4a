package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.db.order.OrderLimits;
import io.defradb.testing.Seeds;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * SQLite judges the aggregates of groups, and the formatters of {@code java.time} judge buckets.
 */
class GroupOracleTest {
  private final OrderedNode node = new OrderedNode(OrderLimits.DEFAULT);

  @BeforeEach
  void addSchema() {
    node.addSchema(
        "type R @key(fields: [\"a\", \"n\"]) { a: Int  b: Int  n: Int  v: Int  at: DateTime }");
  }

  @AfterEach
  void close() {
    node.close();
  }

  private JsonNode rows(String selection) throws IOException {
    return new ObjectMapper().readTree(node.query("{" + selection + "}")).get("R");
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(name = "groups", first = 0, count = 2)
  void givenRandomAggregates_whateverIsSelectedBeside_thenSqliteAgrees(long seed)
      throws SQLException, IOException {
    var random = new Random(seed);
    try (Connection sqlite = DriverManager.getConnection("jdbc:sqlite::memory:");
        Statement sql = sqlite.createStatement()) {
      sql.execute("create table r (a, b, n, v)");
      List<String> inputs = new ArrayList<>();
      for (int n = 0; n < 400; n++) {
        int a = random.nextInt(5);
        int b = random.nextInt(4);
        String v = random.nextInt(6) == 0 ? "null" : String.valueOf(random.nextInt(200) - 50);
        inputs.add("{a: %s b: %s n: %s v: %s}".formatted(a, b, n, v));
        sql.execute("insert into r values (%s, %s, %s, %s)".formatted(a, b, n, v));
      }
      node.mutate("create_R(input: " + inputs + ") {n}");
      node.limitMemory(100_000);
      for (int i = 0; i < 30; i++) {
        compare(sql, random);
      }
    }
  }

  private void compare(Statement sql, Random random) throws SQLException, IOException {
    String function = List.of("sum", "avg", "min", "max").get(random.nextInt(4));
    int least = random.nextInt(150) - 50;
    int limit = random.nextInt(4);
    String target =
        "field: v filter: {v: {_gt: "
            + least
            + "}}"
            + (limit == 0 ? "" : " order: {n: DESC} limit: " + limit);
    String own = "_" + function + "(_group: {" + target + "})";
    boolean isNested = random.nextBoolean();
    String selected =
        isNested
            ? "x: _max(_group: {field: _%s}) _group(groupBy: [b], limit: 1) {%s}"
                .formatted(function, own)
            : "x: " + own;
    String beside =
        List.of(
                "",
                "o: _group(filter: {b: {_eq: 1}}, order: {v: ASC}, limit: 2) {n}",
                "o: _count(_group: {limit: 3})")
            .get(random.nextInt(3));
    String request = "R(groupBy: [a], order: {a: ASC}) {" + beside + " " + selected + "}";
    String keys = isNested ? "a, b" : "a";
    List<Double> expected = new ArrayList<>();
    try (ResultSet found =
        sql.executeQuery(
            """
            select max(x) from (select a, %s(v) x from
              (select *, row_number() over (partition by %s order by n desc) place from r where v > %s)
            where %s = 0 or place <= %4$s group by %2$s) group by a order by a
            """
                .formatted(function, keys, least, limit))) {
      while (found.next()) {
        expected.add(found.getDouble(1));
      }
    }
    assertThat(rows(request).findValues("x"))
        .extracting(JsonNode::asDouble)
        .as(request)
        .isEqualTo(expected);
  }

  /**
   * The readings begin at the start of a period, so the first reading of each period has its start.
   */
  @ParameterizedTest
  @CsvSource({
    "HOUR, 1, Europe/Berlin, 2026-10-24T00:00, 30, uuuu-DDD HH xxx",
    "HOUR, 1, Europe/Berlin, 2026-03-28T00:00, 30, uuuu-DDD HH xxx",
    "HOUR, 1, Asia/Kathmandu, 2026-03-28T00:00, 15, uuuu-DDD HH",
    "HOUR, 12, America/New_York, 2026-10-31T00:00, 60, uuuu-DDD a",
    "MINUTE, 1, Europe/Berlin, 2026-10-25T01:50, 1, HH mm xxx",
    "DAY, 1, Europe/Berlin, 2026-10-24T00:00, 60, uuuu-DDD",
    "DAY, 1, America/Santiago, 2026-09-04T00:00, 60, uuuu-DDD",
    "WEEK, 1, +05:30, 2026-12-21T00:00, 720, YYYY-ww",
    "MONTH, 3, Asia/Tokyo, 2026-10-01T00:00, 1440, uuuu-Q",
    "YEAR, 1, UTC, 1969-01-01T00:00, 7200, uuuu"
  })
  void givenABucket_whenGrouped_thenThePeriodsAreThoseOfTheCalendar(
      String unit, int size, ZoneId zone, LocalDateTime start, long minutes, String period)
      throws IOException {
    List<ZonedDateTime> times =
        IntStream.range(0, 140).mapToObj(i -> start.atZone(zone).plusMinutes(i * minutes)).toList();
    node.mutate(
        "create_R(input: "
            + times.stream()
                .map(it -> "{a: 1 n: " + it.toEpochSecond() + " at: \"" + it.toInstant() + "\"}")
                .toList()
            + ") {n}");
    List<String> expected =
        times.stream()
            .collect(
                Collectors.groupingBy(
                    DateTimeFormatter.ofPattern(period, Locale.GERMANY)::format,
                    LinkedHashMap::new,
                    Collectors.toList()))
            .values()
            .stream()
            .map(it -> DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(it.get(0)) + " " + it.size())
            .toList();

    assertThat(
            rows(
                "R(groupBy: [at], bucket: {unit: %s size: %s timeZone: \"%s\"}, order: {at: ASC}) {at _count(_group: {})}"
                    .formatted(unit, size, zone)))
        .extracting(it -> it.get("at").asText() + " " + it.get("_count"))
        .isEqualTo(expected);
  }

  @Test
  void givenWeeksInsideMonths_thenAWeekIsSplitAndUnsetTimesAreAGroup() throws IOException {
    node.mutate(
        "create_R(input: [{a: 1 n: 1 at: \"2026-03-31T10:00:00Z\"} {a: 1 n: 2 at: \"2026-04-01T10:00:00Z\"} {a: 1 n: 3}]) {n}");
    assertThat(
            rows(
                "R(groupBy: [at], bucket: {unit: MONTH}, order: {at: ASC}) {at _group(groupBy: [at], bucket: {unit: WEEK}) {at _sum(_group: {field: n})}}"))
        .extracting(it ->
            it.get("at").asText()
                + " "
                + it.at("/_group/0/at").asText()
                + " "
                + it.at("/_group/0/_sum"))
        .containsExactly(
            "null null 3",
            "2026-03-01T00:00:00Z 2026-03-30T00:00:00Z 1",
            "2026-04-01T00:00:00Z 2026-03-30T00:00:00Z 2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bucket: {unit: DAY}                                   | needs a DateTime field in groupBy
          groupBy: [a] bucket: {unit: DAY}                      | needs a DateTime field in groupBy
          groupBy: [at] bucket: {unit: HOUR size: 5}            | must divide 24
          groupBy: [at] bucket: {unit: DAY timeZone: "Berlin"}  | unknown time zone
          """)
  void givenAnInvalidBucket_thenTheErrorNamesTheCause(String arguments, String cause) {
    assertThatThrownBy(() -> rows("R(" + arguments + ") {__typename}")).hasMessageContaining(cause);
  }
}
