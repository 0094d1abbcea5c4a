package io.defradb.node.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.crypto.KeyType;
import io.defradb.file.FileTrees;
import io.defradb.http.audit.AuditSettings;
import io.defradb.http.login.ApiKey;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.ClosedNode;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A right ends by every way in which it was given, and the audit log shows it. */
@Tag("slow")
class RevocationsTest {
  private static final String BOB = "did:apikey:bob";

  @TempDir Path folder;
  private ClosedNode node;
  private String bob;

  @BeforeEach
  void start() throws Exception {
    node = new ClosedNode(folder.resolve("node"));
    node.addBooks();
    bob = node.addKey("bob");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private List<String> titles(String token, String type, String... headers) throws Exception {
    return node.graphql(token, "{" + type + "{title}}", headers)
        .get("data")
        .get(type)
        .findValuesAsText("title");
  }

  private String begin(String token) throws Exception {
    return BackedUpNode.JSON
        .readTree(node.send(token, "POST", "/tx", "").body())
        .get("id")
        .asText();
  }

  @Test
  void givenARoleOfAKey_whenRevokedFromItsPrincipal_thenTheKeyLosesIt() throws Exception {
    assertThat(node.ok("GET", "/roles", "").at("/0/principals/0").asText()).isEqualTo(BOB);

    node.cli.run("client role revoke clerk " + BOB).ok();

    assertThat(node.send(bob, "GET", "/collections/Book", "").statusCode()).isEqualTo(403);
  }

  @Test
  void givenARightOfEverybody_whenRevokedFromOnePrincipal_thenTheResponseWarns() throws Exception {
    String book = node.addBook(node.owner, "a");
    node.relate("POST", "Book", book, "reader", "*");
    node.cli.run("client role grant clerk *").ok();

    assertThat(node.cli.run("client role revoke clerk " + BOB).ok().err()).contains("granted to *");
    assertThat(node.relate("DELETE", "Book", book, "reader", BOB).path("warning").asText())
        .contains("can still read");
  }

  @Test
  void givenARoleInAnOidcToken_whenRevoked_thenItIsIgnoredUntilItIsGranted() throws Exception {
    try (var other =
        new LoginNode(Files.createDirectory(folder.resolve("oidc")), AuditSettings.Level.ADMIN)) {
      other.owner.ok("PUT", "/roles/clerk", "{'read':['*']}");
      Caller ann = other.login(LoginNode.Kind.OIDC, "ann", "clerk");
      ann.ok("GET", "/collections", "");

      other.owner.ok("DELETE", "/roles/clerk/principals", "{'principal':'did:oidc:ann'}");
      assertThat(ann.status("GET", "/collections", "")).isEqualTo(403);

      other.owner.ok("POST", "/roles/clerk/principals", "{'principal':'did:oidc:ann'}");
      ann.ok("GET", "/collections", "");
    }
  }

  @Test
  void givenARoleThatTheProviderHasRemoved_whenTheNewTokenCommits_thenNothingIsStored()
      throws Exception {
    try (var other =
        new LoginNode(Files.createDirectory(folder.resolve("oidc")), AuditSettings.Level.READ)) {
      other.owner.ok("POST", "/schema", "type Note { text: String }");
      other.owner.ok("PUT", "/roles/reader", "{'read':['Note']}");
      other.owner.ok("PUT", "/roles/writer", "{'write':['Note']}");
      Caller ann = other.login(LoginNode.Kind.OIDC, "ann", "reader", "writer");
      String kept = ann.ok("POST", "/tx", "").get("id").asText();
      String lost = ann.ok("POST", "/tx", "").get("id").asText();
      for (String id : List.of(kept, lost)) {
        ann.withHeaders("x-defradb-tx", id)
            .ok("POST", "/collections/Note", "{'text':'" + id + "'}");
      }

      ann.withToken(other.provider.token("ann", "reader", "writer")).ok("POST", "/tx/" + kept, "");
      assertThat(
              ann.withToken(other.provider.token("ann", "reader"))
                  .call("POST", "/tx/" + lost, "")
                  .body())
          .contains("were revoked");

      assertThat(ann.graphql("{Note{text}}")).contains(kept).doesNotContain(lost);
    }
  }

  @Test
  void givenOpenTransactions_thenOnlyALostRightPreventsTheCommit() throws Exception {
    String kept = begin(bob);
    String lost = begin(bob);
    for (String id : List.of(kept, lost)) {
      node.graphql(
          bob, "mutation{create_Book(input:{title:'" + id + "'}){title}}", "x-defradb-tx", id);
    }

    node.ok("PUT", "/roles/clerk", "{'read':['*','Book'],'write':['*']}");
    assertThat(node.send(bob, "POST", "/tx/" + kept, "").statusCode()).isEqualTo(200);
    node.ok("PUT", "/roles/clerk", "{'read':['*']}");
    assertThat(node.send(bob, "POST", "/tx/" + lost, "").body()).contains("were revoked");

    assertThat(titles(bob, "Book")).containsExactly(kept);
  }

  @Test
  void givenMaterializedViews_whenASharingEnds_thenNoReaderSeesTheRow() throws Exception {
    String diary = node.addBook(node.owner, "diary");
    for (String book : List.of(diary, node.addBook(node.owner, "atlas"))) {
      node.relate("POST", "Book", book, "reader", "*");
    }
    node.ok(
        "POST",
        "/view",
        "{'Query':'Book { title }','SDL':'type Shelf @materialized { title: String }'}");
    node.ok(
        "POST",
        "/view",
        "{'Query':'Shelf { title }','SDL':'type Wall @materialized { title: String }'}");
    node.ok("POST", "/view/refresh", "");
    String open = begin(bob);
    assertThat(titles(bob, "Wall", "x-defradb-tx", open)).hasSize(2);

    node.relate("DELETE", "Book", diary, "reader", "*");

    assertThat(titles(bob, "Wall")).containsExactly("atlas");
    assertThat(titles(node.owner, "Shelf")).containsExactly("atlas");
    node.ok("POST", "/view/refresh", "");
    assertThat(titles(bob, "Wall", "x-defradb-tx", open)).containsExactly("atlas");
    node.relate("POST", "Book", diary, "reader", "*");
    assertThat(titles(bob, "Wall")).as("stored rows again").containsExactly("atlas");
  }

  @Test
  void givenTheLastKeyOfAName_whenRevoked_thenANewKeyInheritsNothingUnasked() throws Exception {
    node.addBook(bob, "diary");
    node.cli.run("client acp node relationship add -r admin -a " + BOB).ok();

    assertThat(node.cli.run("client api-key revoke " + bob).json().get("ended").toString())
        .contains("admin");

    String create = "client api-key create bob --role clerk";
    assertThat(node.cli.run(create).error()).contains("--inherit");
    String next = node.cli.run(create + " --inherit").json().get("key").asText();
    assertThat(titles(next, "Book")).containsExactly("diary");
    assertThat(node.send(next, "GET", "/roles", "").statusCode()).isEqualTo(403);
  }

  @Test
  void givenALostOwnerKey_thenTheKeyringReplacesTheOwnerAndAnAdministratorDoesNot()
      throws Exception {
    Person next = Person.make(KeyType.SECP256K1);
    String command = "client acp node set-owner --rootdir node " + next.did();
    node.cli.run("client acp node relationship add -r admin -a " + BOB).ok();
    assertThat(node.cli.with("DEFRA_TOKEN", bob).run(command).error()).contains("only the owner");

    BackedUpNode.cli(node.root.getParent(), node.node).run(command).ok();

    assertThat(node.audit()).last().asString().contains(next.did(), ClosedNode.OWNER.did());
    assertThat(node.send(node.owner, "GET", "/roles", "").statusCode()).isEqualTo(403);
    assertThat(node.send(node.token(next), "GET", "/roles", "").statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenAProtectedDocument_whenChangesAreRejected_thenEachIsAuditedWithKeyAndDocument(
      boolean isReader) throws Exception {
    String book = node.addBook(node.owner, "diary");
    if (isReader) {
      node.relate("POST", "Book", book, "reader", BOB);
    }

    node.graphql(bob, "mutation{update_Book(docID:'" + book + "',input:{pages:1}){title}}");
    node.graphql(bob, "mutation{delete_Book(docID:'" + book + "'){title}}");
    node.send(bob, "PATCH", "/collections/Book/" + book, "{'pages':2}");
    node.send(bob, "DELETE", "/collections/Book/" + book, "");
    node.graphql(bob, "{Book{title}}");

    assertThat(node.audit())
        .filteredOn(line -> line.get("event").asText().equals("denied"))
        .hasSize(4)
        .allSatisfy(line ->
            assertThat(line.toString()).contains("Book/" + book, ApiKey.idOf(bob), "\"ok\":false"));
  }

  @Test
  void givenAKey_whenCreatedAndRevoked_thenBothLinesHaveItsNameAndIdButNoSecret() throws Exception {
    node.cli.run("client api-key revoke " + bob).ok();

    assertThat(node.audit())
        .filteredOn(line -> line.path("path").asText().contains("api-keys"))
        .hasSize(2)
        .allSatisfy(line ->
            assertThat(line.get("details").toString())
                .contains(BOB, ApiKey.idOf(bob))
                .doesNotContain(bob));
  }

  @Test
  void givenAnUnwritableAuditLog_thenTheNodeIsUnhealthyAndLaterEveryLineIsJson() throws Exception {
    Path file = node.root.resolve("audit.jsonl");
    Files.delete(file);
    Files.createDirectory(file);
    node.addKey("unrecorded");
    assertThat(TestNodes.sendRequest(node.node, "GET", "/health-check", "").statusCode())
        .isEqualTo(503);
    Files.delete(file);
    assertThat(TestNodes.sendRequest(node.node, "GET", "/health-check", "").statusCode())
        .isEqualTo(200);

    node.close();
    Files.writeString(file, "{\"time\":\"20", StandardOpenOption.APPEND);
    node = new ClosedNode(node.root);

    assertThat(node.audit())
        .extracting(line -> line.get("event").asText())
        .containsExactly("resumed", "start");
  }

  @Test
  void givenCopiesInTheNodesFolder_thenAnErasureWaitsUntilEachIsGone() throws Exception {
    String book = node.addBook(node.owner, "diary");
    Path export =
        Files.write(
            node.root.resolve("books.json"), node.cli.run("client backup export -").ok().out());
    node.cli.run("backup create node/saved").ok();
    node.close();
    Path half = Files.createDirectory(node.root.resolve("data/repair.new"));
    node = new ClosedNode(node.root);
    assertThat(half).doesNotExist();
    String order =
        "/erasure/orders/"
            + node.cli.run("client erase -y -c Book " + book).json().get("order").asText();
    Files.write(node.root.resolve("orders.jsonl"), node.cli.run("client erase export").ok().out());

    List<Path> copies = new ArrayList<>(List.of(export, node.root.resolve("saved")));
    while (!copies.isEmpty()) {
      Path named =
          await()
              .atMost(Duration.ofMinutes(1))
              .until(
                  () -> {
                    String detail = node.ok("GET", order, "").at("/nodes/0/detail").asText();
                    return copies.stream()
                        .filter(it -> detail.contains(it.getFileName().toString()))
                        .findAny();
                  },
                  Optional::isPresent)
              .orElseThrow();
      FileTrees.delete(named);
      copies.remove(named);
    }

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> node.ok("GET", order, "").get("complete").asBoolean());
  }

  @Test
  void givenBansBeforeAndAfterAMaterializedView_thenTheBannedUsersDoNotSeeTheRow()
      throws Exception {
    String diary = node.addBook(node.owner, "diary");
    String eve = node.addKey("eve");
    node.relate("POST", "Book", diary, "banned", "did:apikey:eve");
    node.relate("POST", "Book", diary, "reader", "*");
    node.ok(
        "POST",
        "/view",
        "{'Query':'Book { title }','SDL':'type Shelf @materialized { title: String }'}");
    node.ok("POST", "/view/refresh", "");
    assertThat(titles(bob, "Shelf")).containsExactly("diary");

    node.relate("POST", "Book", diary, "banned", "did:apikey:bob");

    assertThat(titles(bob, "Shelf")).isEmpty();
    assertThat(titles(eve, "Shelf")).isEmpty();
  }

  @Test
  void givenTheEndOfARight_thenItIsSyncedBeforeItsResponse() throws Exception {
    String book = node.addBook(node.owner, "diary");
    String admin = "{'Relation':'admin','TargetActor':'" + BOB + "'}";
    node.relate("POST", "Book", book, "reader", BOB);
    node.ok("POST", "/acp/node/relationship", admin);
    String peer = "/erasure/peers/12D3KooWNXm3dmrwCYSxGoRUyZstaKYiHPdt8uZH5vgVaEJyzU8B";
    node.ok("PUT", peer, "");

    for (Callable<?> revocation :
        List.<Callable<?>>of(
            () -> node.relate("DELETE", "Book", book, "reader", BOB),
            () -> node.relate("POST", "Book", book, "banned", BOB),
            () -> node.ok("DELETE", "/acp/node/relationship", admin),
            () -> node.ok("DELETE", peer, ""),
            () -> node.cli.run("client api-key revoke " + bob).ok())) {
      long acknowledged = marks().getLong(0);
      revocation.call();
      assertThat(marks().getLong(Long.BYTES)).isGreaterThan(acknowledged);
    }
  }

  /** Returns the store's numbers of its last acknowledged write and its last synced write. */
  private ByteBuffer marks() throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(node.root.resolve("data/ACKNOWLEDGED")));
  }

  @Test
  void givenARevocationInATransaction_thenTheAuditLogHasTheEndOfThatTransaction() throws Exception {
    String admin = "{'Relation':'admin','TargetActor':'" + BOB + "'}";
    for (String end : List.of("DELETE", "POST")) {
      String id = node.ok("POST", "/tx", "").get("id").asText();
      node.send(node.owner, "DELETE", "/acp/node/relationship", admin, "x-defradb-tx", id);
      node.ok(end, "/tx/" + id, "");

      assertThat(node.audit())
          .filteredOn(line -> line.path("transaction").asText().equals(id))
          .extracting(line -> line.get("method").asText() + " " + line.get("path").asText())
          .containsExactly("DELETE /api/v0/acp/node/relationship", end + " /api/v0/tx/" + id);
    }
  }

  @Test
  void givenAnAdministratorWhoHasReceivedTheKeys_whenRevoked_thenAWarningSaysSo() throws Exception {
    String admin = "{'Relation':'admin','TargetActor':'" + BOB + "'}";
    node.ok("POST", "/acp/node/relationship", admin);
    assertThat(node.send(bob, "POST", "/backup/create", "{'keys':true}").statusCode())
        .isEqualTo(200);

    assertThat(node.ok("DELETE", "/acp/node/relationship", admin).path("warning").asText())
        .contains("can act as the node");
  }

  @Test
  void givenALongList_thenOnlyTheAuditLineOfAFailedRequestIsCut() throws Exception {
    List<String> types = IntStream.range(10, 40).mapToObj(n -> "C".repeat(50) + n).toList();
    node.ok(
        "POST",
        "/schema",
        String.join(" ", types.stream().map("type %s { n: Int }"::formatted).toList()));
    String names = String.join(",", types);
    String role = "{'read':['" + names.replace(",", "','") + "']}";

    node.ok("PUT", "/roles/wide", role);
    node.send(bob, "PUT", "/roles/wide", role);

    assertThat(node.audit())
        .filteredOn(line -> line.path("path").asText().endsWith("/wide"))
        .extracting(line -> line.at("/details/read").asText())
        .containsExactly(names, names.substring(0, 1024) + "...");
  }
}
