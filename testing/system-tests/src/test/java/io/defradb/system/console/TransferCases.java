package io.defradb.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports and exports files. */
interface TransferCases extends ConsoleCases {
  @ParameterizedTest
  @ValueSource(strings = {"csv", "ndjson", "json"})
  default void givenAnExport_whenImportedElsewhere_thenTheValuesAreEqualAndNoCellIsAFormula(
      String format) throws Exception {
    String fields = "n text at data list ratio";
    String type = " { n: Int text: String at: DateTime data: JSON list: [String] ratio: Float }";
    shop().node.addSchema("type From" + format + type + " type To" + format + type);
    List<String> texts =
        List.of("=1+1", "'=1", "-2", "@a", "a;=b", "\t+c", "", "\"é\",\r\n x ", "'plain");
    List<Map<String, Object>> rows = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      String text = texts.get(i % texts.size());
      rows.add(Map.of("n", Long.MIN_VALUE + i, "text", text, "data", text, "list", List.of(text)));
    }
    rows.add(Map.of("n", 1, "ratio", -1.5e-9, "at", "2026-01-02T03:04:05.000000001-08:00"));
    shop()
        .node
        .call("POST", "/collections/From" + format, new ObjectMapper().writeValueAsBytes(rows));

    page().go("documents/From" + format);
    page().click("#export");
    page().choose("#format", format);
    page().confirm();
    Path file = page().files.resolve("From" + format + "." + format);
    page().eventually(() -> assertThat(file).isNotEmptyFile());
    if (format.equals("csv")) {
      assertThat(Files.readString(file))
          .contains(",'=1+1,", ",-9223372036854775808,")
          .doesNotContainPattern("[,;\t]\"?([=+@]|-2)");
    }
    page().go("documents/To" + format);
    choose(file);
    page().expect("dialog", "61 rows");
    page().confirm();
    String all = "{rows:%s(order:{n:ASC}){" + fields + "}}";
    assertThat(Shop.query(shop().node, all.formatted("To" + format)))
        .isEqualTo(Shop.query(shop().node, all.formatted("From" + format)));
  }

  @Test
  default void givenASpreadsheetWithBadRows_whenImported_thenTheseAreNamedAndTheOthersStored()
      throws Exception {
    shop().node.addSchema("type Price { sku: String @key amount: Float since: DateTime }");
    Shop.create(shop().node, "Price", "sku:'old' amount:1");
    page().go("documents/Price?sort=amount");
    choose(
        Files.writeString(
            page().files.resolve("prices.csv"),
            "\ufeffSKU;Preis;since\r\n\"two\r\nlines\";12,5;\r\nb;1.234;\r\nc;2;31.01.2026\r\nd;3\r\n\r\nold;7;\r\n"));
    page().choose("[aria-label='Field for Preis']", "amount");
    page().click("dialog .main");
    page().expect("#notice", "Of 5 rows: 1 stored, 1 existed already, 3 rejected.");
    assertThat(page().texts("#result .problem"))
        .anyMatch(text -> text.startsWith("line 4: amount has a point"))
        .anyMatch(text -> text.startsWith("line 5:") && text.contains("31.01.2026"))
        .anyMatch(text -> text.startsWith("line 6: The row has 2 cells"));
    page().expectAll("td[data-field=amount]", "1", "12.5");
    page().picture("import");
    assertThat(page().audit()).isEmpty();

    page().click("dialog [type=checkbox]");
    page().click("dialog .main");
    page().expect("#notice", "2 stored, 0 existed already");
    page().expectAll("td[data-field=amount]", "7", "12.5");

    Path latin = page().files.resolve("latin.csv");
    Files.writeString(latin, "sku\nKäse\n", StandardCharsets.ISO_8859_1);
    page().see("dialog [type=file]").sendKeys(latin.toString());
    page().expect("dialog .problem", "not UTF-8");
  }

  @Test
  default void givenUnclearAndRepeatedRows_whenImported_thenNoneIsMisreadOrLostUnnoticed()
      throws Exception {
    shop()
        .node
        .addSchema(
            "type Bin { sku: String @key kg: Float note: String @default(string: \"new\")"
                + " uses: Int @crdt(type: pncounter) }");
    page().go("documents/Bin");
    choose(
        Files.writeString(
            page().files.resolve("bins.csv"),
            "sku;kg;note;uses\n a ;1,234;;\n;;;\na;2;x;1\n\"b\" ;3;\"\";4\nc;5; \"y\";\n"));
    page().expect("dialog", "4 rows");
    page().click("dialog .main");
    page().expect("dialog .problem", "Choose the decimal mark: 1,234");
    page().choose("#mark", ",");
    page().click("dialog .main");
    page().expect("#notice", "Of 4 rows: 2 stored, 0 existed already, 2 rejected.");
    assertThat(page().texts("#result .problem"))
        .containsExactly(
            "line 4: The row has the same key as line 2.",
            "line 6: A cell has blanks before its quotes, or a line break without quotes.");
    assertThat(Shop.query(shop().node, "{Bin(order:{sku:ASC}){kg note sku}}").get("Bin"))
        .map(row -> row.get("sku") + " " + row.get("kg").asDouble() + " " + row.get("note"))
        .containsExactly("\"a\" 1.234 null", "\"b\" 3.0 \"\"");
  }

  private void choose(Path file) {
    page().click("#import");
    page().see("dialog [type=file]").sendKeys(file.toString());
  }
}
