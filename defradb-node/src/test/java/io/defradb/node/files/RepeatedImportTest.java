package io.defradb.node.files;

import static io.defradb.node.files.FileCommands.counts;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A second import updates its rows or asks, and never doubles them silently. */
@Tag("slow")
class RepeatedImportTest {
  private static final String PLAIN = "item: String qty: Int";
  private static final String GENERATED = PLAIN + " rowID: String @generated";
  private static final String GENERATED_KEY = PLAIN + " rowID: String @key @generated";
  private static final String FILE = "item,qty\ntea,1\ncake,2\n";

  private static FileCommands files;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    files = new FileCommands(folder);
  }

  @AfterAll
  static void stop() {
    files.close();
  }

  @Test
  void givenADocIdOfNoDocument_whenImportedIntoARelation_thenItsLineIsNamed() {
    files
        .cli
        .run(
            FileCommands.utf8(
                "type Dam {name: String foals: [Foal]} type Foal {name: String dam: Dam}"),
            "client schema add -")
        .ok();
    files.load("Dam", "name\nStar\n", "").ok();
    String stored = files.export("Dam", "--format csv --fields _docID").lines().toList().get(1);

    assertThat(
            files
                .load(
                    "Foal",
                    "name,dam\na," + stored + "\nb,bae-00000000-0000-5000-8000-000000000001\n",
                    "")
                .error())
        .contains("line 3 names no document of Dam (rows: 1)");
  }

  @Test
  void givenARenamedIndex_whenRowsDifferOnlyInIt_thenTheyAreNew() throws IOException {
    String name = files.newName();
    files.load(name, ",n\n2021,5\n2022,7\n", "--create --rename column1=year").ok();

    files.load(name, ",n\n2022,7\n2023,5\n", "--skip-existing --rename column1=year").ok();

    assertThat(files.documents(name, "year"))
        .containsExactly("{'year':2021}", "{'year':2022}", "{'year':2023}");
  }

  @Test
  void givenAMatchByADecimal_whenOnlyItsValueIsEqual_thenAWarningNamesIt() {
    String name = files.newName();
    files.load(name, "section,text\n1.1,a\n1.20,b\n", "--create").ok();

    assertThat(files.load(name, "section,text\n1.10,c\n", "--match section --upsert").err())
        .contains("line 2", "counts as the same row");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\uFEFFitem,qty", "\uFEFF\"item\",\"qty\""})
  void givenConcatenatedFiles_whenTheyHaveByteOrderMarks_thenTheSecondHeaderIsRejected(
      String header) throws IOException {
    assertThat(
            FileCommands.counts(
                files.load(
                    files.newName(),
                    header + "\ntea,some\n" + header + "\ncake,none\n",
                    "--create")))
        .containsExactly(3, 2, 0, 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {",n\n0,5\n1,7\n", "Row ID,item\n1,tea\n2,cake\n"})
  void givenAFileThatHasCreatedItsType_whenRepeated_thenItsRowsExist(String file)
      throws IOException {
    String name = files.newName();
    files.load(name, file, "--create").ok();

    assertThat(FileCommands.counts(files.load(name, file, "").ok())).containsExactly(2, 0, 2, 0);
  }

  @Test
  void givenAStringAmongTheDatesOfMongoDb_whenExported_thenBothAreUnchanged() {
    String name = files.newName();
    files
        .load(
            name,
            "{'_id':1,'d':{'$date':'2026-01-01T00:00:00Z'}}\n{'_id':2,'d':'2026-01-01T00:00:00.000+02:00'}\n"
                .replace('\'', '"'),
            "--create")
        .ok();

    assertThat(files.export(name, "--format mongo"))
        .contains(
            "{\"$date\":\"2026-01-01T00:00:00Z\"}", "\"d\":\"2026-01-01T00:00:00.000+02:00\"");
  }

  @Test
  void givenANewRowWithTheFirstValuesOfAChangedDocument_thenTheImportFails() {
    String name = imported(PLAIN);
    files
        .cli
        .run(
            FileCommands.utf8(
                "mutation{update_" + name + "(filter:{qty:{_eq:1}},input:{item:\"mate\"}){item}}"),
            "client query --fail -")
        .ok();

    assertThat(files.load(name, FILE, "--match item --upsert").error())
        .contains("new rows were not added (1)");
  }

  @Test
  void givenValuesThatCouldChangeTheirMeaning_whenTheTypeIsCreated_thenEachIsNamed() {
    assertThat(
            files
                .load(files.newName(), "a\tb\tn\nx\t\"big\t1\ny\t5\"\t2\nz\tok\t3\n", "--create")
                .error())
        .contains("line 2", "looks like several rows", "--quote none", "--verbatim");
    assertThat(
            files.load(files.newName(), "{\"at\":\"2026-01-31T10:00:00.000Z\"}", "--create").err())
        .contains("in another notation");
    assertThat(
            files.load(files.newName(), "plant,generation\na,1500\n", "--create --key plant").err())
        .contains("--rename generation=");
  }

  @Test
  void givenANestedDateAfterTheYear9999_whenExportedForMongoDb_thenItIsADate() {
    String name = files.newName();
    String date = "{\"x\":{\"$date\":{\"$numberLong\":\"253402300800000\"}}}";
    files.load(name, "{\"_id\":1,\"d\":" + date + "}", "--create").ok();

    assertThat(files.export(name, "--format mongo")).contains(date);
  }

  private static String imported(String fields) {
    String name = files.add(fields);
    files.load(name, FILE, "").ok();
    return name;
  }

  private static List<String> rows(String name) {
    return files.export(name, "--format csv --fields item,qty").lines().skip(1).sorted().toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {GENERATED, GENERATED_KEY})
  void givenAnExtendedFile_thenAFlagDecidesAndEachDocumentStandsForOneRow(String fields)
      throws IOException {
    String name = imported(fields);
    String extended = "qty;item\r\n2;cake\r\n1;tea\r\n1;tea\r\n";
    assertThat(files.load(name, extended, "").error())
        .contains("already has 2 of the 3 rows", "--skip-existing", "--append");
    assertThat(rows(name)).hasSize(2);
    assertThat(counts(files.load(name, extended, "--skip-existing").ok()))
        .containsExactly(3, 1, 2, 0);
    assertThat(counts(files.load(name, extended, "--skip-existing").ok()))
        .containsExactly(3, 0, 3, 0);
    files.load(name, "item,qty\ncake,2\n", "--append").ok();
    files.load(name, "item,qty\ncake,2\n", "").ok();
    assertThat(rows(name)).containsExactly("cake,2", "cake,2", "tea,1", "tea,1");
  }

  @ParameterizedTest
  @ValueSource(strings = {PLAIN, GENERATED, GENERATED_KEY})
  void givenACorrectedFile_thenMatchingFieldsUpdateItsRows(String fields) throws IOException {
    String name = imported(fields);
    String corrected = "item,qty\ntea,1\ncake,\nmilk,3\n";
    assertThat(files.load(name, "item,qty\ntea,10\ncake,20\n", "").error()).contains("only in qty");
    assertThat(files.load(name, corrected, "").error()).contains("already has 1", "--match");
    assertThat(files.load(name, corrected, "--upsert").error()).contains("--match");
    assertThat(files.load(name, corrected, "--match item").error()).contains("--upsert");
    files.load(name, corrected, "--match item --upsert --dry-run").ok();
    assertThat(counts(files.load(name, corrected, "--match item --upsert").ok()))
        .containsExactly(3, 2, 1, 0);
    assertThat(files.load(name, "item,qty\ntea,5\ntea,6\n", "--match item --upsert").error())
        .contains("several rows have this item");
    assertThat(rows(name)).containsExactly("cake,", "milk,3", "tea,1");
  }

  @ParameterizedTest
  @CsvSource({
    PLAIN + ",_docID",
    GENERATED + ",_docID",
    GENERATED + ",rowID",
    GENERATED_KEY + ",rowID"
  })
  void givenAnEditedExport_thenOnlyAnUpsertUpdatesItsDocuments(String fields, String id) {
    String name = imported(fields);
    String edited =
        files.export(name, "--format csv --fields item,qty," + id).replace("tea", "mint")
            + "milk,3,\n";
    assertThat(files.load(name, edited, "").error()).contains("upsert");
    files.load(name, edited, "--upsert").ok();
    files.load(name, edited, "").ok();
    assertThat(rows(name)).containsExactly("cake,2", "milk,3", "mint,1");
  }

  @Test
  void givenAnExportWithAnEditedKey_thenItsRowIsRejected() {
    String name = imported("item: String @key qty: Int");
    String edited = files.export(name, "--fields item,qty,_docID").replace("tea", "mint");
    assertThat(files.load(name, edited, "--upsert").error()).contains("has another key");
    assertThat(rows(name)).containsExactly("cake,2", "tea,1");
  }

  @Test
  void givenTheSameFileWithOtherFlags_thenItUpdatesItsRows() {
    String name = imported(GENERATED);
    assertThat(files.load(name, FILE, "--null 2").error()).contains("other values", "--upsert");
    files.load(name, FILE, "--null 2 --upsert").ok();
    assertThat(rows(name)).containsExactly("cake,", "tea,1");
  }

  @ParameterizedTest
  @ValueSource(strings = {GENERATED, GENERATED_KEY})
  void givenAFirstRowThatWasTakenForTheHeader_whenImportedWithColumns_thenOnlyItIsAdded(
      String fields) {
    String name = files.add(fields);
    String file = "tea,1\ncake,2\nmilk,3\n";
    files.load(name, file, "--rename tea=item,1=qty").ok();
    assertThat(files.load(name, file, "--columns item,qty").error()).contains("other flags");
    files.load(name, file, "--columns item,qty --skip-existing").ok();
    files.load(name, file, "--columns item,qty --skip-existing").ok();
    assertThat(rows(name)).containsExactly("cake,2", "milk,3", "tea,1");
  }

  @ParameterizedTest
  @CsvSource({
    GENERATED + ",--skip-existing",
    GENERATED_KEY + ",--skip-existing",
    GENERATED_KEY + ",--match item --upsert"
  })
  void givenTwoTablesInOneFile_whenImportedInTurn_thenBothAreStoredOnce(String fields, String flags)
      throws IOException {
    String name = files.add(fields);
    String file = FILE + "item,qty\nmilk,3\nrice,4\n";
    files.load(name, file, "--skip-last 3").ok();
    assertThat(files.load(name, file, "--skip 3 --upsert").error()).contains("other flags");
    files.load(name, file, "--skip 3 " + flags).ok();
    for (String table : List.of("--skip 3", "--skip-last 3")) {
      assertThat(counts(files.load(name, file, table).ok())).containsExactly(2, 0, 2, 0);
    }
    assertThat(rows(name)).containsExactly("cake,2", "milk,3", "rice,4", "tea,1");
  }

  @Test
  void givenAnAddedRowOfAnExport_whenCorrectedAndImportedAgain_thenItIsNotDoubled() {
    String name = imported(GENERATED);
    String export = files.export(name, "--format csv --fields item,qty,rowID");
    files.load(name, export + "milk,3,\n", "--upsert").ok();
    assertThat(files.load(name, export + "milk,4,\n", "--upsert").error())
        .contains("could correct");
    files.load(name, export + "milk,4,\n", "--match item --upsert").ok();
    assertThat(rows(name)).containsExactly("cake,2", "milk,4", "tea,1");
  }

  @Test
  void givenEditedDocuments_whenTheFileIsRepeated_thenTheEditsStay() {
    String name = imported(GENERATED);
    files.load(name, "item,qty\ntea,9\n", "--match item --upsert").ok();
    assertThat(files.load(name, FILE, "").ok().err()).contains("stay as they are (1)");
    assertThat(rows(name)).containsExactly("cake,2", "tea,9");
  }

  @Test
  void givenOtherRowsOrDeletedDocuments_thenNoQuestionIsAsked() {
    String name = imported(GENERATED);
    assertThat(files.load(name, "item,qty\nmilk,3\n", "").ok().err())
        .contains("already has documents that are not in this file (2)");
    files.cli.run("client collection delete --filter {qty:{_lt:3}} --name " + name).ok();
    files.load(name, FILE + "\n", "").ok();
    assertThat(rows(name)).containsExactly("cake,2", "milk,3", "tea,1");
  }

  @Test
  void givenShiftedRowNumbers_thenTheRowsAreRecognized() {
    String name = files.newName();
    files.load(name, ",item,qty\n0,tea,1\n", "--create").ok();
    files.load(name, ",item,qty\n0,cake,2\n1,tea,1\n", "--skip-existing").ok();
    assertThat(rows(name)).containsExactly("cake,2", "tea,1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--key item"})
  void givenDecimalsAndTimesInAnotherNotation_whenImported_thenTheRowsExist(String key)
      throws IOException {
    String name = files.newName();
    files.load(name, "item,net,at\na,1.50,2026-01-01T01:00:00+01:00\n", "--create " + key).ok();
    String saved = "item,net,at\na,1.5,2026-01-01T00:00:00Z\n";
    assertThat(counts(files.load(name, saved, key.isEmpty() ? "--skip-existing" : "").ok()))
        .containsExactly(1, 0, 1, 0);
  }

  @ParameterizedTest
  @CsvSource({"001,1", "100,100.0", "65a000000000000000000002,ObjectId(65a000000000000000000002)"})
  void givenACodeInAnotherNotation_whenUpserted_thenItStops(String stored, String saved)
      throws IOException {
    String name = files.add("sku: String @key zip: String");
    String file = "sku,zip\n" + stored + ",01234\n";
    files.load(name, file, "").ok();
    assertThat(files.load(name, file, "--upsert").ok().err()).doesNotContain("Warning");
    String edited = "sku,zip\n" + saved + ",01234\n";
    assertThat(files.load(name, edited, "--upsert").error())
        .contains("sku, line 2 has the stored \"" + stored, "--verbatim");
    assertThat(files.load(name, file.replace(",0", ","), "--upsert").error())
        .contains("zip, line 2 has the stored \"01234");
    assertThat(files.documents(name, "zip")).containsExactly("{'zip':'01234'}");
    files.load(name, edited, "--upsert --verbatim").ok();
    assertThat(files.documents(name, "sku")).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {GENERATED, GENERATED_KEY})
  void givenAnExportWithAnAddedRow_whenEditedAgain_thenTheNamedFlagsAddNoCopy(String fields) {
    String name = imported(fields);
    String first = files.export(name, "--format csv --fields item,qty,rowID") + "milk,3,\n";
    files.load(name, first, "--upsert").ok();
    String second = first.replace("tea", "mint");
    for (String flags : List.of("--upsert", "--match rowID --upsert")) {
      assertThat(files.load(name, second, flags).error())
          .contains("1 of the rows without an ID", "--upsert --skip-existing");
    }
    files.load(name, second, "--upsert --skip-existing").ok();
    assertThat(rows(name)).containsExactly("cake,2", "milk,3", "mint,1");
  }

  @Test
  void givenEmptyOrRepeatedValues_whenMatched_thenTheirRowsAreRejected() throws IOException {
    String name = files.add(GENERATED);
    files.load(name, "item,qty\n,4\n", "").ok();
    String file = "item,qty\n,77\nnew,1\nnew,2\ntea,1\n";
    assertThat(files.load(name, file, "--match item --upsert").error())
        .contains("line 2: the field item of --match has no value", "line 4: several rows");
    assertThat(rows(name)).containsExactly(",4", "tea,1");
    assertThat(counts(files.load(files.newName(), file, "--create --match item --upsert")))
        .containsExactly(4, 1, 0, 3);
  }

  @Test
  void givenEqualFiles_whenAppended_thenEachNameIsAddedOnce() throws IOException {
    String name = files.add(GENERATED);
    String command = "client import --append -c " + name + " ";
    for (String file : List.of("jan.csv", "feb.csv")) {
      Files.writeString(files.folder.resolve(file), FILE);
      files.cli.run(command + file).ok();
    }
    assertThat(files.cli.run(command + "feb.csv").error())
        .contains("not added again (2)", "another name");
    assertThat(rows(name)).hasSize(4);
  }

  @Test
  void givenAMongoRowThatLacksAField_whenUpserted_thenTheFieldIsNamedAndKeepsItsType() {
    String name = files.newName();
    String ref = "\"ref\":{\"$oid\":\"65a000000000000000000009\"}";
    String other = "{\"_id\":2,\"__v\":0," + ref + "}\n";
    assertThat(files.load(name, other + "{\"_id\":1,\"a\":1," + ref + "}", "--create").ok().err())
        .contains("\"__v\" is renamed to v");
    assertThat(files.load(name, other + "{\"_id\":1,\"a\":1}", "").ok().err())
        .contains("keep the field ref");
    assertThat(files.load(name, other + "{\"_id\":1,\"a\":2}", "--upsert").ok().err())
        .contains("keep the field ref", "line 2");
    assertThat(files.export(name, "--format mongo")).contains("\"a\":2," + ref);
  }

  @Test
  void givenQuotedAndBareNa_whenImported_thenOnlyTheBareCellIsNull() throws IOException {
    String name = files.add("qty: Int @key item: String");
    String file = "qty,item\n1,\"NA\"\n2,NA\nx,\"NA\"\n";
    assertThat(files.load(name, file, "--null NA").error()).contains("\"x\" is not an integer");
    String rejects = Files.readString(files.folder.resolve(name + ".rejects.csv"));
    files.load(name, rejects.replace(",x,", ",3,"), "--null NA").ok();
    assertThat(rows(name)).containsExactly("\"NA\",1", "\"NA\",3", ",2");
    assertThat(files.load(name, "qty,item\n2,NA\n", "--upsert").ok().err()).contains("--null NA");
  }

  @Test
  void givenARejectedParent_whenImported_thenItsChildIsNamedAndLaterLinked() throws IOException {
    files
        .cli
        .run(
            FileCommands.utf8("type Clerk {no: Int @key boss: Clerk @primary age: Int}"),
            "client schema add -")
        .ok();
    assertThat(files.load("Clerk", "no,boss,age\n1,2.0,30\n2,,x\n", "").error())
        .contains("boss_id in line 2 names a rejected row");
    files.load("Clerk", "no,age\n2,40\n", "").ok();
    assertThat(files.documents("Clerk", "no boss {no}")).contains("{'boss':{'no':2},'no':1}");
  }

  @Test
  void givenAKeyAndShiftedRowNumbers_whenTriedOrImported_thenOnlyChangedRowsAreRejected()
      throws IOException {
    String name = files.newName();
    files.load(name, ",item,qty\n0,tea,1\n1,cake,2\n", "--create --key item").ok();
    for (String flags : List.of("--dry-run", "")) {
      var ran = files.load(name, ",item,qty\n0,cake,2\n1,tea,5\n", flags);
      assertThat(ran.error()).contains("line 3", "qty", "--upsert");
      assertThat(counts(ran)).containsExactly(2, 0, 1, 1);
    }
  }

  @Test
  void givenALocalTimeInAKey_whenImported_thenItIsStoredInUtc() throws IOException {
    String name = files.add("at: DateTime @key x: Float");
    assertThat(
            files
                .load(name, "at,x\n2026-02-01 10:00,1e-7\n", "--time-zone Europe/Berlin")
                .ok()
                .err())
        .doesNotContain("Warning");
    assertThat(files.documents(name, "at")).containsExactly("{'at':'2026-02-01T09:00:00Z'}");
  }

  @Test
  void givenJsonOfPandas_whenImported_thenRowsAreNumberedAndColumnsAreReported() {
    assertThat(files.load(files.add(PLAIN), "[{\"qty\":1},{\"qty\":1}]", "").error())
        .contains("line 1, row 2: the row equals line 1, row 1");
    assertThat(files.load(files.newName(), "{\"qty\":{\"0\":1,\"1\":2}}", "--create").error())
        .contains("orient=\"records\"");
  }
}
