package io.defradb.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DecimalFieldsTest {
  private static final String DECLARATION = "extend type Sale @decimal(fields: [\"total\"])";
  private static final String SORTED = "{ Sale(order: {total: ASC}) { total } }";

  private final EmbeddedDatabase db = EmbeddedDatabase.builder().open();
  private final DocumentCollection sales = db.collection("Sale");

  @AfterEach
  void close() {
    db.close();
  }

  @Test
  void givenADecimalField_thenDocumentsHaveTheIdsOfAStringField() {
    db.addSchema("type Sale { total: String @decimal }");
    try (var plain = EmbeddedDatabase.builder().open()) {
      plain.addSchema("type Sale { total: String }");

      assertThat(sales.createJson("{\"total\": 12345678901234567890.10}"))
          .isEqualTo(plain.collection("Sale").create(Map.of("total", "12345678901234567890.10")));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " 1",
        "1,5",
        "NaN",
        "Infinity",
        "0x10",
        "1e",
        ".",
        "-",
        "1.2.3",
        "١",
        "1e1000",
        "1e-1001",
        "0e-1001",
        "1e999999999",
        "1e-99999999999999999999"
      })
  void givenAStringThatIsNoDecimal_thenWritesAndFiltersRejectIt(String text) {
    db.addSchema("type Sale { total: String @decimal }");

    assertThatThrownBy(() -> sales.create(Map.of("total", text)))
        .hasMessageContainingAll("a decimal", "total");
    for (String request :
        List.of(
            "mutation($v: String) { create_Sale(input: {total: $v}) { total } }",
            "query($v: String) { Sale(filter: {total: {_in: [$v]}}) { total } }",
            "query($v: Decimal) { Sale(filter: {total: {_gt: $v}}) { total } }")) {
      assertThat(db.execute(request, Map.of("v", text)).json()).contains("errors", "a decimal");
    }
    assertThat(query(SORTED)).isEqualTo("{'Sale':[]}");
  }

  @Test
  void givenJavaNumbers_thenOnlyExactOnesAreStored() {
    db.addSchema("type Sale { total: String @decimal }");
    sales.create(Map.of("total", new BigDecimal("1.0E-8")));
    sales.create(Map.of("total", 7));

    assertThatThrownBy(() -> sales.create(Map.of("total", 0.1 + 0.2)))
        .hasMessageContaining("a double may have lost digits");
    assertThat(query(SORTED)).isEqualTo("{'Sale':[{'total':'0.000000010'},{'total':'7'}]}");
  }

  @Test
  void givenAUniqueIndex_whenTheFieldBecomesDecimal_thenEqualNumbersViolateIt() {
    db.addSchema("type Sale { total: String @index(unique: true) }");
    sales.create(Map.of("total", "1.5"));
    String twin = sales.create(Map.of("total", "1.50"));
    String equal = "{ Sale(filter: {total: {_eq: \"1.50\"}}) { total } }";

    assertThatThrownBy(() -> db.addSchema(DECLARATION)).hasMessageContaining("unique index");
    assertThat(query(equal)).isEqualTo("{'Sale':[{'total':'1.50'}]}");

    sales.delete(twin);
    db.addSchema(DECLARATION);
    assertThat(query(equal)).isEqualTo("{'Sale':[{'total':'1.5'}]}");
    assertThatThrownBy(() -> sales.create(Map.of("total", "15e-1")))
        .hasMessageContaining("unique index");
  }

  @Test
  void givenAnOlderValueThatIsNoNumber_thenItIsShownAndNeverCountsAsOne(@TempDir Path folder) {
    db.addSchema("type Sale { total: String @index }");
    List.of("10", "9", "1e999999999").forEach(it -> sales.create(Map.of("total", it)));
    db.addSchema(DECLARATION);
    String sorted = "{'Sale':[{'total':'9'},{'total':'10'},{'total':'1e999999999'}]}";

    assertThat(query(SORTED)).isEqualTo(sorted);
    assertThat(db.execute("{ _sum(Sale: {field: total}) }").json())
        .contains("not a number", "1e999999999");
    assertThat(query("{ _sum(Sale: {field: total, filter: {total: {_gt: 0}}}) }"))
        .isEqualTo("{'_sum':'19'}");

    db.exportTo(folder.resolve("export.json"));
    try (var copy = EmbeddedDatabase.builder().open()) {
      copy.addSchema("type Sale { total: String @decimal }");
      copy.importFrom(folder.resolve("export.json"));
      assertThat(copy.execute(SORTED).json().replace('"', '\'')).contains(sorted);
    }
  }

  @Test
  void givenAFileWithNumbers_whenImported_thenTheyKeepTheirDigits(@TempDir Path folder)
      throws IOException {
    db.addSchema("type Sale { total: String @decimal }");
    Path file = folder.resolve("sales.json");

    db.importFrom(Files.writeString(file, "{\"Sale\": [{\"total\": 0.10000000000000001000}]}"));

    assertThat(query(SORTED)).isEqualTo("{'Sale':[{'total':'0.10000000000000001000'}]}");
  }

  @Test
  void givenRelatedDecimals_thenTheirSumsFilterAndSortAsNumbers() {
    db.addSchema(
        "type Shop { name: String sales: [Sale] } type Sale { total: String @decimal n: Int shop: Shop }");
    Map.of("a", "4.60", "b", "5.1", "c", "0.1")
        .forEach((name, total) -> {
          String shop = db.collection("Shop").create(Map.of("name", name));
          sales.create(Map.of("total", total, "n", 1, "shop", shop));
          sales.create(Map.of("total", total, "n", 2, "shop", shop));
        });

    assertThat(
            query(
                "{ Shop(filter: {_alias: {s: {_gt: \"0.2\"}}}, order: {_alias: {s: DESC}}) { s: _sum(sales: {field: total}) } }"))
        .isEqualTo("{'Shop':[{'s':'10.2'},{'s':'9.20'}]}");

    db.addSchema("type Fee { n: Int }");
    assertThat(db.execute("{ _sum(Sale: {field: total}, Fee: {field: n}) }").json())
        .contains("cannot be aggregated together");
  }

  @Test
  void givenAnOperandOfAnAlias_thenItIsExactOrRejected() {
    db.addSchema("type Sale { total: String @decimal }");
    List.of("0.1", "7", "9007199254740993").forEach(it -> sales.create(Map.of("total", it)));
    String request = "{ Sale(filter: {_alias: {t: {_in: [%s]}}}) { t: total } }";

    assertThat(query(request.formatted("7"))).isEqualTo("{'Sale':[{'t':'7'}]}");
    assertThat(query(request.formatted("9007199254740993"))).contains("9007199254740993");
    assertThat(query(request.formatted("\"0.10\""))).isEqualTo("{'Sale':[{'t':'0.1'}]}");
    assertThat(query(request.formatted("\"0.10000000000000001\""))).isEqualTo("{'Sale':[]}");
    assertThat(db.execute(request.formatted("0.10000000000000001")).json())
        .contains("write a decimal as a string");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          type A { x: Float @decimal }                           | must be a String
          type A { x: [String] @decimal }                        | must be a String
          type A { x: String @decimal @generated }               | not generated
          type A { x: String @decimal @key }                     | a key field cannot be decimal
          type A { x: String @decimal @default(string: "none") } | must be a number
          type A @decimal(fields: ["y"]) { x: String }           | does not have
          type A { x: Decimal }                                  | String @decimal
          type A { x: String @decimal } type Decimal { n: Int }  | decimal fields need a type of this name
          """)
  void givenAnInvalidDeclaration_thenItIsRejected(String sdl, String message) {
    assertThatThrownBy(() -> db.addSchema(sdl)).hasMessageContaining(message);
    assertThat(db.collectionNames()).isEmpty();
  }

  private String query(String request) {
    String json = db.execute(request).json().replace('"', '\'');
    return json.substring("{'data':".length(), json.length() - 1);
  }
}
