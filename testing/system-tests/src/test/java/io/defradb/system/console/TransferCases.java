package io.defradb.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.client.DefraClient;
import io.defradb.testing.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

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
        List.of("=1+1", "'=1", "-2+1", "@a", "a;=b", "\t+c", "", "\"é\",\r\n x ", "'plain");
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
      page().expect("#notice", "cells got an apostrophe");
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
    page().expect("dialog .problem", "other values for the keys of some rows, such as line 8");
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

  @Test
  default void givenAnImportedFile_whenRepeatedOrCorrected_thenTheUserChoosesAndNoRowIsDoubled()
      throws Exception {
    page().go("collections");
    page().click("#from-file");
    String text = ",item,unit price,zip,day\n0,tea,1.50,007,2026-01-31\n1,cake,2,123,2026-02-01\n";
    Path file = Files.writeString(page().files.resolve("receipt.csv"), text);
    page().see("dialog [type=file]").sendKeys(file.toString());
    page()
        .eventually(() ->
            assertThat(page().see("#proposal").getDomProperty("value"))
                .contains(
                    "type Receipt", "unitPrice: String @decimal", "zip: String", "day: DateTime"));
    page().click("dialog .main");
    page().expect("#notes", "2026-01-31 in line 2 is read as midnight in UTC");
    page().confirm();
    page().expect("td[data-field=zip]", "007");

    page().go("documents/Receipt?sort=item");
    submit(file);
    page().expect("dialog .problem", "already has 2 of the 2 rows");
    assertThat(page().audit()).isEmpty();
    page().choose("#repeats", "skip");
    page().confirm();
    page().expect("#notice", "0 stored, 2 existed already");

    submit(Files.writeString(file, text.replace("123", "124") + "2,milk,3,9,\n"));
    page().expect("dialog .problem", "already has 1 of the 3 rows");
    page().choose("#repeats", "update");
    page().click("dialog .main");
    page().expect("dialog .problem", "Choose the columns that identify a row");
    page().choose("#match", "item");

    page().confirm();
    page().expectAll("td[data-field=zip]", "124", "9", "007");

    page().click("#export");
    page().confirm();
    Path export = page().files.resolve("Receipt.csv");
    page().eventually(() -> assertThat(export).isNotEmptyFile());
    submit(Files.writeString(file, Files.readString(export).replace("milk", "oat milk")));
    page().expect("dialog .problem", "already has 1 row of this file with other values");
    page().choose("#repeats", "update");
    page().confirm();
    page().expectAll("td[data-field=item]", "cake", "oat milk", "tea");
  }

  @Test
  default void givenAnotherNotation_whenImported_thenEqualValuesAreFoundAndCodesAreNamed()
      throws Exception {
    shop()
        .node
        .addSchema(
            "type Fare { code: String net: String @decimal at: DateTime rowID: String @generated }");
    page().go("documents/Fare?sort=code");
    Path file = page().files.resolve("fares.csv");
    submit(Files.writeString(file, "code,net,at\n001,1.50,2026-01-01T01:00:00+01:00\n,2,\n"));
    page().expect("#notice", "2 stored");

    submit(Files.writeString(file, "code,net,at\n001,1.5,2026-01-01T00:00:00Z\n,7,\nb,1,\nb,2,\n"));
    page().expect("dialog .problem", "already has 1 of the 4 rows");
    page().choose("#repeats", "update");
    page().choose("#match", "code");
    page().click("dialog .main");
    page().expect("#notice", "0 stored, 1 existed already, 3 rejected");
    page().expect("#result", "line 3: code identifies the row, but has no value");
    page().see("dialog .main").sendKeys(Keys.ESCAPE);

    submit(Files.writeString(file, "code,net\n1,1.5\n"));
    page().expect("dialog .problem", "code has 1 in line 2, but 001 is stored");
    page().click("dialog .main");
    page().expect("dialog .problem", "does not say whether it corrects them");
    page().choose("#repeats", "append");
    page().confirm();
    page().expect("#notice", "1 stored");
  }

  @Test
  default void givenKeysOfRelationsAndCodes_whenImported_thenRowsAreLinkedOrNamed()
      throws Exception {
    shop().node.addSchema("type Clerk { name: String @key room: Int boss: Clerk @primary }");
    page().go("documents/Clerk?sort=name");
    submit(
        Files.writeString(
            page().files.resolve("clerks.txt"),
            "'name' 'room' 'boss'\n'1' 'bo' 1 'al'\n'2' 'al' 2 ''\n'3' 'cy' 007 ''\n'4' 'di' 4 'ed'\n"
                .replace('\'', '"')));
    page().expect("#notice", "2 stored, 0 existed already, 2 rejected");
    page().expect("#result", "line 4: room would store \"007\" as a number");
    page().expect("#result", "line 5: boss_id: \"ed\" is the name of no document of Clerk");
    page().click("#codes");
    page().click("dialog .main");
    page().expectAll("td[data-field=room]", "2", "1", "7");

    String boss =
        Shop.query(shop().node, "{Clerk(order:{name:ASC}){_docID}}").at("/Clerk/0/_docID").asText();
    page().go("documents/Clerk/" + boss);
    page().click("main", "Delete");
    page().expect("#referrers", "1 document of Clerk will refer to a deleted boss: bo");
  }

  @Test
  default void givenALinkToNoDocument_whenImported_thenItIsStoredOnlyAtTheSecondAttempt()
      throws Exception {
    shop().node.addSchema("type Guide { name: String mentor: Guide @primary }");
    String missing = "bae-00000000-0000-5000-8000-000000000000";
    page().go("documents/Guide");
    submit(Files.writeString(page().files.resolve("guides.csv"), "name,mentor_id\nbo," + missing));
    page().expect("dialog .problem", "mentor_id in line 2 names no document of Guide");
    assertThat(Shop.query(shop().node, "{Guide{name}}").get("Guide")).isEmpty();

    page().confirm();

    page().expect("#notice", "1 stored");
  }

  @Test
  default void givenAJsonArrayWithErrors_whenImported_thenTheirLinesAreNamed() throws Exception {
    shop().node.addSchema("type Remark { text: String }");
    page().go("documents/Remark");
    submit(
        Files.writeString(
            page().files.resolve("remarks.json"), "[\n{\"text\":\"],\\\"\"},\n{\"text\":x}\n]"));
    page().expect("#result", "1 stored");
    page().expect("#result .problem", "line 3, element 2");
    Path cut = Files.writeString(page().files.resolve("cut.json"), "[\n{},\n{\"text\":\"a\n{}]");
    page().see("dialog [type=file]").sendKeys(cut.toString());
    page().expect("dialog .problem", "from line 3 on");
  }

  @Test
  default void givenStrayQuotesBlanksAndEmptyRows_whenImported_thenTheyAreNamedAndCanBeKept()
      throws Exception {
    shop().node.addSchema("type Part { k: Int @key s: String }");
    page().go("documents/Part");
    submit(
        Files.writeString(
            page().files.resolve("parts.csv"),
            "k,s\n1,\"big\n2,24\"\n3,  pad\n,\n4,'=x\n5,-2.5\n"));
    page().expect("dialog .problem", "A quoted cell in line 2 looks like several rows");
    page().expect("#notes", "Blanks around cells are removed, as in line 4");
    page().expect("#notes", "Rows without any value are skipped (1), as in line 5");
    page().expect("#notes", "Apostrophes that guard formulas are removed, as in line 6");
    page().click("#verbatim");
    page().expect("dialog", "The file has 4 rows");
    page().click("#quotes");
    page().expect("dialog", "The file has 5 rows");
    page().confirm();
    assertThat(Shop.query(shop().node, "{Part(order:{k:ASC}){s}}").get("Part"))
        .map(row -> row.get("s").asText())
        .containsExactly("\"big", "24\"", "  pad", "'=x", "-2.5");

    page().click("#export");
    page().click("#verbatim");
    page().confirm();
    Path export = page().files.resolve("Part.csv");
    page().eventually(() -> assertThat(export).content().contains(",'=x\n", ",-2.5\n"));
  }

  @ParameterizedTest
  @CsvFileSource(resources = "/console/import-vectors.txt", delimiter = '¦', quoteCharacter = '`')
  default void givenAVector_whenTheConsoleAndTheCommandImportIt_thenBothStoreItsValues(
      String name, String extension, String fields, String text, String values) throws Exception {
    Path file =
        Files.writeString(
            page().files.resolve(name + "." + extension),
            text.replace("\\B", "\uFEFF").translateEscapes());
    shop()
        .node
        .addSchema(
            "type %1$sA { id: Int @key %2$s } type %1$sB { id: Int @key %2$s }"
                .formatted(name, fields));

    page().go("documents/" + name + "A");
    choose(file);
    page().expect("dialog", "The file has");
    page().confirm();
    shop()
        .newcomer
        .succeed("defradb client import --url %s -c %sB %s".formatted(shop().address, name, file));

    for (String type : List.of(name + "A", name + "B")) {
      assertThat(Shop.query(shop().node, "{" + type + "(order:{id:ASC}){v}}").findValues("v"))
          .as(type)
          .containsExactlyElementsOf(new ObjectMapper().readTree(values));
    }
  }

  @Test
  default void givenTimesAndIntegersOfPandas_whenImported_thenTheyAreRead() throws Exception {
    shop().node.addSchema("type Probe { at: DateTime n: Int }");
    page().go("documents/Probe");
    choose(
        Files.writeString(page().files.resolve("probes.csv"), "at,n\n2024-01-05 10:00:00,1.0\n"));
    page().expect("#notes", "has no time zone, and is read as UTC");
    page().confirm();
    assertThat(Shop.query(shop().node, "{Probe{at n}}").at("/Probe/0"))
        .hasToString("{\"at\":\"2024-01-05T10:00:00Z\",\"n\":1}");
  }

  @Test
  default void givenAnObjectWithANameTwice_whenImported_thenItIsRejected() throws Exception {
    shop().node.addSchema("type Twin { a: JSON }");
    page().go("documents/Twin");
    submit(
        Files.writeString(
            page().files.resolve("twins.ndjson"), "{\"a\":{\"a\":\"a\"}}\n{\"a\":{},\"a\":2}\n"));
    page().expect("#result", "1 stored");
    page().expect("#result .problem", "line 2: An object has the field \"a\" twice");
  }

  @Test
  default void givenRoundedIntegers_whenTheyAreKeysOrUpdates_thenTheirRowsAreRejected()
      throws Exception {
    shop().node.addSchema("type Card { k: Int @key s: String n: Int }");
    page().go("documents/Card");
    Path file = page().files.resolve("cards.csv");
    submit(
        Files.writeString(
            file, "k,s\n1,4006381333931123456\n4006381333931123456,\"Tokyo\u3000\"\n"));
    page().expect("#notice", "2 stored");

    choose(
        Files.writeString(
            file,
            "k,s,n\n1,4.00638E+18,\n4006381333931120000,a,\n2,b,9876543210987652.0\n3,c,1.0\n"));
    page().expect("dialog", "The file has 4 rows");
    page().see("dialog [type=checkbox]:not([id])").click();
    page().click("dialog .main");

    page().expect("#notice", "1 stored, 0 existed already, 3 rejected");
    page().expect("#result", "4.00638E+18 is the stored 4006381333931123456");
    page().expect("#result", "line 3: k is that of the document");
    page().expect("#result", "floating-point number");
    page().see("dialog .main").sendKeys(Keys.ESCAPE);
    page().click("#export");
    page().confirm();
    Path export = page().files.resolve("Card.csv");
    page()
        .eventually(() ->
            assertThat(export)
                .content(StandardCharsets.UTF_8)
                .contains(",4006381333931123456", "\"Tokyo\u3000\""));
  }

  @Test
  default void givenAProtectedField_whenEmptyInAFile_thenImportAndExportNameIt(@TempDir Path home)
      throws Exception {
    String address = "127.0.0.1:" + FreePorts.next();
    shop()
        .newcomer
        .start(
            "defradb start --store memory --no-keyring --no-p2p --document-acp-type local --rootdir %s --url %s"
                .formatted(home, address));
    String token = Shop.ownerToken(address);
    try (DefraClient owner = Shop.login(address, token)) {
      owner.addSchema(
          "type Pay @policy(id: %s, resource: \"memo\") { k: Int @key sum: Int @permission(read: \"update\") }"
              .formatted(
                  Shop.send(owner, "POST", "/acp/document/policy", LoginCases.POLICY)
                      .get("PolicyID")));
      Shop.create(owner, "Pay", "k:1 sum:7000");
      page().driver.get("http://" + address + "/#documents/Pay");
      page().click("#caller");
      page().type("#token", token + Keys.ENTER);
      page().expect(".title", "1 document");
      choose(Files.writeString(page().files.resolve("wages.csv"), "k,sum\n1,\n"));
      page().see("dialog [type=checkbox]:not([id])").click();
      page().click("dialog .main");
      page().expect("dialog .problem", "sum has no value in line 2, but is protected");
      assertThat(Shop.query(owner, "{Pay{sum}}").at("/Pay/0/sum").asInt()).isEqualTo(7000);

      page().confirm();
      page().click("#export");
      page().confirm();

      page().expect("#notice", "sum is protected, and its empty values may be hidden");
    } finally {
      page().driver.get("http://" + shop().address + "/#collections");
    }
  }

  private void submit(Path file) {
    choose(file);
    page().expect("dialog", "The file has");
    page().click("dialog .main");
  }

  private void choose(Path file) {
    page().click("#import");
    page().see("dialog [type=file]").sendKeys(file.toString());
  }
}
