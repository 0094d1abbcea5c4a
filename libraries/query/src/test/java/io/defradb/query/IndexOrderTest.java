package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter;
import io.defradb.db.Transaction;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.removal.HistoryRemoval;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks how many documents queries read, and how much the orders of indexes store. */
class IndexOrderTest {
  private static final int DOCUMENTS = 1000;
  private static final String NEWEST = "{Reading(order: {at: DESC}, limit: 10) {n}}";

  private final OrderedNode node = new OrderedNode(OrderLimits.DEFAULT);
  private final CollectionEditor editor = new CollectionEditor();

  @BeforeEach
  void fill() {
    node.addSchema(
        """
        type Reading @index(includes: [{field: "device"}, {field: "at"}]) {
          device: String  at: DateTime @index  n: Int @index  level: Int @index
        }
        """);
    node.write(transaction -> {
      for (int i = 0; i < DOCUMENTS; i++) {
        Map<String, Value> values =
            Map.of(
                "device",
                new Value.Text("d" + i % 10),
                "at",
                new Value.Text(Instant.ofEpochSecond(i).toString()),
                "n",
                new Value.Int(i),
                "level",
                i % 3 == 0 ? Value.NULL : new Value.Int(i % 3));
        transaction
            .writer(Principal.ANONYMOUS)
            .create(readings(transaction), values, DocumentWriter.EncryptionChoice.NONE);
      }
    });
    node.updateOrders();
  }

  private static CollectionVersion readings(Transaction transaction) {
    return transaction.catalog().requireByName("Reading");
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void givenARestart_whenQueried_thenOnlyTheResultsAreRead() {
    node.restart();
    """
    Reading(order: {at: DESC}, limit: 10) {n}
    Reading(order: {at: ASC}, offset: 6, limit: 4) {n}
    Reading(filter: {at: {_gt: "1970-01-01T00:01:00Z", _le: "1970-01-01T00:01:10Z"}}) {n}
    Reading(filter: {device: {_eq: "d3"}}, order: {at: DESC}, limit: 10) {n}
    Reading(filter: {device: {_eq: "d3"}, at: {_lt: "1970-01-01T00:01:40Z"}}) {n}
    Reading(filter: {device: {_gt: "d3"}}, order: [{device: ASC}, {at: DESC}], limit: 10) {n}
    Reading(filter: {n: {_lt: 10}}, order: {at: DESC}, limit: 5) {n}
    Reading(filter: {level: {_eq: 1}}, order: {at: DESC}, limit: 3) {n} _max(Reading: {field: n})
    Reading(order: {level: ASC}, limit: 10) {n}
    Reading(order: [{level: DESC}, {_docID: ASC}], limit: 10) {n}
    Reading(filter: {_not: {level: {_eq: null}}}, order: {level: ASC}, limit: 10) {n}
    Reading(filter: {_docID: {_gt: "bae-8"}}, order: {_docID: ASC}, limit: 10) {n}
    Reading(filter: {_docID: {_lt: "bae-8"}}, order: {_docID: DESC}, limit: 10) {n}
    Reading(filter: {_docID: {_gt: "bae-8"}, level: {_eq: 1}}, limit: 10) {n}
    _count(Reading: {filter: {_and: [{n: {_ge: 500}}, {n: {_lt: 510}}]}})
    _min(Reading: {field: level}) Reading(limit: 9) {n}
    """
        .lines()
        .forEach(query -> assertThat(node.check("{" + query + "}")).as(query).isEqualTo(10));
  }

  @Test
  void givenAFilterThatFewPass_whenSorted_thenAScanTakesOver() {
    assertThat(
            node.check(
                "{Reading(filter: {_not: {n: {_nin: [999, 5]}}}, order: {at: DESC}, limit: 5) {n}}"))
        .isBetween(DOCUMENTS + 10L, DOCUMENTS + 100L);
  }

  @Test
  void givenChangesAfterTheRuns_whenQueried_thenTheFirstQueryReadsThem() {
    node.mutate("update_Reading(filter: {n: {_lt: 5}}, input: {at: \"2026-01-01T00:00:00Z\"}) {n}");
    assertThat(node.check("{Reading(filter: {n: {_eq: 7}}, order: {at: ASC}) {n}}")).isOne();
    assertThat(node.check(NEWEST)).isEqualTo(15);
    assertThat(node.check(NEWEST)).isEqualTo(10);
  }

  @Test
  void givenGapsThatRetentionLeftInTheLog_whenQueried_thenTheOrderGivesTheResultOfAScan() {
    long first = DOCUMENTS + 2;
    for (int year = 2026; year <= 2028; year++) {
      node.mutate(
          "update_Reading(filter: {n: {_lt: 5}}, input: {at: \"%d-01-01T00:00:00Z\"}) {n}"
              .formatted(year));
    }
    node.remove(removal -> {
      Transaction transaction = removal.transaction();
      for (long seq = first; seq < first + 10; seq++) {
        DocId docId = transaction.log().next(seq - 1).orElseThrow().docId();
        HistoryRemoval cut = removal.cut(readings(transaction), docId).orElseThrow();
        assertThat(cut.remove(List.of(seq), null, false)).isEmpty();
      }
      removal.evict(
          readings(transaction),
          transaction.log().next(first - 2).orElseThrow().docId(),
          new Eviction(Eviction.State.EVICTED, List.of(), List.of(), 0, 0, false, false));
    });
    String oldest = "{Reading(order: {at: ASC}, limit: 10) {n}}";
    assertThat(List.of(node.check(NEWEST), node.check(oldest))).allMatch(reads -> reads <= 25);
    node.restart();
    node.updateOrders();
    assertThat(List.of(node.check(NEWEST), node.check(oldest))).allMatch(reads -> reads <= 15);
  }

  @Test
  void givenEvictionsBeforeARestart_whenTheyAreCounted_thenTheOrdersShrink() {
    long before = node.orderBytes();
    node.remove(removal -> {
      Transaction transaction = removal.transaction();
      for (long seq = 2; seq < DOCUMENTS / 2; seq++) {
        removal.evict(
            readings(transaction),
            transaction.log().next(seq - 1).orElseThrow().docId(),
            new Eviction(Eviction.State.EVICTED, List.of(), List.of(), 0, 0, false, false));
      }
    });
    node.restart();
    node.updateOrders();
    assertThat(node.orderBytes()).isGreaterThan(before * 9 / 10);

    node.countRemoved("Reading");
    node.updateOrders();

    assertThat(node.orderBytes()).isLessThan(before * 6 / 10);
  }

  @Test
  void givenUpdatesAndDeletes_thenTheStoredSizeFollowsTheDocuments() {
    long first = node.orderBytes();
    for (int level = 5; level < 15; level++) {
      node.mutate("update_Reading(filter: {n: {_lt: 300}}, input: {level: " + level + "}) {n}");
      node.updateOrders();
      assertThat(node.orderBytes()).isLessThan(2 * first);
    }
    node.mutate("delete_Reading(filter: {n: {_ge: 10}}) {n}");
    node.updateOrders();
    assertThat(node.orderBytes()).isLessThan(first / 80);
    assertThat(node.check(NEWEST)).isEqualTo(10);
  }

  @Test
  void givenAnInterruptedUpdate_whenTheIndexesAreDropped_thenNothingStays() {
    node.mutate("delete_Reading(filter: {n: {_lt: 300}}) {n}");
    node.interruptUpdate(1);
    node.write(it ->
        readings(it).indexes().forEach(index -> editor.dropIndex(it, readings(it), index.name())));
    node.restart();
    node.updateOrders();
    assertThat(node.orderBytes()).isZero();
  }

  @Test
  void givenAValueOfAnotherKind_whenSorted_thenTheResultIsThatOfAScan() {
    String greatest = "{Reading(order: {n: DESC}, limit: 2) {at}}";
    node.write(it ->
        it.writer(Principal.ANONYMOUS)
            .create(
                readings(it),
                Map.of("n", new Value.Float64(0.5)),
                DocumentWriter.EncryptionChoice.NONE));
    assertThat(node.check(greatest)).isGreaterThan(DOCUMENTS);
    node.restart();
    node.updateOrders();
    assertThat(node.check(greatest)).isGreaterThan(DOCUMENTS);
    assertThat(node.check(NEWEST)).isEqualTo(10);
  }
}
