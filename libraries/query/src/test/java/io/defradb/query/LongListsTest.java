package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.order.OrderLimits;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the documents that queries read if a key begins with a link. Each of three sites has 1,000
 * readings of four meters, and two further meters have reported once.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LongListsTest {
  private final OrderedNode node = new OrderedNode(OrderLimits.DEFAULT);
  private List<String> seals = List.of();

  @BeforeAll
  void fill() {
    node.addSchema(
        """
        type Site { no: Int @key  readings: [Reading] }
        type Lot { no: Int @key  readings: [Reading]  seal: Seal }
        type Seal { no: Int @key  lot: Lot @primary }
        type Reading @key(fields: ["site", "meter", "at"]) { site: Site  meter: Int  at: Int  n: Int  lot: Lot }
        """);
    List<String> sites =
        create("Site", IntStream.range(0, 3).mapToObj("{no: %s}"::formatted).toList());
    List<String> lots =
        create("Lot", IntStream.range(0, 300).mapToObj("{no: %s}"::formatted).toList());
    seals =
        create(
            "Seal",
            IntStream.range(0, 290)
                .mapToObj(n -> "{no: %s lot: %s}".formatted(n, lots.get(n)))
                .toList());
    String reading = "{site: %s meter: %s at: %s n: %s lot: %s}";
    node.mutate(
        "create_Reading(input: %s) {n}"
            .formatted(
                IntStream.range(0, 3002)
                    .mapToObj(n ->
                        reading.formatted(
                            sites.get(n % 3),
                            n < 3000 ? n / 3 % 4 : n,
                            n / 12,
                            n,
                            lots.get(n / 10 % 300)))
                    .toList()));
  }

  /** Returns the quoted DocIDs of all documents of a type, by their numbers. */
  private List<String> create(String type, List<String> inputs) {
    node.mutate("create_%s(input: %s) {no}".formatted(type, inputs));
    return Pattern.compile("\"bae[^\"]+\"")
        .matcher(node.query("{" + type + "(order: {no: ASC}) {_docID}}"))
        .results()
        .map(MatchResult::group)
        .toList();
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
          59  | Site(filter: {readings: {meter: {_eq: 1}, at: {_gt: 248}}}) {no}
          53  | Site(filter: {_not: {readings: {meter: {_gt: 3000}}}}) {no}
          11  | Site(filter: {readings: {meter: {_lt: 3}}}) {no}
          35  | Site {readings(filter: {lot: {no: {_eq: 5}}}) {n}}
          66  | Site {_sum(readings: {field: n, filter: {lot: {no: {_in: [5, 6]}}}})}
          18  | Site {readings(groupBy: [meter], order: {meter: ASC}) {meter _group(order: {at: DESC}, limit: 1) {n}}}
          67  | Site {readings(groupBy: [meter]) {meter _group(order: {at: DESC}, limit: 1) {n}}}
          70  | Reading(filter: {site: {no: {_eq: 1}}}, groupBy: [meter], order: {meter: ASC}) {_group(order: {at: DESC}, limit: 1) {n}}
          102 | Reading(groupBy: [site], order: {site_id: ASC}) {_group(order: {at: DESC}, offset: 1, limit: 2) {n}}
          78  | Reading(groupBy: [meter], order: {meter: ASC}) {_group(order: {at: ASC}, limit: 1) {n}}
          345 | Reading(groupBy: [meter]) {meter _max(_group: {field: at})}
          356 | Reading(groupBy: [site, meter]) {site_id meter}
          55  | Lot(filter: {no: {_gt: 100}, _alias: {n: {_gt: 0}}}, order: {no: ASC}, limit: 5) {no n: _count(readings: {})}
          67  | Lot(filter: {seal_id: {_eq: SEAL}}) {no}
          67  | Lot(filter: {seal_id: {_in: [SEAL, "none"]}}) {no}
          67  | Lot(filter: {seal: {no: {_eq: 7}}}) {no seal {no}}
          67  | Seal(filter: {lot: {no: {_eq: 7}}}) {no lot {no}}
          159 | Site(filter: {readings: {lot: {seal: {no: {_eq: 7}}}}}) {no}
          """)
  void givenALongList_whenQueried_thenAboutTheResultIsRead(int readsMax, String fields) {
    String request = "{" + fields.replace("SEAL", seals.get(7)) + "}";
    node.check(request); // the first query has the order built

    assertThat(node.check(request)).isLessThanOrEqualTo(readsMax);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{seal_id: {_eq: null}}", "{_not: {seal_id: {_eq: SEAL}}}"})
  void givenAFilterThatAllowsNoLinkOnTheOtherSide_thenTheUnlinkedDocumentsMatch(String filter) {
    assertThat(node.query("{Lot(filter: " + filter.replace("SEAL", seals.get(7)) + ") {no}}"))
        .contains("{\"no\":295}");
  }
}
