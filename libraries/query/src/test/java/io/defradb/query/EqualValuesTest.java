package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.account.NoticeStore;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.verify.Finding;
import io.defradb.db.verify.IndexUpgrade;
import io.defradb.db.verify.Verifier;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values that a filter treats as equal are one value in groups and indexes. */
class EqualValuesTest {
  private static final String NOON = "2026-01-01T12:00:00Z";
  private static final String NOON_IN_BERLIN = "2026-01-01T13:00:00+01:00";

  private final OrderedNode node = new OrderedNode(OrderLimits.DEFAULT);

  @AfterEach
  void close() {
    node.close();
  }

  private void create(String type, int n, String value) {
    node.mutate(
        "create_%s(input: {n: %s, k: 1, v: %s}) {n}".formatted(type, n, value.replace('\'', '"')));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          DateTime        | '2026-01-01T12:00:00Z'      | '2026-01-01T13:00:00+01:00'
          DateTime        | '2026-01-01T12:00:00.5Z'    | '2025-12-31T23:30:00.500-12:30'
          DateTime        | '0000-01-01T00:00:00+01:00' | '0000-01-01T01:00:00+02:00'
          DateTime        | '9999-12-31T23:00:00-02:00' | '9999-12-31T22:00:00-03:00'
          Float           | 0.0                         | -0.0
          Float32         | -0.0                        | 0.0
          [Float!]        | [0.0]                       | [-0.0]
          JSON            | {a: [0, 1]}                 | {a: [-0.0, 1.0]}
          String @decimal | '1.5'                       | '1.50'
          """)
  void givenOneValueInTwoForms_whenGroupedOrIndexed_thenItIsOneValue(
      String kind, String first, String second) {
    node.addSchema(
        """
        type Plain { n: Int k: Int v: %1$s }
        type Single { n: Int k: Int v: %1$s @index(unique: true) }
        type Pair @index(unique: true, includes: [{field: "k"}, {field: "v"}]) { n: Int k: Int v: %1$s }
        """
            .formatted(kind));
    create("Plain", 1, first);
    create("Plain", 2, second);

    assertThat(node.query("{ Plain(groupBy: [v]) { _count(_group: {}) } }"))
        .isEqualTo("{\"Plain\":[{\"_count\":2}]}");
    for (String type : List.of("Single", "Pair")) {
      create(type, 1, first);
      assertThatThrownBy(() -> create(type, 2, second)).hasMessageContaining("unique index");
      node.mutate("update_%s(input: {v: %s}) {n}".formatted(type, second.replace('\'', '"')));
      node.mutate("delete_%s {n}".formatted(type));
      create(type, 3, first);
    }
    assertThat(findings()).isEmpty();
  }

  @Test
  void givenEntriesWithTimeZones_whenTheIndexesAreUpgraded_thenDuplicatesStayAndAreReported() {
    node.addSchema("type T { n: Int k: Int v: DateTime @index(unique: true) }");
    create("T", 1, "'" + NOON_IN_BERLIN + "'");
    storeEntryAsWritten();
    create("T", 2, "'" + NOON + "'");
    assertThat(findings()).as("entries that await the upgrade").doesNotContain(Finding.Kind.INDEX);

    new IndexUpgrade(node.database(), InstantSource.system()).run();

    assertThat(findings()).containsExactly(Finding.Kind.RULE, Finding.Kind.RULE);
    var notes = node.database().read(it -> new NoticeStore(it).notes());
    assertThat(notes.keySet()).singleElement().asString().contains("unique_index", "T");
    node.mutate("delete_T(filter: {n: {_eq: 2}}) {n}");
    assertThatThrownBy(() -> create("T", 3, "'" + NOON + "'")).hasMessageContaining("unique index");
    assertThat(findings()).isEmpty();
  }

  /** Makes the store one whose only index entry has its time as it was written. */
  private void storeEntryAsWritten() {
    node.database()
        .inspect(
            false,
            view -> {
              byte[] key;
              try (Cursor entries = view.overlay().cursor(ColumnFamilies.INDEX, KeyRange.ALL)) {
                assertThat(entries.next()).isTrue();
                key = entries.key();
              }
              String written =
                  HexFormat.of().formatHex(key).replace(component(NOON), component(NOON_IN_BERLIN));
              view.overlay().delete(ColumnFamilies.INDEX, key);
              view.overlay().put(ColumnFamilies.INDEX, Bytes.hex(written).toArray(), new byte[0]);
              DocumentIndexes.ARE_NORMAL.delete(view.transaction().local());
            });
  }

  private static String component(String time) {
    byte[] cbor = ValueCbor.encode(FieldKind.DATE_TIME, new Value.Text(time));
    return HexFormat.of().toHexDigits(cbor.length) + HexFormat.of().formatHex(cbor);
  }

  private List<Finding.Kind> findings() {
    List<Finding.Kind> kinds = new ArrayList<>();
    new Verifier(finding -> kinds.add(finding.kind()), 0).checkContent(node.database());
    return kinds;
  }
}
