package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.order.OrderLimits;
import java.time.Instant;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pages of a long time series read about their result. A scan judges each result. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TimeSeriesPagesTest {
  private static final Instant START = Instant.parse("2026-10-01T00:00:00Z");

  private final OrderedNode node = new OrderedNode(OrderLimits.DEFAULT);
  private String airport = "";

  /** Four flights leave one airport in each of 750 hours, which include the end of summer time. */
  @BeforeAll
  void fill() {
    node.addSchema(
        """
        type Airport { code: String @key  flights: [Flight] }
        type Flight @key(fields: ["origin", "at", "gate"]) { origin: Airport  at: DateTime @index  gate: Int @index }
        """);
    node.mutate("create_Airport(input: {code: \"ORD\"}) {code}");
    airport =
        Pattern.compile("\"bae[^\"]+\"")
            .matcher(node.query("{Airport {_docID}}"))
            .results()
            .map(MatchResult::group)
            .findFirst()
            .orElseThrow();
    String flight = "{origin: %s at: \"%s\" gate: %s}";
    node.mutate(
        "create_Flight(input: %s) {gate}"
            .formatted(
                IntStream.range(0, 3000)
                    .mapToObj(n -> flight.formatted(airport, START.plusSeconds(n / 4 * 3600L), n))
                    .toList()));
    node.updateOrders();
  }

  @AfterAll
  void close() {
    node.close();
  }

  /** An estimate of a collection's size counts as 64 reads. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          100 | Flight(filter: {origin_id: {_eq: ORD}, _or: [{at: {_lt: NOON}}, {at: {_eq: NOON}, _docID: {_lt: "bae-8"}}]}, order: [{at: DESC}, {_docID: DESC}], limit: 20) {gate}
          100 | Flight(filter: {origin_id: {_eq: ORD}, _or: [{at: {_gt: NOON}}, {at: {_eq: NOON}, _docID: {_gt: "bae-8"}}]}, order: [{at: ASC}, {_docID: ASC}], limit: 20) {gate}
          100 | Flight(filter: {_or: [{at: {_lt: NOON}}, {at: {_eq: NOON}, gate: {_lt: 1393}}]}, order: [{at: DESC}, {gate: DESC}], limit: 20) {gate}
          100 | Flight(filter: {at: {_ge: NOON}, _or: [{at: {_gt: NOON}}, {at: {_eq: NOON}, gate: {_gt: 1393}}]}, order: [{at: ASC}, {gate: ASC}], limit: 20) {gate}
          460 | Flight(groupBy: [at], bucket: {unit: DAY}, order: {at: DESC}, limit: 3) {at _count(_group: {})}
          460 | Flight(groupBy: [at], bucket: {unit: DAY}, order: {at: DESC}, offset: 1, limit: 2) {at _group(order: {gate: DESC}, limit: 1) {gate}}
          90  | Flight(groupBy: [at], order: {at: DESC}, limit: 2) {at _sum(_group: {field: gate})}
          120 | Flight(filter: {at: {_ge: "2026-10-24T22:00:00Z"}}, groupBy: [at], bucket: {unit: HOUR, size: 2, timeZone: "Antarctica/Troll"}, order: {at: ASC}, limit: 1) {at _count(_group: {})}
          """)
  void givenALimit_whenRowsOrPeriodsAreSortedByTime_thenTheRestIsNotRead(int max, String fields) {
    String request =
        "{" + fields.replace("ORD", airport).replace("NOON", "\"2026-10-15T12:00:00Z\"") + "}";
    node.check(request); // the first query has the order built

    assertThat(node.check(request)).isLessThanOrEqualTo(max);
  }
}
