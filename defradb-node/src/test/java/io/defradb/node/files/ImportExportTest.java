package io.defradb.node.files;

import static io.defradb.node.files.FileCommands.counts;
import static io.defradb.node.files.FileCommands.text;
import static io.defradb.node.files.FileCommands.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.cli.InProcessCli;
import io.defradb.document.JsonText;
import io.defradb.node.testing.BackedUpNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands {@code client import} and {@code client export} against a node. */
@Tag("slow")
class ImportExportTest {
  private static final String ALL_KINDS =
      """
      n: Int text: String @default(string: "unset") real: Float small: Float32 ok: Boolean
      at: DateTime blob: Blob json: JSON tags: [String] counts: [Int!] amount: String @decimal
      sold: Int @crdt(type: pncounter)
      """;
  private static final String ALL_FIELDS =
      "n text real small ok at blob json tags counts amount sold";

  private static FileCommands files;
  private static String source;

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    files = new FileCommands(folder);
    source = files.add(ALL_KINDS);
    var documents =
        new StringBuilder(
            """
            [{"n": -1, "text": null},
             {"n": -2, "text": "", "blob": "", "tags": [], "json": "", "real": 1e21},
             {"n": -9223372036854775808, "text": "007", "real": -1.25, "small": 0.1, "ok": false,
              "at": "2024-01-31T12:00:00.123456789+05:30", "blob": "00ff", "amount": "-62.50",
              "json": {"a": [1, null, {"$oid": "x"}], "b": ";=1"}, "tags": ["-a", null], "sold": -3,
              "counts": [9007199254740993, -1]},
             {"n": -4, "at": "1960-01-01T00:00:00.5Z", "json": -5, "real": 3, "blob": "ABC"}
            """);
    var random = new Random(1);
    List<String> parts =
        List.of(
            "=", "+", "-", "@", "'", "\"", ",", ";", "\t", "\r", "\n", " ", "é", "😀", "1", "\\");
    for (int n = 0; n < 300; n++) {
      String text =
          random
              .ints(1 + n % 6, 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining());
      documents
          .append(',')
          .append(BackedUpNode.JSON.writeValueAsString(Map.of("n", n, "text", text)));
    }
    files.cli.run(utf8(documents + "]"), "client collection create --name " + source + " -").ok();
  }

  @AfterAll
  static void stop() {
    files.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a.csv",
        "a.tsv",
        "a.CSV.gz --decimal , --bom",
        "a.ndjson",
        "a.json.gz --array",
        "a.json --format mongo",
        "a.json --format mongo --canonical --array"
      })
  void givenEveryKindOfValue_whenExportedAndImported_thenTheValuesAreEqual(String flags)
      throws IOException {
    String copy = files.add(ALL_KINDS);
    files.export(source, flags);
    String guard = flags.contains("json") ? "" : " --unescape-formulas";
    files.cli.run("client import -c " + copy + " " + flags.split(" ")[0] + guard).ok();
    assertThat(files.documents(copy, ALL_FIELDS))
        .hasSize(304)
        .isEqualTo(files.documents(source, ALL_FIELDS));
  }

  @Test
  void givenAKeyAndEveryKindOfValue_whenImportedTwice_thenTheRowsExist() throws IOException {
    String copy = files.add(ALL_KINDS.replaceFirst("n: Int", "n: Int @key"));
    String file = files.export(source, "--format csv --filter {\"n\":{\"_lt\":0}}");
    files.load(copy, file, "--unescape-formulas").ok();
    assertThat(counts(files.load(copy, file, "--unescape-formulas").ok()))
        .containsExactly(4, 0, 4, 0);
  }

  @Test
  void givenAPipeOfGzip_thenItIsImported_unlessItIsTruncated() throws IOException {
    String copy = files.add(ALL_KINDS);
    byte[] packed = files.cli.run("client export --gzip --format csv -c " + source).ok().out();
    assertThat(
            files
                .load(copy, Arrays.copyOf(packed, packed.length - 9), "--unescape-formulas")
                .error())
        .contains("truncated");
    assertThat(counts(files.load(copy, packed, "--unescape-formulas").ok()))
        .containsExactly(304, 304, 0, 0);
  }

  @Test
  void givenTextLikeFormulas_whenExported_thenNoCellBeginsLikeOne() {
    String csv = files.export(source, "--format csv --fields text --filter {\"n\":{\"_ge\":0}}");
    assertThat(csv).contains("'=").doesNotContainPattern("[;\t][ \"]*[-=+@]");
    String name = files.add("n: Int text: String");
    files.load(name, "{\"n\":-1,\"text\":\"=SUM(A1)\"}", "").ok();
    assertThat(files.export(name, "--format csv")).isEqualTo("n,text\n-1,'=SUM(A1)\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        """
        {"_id":{"$oid":"65b9a1f0c2a4e1d3f4a5b6c7"},"__v":0,"at":{"$date":"2024-01-31T12:00:00.5Z"},\
        "big":9007199254740993,"price":{"$numberDecimal":"62.50"},"ratio":2.0,"tags":[1,2],\
        "file":{"$binary":{"base64":"AP8=","subType":"00"}},\
        "inner":{"id":9007199254740993,"n":1,"at":{"$date":{"$numberLong":"-1000"}}}}
        """,
        """
        [{
          "_id": {"$oid": "65b9a1f0c2a4e1d3f4a5b6c7"}, "__v": {"$numberInt": "0"},
          "at": {"$date": {"$numberLong": "1706702400500"}},
          "big": {"$numberLong": "9007199254740993"}, "price": {"$numberDecimal": "62.50"},
          "ratio": {"$numberDouble": "2.0"}, "tags": [{"$numberInt": "1"}, {"$numberInt": "2"}],
          "file": {"$binary": {"base64": "AP8=", "subType": "00"}},
          "inner": {"id": {"$numberLong": "9007199254740993"}, "n": {"$numberInt": "1"},
                    "at": {"$date": {"$numberLong": "-1000"}}}
        }]
        """
      })
  void givenAFileOfMongoexport_thenItsTypesBecomeThoseOfTheNode(String file) throws IOException {
    String name = files.newName();
    assertThat(files.load(name, file, "--create").ok().err())
        .contains("_id: String @key", "at: DateTime", "ratio: Float", "file: Blob", "tags: [Int!]");
    assertThat(files.documents(name, "_id v at big price tags file inner"))
        .containsExactly(
            "{'_id':'65b9a1f0c2a4e1d3f4a5b6c7','at':'2024-01-31T12:00:00.5Z',"
                + "'big':9007199254740993,'file':'00ff','inner':{'at':'1969-12-31T23:59:59Z',"
                + "'id':{'$numberLong':'9007199254740993'},'n':1},'price':'62.50','tags':[1,2],"
                + "'v':0}");
    assertThat(files.export(name, "--format mongo --canonical --fields _id,at,price,v"))
        .isEqualTo(
            """
            {"_id":{"$oid":"65b9a1f0c2a4e1d3f4a5b6c7"},"at":{"$date":{"$numberLong":"1706702400500"}},\
            "price":{"$numberDecimal":"62.50"},"v":{"$numberInt":"0"}}
            """);
  }

  @Test
  void givenEqualRows_thenEachIsADocumentOrRejected() throws IOException {
    String file = "item,n\ntea,1\ntea,1\ntea,1.0\n";
    String created = files.newName();
    assertThat(counts(files.load(created, file, "--create").ok())).containsExactly(3, 3, 0, 0);
    assertThat(counts(files.load(created, file, "--create").ok())).containsExactly(3, 0, 3, 0);
    assertThat(files.documents(created, "item")).hasSize(3);

    InProcessCli.Ran ran = files.load(files.add("item: String n: Int"), file, "");
    assertThat(ran.error()).contains("line 4: the row equals line 2", "@generated");
    assertThat(counts(ran)).containsExactly(3, 1, 0, 2);
  }

  @Test
  void givenAKeyWithOtherValues_thenOnlyAnUpsertStoresThem() throws IOException {
    String name = files.add("sku: String @key n: Int note: String");
    assertThat(files.load(name, "sku,n,note\na,1,x\nb,2,y\na,3,z\n", "").error())
        .contains("line 4: the row has the same key as line 2");
    String changed = "sku,n,note\na,1,x\nb,2,\nc,4,\n";
    InProcessCli.Ran ran = files.load(name, changed, "");
    assertThat(ran.error()).contains("line 3", "upsert", "Different: note");
    assertThat(counts(ran)).containsExactly(3, 1, 1, 1);
    files.load(name, changed, "--upsert").ok();
    assertThat(files.documents(name, "sku note")).contains("{'note':null,'sku':'b'}").hasSize(3);
  }

  @Test
  void givenADeletedDocument_whenItsRowIsImportedAgain_thenItIsNotReportedAsStored() {
    String name = files.add("n: Int");
    files.load(name, "n\n1\n", "").ok();
    files.cli.run("client collection delete --filter {n:{_eq:1}} --name " + name).ok();
    assertThat(files.load(name, "n\n1\n", "").error()).contains("a deleted document");
  }

  @Test
  void givenRejectedRows_whenTheirFileIsCorrected_thenItsImportCompletesTheCollection()
      throws IOException {
    String name = files.add("n: Int mail: String @index(unique: true)");
    List<String> rows =
        new ArrayList<>(IntStream.range(0, 1_200).mapToObj(n -> n + ";m" + n).toList());
    rows.set(3, "three;=1+1");
    rows.set(700, "700;m1");
    rows.set(1_199, "1199;a;b");
    InProcessCli.Ran ran =
        files.load(name, "Title\nn;mail\n" + String.join("\n", rows), "--skip 1");
    assertThat(ran.error()).contains("3 of 1200 rows were rejected", name + ".rejects.csv");
    assertThat(counts(ran)).containsExactly(1_200, 1_197, 0, 3);

    Path rejects = files.folder.resolve(name + ".rejects.csv");
    String written = Files.readString(rejects);
    assertThat(written)
        .startsWith("\ufeff_error;n;mail\n")
        .contains("line 703: ", ";three;'=1+1\n");
    String again = "client import --skip 1 -c " + name + " " + rejects.getFileName();
    assertThat(counts(files.cli.run(again))).containsExactly(3, 0, 0, 3);
    assertThat(rejects).hasContent(written);
    Files.writeString(
        rejects,
        written.replace(";three;", ";3;").replace(";m1\n", ";m700\n").replace("a;b", "ab"));
    files.cli.run(again).ok();
    assertThat(files.documents(name, "n mail")).hasSize(1_200).contains("{'mail':'=1+1','n':3}");
  }

  @Test
  void givenMalformedLinesOfJson_thenTheOthersAreStored() throws IOException {
    String name = files.add("n: Int");
    String file = "{\"n\":1,\n{\"n\":2}\n{\"n\":\"three\"}\n";
    assertThat(counts(files.load(name, file, "--rejects bad.ndjson"))).containsExactly(3, 1, 0, 2);
    String written = Files.readString(files.folder.resolve("bad.ndjson"));
    files.load(name, written.replace(":1,", ":1}").replace(":\"three\"", ":3"), "").ok();
    assertThat(files.documents(name, "n")).containsExactly("{'n':1}", "{'n':2}", "{'n':3}");
  }

  @Test
  void givenARelationInAKey_thenItsColumnTakesDocIds() throws IOException {
    String sdl =
        "type Shop {name: String stock: [Stock]}"
            + " type Stock @key(fields: [\"shop\", \"sku\"]) {shop: Shop sku: String}";
    files.cli.run(utf8(sdl), "client schema add -").ok();
    files.load("Shop", "name\nnorth\n", "").ok();
    String shop = files.export("Shop", "--format csv --fields _docID").lines().toList().get(1);
    files.load("Stock", "shop,sku\n" + shop + ",tea\n", "").ok();
    assertThat(files.documents("Stock", "shop {name}"))
        .containsExactly("{'shop':{'name':'north'}}");
    assertThat(
            counts(
                files.load("Stock", files.export("Stock", "--fields _docID,sku,shop_id"), "").ok()))
        .containsExactly(1, 0, 1, 0);
  }

  @Test
  void givenADryRun_thenNothingIsCreated() throws IOException {
    String name = files.newName();
    assertThat(counts(files.load(name, "a,b\n1,x\n", "--create --dry-run --key a").ok()))
        .containsExactly(1, 0, 0, 0);
    assertThat(text(files.cli.run("client collection list --names")).lines()).doesNotContain(name);
  }

  @Test
  void givenAConnectionThatBreaks_thenTheImportContinuesAndTheExportFails() throws Exception {
    String name = files.newName();
    String file = "text\n" + ("x".repeat(100) + "\n").repeat(1_100);
    try (var relay = new BreakingRelay(files.node.httpAddress().getPort(), "\"Created\"")) {
      InProcessCli.Ran ran = files.load(name, file, "--create --url 127.0.0.1:" + relay.port());
      assertThat(counts(ran.ok())).containsExactly(1_100, 100, 1_000, 0);
    }
    assertThat(files.documents(name, "text")).hasSize(1_100);

    Path kept = Files.writeString(files.folder.resolve("kept.csv"), "earlier");
    try (var relay = new BreakingRelay(files.node.httpAddress().getPort(), "\"end\"")) {
      String command = "client export kept.csv -c " + name + " --url 127.0.0.1:" + relay.port();
      assertThat(files.cli.run(command).error()).contains("the export is incomplete");
    }
    assertThat(kept).hasContent("earlier");
    assertThat(files.folder).isDirectoryNotContaining("glob:**.partial");
  }

  @Test
  void givenOutputAsATable_thenCellsAreAlignedAndControlCharactersEscaped() {
    String name = files.add("n: Int text: String");
    files
        .load(
            name,
            "{\"n\":5,\"text\":\"a\\u001b[2J\\n\"}\n{\"n\":100,\"text\":\"漢字\"}\n{\"text\":\"\"}",
            "")
        .ok();
    String query = "{" + name + "(order:{n:DESC}){text n}}";
    assertThat(text(files.cli.run(utf8(query), "client query --output table -").ok()))
        .isEqualTo(
            """
            n   | text
            ----+-------------
            100 | 漢字
              5 | a\\u001b[2J\\n
                | ""
            (3 rows)
            """);
    assertThat(text(files.cli.run("client collection list --output table --name " + name).ok()))
        .matches("name +\\| documents\n-+\\+-+\n" + name + " +\\| +3\n\\(1 row\\)\n");
  }

  @Test
  void givenEveryKindOfValue_whenImportedInAnotherFormat_thenTheRowsAreRecognized()
      throws IOException {
    String copy = files.add(ALL_KINDS + " rowID: String @generated");
    files.load(copy, files.export(source, "--format csv"), "--unescape-formulas").ok();
    assertThat(counts(files.load(copy, files.export(source, ""), "--skip-existing").ok()))
        .containsExactly(304, 0, 304, 0);
  }

  @Test
  void givenAFileOfMongoexport_whenExported_thenItHasTheTypesThatCameIn() throws IOException {
    String file =
        """
        {"_id":{"$oid":"aaaaaaaaaaaaaaaaaaaaaa01"},"ref":{"$oid":"aaaaaaaaaaaaaaaaaaaaaa02"},\
        "label":"2026-02-02T00:00:00Z","n":1,"long":{"$numberLong":"5"},"none":null,\
        "refs":[{"$oid":"aaaaaaaaaaaaaaaaaaaaaa02"},{"$oid":"aaaaaaaaaaaaaaaaaaaaaa03"}],\
        "uuid":{"$binary":{"base64":"AAECAwQFBgcICQoLDA0ODw==","subType":"04"}},\
        "inner":{"list":[{"at":{"$date":"2026-01-01T00:00:00Z"}},2.0,{"$numberDecimal":"1.50"},"x"]}}
        {"_id":"aaaaaaaaaaaaaaaaaaaaaa02","ref":"aaaaaaaaaaaaaaaaaaaaaa01","n":2.5}
        """;
    String name = files.newName();
    files.load(name, file, "--create").ok();
    assertThat(counts(files.load(name, file, "").ok())).containsExactly(2, 0, 2, 0);
    assertThat(files.export(name, "--format mongo").lines().map(JsonText::parse))
        .containsExactlyInAnyOrderElementsOf(file.lines().map(JsonText::parse).toList());
    assertThat(files.export(name, "")).doesNotContain("$");

    files.load(name, "_id,ref\naaaaaaaaaaaaaaaaaaaaaa01,edited\n", "--upsert").ok();
    assertThat(files.export(name, "--format mongo")).contains("\"ref\":\"edited\"");
  }

  @Test
  void givenNoFieldForMongoTypes_thenAWarningNamesTheRemedy() {
    String name = files.add("ref: String");
    String file = "{\"ref\":{\"$oid\":\"aaaaaaaaaaaaaaaaaaaaaa02\"}}\n";
    String remedy = "extend type " + name + " { _mongoTypes: JSON }";
    assertThat(files.load(name, file, "--dry-run").ok().err()).contains("$oid", remedy);
    files.cli.run(utf8(remedy), "client schema add -").ok();
    files.load(name, file, "").ok();
    assertThat(files.export(name, "--format mongo")).isEqualTo(file);
  }

  @Test
  void givenKeysOfOtherTypes_thenTheyBecomeRelationsOrTheirRowsAreRejected() throws IOException {
    String sdl =
        """
        type Team { no: Int @key staff: [Staff] }
        type Desk @key(fields: ["site", "no"]) { site: String no: Int staff: [Staff] }
        type Staff { name: String @key team: Team desk: Desk boss: Staff @primary }
        """;
    files.cli.run(utf8(sdl), "client schema add -").ok();
    files
        .load(
            "Team",
            IntStream.range(0, 1_100)
                .mapToObj(n -> "\n" + n)
                .collect(Collectors.joining("", "no", "")),
            "")
        .ok();
    files.load("Desk", "site,no\nnorth,1\n", "").ok();

    assertThat(
            files
                .load("Staff", "name,Team,boss\nbo,7,al\nal,1099,al\ncy,007,\ndi,5000,\n", "")
                .error())
        .contains("line 4: team_id: \"007\"", "line 5: team_id: \"5000\" is the no of no document");
    files
        .load("Staff", "{\"name\":\"bo\",\"desk\":{\"site\":\"north\",\"no\":1}}", "--upsert")
        .ok();

    assertThat(files.documents("Staff", "name team {no} desk {site} boss {name}"))
        .containsExactly(
            "{'boss':{'name':'al'},'desk':null,'name':'al','team':{'no':1099}}",
            "{'boss':{'name':'al'},'desk':{'site':'north'},'name':'bo','team':{'no':7}}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'n':3",
        "{'n':3,}",
        "{'n':3\n{'n':4}\n",
        "{'n\n{'n':4}\n",
        "oops\n{'n':4}",
        "3",
        "{'n':3},\n{'n':4}",
        "{'n':'x'}"
      })
  void givenAFaultyLine_whenDocumentsAreCreated_thenThatLineIsNamed(String rest) {
    byte[] file = utf8(("{'n':1}\n{'n':2}\n" + rest).replace('\'', '"'));
    assertThat(
            files.cli.run(file, "client collection create - --name " + files.add("n: Int")).error())
        .containsPattern("(?i)line:? 3");
  }
}
