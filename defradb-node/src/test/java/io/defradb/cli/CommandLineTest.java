package io.defradb.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.Dispatcher;
import io.defradb.crypto.KeyType;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs commands as users type them, against a server that responds like a node. */
@Tag("slow")
class CommandLineTest {
  private static final String OPEN_TX = "invalid transaction id";

  @TempDir Path folder;

  private final Map<String, String> answers = new HashMap<>();
  private final Map<String, String> environment = new HashMap<>();
  private String input = "";
  private String lastRequest = "";
  private String lastBody = "";
  private String lastTransaction = "";
  private HttpServer server;

  private record Ran(int exit, String out, String err) {}

  @BeforeEach
  void startServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          lastRequest = exchange.getRequestMethod() + " " + exchange.getRequestURI();
          byte[] sent = exchange.getRequestBody().readAllBytes();
          lastBody = sent.length == 0 ? lastBody : new String(sent, StandardCharsets.UTF_8);
          lastTransaction = String.valueOf(exchange.getRequestHeaders().getFirst("x-defradb-tx"));
          String answer = answers.getOrDefault(lastRequest, "");
          boolean isError = answer.startsWith("{\"error\"");
          byte[] body = answer.getBytes(StandardCharsets.UTF_8);
          if (answer.startsWith("data: ")) {
            exchange.getResponseHeaders().add("Content-Type", "text/event-stream");
          }
          exchange.sendResponseHeaders(isError ? 400 : 200, body.length == 0 ? -1 : 0);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    environment.put("HOME", folder.toString());
  }

  @AfterEach
  void stopServer() {
    server.stop(0);
  }

  @Test
  void givenAQuery_thenTheAnswerIsIndentedAloneOnStandardOutput() {
    answers.put(
        "POST /api/v0/graphql",
        "{\"data\":{\"User\":[{\"n\":1e+21,\"t\":\"\\u003c,{\"}],\"e\":[]}}\n");
    Ran ran = run("client", "query", "{ User { n } }");
    assertThat(ran.exit()).isZero();
    assertThat(ran.err()).isEqualTo("------ Request Results ------\n");
    assertThat(ran.out())
        .isEqualTo(
            """
            {
              "data": {
                "User": [
                  {
                    "n": 1e+21,
                    "t": "\\u003c,{"
                  }
                ],
                "e": []
              }
            }
            """);
    assertThat(lastBody).isEqualTo("{\"query\":\"{ User { n } }\"}");
  }

  @Test
  void givenASubscriptionAfterItsFragment_thenEachEventIsPrinted() {
    answers.put("POST /api/v0/graphql", "data: {\"data\":1}\n\ndata: {\"data\":2}\n\n");
    Ran ran = run("client", "query", "fragment F on U { n } subscription { U { ...F } }");
    assertThat(ran.err())
        .startsWith("------ Subscription Results ------\nError: the subscription has ended");
    assertThat(ran.exit()).isEqualTo(1);
    assertThat(ran.out()).isEqualTo("{\n  \"data\": 1\n}\n{\n  \"data\": 2\n}\n");
  }

  @Test
  void givenDocumentsThatCannotBeListed_thenTheNodesReasonIsTheError() {
    answers.put("GET /api/v0/collections?name=U", "[{\"version\":{\"Name\":\"U\"}}]");
    answers.put("GET /api/v0/collections/U", "data: {\"docID\":\"bae-1\",\"error\":\"\"}\n\n");
    String[] command = {"client", "collection", "docIDs", "--name", "U"};
    assertThat(run(command).out()).contains("\"docID\": \"bae-1\"");
    answers.put("GET /api/v0/collections/U", "{\"error\":\"the node is busy, try again\"}");
    assertThat(run(command)).isEqualTo(new Ran(1, "", "Error: the node is busy, try again\n"));
  }

  @Test
  void givenStandardInputVariablesAndTransaction_thenTheyAreSent() {
    answers.put("POST /api/v0/graphql", "{\"data\":null}");
    input = "query A { \"x\" }";
    Ran ran =
        run(
            "client",
            "--tx",
            "7",
            "query",
            "-",
            "-o",
            "A",
            "--variables={\"big\":12345678901234567890}");
    assertThat(ran.exit()).isZero();
    assertThat(lastTransaction).isEqualTo("7");
    assertThat(lastBody)
        .isEqualTo(
            "{\"query\":\"query A { \\\"x\\\" }\",\"operationName\":\"A\","
                + "\"variables\":{\"big\":12345678901234567890}}");
  }

  @Test
  void givenAnUnavailableNode_whenACommandIsSent_thenItFailsWithoutAResult() {
    server.stop(0);
    for (String words : List.of("query {x}", "p2p info", "tx discard 1", "schema add x")) {
      Ran ran = run(("client " + words).split(" "));
      assertThat(ran.exit()).as(words).isEqualTo(1);
      assertThat(ran.out()).as(words).isEmpty();
      assertThat(ran.err())
          .as(words)
          .contains(": connect: connection refused\nNo node responds", "defradb start");
    }
  }

  @Test
  void givenAnErrorOfTheNode_thenItsTextIsTheError() {
    answers.put("POST /api/v0/tx/9", "{\"error\":\"" + OPEN_TX + "\"}\n");
    answers.put("DELETE /api/v0/tx/9", "{\"error\":\"" + OPEN_TX + "\"}\n");
    assertThat(run("client", "tx", "commit", "9"))
        .isEqualTo(new Ran(1, "", "Error: " + OPEN_TX + "\n"));
    assertThat(run("client", "tx", "discard", "9"))
        .isEqualTo(new Ran(1, "", "Error: " + OPEN_TX + "\n"));
  }

  @Test
  void givenAViewWithATransform_thenItsQueryTypesAndLensesAreSent() throws IOException {
    answers.put("POST /api/v0/view", "[]");
    String lenses = "{\"lenses\":[{\"path\":\"file:///a.wasm\",\"arguments\":{\"by\":1}}]}";
    String sent = "{\"Query\":\"User {name}\",\"SDL\":\"type V {name: String}\",\"Transform\":%s}";
    assertThat(run("client", "view", "add", "User {name}", "type V {name: String}", lenses).exit())
        .isZero();
    assertThat(lastRequest).isEqualTo("POST /api/v0/view");
    assertThat(lastBody).isEqualTo(sent.formatted(lenses));
    Path file = Files.writeString(folder.resolve("lens.json"), lenses);
    run("client", "view", "add", "User {name}", "type V {name: String}", "-f", file.toString());
    assertThat(lastBody).isEqualTo(sent.formatted(lenses));
    run("client", "view", "add", "User {name}", "type V {name: String}");
    assertThat(lastBody).isEqualTo(sent.formatted("null"));
    answers.put("GET /api/v0/collections?name=V", "[{\"version\":{\"Sources\":[]}}]");
    assertThat(run("client", "view", "refresh", "--name", "V").exit()).isEqualTo(1);
    answers.put("GET /api/v0/collections?collection_id=c", "[{\"version\":{\"Sources\":[]}}]");
    assertThat(run("client", "view", "refresh", "--collection-id", "c").err())
        .contains("not a view: c");
    answers.put("GET /api/v0/collections?name=V", "[{\"version\":{\"Sources\":[{\"Query\":{}}]}}]");
    assertThat(run("client", "view", "refresh", "--name", "V").exit()).isZero();
    assertThat(lastRequest).startsWith("POST /api/v0/view/refresh?").contains("name=V");
  }

  @Test
  void givenMigrations_thenTheyAreSetLoadedAndRun() {
    String lenses = "{\"lenses\":[{\"path\":\"file:///a.wasm\"}]}";
    assertThat(run("client", "lens", "set", "v1", "v2", lenses).exit()).isZero();
    assertThat(lastRequest).isEqualTo("POST /api/v0/lens");
    assertThat(lastBody)
        .isEqualTo(
            "{\"SourceSchemaVersionID\":\"v1\",\"DestinationSchemaVersionID\":\"v2\","
                + "\"Lenses\":[{\"path\":\"file:///a.wasm\"}]}");
    assertThat(run("client", "lens", "set-registry", "c1", lenses).exit()).isZero();
    assertThat(lastRequest).isEqualTo("POST /api/v0/lens/registry");
    assertThat(lastBody).isEqualTo("{\"CollectionID\":\"c1\",\"Config\":" + lenses + "}");
    assertThat(run("client", "lens", "reload").exit()).isZero();
    assertThat(lastRequest).isEqualTo("POST /api/v0/lens/registry/reload");
    answers.put("POST /api/v0/lens/registry/v2/up", "[{\"a\":1}]");
    Ran up = run("client", "lens", "up", "--collection", "v2", "[{\"a\":0}]");
    assertThat(up.exit()).isZero();
    assertThat(up.out()).contains("\"a\": 1");
    assertThat(lastBody).contains("[{\"a\":0}]").contains("v2");
    run("client", "lens", "down", "--collection", "v2", "[{\"a\":0}]");
    assertThat(lastRequest).isEqualTo("POST /api/v0/lens/registry/v2/down");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "client lens set v1 v2; lens config cannot be empty",
        "client lens set v1 v2 {; invalid lens configuration",
        "client lens set v1 v2 {\"nope\":1}; json: unknown field \"nope\"",
        "client lens up; document or file must be defined",
        "client lens up {}; cannot unmarshal object into Go value of type []map[string]interface"
            + " {}",
        "client lens up [1]; cannot unmarshal number into Go value of type map[string]interface {}",
      })
  void givenALensThatIsNone_thenOneLineSaysSo(String words, String text) {
    Ran ran = run(words.split(" "));
    assertThat(ran.exit()).isEqualTo(1);
    assertThat(ran.err()).contains(text);
    assertThat(lastRequest).isEmpty();
  }

  @Test
  void givenHistory_whenBackedUp_thenTheNodeIsAskedForIt() {
    run("client", "backup", "export", "--history", "/tmp/a.car");
    assertThat(lastBody).contains("\"history\":true", "\"filepath\":\"/tmp/a.car\"");
    run("client", "backup", "import", "--history", "/tmp/a.car");
    assertThat(lastRequest).isEqualTo("POST /api/v0/backup/import");
    assertThat(lastBody).contains("\"history\":true");
    run("client", "backup", "import", "/tmp/a.json");
    assertThat(lastBody).contains("\"history\":false");
  }

  @Test
  void givenACollectionAndADocument_thenItIsCreatedAsTyped() {
    answers.put("GET /api/v0/collections?name=User", "[{\"version\":{\"Name\":\"User\"}}]");
    Ran ran =
        run(
            "client",
            "collection",
            "create",
            "--name",
            "User",
            "-e",
            "--encrypt-fields",
            "a,b",
            "{\"n\": 1.50}");
    assertThat(ran).isEqualTo(new Ran(0, "", ""));
    assertThat(lastRequest)
        .isEqualTo("POST /api/v0/collections/User?encrypt=true&encryptFields=a%2Cb");
    assertThat(lastBody).isEqualTo("{\"n\": 1.50}");
  }

  @Test
  void givenADocumentALine_whenCreated_thenTheyAreSentTogether() {
    answers.put("GET /api/v0/collections?name=U", "[{\"version\":{\"Name\":\"U\"}}]");
    answers.put("POST /api/v0/collections/U", "");
    run("client", "collection", "create", "--name", "U", "{\"n\": 1.50}\n{\"n\":2}\n");
    assertThat(lastBody).isEqualTo("[{\"n\": 1.50},\n{\"n\":2}]");
  }

  @Test
  void givenMoreDocumentsThanOneRequestTakes_whenCreated_thenTheyAreSentInBatches()
      throws IOException {
    answers.put("GET /api/v0/collections?name=U", "[{\"version\":{\"Name\":\"U\"}}]");
    String batch = "POST /api/v0/collections/U";
    Files.writeString(folder.resolve("documents.jsonl"), "{\"n\":1}\n".repeat(30_001));
    String command = "client collection create --name U -f documents.jsonl";
    assertThat(run(command.split(" "))).isEqualTo(new Ran(0, "", "30001 documents are stored\n"));
    assertThat(lastRequest).isEqualTo(batch);
    assertThat(lastBody).isEqualTo("[\n{\"n\":1}]");

    answers.put(batch, "{\"error\":\"exists\"}");
    assertThat(run(command.split(" ")).err())
        .isEqualTo(
            "Error: 0 documents are stored; repeat the command with --skip-existing to create the others: exists\n");
    answers.put(batch + "?skipEqual=true", "{\"Created\":0,\"Existing\":1}");
    assertThat(run((command + " --skip-existing").split(" ")))
        .isEqualTo(new Ran(0, "", "30001 documents are stored, 31 of them existed before\n"));
  }

  @Test
  void givenNoOneCollection_thenTheCommandFails() {
    answers.put("GET /api/v0/collections?name=Nope", "[]");
    for (String words : List.of("collection create {}", "collection describe", "view refresh")) {
      assertThat(run(("client " + words + " --name Nope").split(" ")))
          .isEqualTo(new Ran(1, "", "Error: no such collection: Nope\n"));
    }
    answers.put("GET /api/v0/collections", "[{},{}]");
    assertThat(run("client", "collection", "create", "{}"))
        .isEqualTo(new Ran(1, "", "Error: several collections match, choose one with --name\n"));
  }

  @Test
  void givenUpdateByFilter_thenFilterGoesAsJsonAndUpdaterAsText() {
    answers.put("GET /api/v0/collections?name=U", "[{\"version\":{\"Name\":\"U\"}}]");
    answers.put("PATCH /api/v0/collections/U", "{\"Count\":0,\"DocIDs\":[]}");
    Ran ran =
        run(
            "client",
            "collection",
            "--name",
            "U",
            "update",
            "--filter",
            "{\"a\":{\"_eq\":1}}",
            "--updater",
            "{\"a\":2}");
    assertThat(ran.out()).isEqualTo("{\n  \"Count\": 0,\n  \"DocIDs\": []\n}\n");
    assertThat(lastBody)
        .isEqualTo("{\"filter\":{\"a\":{\"_eq\":1}},\"updater\":\"{\\\"a\\\":2}\"}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "/ip4/127.0.0.1/tcp/1/p2p/12D3 | {\"ID\":\"12D3\",\"Addrs\":[\"/ip4/127.0.0.1/tcp/1\"]}",
        "/ip4/127.0.0.1/tcp/1 | {\"ID\":\"\",\"Addrs\":[\"/ip4/127.0.0.1/tcp/1\"]}",
        "12D3Koo | {\"ID\":\"12D3Koo\",\"Addrs\":[]}",
        "{\"ID\":\"a\"} | {\"ID\":\"a\"}"
      })
  void givenAPeerInAnyForm_thenTheNodeGetsOne(String peer, String info) {
    assertThat(run("client", "p2p", "replicator", "set", "-c", "A,B", "-c", "C", peer).exit())
        .isZero();
    assertThat(lastBody).isEqualTo("{\"Info\":" + info + ",\"Collections\":[\"A\",\"B\",\"C\"]}");
  }

  /** The name may be mistyped. */
  @Test
  void givenAPeerIdAlone_whenThatPeerIsNotConnected_thenItIsSaidThatItIsLookedFor() {
    String status = "[{\"ID\":\"x\",\"Connected\":false},{\"ID\":\"12D3Koo\",\"Connected\":%s}]";
    answers.put("GET /api/v0/p2p/status", status.formatted(false));
    assertThat(run("client", "p2p", "replicator", "set", "12D3Koo"))
        .isEqualTo(new Ran(0, "", "Not connected to 12D3Koo yet; the node is looking for it\n"));
    answers.put("GET /api/v0/p2p/status", status.formatted(true));
    assertThat(run("client", "p2p", "replicator", "set", "12D3Koo")).isEqualTo(new Ran(0, "", ""));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "version --nope | unknown flag: --nope",
        "version --=x | bad flag syntax: --=x",
        "version --full=yes | invalid argument \"yes\" for \"--full\" flag: strconv.ParseBool:"
            + " parsing \"yes\": invalid syntax; give true or false",
        "version -f xml | --format must be text or json",
        "version -z | unknown shorthand flag: 'z' in -z",
        "client query | request cannot be empty",
        "client query -v zz {x} | invalid character 'z' looking for beginning of value",
        "client query -v { {x} | unexpected end of JSON input",
        "client schema add #comment | schema cannot be empty",
        "client schema add | schema cannot be empty",
        "client schema add -f /dev/null | schema cannot be empty",
        "client schema add -f nope | failed to read file nope: open nope: no such file or"
            + " directory",
        "client schema patch | patch cannot be empty",
        "client schema set-active | accepts 1 arg(s), received 0",
        "client collection create --name U | document or file must be defined",
        "client index create -c U --fields a:UP | invalid order: expected ASC or DESC. Field: a:UP",
        "client index create -c U --fields a:b:c | invalid or malformed field description. Field:"
            + " a:b:c",
        "client tx commit zz | strconv.ParseUint: parsing \"zz\": invalid syntax; give the ID that tx create has printed",
        "client backup export -f xml x | invalid export format",
        "client view add x | accepts between 2 and 3 arg(s), received 1",
        "client view add x y {\"x\":1} | invalid lens configuration: json: unknown field \"x\"",
        "client lens set a b | lens config cannot be empty",
        "client lens set a b { | invalid lens configuration: unexpected EOF",
        "client lens set a b zz | invalid lens configuration: invalid character 'z' looking for"
            + " beginning of value",
        "client lens up | document or file must be defined",
        "client p2p document sync U | requires at least 2 arg(s), only received 1",
        "client acp document policy add | policy file argument can not be empty",
        "client acp node relationship add --relation x | required flag(s) \"actor\" not set",
        "client acp document relationship add -a x | required flag(s) \"collection\", \"docID\","
            + " \"relation\" not set",
        "client purge | run this command again with --force if you really want to purge all data",
        "client block verify-signature -t x zz cid | failed to parse ephemeral public key:"
            + " encoding/hex: invalid byte: U+007A 'z'",
        "client block verify-signature -t x 00 cid | unsupported key type. KeyType: x",
        "client block verify-signature zz cid | failed to parse ephemeral public key: encoding/hex:"
            + " invalid byte: U+007A 'z'",
        "client query -i zz {x} | encoding/hex: invalid byte: U+007A 'z'",
        "identity new --type rsa | unsupported key type. KeyType: rsa",
        "keyring generate | missing keyring secret",
        "keyring import a | accepts 2 arg(s), received 1"
      })
  void givenAMistake_thenOneLineSaysSo(String words, String text) {
    assertThat(run(words.split(" "))).isEqualTo(new Ran(1, "", "Error: " + text + "\n"));
  }

  /**
   * Later starts would find the address in the file, and clients would connect to whatever uses it
   * then.
   */
  @Test
  void givenAFirstStartThatFailsForItsSettings_thenTheyAreNotKept() {
    Path kept = folder.resolve(".defradb/config.yaml");
    assertThat(run("start", "--url", "zzz").err()).contains("missing port in address");
    assertThat(kept).doesNotExist();
    Ran taken = run("start", "--no-keyring", "--no-p2p", "--store", "memory");
    assertThat(taken.err()).endsWith("bind: address already in use\n");
    assertThat(kept).doesNotExist();
    assertThat(run("start").err()).isEqualTo("Error: missing keyring secret\n");
    assertThat(kept).doesNotExist();
  }

  @Test
  void givenAnUnknownWord_thenTheRootAndEveryGroupFail() {
    assertThat(run("nope"))
        .isEqualTo(
            new Ran(
                1,
                "",
                "Error: unknown command \"nope\" for \"defradb\"\n"
                    + "Run 'defradb --help' for usage.\n"));
    Ran group = run("client", "qeury", "{ x }");
    assertThat(group.exit()).isEqualTo(1);
    assertThat(group.err())
        .contains("\"qeury\" for \"defradb client\"", "Did you mean this?\n\tquery");
    Ran incomplete = run("client", "collection", "--name", "User");
    assertThat(incomplete.exit()).isEqualTo(1);
    assertThat(incomplete.err()).contains("Usage:\n  defradb client collection [command]");
    assertThat(run("client", "--help").exit()).isZero();
    assertThat(run("help", "client", "query").out()).contains("--variables=string");
    assertThat(run("start", "--help").out()).contains("--max-txn-retries=int");
  }

  @Test
  void givenAMistypedCommand_thenThoseThatAreNearAreNamed() {
    assertThat(run("star").err())
        .isEqualTo(
            "Error: unknown command \"star\" for \"defradb\"\n\nDid you mean this?\n\tstart\n\n"
                + "Run 'defradb --help' for usage.\n");
    assertThat(run("schema", "describe", "--version", "x").err())
        .startsWith("Error: unknown command \"schema\"");
    assertThat(run("--name", "client", "query").err())
        .startsWith("Error: unknown command \"query\"");
    Ran topic = run("help", "nope");
    assertThat(topic.exit()).isEqualTo(1);
    assertThat(topic.out()).isEmpty();
    assertThat(topic.err()).startsWith("Error: unknown command \"nope\"");
  }

  @Test
  void givenAnEmptyValue_whenACommandRuns_thenItFailsAndSendsNothing() {
    for (String words :
        List.of(
            "schema describe --name ''",
            "collection create --name '' {}",
            "collection create --name U --encrypt-fields '' {}",
            "collection create --name U -i '' {}",
            "collection delete --name U --docID a --filter ''",
            "export -c U --filter ''",
            "backup export -c '' x",
            "p2p replicator set -c A,,B peer",
            "erase -c U ''",
            "query --rootdir '' {x}")) {
      Ran ran = run(("client " + words).replace("''", "").split(" ", -1));
      assertThat(ran.exit()).as(words).isEqualTo(1);
      assertThat(ran.err()).as(words).contains("is empty");
    }
    assertThat(lastRequest).isEmpty();
  }

  @Test
  void givenAResponseThatReportsAnOmission_whenACommandEnds_thenItFails() {
    answers.put("GET /api/v0/collections", "[{\"version\":{\"Name\":\"U\",\"IsActive\":true}}]");
    answers.put("GET /api/v0/collections/U", "data: {\"docID\":\"\",\"error\":\"damaged\"}\n\n");
    answers.put("POST /api/v0/graphql", "{\"errors\":[{\"message\":\"too slow\"}]}");
    answers.put("DELETE /api/v0/acp/node/relationship", "{\"RecordFound\":false}");
    answers.put("POST /api/v0/mqtt/rejected/retry", "{\"stored\":1,\"rejected\":1}");
    Map.of(
            "collection docIDs", "the list is incomplete: damaged",
            "collection list", "U is not counted: too slow",
            "acp node relationship delete -r admin -a did:key:z", "nothing was revoked",
            "mqtt retry", "still rejected")
        .forEach((words, error) -> {
          Ran ran = run(("client " + words).split(" "));
          assertThat(ran.exit()).as(words).isEqualTo(1);
          assertThat(ran.err()).contains(error);
        });
  }

  @Test
  void givenAnIndex_thenItsCollectionIsLookedForFirst() {
    answers.put("GET /api/v0/collections?name=Nope", "[]");
    assertThat(run("client", "index", "list", "-c", "Nope").err())
        .isEqualTo("Error: collection not found. CollectionName: Nope\n");
    answers.put("GET /api/v0/collections?name=U", "[{}]");
    answers.put("POST /api/v0/collections/U/indexes", "{}");
    assertThat(run("client", "index", "create", "-c", "U", "--fields", "a:desc").exit()).isZero();
    assertThat(lastBody).contains("\"Descending\":true");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "127.0.0.1:x | parse \"http://127.0.0.1:x\": invalid port \":x\" after host",
        "127.0.0.1:99999 | Post \"http://127.0.0.1:99999/api/v0/tx\": dial tcp: address 99999:"
            + " invalid port",
        "http://u:p@[::1]:1/x/ | Post \"http://u:***@[::1]:1/x/api/v0/tx\": dial tcp [::1]:1:"
            + " connect: connection refused",
        ":1 | Post \"http://:1/api/v0/tx\": dial tcp :1: connect: connection refused",
      })
  void givenAnOddAddress_whenNobodyIsThere_thenTheReferencesTextSaysSo(String url, String text) {
    assertThat(run("client", "tx", "create", "--url", url).err())
        .startsWith("Error: " + text + "\n");
    assertThat(run("client", "tx", "discard", "1", "--url", url).exit()).isEqualTo(1);
  }

  @Test
  void givenANodeBehindAPath_thenItsApiIsBelow() {
    run("client", "--url", "http://localhost:" + server.getAddress().getPort() + "/db/", "dump");
    assertThat(lastRequest).isEqualTo("GET /db/api/v0/debug/dump");
  }

  @Test
  void givenAKeyring_thenNamesAndKeysGoToStandardOutput() throws IOException {
    Files.writeString(folder.resolve(".env"), "# secret\nexport DEFRA_KEYRING_SECRET='s e'\n");
    assertThat(run("keyring", "list").out()).isEqualTo("No keys found in the keyring.\n");
    assertThat(run("keyring", "import", "my-key", "00FF")).isEqualTo(new Ran(0, "", ""));
    assertThat(run("keyring", "generate", "--no-peer-key", "--log-level", "error"))
        .isEqualTo(new Ran(0, "", "")); // its effects are in the log, as in the reference
    assertThat(run("keyring", "list").out())
        .isEqualTo("Keys in the keyring:\n- encryption-key\n- my-key\n");
    assertThat(run("keyring", "export", "my-key")).isEqualTo(new Ran(0, "00ff\n", ""));
    assertThat(run("keyring", "export", "nope").err())
        .isEqualTo("Error: secret not found in keyring\n");
    environment.put("DEFRA_KEYRING_SECRET", "other");
    assertThat(run("keyring", "export", "my-key").err())
        .startsWith("Error: jwe.Decrypt: failed to decrypt");
  }

  @ParameterizedTest
  @ValueSource(strings = {"secp256k1", "ed25519"})
  void givenAFileWithAnIdentity_whenItIsImportedForTheNode_thenTheNodeHasThatIdentity(String type)
      throws IOException {
    environment.put("DEFRA_KEYRING_SECRET", "s");
    String file = run("identity", "new", "--type", type).out();
    Files.writeString(folder.resolve("node.json"), file);
    run("keyring", "import", "node-identity-key", "node.json");
    String stored = run("keyring", "export", "node-identity-key").out().strip();
    assertThat(file).contains(Identity.fromStored(HexFormat.of().parseHex(stored)).did());
  }

  /**
   * Shells pass the text unchanged after an equals sign, and a folder of that name would be a trap.
   */
  @Test
  void givenATildeForTheHomeDirectory_whenItIsTheRoot_thenItIsThatDirectory() {
    environment.put("DEFRA_KEYRING_SECRET", "s");
    run("keyring", "import", "--rootdir=~/other", "my-key", "00");
    assertThat(folder.resolve("other/keys/my-key")).exists();
  }

  @ParameterizedTest
  @ValueSource(strings = {"secp256k1", "ed25519"})
  void givenAnIdentity_whenATokenIsMade_thenTheNodeTakesItForThat(String type) {
    Identity identity = Identity.generate(KeyType.byWord(type), new SecureRandom());
    String key = identity.privateKey().raw().toHex();
    String token = run("identity", "token", "--type", type, key).out().strip();
    String node = "127.0.0.1:" + server.getAddress().getPort();
    assertThat(BearerTokens.verify(token, node, Instant.now()).did()).isEqualTo(identity.did());
  }

  @Test
  void givenASwitchWithAValue_thenItIsOff() {
    answers.put("POST /api/v0/tx/concurrent", "{\"id\":3}");
    Ran ran = run("client", "tx", "create", "--concurrent", "--read-only=false");
    assertThat(ran.out()).isEqualTo("{\n  \"id\": 3\n}\n");
  }

  @Test
  void givenArgumentsOfAnotherNumberOrKind_thenTheTextIsTheReferences() {
    assertThat(run("client", "collection", "create", "a", "b").err())
        .isEqualTo("Error: accepts between 0 and 1 arg(s), received 2\n");
    assertThat(run("client", "collection", "patch", "a", "b").err())
        .isEqualTo("Error: accepts between 0 and 1 arg(s), received 2\n");
    assertThat(run("keyring", "list", "extra").err())
        .isEqualTo("Error: unknown command \"extra\" for \"defradb keyring list\"\n");
    assertThat(run("client", "query", "{a}", "-v", "[]").err())
        .isEqualTo(
            "Error: json: cannot unmarshal array into Go value of type map[string]interface {};"
                + " give a JSON object\n");
    assertThat(run("client", "query", "{a}", "-v", "{a: 1}").err())
        .isEqualTo("Error: invalid character 'a' looking for beginning of object key string\n");
    assertThat(run("client", "index", "drop", "-n", "x").err())
        .isEqualTo("Error: required flag(s) \"collection\" not set\n");
  }

  @Test
  void givenArgumentsThatACommandWouldIgnore_thenItFailsAndChangesNothing() {
    answers.put("GET /api/v0/collections", "[{\"version\":{\"Name\":\"U\"}}]");
    for (String words :
        List.of(
            "schema patch a b c",
            "view add a b c d",
            "query { x }",
            "query -f /dev/null {x}",
            "purge --force now",
            "purge --force --tx 7",
            "p2p collection add U --tx 7",
            "collection truncate --name U V",
            "collection drop --name U --version-id v",
            "collection patch --name U []",
            "collection create -f /dev/null {}",
            "collection delete --docID a --docID b",
            "lens up --collection v [] []",
            "collection delete --docID a --filter {}",
            "collection update --docID a --filter {} --updater {}")) {
      lastRequest = "";
      assertThat(run(("client " + words).split(" ")).exit()).as(words).isEqualTo(1);
      assertThat(lastRequest).as(words).isIn("", "GET /api/v0/collections");
    }
  }

  @Test
  void givenAResponseWithErrors_whenQueried_thenItFailsUnlessThatIsTurnedOff() {
    answers.put(
        "POST /api/v0/graphql", "{\"errors\":[{\"message\":\"no such field\"}],\"data\":null}");
    Ran failed = run("client", "query", "{ x }");
    assertThat(failed.exit()).isEqualTo(1);
    assertThat(failed.out()).contains("no such field");
    assertThat(failed.err()).endsWith("Error: no such field\n");

    assertThat(run("client", "query", "--fail=false", "{ x }").exit()).isZero();
    environment.put("DEFRA_FAIL", "0");
    assertThat(run("client", "query", "{ x }").exit()).isZero();
    assertThat(run("client", "query", "--fail", "{ x }").exit()).isEqualTo(1);
    environment.remove("DEFRA_FAIL");
    answers.put("POST /api/v0/graphql", "data: {\"errors\":[{\"message\":\"lost\"}]}\n\n");
    assertThat(run("client", "query", "subscription { x }").err()).endsWith("Error: lost\n");
    answers.put("POST /api/v0/graphql", "{\"data\":{\"errors\":[1]}}");
    assertThat(run("client", "query", "{ errors }").exit()).isZero();
  }

  @Test
  void givenAStore_whenKeysAreGeneratedAgain_thenItsEncryptionKeyStays() throws IOException {
    environment.put("DEFRA_KEYRING_SECRET", "secret");
    assertThat(run("keyring", "generate", "--rootdir", "node").exit()).isZero();
    String key = run("keyring", "export", "encryption-key", "--rootdir", "node").out();
    Files.createFile(Files.createDirectories(folder.resolve("node/data")).resolve("CURRENT"));

    assertThat(run("keyring", "generate", "--rootdir", "node").err()).contains("unreadable");

    assertThat(run("keyring", "generate", "--no-encryption", "--rootdir", "node").exit()).isZero();
    assertThat(run("keyring", "export", "encryption-key", "--rootdir", "node").out())
        .isEqualTo(key);
  }

  @Test
  void givenAnEmptyList_whenDocumentsAreCreated_thenNullIsSentAsTheReferenceDoes() {
    answers.put("GET /api/v0/collections?name=User", "[{\"version\":{\"Name\":\"User\"}}]");
    run("client", "collection", "--name", "User", "create", " [ ] ");
    assertThat(lastBody).isEqualTo("null");
  }

  private Ran run(String... words) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    environment.put("DEFRA_API_ADDRESS", "127.0.0.1:" + server.getAddress().getPort());
    var console =
        new Console(
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            environment,
            folder);
    int exit = new Dispatcher(Main.root()).run(console, words);
    return new Ran(
        exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  /** An empty value is not a missing one; the code that uses it rejects it. */
  @Test
  void givenEmptyInput_thenItIsReadAsWhatItShouldBe() {
    assertThat(run("client", "lens", "set", "a", "b", "-").err())
        .isEqualTo("Error: invalid lens configuration: EOF\n");
    run("client", "acp", "document", "policy", "add", "-");
    assertThat(lastRequest).isEqualTo("POST /api/v0/acp/document/policy");
  }
}
