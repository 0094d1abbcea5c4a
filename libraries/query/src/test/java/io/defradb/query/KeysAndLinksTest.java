package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter;
import io.defradb.db.Transaction;
import io.defradb.db.order.OrderLimits;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the documents that queries by keys and links read, among 3,000 readings of ten meters. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeysAndLinksTest {
  private static final String LATEST =
      "{Reading(filter: {meter: {_eq: \"m3\"}}, order: {at: DESC}, limit: 1) {n}}";

  private final OrderedNode shared = filled(3000);

  private static OrderedNode filled(int readings) {
    var node = new OrderedNode(OrderLimits.DEFAULT);
    node.addSchema(
        """
        type Site { name: String @key  readings: [Reading] }
        type Lot { no: Int @key  readings: [Reading] }
        type Reading @key(fields: ["meter", "at"]) @index(includes: [{field: "site"}, {field: "n"}]) {
          meter: String  at: Int  n: Int  value: Float  lot: Lot  site: Site
        }
        """);
    add(node, 0, readings);
    node.updateOrders();
    return node;
  }

  private static void add(OrderedNode node, int from, int end) {
    node.write(transaction -> {
      Value lot = Value.NULL;
      Value site = Value.NULL;
      for (int n = from; n < end; n++) {
        lot = n % 10 == 0 ? create(transaction, "Lot", Map.of("no", new Value.Int(n / 10))) : lot;
        site =
            n % 1000 == 0
                ? create(transaction, "Site", Map.of("name", new Value.Text("s" + n / 1000)))
                : site;
        create(
            transaction,
            "Reading",
            Map.of(
                "meter",
                new Value.Text("m" + n % 10),
                "at",
                new Value.Int(n / 10),
                "n",
                new Value.Int(n),
                "value",
                new Value.Float64(n * 37 % 1001 / 10.0),
                "lot_id",
                lot,
                "site_id",
                site));
      }
    });
  }

  private static Value create(Transaction transaction, String type, Map<String, Value> values) {
    return new Value.Text(
        transaction
            .writer(Principal.ANONYMOUS)
            .create(
                transaction.catalog().requireByName(type),
                values,
                DocumentWriter.EncryptionChoice.NONE)
            .text());
  }

  @AfterAll
  void close() {
    shared.close();
  }

  /** An estimate of a collection's size counts as 64 reads. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1   | Reading(filter: {meter: {_eq: "m3"}}, order: {at: DESC}, limit: 1) {n}
          1   | _max(Reading: {field: at, filter: {meter: {_eq: "m3"}}})
          6   | Reading(filter: {meter: {_eq: "m3"}, at: {_ge: 10, _lt: 16}}) {n}
          300 | _sum(Reading: {field: value, filter: {meter: {_eq: "m3"}}})
          4   | Reading(filter: {meter: {_in: ["m1", "m2"]}, at: {_in: [7, 8]}}) {n}
          6   | Reading(filter: {meter: {_in: ["m1", "m2"]}}, order: {at: DESC}, limit: 5) {n}
          3   | Reading(filter: {_or: [{meter: {_eq: "m1"}, at: {_lt: 2}}, {meter: {_eq: "m2"}, at: {_eq: 5}}]}) {n}
          6   | Reading(filter: {_or: [{meter: {_gt: "m4"}}, {meter: {_eq: "m4"}, at: {_gt: 99}}]}, order: [{meter: ASC}, {at: ASC}], limit: 5) {n}
          6   | _count(Reading: {filter: {meter: {_eq: "m3"}, at: {_lt: 6}}})
          4   | _avg(Reading: {field: value, filter: {meter: {_eq: "m3"}}, order: {at: DESC}, limit: 4})
          7   | Reading(filter: {meter: {_eq: "m3"}, at: {_lt: 99}}, order: {at: DESC}, offset: 3, limit: 4) {n}
          1   | Reading(filter: {meter: {_eq: "m3"}}, order: {_alias: {t: DESC}}, limit: 1) {t: at}
          1   | Reading(filter: {meter: {_eq: "m3"}, _or: [{at: {_lt: 5}}, {at: {_eq: null}}]}, order: {at: DESC}, limit: 1) {n}
          3   | Reading(order: [{meter: DESC}, {at: ASC}], limit: 3) {n}
          86  | _count(Reading: {filter: {lot: {no: {_ge: 5, _le: 6}}}})
          5   | Lot(filter: {no: {_gt: 100}}, order: {no: ASC}, limit: 5) {no}
          11  | Lot(filter: {no: {_eq: 5}}) {readings {n}}
          22  | Lot(filter: {no: {_in: [5, 6]}}) {_sum(readings: {field: value})}
          75  | Reading(filter: {lot: {no: {_eq: 5}}}) {n}
          76  | Reading(filter: {_or: [{lot: {no: {_eq: 5}}}, {meter: {_eq: "m1"}, at: {_eq: 1}}]}) {n}
          66  | Lot(filter: {readings: {meter: {_eq: "m1"}, at: {_eq: 7}}}) {no}
          7   | Lot(filter: {_or: [{no: {_gt: 200}}, {no: {_eq: 200}, _docID: {_gt: "a"}}]}, order: [{no: ASC}, {_alias: {d: ASC}}], limit: 5) {no d: _deleted}
          68  | Reading(filter: {site: {name: {_in: ["s0", "s2"]}}}, groupBy: [site], order: {site_id: ASC}) {_max(_group: {field: n})}
          5000 | Lot {_count(readings: {}) _avg(readings: {field: value}) _max(readings: {field: value})}
          0   | Reading(filter: {lot_id: {_eq: null}}) {n}
          10  | Site {readings(order: {n: DESC}, limit: 2) {n}}
          7   | Site {_max(readings: {field: n})}
          9   | Site {readings(filter: {n: {_ge: 1500, _lt: 1505}}) {n}}
          66  | Reading(filter: {site: {name: {_eq: "s1"}}}, order: {n: DESC}, limit: 1) {n}
          74  | Reading(groupBy: [meter], order: {meter: ASC}) {meter _group(order: {at: DESC}, limit: 1) {n}}
          105 | Reading(groupBy: [meter]) {meter _group(order: {at: DESC}, limit: 1) {n}}
          84  | Reading(groupBy: [meter], order: {meter: ASC}) {_min(_group: {field: at}) _max(_group: {field: at})}
          74  | Reading(groupBy: [meter], order: {meter: ASC}, filter: {at: {_lt: 50}}) {_max(_group: {field: at})}
          74  | Reading(groupBy: [meter], order: {meter: DESC}) {meter}
          67  | Reading(groupBy: [meter], order: {meter: DESC}, offset: 1, limit: 2) {meter _group(order: {at: DESC}, limit: 1) {n}}
          400 | Reading(groupBy: [meter], order: {meter: DESC}, limit: 1) {meter _sum(_group: {field: value})}
          400 | Reading(groupBy: [meter, at], order: [{meter: ASC}, {at: DESC}], limit: 1) {meter at _count(_group: {})}
          70  | Lot(groupBy: [no], order: {no: ASC}, offset: 2, limit: 3) {no _count(_group: {})}
          100 | Lot(groupBy: [no], order: {no: ASC}, filter: {no: {_nin: [1]}}, limit: 2) {no _count(_group: {})}
          400 | Reading(filter: {meter: {_like: "m3%"}}) {n}
          3   | Reading(filter: {meter: {_like: "m7%"}}, order: [{meter: ASC}, {at: ASC}], limit: 3) {n}
          70  | Reading(groupBy: [site], order: {site: {name: DESC}}) {site {name} _group(order: {n: DESC}, limit: 1) {n}}
          74  | Reading(groupBy: [meter], order: {_alias: {first: ASC}}, filter: {at: {_ge: 0}}) {meter first: _min(_group: {field: n, order: {at: ASC}, limit: 1})}
          """)
  void givenAKeyOrLink_whenQueried_thenAboutTheResultIsRead(int readsMax, String fields) {
    shared.check("{" + fields + "}"); // the first query has the order built
    assertThat(shared.check("{" + fields + "}")).isLessThanOrEqualTo(readsMax);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          4   | update_Reading(filter: {meter: {_eq: "m3"}, at: {_in: [7, 8]}}, input: {value: 1}) {n}
          85  | update_Reading(filter: {lot: {no: {_eq: 5}}}, input: {value: 1}) {n}
          8   | delete_Reading(filter: {meter: {_eq: "m3"}, at: {_lt: 4}}) {n}
          1   | upsert_Reading(filter: {meter: {_eq: "m3"}, at: {_eq: 999}}, create: {meter: "m3", at: 999}, update: {n: 1}) {n}
          """)
  void givenAKeyOrLink_whenAMutationFilters_thenAboutItsDocumentsAreRead(
      int readsMax, String fields) {
    shared.check(LATEST); // a mutation does not wait for an order

    assertThat(shared.checkMutation(fields)).isLessThanOrEqualTo(readsMax);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "_avg(_group: {field: value}) _count(_group: {filter: {value: {_gt: 50}}})",
        "_sum(_group: {field: value, order: {value: DESC}, offset: 1, limit: 3}) _group(limit: 2) {n}",
        "_group(order: {value: ASC}, limit: 2) {n} _min(_group: {field: value, order: {n: ASC}})",
        "_max(_group: {field: _avg}) _group(groupBy: [site], limit: 2) {_avg(_group: {field: value})}"
      })
  void givenMemoryForATenthOfTheReadings_whenGrouped_thenTheGroupsFit(String selections) {
    shared.limitMemory(150_000);
    try {
      assertThat(shared.check("{Reading(groupBy: [meter]) {meter " + selections + "}}"))
          .isPositive();
    } finally {
      shared.limitMemory(Long.MAX_VALUE);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Reading(value)       | Reading(filter: {value: {_gt: 99}}) {n}
          Reading(at,value)    | Reading(filter: {at: {_eq: 5}}, order: {value: DESC}, limit: 1) {n}
          Reading(at) Reading(n) | Reading(filter: {_or: [{at: {_eq: 5}}, {n: {_lt: 3}}]}) {n}
          Reading(site_id,at)  | Site {readings(order: {at: DESC}, limit: 1) {n}}
          Reading(meter,value) | Reading(groupBy: [meter]) {_max(_group: {field: value})}
          ''                   | Reading(filter: {meter: {_like: "%3"}}) {n}
          ''                   | Reading(groupBy: [meter]) {_sum(_group: {field: value})}
          """)
  void givenRowsReadInVain_thenTheMissingIndexIsNamed(String expected, String fields) {
    var advice = new TreeMap<Long, List<String>>();
    try (Transaction transaction = shared.begin(true)) {
      transaction.onDiscard((rows, indexes) -> advice.put(rows, indexes.get()));
      shared.run("{" + fields + "}", transaction, OrderedNode.ANN);
    }
    assertThat(String.join(" ", advice.lastEntry().getValue())).isEqualTo(expected);
  }

  @Test
  void givenAKey_thenOnlyARangeCreatesItsOrder_andABurstOfWritesCausesNoScan() {
    try (OrderedNode node = filled(300)) {
      long declared = node.orderBytes();
      node.check(
          "{Lot(filter: {no: {_eq: 5}}) {readings {n}} Reading(filter: {meter: {_eq: \"m1\"}, at: {_in: [1, 2]}}) {n}}");
      node.updateOrders();
      assertThat(node.orderBytes()).isEqualTo(declared);

      assertThat(node.query("query @explain(type: analyze) " + LATEST))
          .contains("\"@key\"")
          .doesNotContain("scan");
      assertThat(node.orderBytes()).isGreaterThan(declared);
      node.restart();
      node.updateOrders();
      assertThat(node.check(LATEST)).isOne();

      add(node, 300, 900);
      assertThat(node.query("query @explain(type: analyze) " + LATEST)).doesNotContain("scan");
      assertThat(node.query(LATEST)).contains("893");
    }
  }

  @Test
  void givenAnIndexOnTheGroupedField_thenCountsScan_andExtremesReadOneDocument() {
    try (var node = new OrderedNode(OrderLimits.DEFAULT)) {
      node.addSchema(
          "type Birth @key(fields: [\"n\", \"year\"]) @index(includes: [{field: \"year\"}, {field: \"n\"}]) { year: Int  n: Int }");
      node.write(transaction ->
          IntStream.range(0, 900)
              .forEach(n ->
                  create(
                      transaction,
                      "Birth",
                      Map.of("year", new Value.Int(n % 3), "n", new Value.Int(n)))));
      node.updateOrders();
      String totals =
          "{Birth(groupBy: [year], order: {year: ASC}) {year _count(_group: {}) _sum(_group: {field: n})}}";

      node.check(totals);
      assertThat(node.query("query @explain(type: analyze) " + totals))
          .contains("scan")
          .doesNotContain("indexOrder");
      assertThat(node.check("{_max(Birth: {field: year}) _min(Birth: {field: year})}"))
          .isEqualTo(2);
    }
  }

  @Test
  void givenASortedKey_whenADocumentIsErased_thenItsOrderLosesTheEntry() {
    try (OrderedNode node = filled(300)) {
      node.mutate("create_Reading(input: {meter: \"private\", at: 1}) {n}");
      node.check(LATEST);
      assertThat(node.firstKeyValues("Reading")).contains(new Value.Text("private"));

      String found = node.query("{Reading(filter: {meter: {_eq: \"private\"}}) {_docID}}");
      node.erase("Reading", new DocId(found.replaceAll(".*(bae[^\"]+).*", "$1")));

      assertThat(node.firstKeyValues("Reading"))
          .hasSize(10)
          .doesNotContain(new Value.Text("private"));
    }
  }
}
