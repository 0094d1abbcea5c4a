package io.defradb.node.files;

import static io.defradb.node.files.FileCommands.counts;
import static io.defradb.node.files.FileCommands.text;
import static io.defradb.node.files.FileCommands.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An import or export keeps each row and cell, rejects it, or names the change. */
@Tag("slow")
class NamedChangesTest {
  private static final String HEX = "\"65a000000000000000000001\"";
  private static final String OID = "{\"$oid\":" + HEX + "}";

  private static FileCommands files;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    files = new FileCommands(folder);
  }

  @AfterAll
  static void stop() {
    files.close();
  }

  private static String created(String file, String flags) {
    String name = files.newName();
    files.load(name, file, "--create " + flags).ok();
    return name;
  }

  @Test
  void givenTextLikeFormulas_whenExported_thenGuardsAreCountedOrLeftOut() {
    String name = created("s\n+49 30\n@bob\n-2.5\n", "");
    var guarded = files.cli.run("client export --format csv --fields s -c " + name).ok();
    assertThat(text(guarded).lines()).contains("'+49 30", "'@bob", "-2.5");
    assertThat(guarded.err()).contains("apostrophe (2)", "--verbatim");
    assertThat(files.export(name, "--format csv --fields s --verbatim").lines())
        .contains("+49 30", "@bob", "-2.5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a,b\n1,2\n,\n\n3,4\n", "a\n1\n\n3\n"})
  void givenARowWithoutValues_whenImported_thenItIsCounted(String file) {
    assertThat(files.load(files.newName(), file, "--create").ok().err())
        .contains("skipped (1), as in line 3");
  }

  @Test
  void givenOnlyAnObjectWithANameTwice_whenImported_thenThatIsTheReason() {
    String file = "{\"k\":1,\"a\":1,\"a\":2}";
    assertThat(files.load(files.add("k: Int @key a: Int"), file, "").error())
        .contains("Rejected line 1")
        .doesNotContain("no column");
    assertThat(files.load(files.newName(), file, "--create").error()).contains("line 1");
  }

  @Test
  void givenAnotherImportAfterTheComparison_whenRowsAreDoubled_thenTheImportFails()
      throws IOException {
    String name = files.add("a: Int rowID: String @generated");
    Runnable other = () -> files.load(name, "a\n2\n1\n", "").ok();
    try (var relay = relayWith(other)) {
      assertThat(files.load(name, "a\n1\n2\n3\n", "--url 127.0.0.1:" + relay.port()).error())
          .contains("2 rows are now in " + name + " twice");
    }
  }

  @Test
  void givenAnotherImportOfOtherRows_whenBothRun_thenBothSucceed() throws IOException {
    String name = files.add("a: Int rowID: String @generated");
    try (var relay = relayWith(() -> files.load(name, "a\n8\n9\n", "").ok())) {
      files.load(name, "a\n1\n1\n", "--url 127.0.0.1:" + relay.port()).ok();
    }
    assertThat(files.documents(name, "a")).hasSize(4);
  }

  /** Runs an action between the snapshot that an import compares and its first write. */
  private static BreakingRelay relayWith(Runnable action) throws IOException {
    return BreakingRelay.pausing(files.node.httpAddress().getPort(), "\"end\"", action);
  }

  @Test
  void givenRelationsByKey_whenExported_thenTheKeysReturnOrAWarningNamesTheFlag() {
    String sdl =
        """
        type Writer {_id: String @key _mongoTypes: JSON posts: [Post]}
        type Post {_id: Int @key author: Writer _mongoTypes: JSON}
        type Buyer {no: String @key deals: [Deal]}
        type Till @key(fields: ["site", "no"]) {site: String no: Int deals: [Deal]}
        type Deal {buyer: Buyer till: Till}
        """;
    files.cli.run(utf8(sdl), "client schema add -").ok();
    String post = "{\"_id\":1,\"author_id\":" + OID + "}\n";
    files.load("Writer", "{\"_id\":" + OID + "}", "").ok();
    files.load("Post", post, "").ok();
    assertThat(files.export("Post", "--format mongo")).isEqualTo(post);
    assertThat(files.export("Post", "--format mongo --relations docid")).contains("bae-");

    files.load("Buyer", "no\n007\n", "").ok();
    files.load("Till", "site,no\nnorth,1\n", "").ok();
    String deal = "buyer_id,till_id\n007,\"{\"\"site\"\":\"\"north\"\",\"\"no\"\":1}\"\n";
    files.load("Deal", deal, "").ok();
    String command = "client export --format csv --fields buyer,till_id -c Deal";
    assertThat(files.cli.run(command).ok().err())
        .contains("--relations key writes the no of Buyer");
    assertThat(text(files.cli.run(command + " --relations key").ok())).isEqualTo(deal);

    files.cli.run("client collection delete --filter {no:{_eq:1}} --name Till").ok();
    assertThat(files.cli.run(command + " --relations key").ok().err())
        .contains("till_id keeps the DocIDs");
  }

  @Test
  void givenMongoFilesWithPlainIds_whenExported_thenTheyAreUnchanged() throws IOException {
    String first = "{\"_id\":1,\"a\":\"x\",\"o\":{\"d\":1.0}}";
    String second = "{\"_id\":2,\"o\":{\"d\":2.0}}";
    String name = created(first, "");
    assertThat(counts(files.load(name, first + "\n" + second, "").ok()))
        .containsExactly(2, 1, 1, 0);
    assertThat(files.export(name, "--format mongo").lines())
        .containsExactlyInAnyOrder(first, second);
  }

  @Test
  void givenAPlainExportOfMongoDocuments_whenUpserted_thenTheyKeepTheirTypes() {
    String file = "{\"_id\":" + OID + ",\"ref\":" + OID + "}\n";
    String name = created(file, "");
    files.load(name, files.export(name, ""), "--upsert").ok();
    assertThat(files.export(name, "--format mongo")).isEqualTo(file);
  }

  @Test
  void givenAStringWithTheDigitsOfAnObjectId_whenUpserted_thenItIsRejected() {
    String file = "{\"_id\":" + OID + ",\"v\":1}\n";
    String name = created(file, "");
    assertThat(files.load(name, "{\"_id\":" + HEX + ",\"v\":2}", "--format mongo --upsert").error())
        .contains("_id has the type string, but is stored with the type $oid");
    assertThat(files.export(name, "--format mongo")).isEqualTo(file);
  }

  @Test
  void givenUnsortedNestedFields_whenImportedFromMongoDb_thenAWarningNamesThem() {
    assertThat(
            files
                .load(files.newName(), "{\"_id\":1,\"o\":[{\"z\":1,\"a\":2}]}", "--create")
                .ok()
                .err())
        .contains("sorted by name, as those of o in line 1");
  }

  @Test
  void givenSeveralAbsentFields_whenUpserted_thenOneWarningNamesThem() {
    String name = created("{\"_id\":1,\"a\":1,\"b\":2,\"c\":3}", "");
    assertThat(files.load(name, "_id,a\n1,5\n", "--upsert").ok().err())
        .containsOnlyOnce("Warning")
        .contains("keep the fields b, c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--key k", "--match k", "--key k --types card:String"})
  void givenARoundedNumber_whenUpserted_thenItIsRejectedAndTheChangesAreCounted(String flags) {
    String name = created("k,card\n1,4111111111111234\n2,5\n3,6\n", flags);
    String upsert = flags.startsWith("--match") ? "--match k --upsert" : "--upsert";
    assertThat(files.load(name, "k,card\n1,4111111111111230\n2,5\n3,7\n4,8\n", upsert).error())
        .contains("is the stored 4111111111111234", "Updated documents: 1");
    assertThat(files.export(name, "")).contains("4111111111111234");
  }

  @ParameterizedTest
  @CsvSource({
    "Int,4006381333931120000",
    "String,4006381333931120000",
    "String,4.00638E+18",
    "String,4.0063813339311237e+18"
  })
  void givenARoundedId_whenItIsAKeyOrReplacesAValue_thenItsRowIsRejected(String type, String id)
      throws IOException {
    String file = "id,v\n4006381333931123456,1\n";
    String byId = created(file, "--key id --types id:" + type);
    String byOther = created(file, "--key v --types id:" + type);
    String rounded = "id,v\n" + id + ",1\n";
    for (String flags : new String[] {"", "--upsert", "--upsert --dry-run"}) {
      assertThat(files.load(byId, rounded, flags).error()).contains("with lost digits");
    }
    assertThat(files.load(byOther, rounded, "--upsert").error()).contains("with lost digits");
    assertThat(files.export(byId, "--format csv --fields id,v")).isEqualTo(file);
    assertThat(files.export(byOther, "--format csv --fields id,v")).isEqualTo(file);
    assertThat(counts(files.load(byId, file + id + ",2\n", "").ok())).containsExactly(2, 1, 1, 0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "n\n9876543210987652.0\n",
        "n\n-1.2345678901234568e+16\n",
        "{\"n\":9876543210987652.0}"
      })
  void givenALongIntegerThatWasADouble_whenImported_thenItIsRejected(String file) {
    String name = files.add("n: Int");
    assertThat(files.load(name, file, "").error()).contains("floating-point");
    files.load(name, "n\n9007199254740991.0\n-9876543210987651\n", "").ok();
  }

  @Test
  void givenAProtectedField_whenAnExportHidesIt_thenAnUpsertDoesNotRemoveIt() throws IOException {
    Files.write(files.folder.resolve("ann.json"), files.cli.run("identity new").ok().out());
    Files.writeString(
        files.folder.resolve("staff.yml"),
        """
        name: staff
        resources:
          e:
            permissions:
              read: {expr: owner + reader}
              update: {expr: owner}
              delete: {expr: owner}
              pay: {expr: owner}
            relations: {owner: {types: [actor]}, reader: {types: [actor]}}
        """);
    String policy =
        files
            .cli
            .run("client acp document policy add -i ann.json -f staff.yml")
            .json()
            .path("PolicyID")
            .asText();
    String sdl =
        "type Staff @policy(id: \"%s\", resource: \"e\") {k: Int @key pay: Int @permission(read: \"pay\")}";
    assertThat(files.cli.run("client acp document policy add -f staff.yml").error())
        .contains("-i FILE");
    assertThat(
            files
                .cli
                .run("client acp document policy add -i ann.json -f staff.yml --id " + policy)
                .json()
                .path("PolicyID")
                .asText())
        .isEqualTo(policy);
    assertThat(files.cli.run(utf8(sdl.formatted("0".repeat(64))), "client schema add -").error())
        .contains("policy add --id");
    files.cli.run(utf8(sdl.formatted(policy)), "client schema add -").ok();
    files.load("Staff", "k,pay\n1,7000\n", "-i ann.json").ok();
    assertThat(files.cli.run("client export -c Staff staff.csv").error())
        .contains("documents are hidden from you", "--partial");
    assertThat(files.folder.resolve("staff.csv")).doesNotExist();
    assertThat(files.export("Staff", "--partial")).isEmpty();
    String docId =
        files.export("Staff", "-i ann.json --format csv --fields _docID").lines().toList().get(1);
    files
        .cli
        .run(
            "client acp document relationship add -i ann.json -c Staff -r reader -a * --docID "
                + docId)
        .ok();

    var hidden = files.cli.run("client export --format csv -c Staff --partial").ok();

    assertThat(files.cli.run("client export -c Staff").error())
        .contains("values of pay are hidden");
    assertThat(files.export("Staff", "--fields k")).isEqualTo("{\"k\":1}\n");
    assertThat(files.load("Staff", hidden.out(), "-i ann.json --upsert").error())
        .contains("may have hidden it");
    assertThat(files.export("Staff", "-i ann.json")).contains("7000");
    files.load("Staff", hidden.out(), "-i ann.json --upsert --clear-protected").ok();
    assertThat(files.export("Staff", "-i ann.json")).contains("\"pay\":null");
  }

  @Test
  void givenAColumnOfObjectIds_whenCsvAddsValues_thenTheyAreObjectIds() {
    String name = created("{\"_id\":1,\"ref\":" + OID + "}\n{\"_id\":2,\"ref\":null}", "");
    for (int i = 0; i < 2; i++) {
      files.load(name, "_id,ref\n2," + HEX + "\n3," + HEX + "\n", "--upsert").ok();
      assertThat(files.export(name, "--format mongo").lines())
          .hasSize(3)
          .allMatch(it -> it.contains(OID));
    }
  }

  @Test
  void givenACopyThroughNdjson_whenExported_thenBothExportsNameTheLostTypes() {
    var plain = files.cli.run("client export -c " + created("{\"_id\":" + OID + "}", "")).ok();
    assertThat(plain.err()).contains("no types of MongoDB");
    assertThat(
            files.cli.run("client export --format mongo -c " + created(text(plain), "")).ok().err())
        .contains("_id has strings that look like ObjectIds");
  }

  @Test
  void givenMoreDigitsThanMongoDbKeeps_whenExportedCanonically_thenTheyStayOrAreNamed() {
    String name =
        created(
            "{\"_id\":1,\"d\":1.2345678901234567890123,\"t\":{\"$date\":\"2026-01-01T00:00:00.123456Z\"}}",
            "");
    var ran = files.cli.run("client export --format mongo --canonical -c " + name).ok();
    assertThat(text(ran)).contains("{\"$numberDecimal\":\"1.2345678901234567890123\"}");
    assertThat(ran.err()).contains("t has times that are finer");
  }

  @Test
  void givenARoundIntegerOfR_whenTheTypeIsCreated_thenItIsAnInt() throws IOException {
    assertThat(files.documents(created("n\n5\n1e+05\n", ""), "n"))
        .containsExactly("{'n':100000}", "{'n':5}");
  }

  @Test
  void givenASplitTableOfPandas_whenImported_thenItStopsAndNamesTheOrientation() {
    String file = "{\"columns\":[\"a\"],\"index\":[0],\"data\":[[1]]}";
    assertThat(files.load(files.newName(), file, "--create").error()).contains("orient=");
    files.load(files.newName(), file, "--create --format ndjson").ok();
  }

  @Test
  void givenAUnitInAHeader_whenItFillsAStoredField_thenANoteNamesIt() {
    assertThat(files.load(created("Price ($)\n1\n", ""), "Price (\u20ac)\n2\n", "").ok().err())
        .contains("fills the field Price");
  }

  @Test
  void givenFlagsThatChangeValues_whenRowsAreRejected_thenTheAdviceRepeatsThem() {
    assertThat(files.load(files.add("n: Int"), "n\nx\n", "--time-zone Asia/Tokyo").error())
        .contains("import that file with the same --time-zone");
  }

  @Test
  void givenAnUnnamedIndexOfYears_whenRowsDifferOnlyInIt_thenTheyAreNew() throws IOException {
    String name = created(",n\n2020,5\n2021,6\n", "");
    assertThat(counts(files.load(name, ",n\n2023,5\n2024,9\n", "--skip-existing").ok()))
        .containsExactly(2, 2, 0, 0);
  }

  @Test
  void givenTwoCorrectedColumns_whenImported_thenItStopsUnlessTheTimesAreNew() {
    String header = "name,p,q,day\n";
    String name = created(header + "Ann,1,5,2026-01-01\nBob,2,6,2026-01-01\n", "");
    String corrected = header + "Ann,10,50,2026-01-01\nBob,20,60,2026-01-01\n";
    assertThat(files.load(name, corrected, "").error()).contains("the same name", "--match");
    files.load(name, corrected.replace("01-01", "01-02"), "").ok();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--key name"})
  void givenADeletedDocument_whenExistingRowsAreSkipped_thenItsRowIsRejected(String key)
      throws IOException {
    String file = "name,n\nAnn,1\nBob,2\n";
    String name =
        key.isEmpty()
            ? created(file, "")
            : files.add("name: String @key n: Int"); // without generations
    files.load(name, file, "").ok();
    files.cli.run("client collection delete --filter {n:{_eq:2}} --name " + name).ok();
    var ran = files.load(name, file, "--skip-existing");
    assertThat(ran.error()).contains("Rejected line 3", "deleted").doesNotContain("not added");
    assertThat(counts(ran)).containsExactly(2, 0, 1, 1);
  }

  @Test
  void givenTheNameOfAWorkbook_whenExported_thenNoFileIsWritten() {
    assertThat(files.cli.run("client export x.xlsx -c " + files.add("n: Int")).error())
        .contains(".csv");
    assertThat(files.folder.resolve("x.xlsx")).doesNotExist();
  }
}
