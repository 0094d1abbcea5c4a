package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.order.OrderLimits;
import io.defradb.ddl.CollectionEditor;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.view.StoredViewQueries;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks {@code _min} and {@code _max} of DateTimes, whose strings have another order than their
 * instants.
 */
class TimeAggregatesTest {
  private static final String EARLY = "\"2026-01-01T09:00:00+05:00\"";
  private static final String LATE = "\"2026-01-01T06:00:00Z\"";

  private final OrderedNode node = new OrderedNode(OrderLimits.DEFAULT);

  @BeforeEach
  void fill() {
    node.addSchema("type Event { n: Int  at: DateTime }");
    node.mutate(
        "create_Event(input: [{n: 1, at: %s}, {n: 1, at: %s}, {n: 1}, {n: 2}]) {n}"
            .formatted(EARLY, LATE));
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void givenTimes_whenAggregated_thenTheyCompareByInstant() {
    assertThat(query("_min(Event: {field: at}) _max(Event: {field: at})"))
        .isEqualTo("{\"_max\":%s,\"_min\":%s}", LATE, EARLY);
    assertThat(
            query("Event(groupBy: [n], order: {_alias: {t: DESC}}) {t: _max(_group: {field: at})}"))
        .isEqualTo("{\"Event\":[{\"t\":%s},{\"t\":null}]}", LATE);
    assertThat(
            query(
                "Event(groupBy: [n], filter: {_alias: {t: {_lt: "
                    + LATE
                    + "}}}) {t: _min(_group: {field: at})}"))
        .isEqualTo("{\"Event\":[{\"t\":%s}]}", EARLY);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "_sum(Event: {field: at})",
        "_avg(Event: {field: at})",
        "_max(Event: {field: at}, Other: {field: n})"
      })
  void givenTimes_whenUsedAsNumbers_thenTheRequestIsRejected(String selection) {
    node.addSchema("type Other { n: Int }");
    assertThatThrownBy(() -> query(selection)).hasMessageContaining("only _min and _max");
  }

  @Test
  void givenAViewOfTheLatestTimes_whenAdded_thenItsFieldIsADateTime() {
    assertThatThrownBy(() -> addView("type Latest { t: Int }"))
        .hasMessageContaining("Returned: DateTime");
    addView("type Latest { t: DateTime }");
  }

  private void addView(String sdl) {
    var views = new StoredViewQueries(new GraphqlParser());
    String query = "Event(groupBy: [n]) {t: _max(_group: {field: at})}";
    node.write(it ->
        new CollectionEditor().addView(it, sdl, catalog -> views.source(query, null, catalog)));
  }

  private String query(String selection) {
    try (Transaction transaction = node.begin(true)) {
      return node.run("{" + selection + "}", transaction, Principal.ANONYMOUS);
    }
  }
}
