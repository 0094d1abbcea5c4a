package io.defradb.node.backup;

import static io.defradb.node.testing.BackedUpNode.ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.cli.InProcessCli;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.SyncHub;
import io.defradb.node.testing.TestNodes;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A JSON export carries the commits, so that its import doubles nothing. */
@Tag("slow")
class ExportedCommitsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String SDL =
      "type Account { name: String balance: Int @crdt(type: pncounter)"
          + " interest: Float @crdt(type: pncounter) note: String }";
  private static final String ALL =
      "{Account(showDeleted:true){_docID _deleted name balance interest note}}";

  @TempDir Path folder;
  private DefraNode node;
  private DefraNode other;
  private Path file;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(folder.resolve("node")));
    other = DefraNode.start(TestNodes.inMemory(folder.resolve("other")));
    file = folder.resolve("export.json");
    send(node, "POST", "/schema", SDL);
    ask(node, "mutation{create_Account(input:[{name:'Ann'},{name:'Bob'}]){name}}");
    deposit(node, 100);
    ask(node, "mutation{delete_Account(filter:{name:{_eq:'Bob'}}){name}}");
  }

  @AfterEach
  void stop() {
    node.close();
    other.close();
  }

  private static HttpResponse<String> send(DefraNode to, String method, String path, String body)
      throws Exception {
    return TestNodes.sendRequest(to, method, "/api/v0" + path, body.replace('\'', '"'));
  }

  private static void deposit(DefraNode at, int amount) throws Exception {
    ask(at, "mutation{update_Account(input:{balance:" + amount + ",interest:0.5}){name}}");
  }

  private InProcessCli.Ran backup(DefraNode at, String words) {
    return BackedUpNode.cli(folder, at).run("client backup " + words + " " + file);
  }

  private void copy(DefraNode from, DefraNode to) {
    backup(from, "export").ok();
    assertThat(backup(to, "import").ok().err()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"export", "export --pretty"})
  void givenAReplacedNode_whenItGetsTheSameCommitsAgain_thenEachCountsOnce(String export)
      throws Exception {
    assertThat(backup(node, export).ok().err()).isEmpty();
    assertThat(JSON.readTree(file.toFile()).at("/Account/0/balance").asInt()).isEqualTo(100);
    backup(other, "import").ok();
    assertThat(ask(other, ALL)).isEqualTo(ask(node, ALL)).contains("'_deleted':true");

    deposit(node, 5);
    deposit(other, 20);
    copy(node, other);
    copy(other, node);

    assertThat(ask(other, ALL)).isEqualTo(ask(node, ALL)).containsOnlyOnce("'balance':125");
  }

  @ParameterizedTest
  @CsvSource({"export, import", "export, import --values-only", "export --values-only, import"})
  void givenTheExportingNode_whenItImportsBeforeAndAfterAChange_thenNothingChanges(
      String export, String importing) throws Exception {
    backup(node, export).ok();
    for (int round = 0; round < 2; round++) {
      String before = ask(node, ALL);
      backup(node, importing).ok();
      assertThat(ask(node, ALL)).isEqualTo(before);
      deposit(node, 1);
    }
  }

  @Test
  void givenATruncatedCollection_whenItsExportIsImported_thenTheDocumentsReturn() throws Exception {
    String before = ask(node, ALL);
    backup(node, "export").ok();
    BackedUpNode.cli(folder, node).run("client collection truncate --name Account --force").ok();

    backup(node, "import").ok();

    assertThat(ask(node, ALL)).isEqualTo(before);
  }

  @Test
  void givenAnEditedValue_whenImported_thenOnlyAnImportOfTheValuesTakesIt() throws Exception {
    backup(node, "export").ok();
    Files.writeString(file, Files.readString(file).replace("\"Ann\"", "\"Anne\""));

    assertThat(backup(other, "import").error()).contains("were edited", "--values-only");
    assertThat(send(other, "GET", "/collections", "").body()).doesNotContain("Account");

    backup(other, "import --values-only").ok();
    assertThat(ask(other, ALL)).contains("'name':'Anne'", "'balance':100");
  }

  @Test
  void givenAReformattedFile_whenImported_thenItCountsAsUnchanged() throws Exception {
    backup(node, "export").ok();
    JSON.writer(SerializationFeature.INDENT_OUTPUT, SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
        .writeValue(file.toFile(), JSON.readValue(file.toFile(), Object.class));
    Files.writeString(file, Files.readString(file).replace(": 0.5", ": 5.0e-1"));

    backup(other, "import").ok();

    assertThat(ask(other, ALL)).isEqualTo(ask(node, ALL));
  }

  @Test
  void givenAnExportOfOnlyTheValues_thenItIsTheFileWithoutItsCommits() throws Exception {
    backup(node, "export").ok();
    var whole = (ObjectNode) JSON.readTree(file.toFile());
    backup(node, "export --values-only").ok();

    assertThat(whole.remove("@history").get("deleted")).hasSize(1);
    assertThat(JSON.readTree(file.toFile())).isEqualTo(whole);
  }

  @Test
  void givenATypeWithAnotherId_whenImported_thenTheErrorNamesARemedyThatWorks() throws Exception {
    send(other, "POST", "/schema", SDL.replace("name:", "city: String name:"));
    backup(node, "export").ok();

    assertThat(backup(other, "import").error()).contains("Account exists here", "--values-only");
    backup(other, "import --values-only").ok();

    assertThat(ask(other, ALL)).containsOnlyOnce("'balance':100");
  }

  @Test
  void givenACutHistory_whenImportedHereAndElsewhere_thenEachIncrementCountsOnce()
      throws Exception {
    ask(node, "mutation{update_Account(input:{note:'early'}){name}}");
    backup(node, "export").ok();
    Path early = Files.copy(file, folder.resolve("early.json"));
    for (int i = 0; i < 40; i++) {
      ask(node, "mutation{update_Account(input:{balance:1}){name}}");
    }
    deposit(node, 10);
    int commits = ask(node, "{commits{cid}}").length();
    send(node, "PUT", "/retention/Account", "{'keepHistory':'2','dropUnconfirmed':true}");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> ask(node, "{commits{cid}}").length() < commits / 2);

    copy(node, other);
    assertThat(ask(other, ALL)).isEqualTo(ask(node, ALL)).contains("'balance':150", "early");

    deposit(node, 1);
    deposit(other, 2);
    backup(node, "import").ok();
    BackedUpNode.cli(folder, node).run("client backup import " + early).ok();
    copy(node, other);
    copy(other, node);
    assertThat(ask(other, ALL)).isEqualTo(ask(node, ALL)).contains("'balance':153");
  }

  @Test
  void givenEvictedDocuments_whenExportedOrImported_thenOnlyAPartialResultSucceeds()
      throws Exception {
    try (var hub = new SyncHub(folder.resolve("hub"));
        var edge = DefraNode.start(TestNodes.networked(folder.resolve("edge"), List.of()))) {
      hub.start(SDL);
      copy(node, edge);
      String whole = Files.readString(file);
      String keeper = hub.send("GET", "/p2p/info", "").toString();
      send(edge, "POST", "/p2p/replicators", "{'Info':" + keeper + "}");
      send(edge, "PUT", "/retention/Account", "{'evictAfter':'1s','keepers':[" + keeper + "]}");
      await().atMost(SyncHub.PATIENCE).until(() -> !ask(edge, ALL).contains("Ann"));

      assertThat(backup(edge, "export").error()).contains("has evicted", "--partial");
      assertThat(file).hasContent(whole);
      assertThat(backup(edge, "import").error()).contains("has evicted", "--partial");
      assertThat(backup(edge, "export --partial").ok().err()).contains("has evicted");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'collections':[]",
        "'collections':null",
        "'collections':['']",
        "'collections':[null]",
        "'collections':['Acount']",
        "'collections':['Names']",
        "'format':''",
        "'format':null",
        "'format':'xml'",
        "'history':true,'valuesOnly':true"
      })
  void givenASlipInTheRequest_whenExported_thenItIsRejectedAndNoFileIsWritten(String slip)
      throws Exception {
    send(node, "POST", "/view", "{'Query':'Account {name}','SDL':'type Names {name: String}'}");
    for (String route : new String[] {"/backup/export", "/backup/download"}) {
      assertThat(send(node, "POST", route, "{'filepath':'" + file + "'," + slip + "}").statusCode())
          .isEqualTo(400);
    }
    assertThat(file).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 9 << 20})
  void givenRowsThatWouldBeDropped_whenImportedAtAnySize_thenTheImportFails(int padding)
      throws Exception {
    send(node, "POST", "/schema", "type Shop { id: Int @key name: String }");
    ask(node, "mutation{create_Shop(input:{id:1,name:'a'}){id}}");
    for (String rows :
        new String[] {
          "{'Account':[{'name':'Eve'},{'name':'Eve'}]}",
          "{'Shop':[{'id':2,'name':'b'},{'id':2,'name':'c'}]}",
          "{'Shop':[{'id':1,'name':'other'}]}"
        }) {
      Files.writeString(file, rows.replace('\'', '"') + " ".repeat(padding));
      assertThat(backup(node, "import").error()).as(rows).contains("already exists");
    }
    assertThat(ask(node, "{Shop{name} Account{name}}")).doesNotContain("Eve", "'b'");
  }
}
