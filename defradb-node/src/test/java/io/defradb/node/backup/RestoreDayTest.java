package io.defradb.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.defradb.cli.InProcessCli;
import io.defradb.cli.config.Setting;
import io.defradb.crypto.KeyType;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.ClosedNode;
import io.defradb.node.testing.Person;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks what a restore keeps, takes away and reports, beyond the operations of {@link
 * RestoreModelTest}.
 */
@Tag("long")
class RestoreDayTest {
  private static final String RESTORE = "backup restore target --rootdir new";

  @TempDir Path folder;
  private ClosedNode node;

  @BeforeEach
  void start() throws Exception {
    node = new ClosedNode(folder.resolve("node"));
    node.addBooks();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void switchToRestored() {
    node.close();
    node = new ClosedNode(folder.resolve("new"));
  }

  private List<String> titles(String token) throws Exception {
    return node.graphql(token, "{Book{title}}").get("data").findValuesAsText("title");
  }

  @Test
  void givenSettingsThatNoFileHas_thenEveryRestoredFileHasThem() throws Exception {
    Files.writeString(node.root.resolve("config.yaml"), "api: {require-auth: false}");
    node.backUp();
    Files.createFile(Files.createDirectory(folder.resolve("open")).resolve("config.yaml"));

    node.cli.run(RESTORE).ok();
    assertThat(node.cli.run("backup restore target --rootdir open").error())
        .contains("requires logins");
    node.cli
        .with("DEFRA_API_REQUIRE_AUTH", "true")
        .run("backup restore target --rootdir open")
        .ok();

    assertThat(List.of("new", "open"))
        .allSatisfy(root ->
            assertThat(folder.resolve(root + "/config.yaml"))
                .content()
                .contains("require-auth: true", "file: audit.jsonl", "type: local"));
    assertThat(folder.resolve("new/config.yaml")).content().contains("mqtt:");
  }

  @Test
  void givenALaterBanAndOwner_whenAnOlderBackupIsRestored_thenBothHold() throws Exception {
    String bob = node.addKey("bob");
    String book = node.addBook(node.owner, "diary");
    node.relate("POST", "Book", book, "reader", "*");
    node.backUp();
    node.relate("POST", "Book", book, "banned", "did:apikey:bob");
    Person next = Person.make(KeyType.SECP256K1);
    node.cli.run("client acp node set-owner " + next.did()).ok();
    node.backUp("-i", next.key());

    assertThat(node.cli.run(RESTORE + " --backup 1").ok().err())
        .contains("the former owner", "after backup 2");

    switchToRestored();
    assertThat(titles(bob)).isEmpty();
    assertThat(titles(node.token(next))).containsExactly("diary");
    assertThat(node.send(node.owner, "GET", "/roles", "").statusCode()).isEqualTo(403);
  }

  @Test
  void givenADamagedNewestBackup_thenTheNextOlderBackupSuppliesTheRevocations() throws Exception {
    String bob = node.addKey("bob");
    node.backUp();
    node.cli.run("client api-key revoke " + bob).ok();
    node.backUp();
    node.backUp();
    Files.writeString(BackedUpNode.files(folder.resolve("target/backups")).get(2), "{}");

    assertThat(node.cli.run(RESTORE + " --backup 1").ok().err())
        .contains("backup 3 cannot be read", "revoked: the API key bob", "after backup 2");
  }

  @Test
  void givenATransactionThatCommitsAfterThePoint_thenItIsUndone() throws Exception {
    String id = node.ok("POST", "/tx", "").get("id").asText();
    node.addBook(node.owner, "before");
    node.graphql(
        node.owner, "mutation{create_Book(input:{title:'open'}){title}}", "x-defradb-tx", id);
    Instant point = Instant.now();
    node.ok("POST", "/tx/" + id, "");
    node.backUp();

    node.cli.run(RESTORE + " --as-of " + point).ok();

    switchToRestored();
    assertThat(titles(node.owner)).containsExactly("before");
  }

  @Test
  void givenALaterTruncation_whenInexactIsAccepted_thenTheRestIsUndoneAndReported()
      throws Exception {
    node.ok("POST", "/schema", "type Note { n: Int }");
    node.ok("POST", "/collections/Note", "{'n':1}");
    node.addBook(node.owner, "before");
    Instant point = Instant.now();
    node.addBook(node.owner, "after");
    node.ok("POST", "/collections/Note/truncate", "");
    node.backUp();

    assertThat(node.cli.run(RESTORE + " --as-of " + point).error())
        .contains("Note was truncated", "--inexact");
    JsonNode result = node.cli.run(RESTORE + " --inexact --as-of " + point).json();

    assertThat(result.get("documents")).hasToString("{\"Book\":1,\"Note\":0}");
    assertThat(result.get("differences").toString()).contains("not undone: Note was truncated");
  }

  @Test
  void givenANodeThatWentBack_thenItsBackupsNeitherDisplaceNorStandForWhatItLost()
      throws Exception {
    node.backUp();
    node.addBook(node.owner, "lost");
    node.backUp();
    node.addBook(node.owner, "unsaved");
    Instant point = Instant.now();
    node.cli.run(RESTORE + " --backup 1").ok();
    switchToRestored();

    for (String title : List.of("a", "b", "c")) {
      node.addBook(node.owner, title);
      assertThat(node.backUp("--keep 1").err()).contains("[2] have changes that the node has lost");
    }

    assertThat(node.cli.run("backup list target").json().findValuesAsText("backup"))
        .containsExactly("2", "5");
    assertThat(node.cli.run("backup restore target --rootdir again --as-of " + point).error())
        .contains("later restored", "--backup 2");
  }

  @Test
  void givenDecayedFiles_thenTheNextBackupIsIntactAndOnlyRestorableBackupsCount() throws Exception {
    node.backUp();
    List<Path> first = BackedUpNode.files(folder.resolve("target/chunks"));
    node.addBook(node.owner, "a");
    node.backUp();
    for (Path chunk : BackedUpNode.files(folder.resolve("target/chunks"))) {
      if (!first.contains(chunk)) {
        Files.write(chunk, new byte[(int) Files.size(chunk)]);
      }
    }
    node.addBook(node.owner, "b");

    assertThat(node.backUp("--keep 2").err()).contains("backup 2 has missing, damaged");

    node.cli.run("backup verify target").ok();
    node.cli.run("backup verify target --backup 1").ok();
  }

  @Test
  void givenBackupsWithoutKeys_thenTheLastBackupWithKeysStays() throws Exception {
    node.backUp();

    InProcessCli.Ran ran = node.cli.run("backup create target --keep 1");

    assertThat(ran.json().get("deleted")).isEmpty();
    assertThat(ran.err()).contains("no newer backup includes the keys");
  }

  @Test
  void givenAnOrderOfAnUnknownCollection_whenImported_thenTheOthersAreCarriedOut()
      throws Exception {
    String book = node.addBook(node.owner, "diary");
    node.backUp();
    node.ok("POST", "/schema", "type Note { n: Int }");
    node.ok("POST", "/collections/Note", "{'n':1}");
    node.cli.run("client erase -y -c Note --filter {n:{_eq:1}}").ok();
    node.cli.run("client erase -y -c Book " + book).ok();
    byte[] orders = node.cli.run("client erase export").ok().out();
    node.cli.run(RESTORE).ok();
    switchToRestored();

    assertThat(node.cli.run(orders, "client erase import -").error())
        .contains("not carried out: [1]");

    assertThat(titles(node.owner)).isEmpty();
  }

  @Test
  void givenARestoreAsOfATime_thenTheBackupWithTheUndoneWritesStays() throws Exception {
    node.addBook(node.owner, "a");
    node.backUp();
    Instant point = Instant.now();
    node.addBook(node.owner, "undone");
    node.backUp();
    node.cli.run(RESTORE + " --as-of " + point).ok();
    switchToRestored();
    node.addBook(node.owner, "b");

    assertThat(node.backUp("--keep 1").json().get("deleted")).hasToString("[1]");
  }

  @Test
  void givenANodeFromAnOlderTarget_thenItsBackupHidesNoRevocationAndKeepsItsOwnGrants()
      throws Exception {
    String bob = node.addKey("bob");
    String eve = node.addKey("eve");
    String diary = node.addBook(node.owner, "diary");
    String novel = node.addBook(node.owner, "novel");
    String letter = node.addBook(node.owner, "letter");
    node.relate("POST", "Book", diary, "reader", "*");
    node.cli.run("backup create old --include-keys").ok();
    node.cli.run("client api-key revoke " + bob).ok();
    node.relate("DELETE", "Book", diary, "reader", "*");
    node.cli.run("client erase -y -c Book " + letter).ok();
    node.backUp();
    node.cli.run("backup restore old --rootdir new").ok();
    switchToRestored();
    String ann = node.addKey("ann");
    node.relate("POST", "Book", novel, "reader", "*");
    node.backUp("--keep 1");

    node.cli.run("backup restore target --rootdir again").ok();
    node.close();
    node = new ClosedNode(folder.resolve("again"));

    assertThat(node.send(bob, "GET", "/collections", "").statusCode()).isEqualTo(403);
    assertThat(titles(ann)).containsExactly("novel").isEqualTo(titles(eve));
    assertThat(titles(node.owner)).containsExactlyInAnyOrder("diary", "novel");
  }

  @Test
  void givenAnAbandonedBackupWithANewOwnerAndANarrowedRole_thenBothHold() throws Exception {
    node.ok("POST", "/schema", "type Note { n: Int } type Memo { n: Int }");
    node.ok("PUT", "/roles/staff", "{'read':['Book','Note']}");
    node.cli.run("backup create old --include-keys").ok();
    node.ok("PUT", "/roles/staff", "{'read':['Book']}");
    Person next = Person.make(KeyType.SECP256K1);
    node.cli.run("client acp node set-owner " + next.did()).ok();
    node.backUp("-i", next.key());
    node.cli.run("backup restore old --rootdir new").ok();
    switchToRestored();
    node.ok("PUT", "/roles/staff", "{'read':['Book','Memo','Note']}");
    node.backUp();

    assertThat(node.cli.run("backup restore target --rootdir again").ok().err())
        .contains("the former owner " + ClosedNode.OWNER.did());
    node.close();
    node = new ClosedNode(folder.resolve("again"));

    assertThat(node.send(node.owner, "GET", "/roles", "").statusCode()).isEqualTo(403);
    assertThat(node.send(node.token(next), "GET", "/roles", "").body())
        .contains("[\"Book\",\"Memo\"]");
  }

  @Test
  void givenANewestBackupWithoutKeys_thenAnOlderBackupSuppliesThem() throws Exception {
    node.backUp();
    node.addBook(node.owner, "a");
    node.cli.run("backup create target").ok();

    assertThat(node.cli.run(RESTORE).json().get("documents")).hasToString("{\"Book\":1}");
  }

  @Test
  void givenAnotherPassphrase_thenTheBackupsWithTheFormerPassphraseStay() throws Exception {
    node.backUp();
    node.backUp();

    for (int i = 0; i < 2; i++) {
      assertThat(
              node.cli
                  .with("DEFRA_BACKUP_PASSPHRASE", "another long passphrase")
                  .run("backup create target --include-keys --keep 1")
                  .ok()
                  .err())
          .contains("backup 2 stays");
    }

    assertThat(node.cli.run("backup list target").json().findValuesAsText("backup"))
        .containsExactly("1", "2", "4");
  }

  @Test
  void givenAMistypedBucket_thenNoFolderTakesItsPlace() {
    assertThat(node.cli.run("backup create s3:/bucket").error()).contains("s3://BUCKET");
  }

  @Test
  void givenALaterDurability_whenAnOlderBackupIsRestored_thenItIsKept() throws Exception {
    node.backUp();
    node.close();
    node = new ClosedNode(folder.resolve("node"), NodeConfig.Durability.SYNC);
    node.backUp();

    node.cli.run(RESTORE + " --backup 1").ok();

    assertThat(folder.resolve("new/config.yaml")).content().contains("durability: sync");
  }

  @Test
  void givenADeletedRetentionPolicy_whenAnOlderBackupIsRestored_thenItDoesNotReturn()
      throws Exception {
    node.ok("POST", "/schema", "type Reading { n: Int }");
    node.ok("PUT", "/retention/Reading", "{'evictAfter':'1h','dropUnconfirmed':true}");
    node.ok("POST", "/schema", "type Dropped { m: Int }");
    node.ok("PUT", "/retention/Dropped", "{'evictAfter':'1h','dropUnconfirmed':true}");
    node.backUp();
    node.ok("DELETE", "/retention/Reading", "");
    node.cli.run("client collection drop --force --name Dropped").ok();
    node.backUp();

    assertThat(node.cli.run(RESTORE + " --backup 1").ok().err())
        .contains("the retention policy of Reading", "the retention policy of Dropped");

    switchToRestored();
    assertThat(node.ok("GET", "/retention", "").toString()).doesNotContain("evictAfter");
  }

  @Test
  void givenABackupOfATrialRestore_whenTheOriginalIsRestored_thenItsLaterKeysStay()
      throws Exception {
    node.backUp();
    node.cli.run("backup restore target --rootdir trial").ok();
    String key = node.addKey("later");
    try (var trial = new ClosedNode(folder.resolve("trial"))) {
      trial.backUp();
    }
    node.backUp();

    node.cli.run(RESTORE).ok();

    switchToRestored();
    assertThat(node.send(key, "GET", "/collections", "").statusCode()).isEqualTo(200);
  }

  @Test
  void givenAnExistingFileWithAnotherAuthority_thenTheRestoreIsRejected() throws Exception {
    node.backUp();
    Files.writeString(
        Files.createDirectory(folder.resolve("new")).resolve("config.yaml"),
        "api: {require-auth: true, tls-client-ca: old.crt}");

    assertThat(node.cli.run(RESTORE).error()).contains("accepts other logins", "old.crt");
  }

  @Test
  void givenAMissingFile_thenTheListWarnsAndTheRestoreNamesTheRemedy() throws Exception {
    node.backUp();
    List<Path> first = BackedUpNode.files(folder.resolve("target/chunks"));
    node.addBook(node.owner, "a");
    node.backUp();
    Files.delete(
        BackedUpNode.files(folder.resolve("target/chunks")).stream()
            .filter(it -> !first.contains(it))
            .findAny()
            .orElseThrow());

    assertThat(node.cli.run("backup list target").ok().err())
        .contains("backup 2 has missing")
        .doesNotContain("backup 1");
    assertThat(node.cli.run(RESTORE).error()).contains("is missing", "--backup");
  }

  @Test
  void givenTwoRestoredCopies_thenNeitherDisplacesTheBackupOfTheOther() throws Exception {
    node.backUp();
    node.cli.run(RESTORE).ok();
    node.cli.run("backup restore target --rootdir twin").ok();
    node.close();
    node = new ClosedNode(folder.resolve("twin"));
    node.addBook(node.owner, "only here");
    node.backUp();
    switchToRestored();
    node.addBook(node.owner, "a");
    node.addBook(node.owner, "b");

    assertThat(node.backUp("--keep 1").json().get("deleted")).hasToString("[1]");
  }

  @Test
  void givenACopyThatWasPutBack_whenItOvertakesTheBackups_thenTheyStayWithTheirRevocations()
      throws Exception {
    String key = node.addKey("former");
    node.close();
    try (Stream<Path> files = Files.walk(node.root)) {
      for (Path file : files.toList()) {
        Files.copy(
            file,
            folder.resolve("copy").resolve(node.root.relativize(file)),
            StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    node = new ClosedNode(node.root);
    node.cli.run("client api-key revoke " + key).ok();
    node.backUp();
    node.close();
    node = new ClosedNode(folder.resolve("copy"));
    node.addBook(node.owner, "later");

    assertThat(node.backUp("--keep 1").err()).contains("[1] have changes that the node has lost");

    node.cli.run(RESTORE).ok();
    switchToRestored();
    assertThat(titles(node.owner)).contains("later");
    assertThat(node.send(key, "GET", "/collections", "").statusCode()).isIn(401, 403);
  }

  @Test
  void givenARelationshipThatWasRevokedAndGrantedAgain_whenRestoredToBefore_thenItsEndIsReported()
      throws Exception {
    String book = node.addBook(node.owner, "shared");
    node.relate("POST", "Book", book, "reader", "did:cert:ann");
    long seq = node.backUp().json().get("seq").asLong();
    node.relate("DELETE", "Book", book, "reader", "did:cert:ann");
    node.relate("POST", "Book", book, "reader", "did:cert:ann");
    node.backUp();

    assertThat(node.cli.run(RESTORE + " --backup 2 --as-of " + seq).ok().err())
        .contains("granted again: relationships to documents (1)");
  }

  @Test
  void givenARoleThatARestoreHasEnded_whenItIsGrantedAgain_thenTheNextRestoreKeepsIt()
      throws Exception {
    String grant = "{'principal':'did:cert:shop'}";
    node.ok("POST", "/roles/clerk/principals", grant);
    node.backUp();
    node.ok("DELETE", "/roles/clerk/principals", grant);
    node.backUp();
    assertThat(node.cli.run(RESTORE + " --backup 1").ok().err()).contains("did:cert:shop");
    switchToRestored();
    node.ok("POST", "/roles/clerk/principals", grant);
    node.backUp();

    assertThat(node.cli.run("backup restore target --rootdir again").json().get("differences"))
        .isEmpty();
  }

  @Test
  void givenABanAndThenADrop_whenAnOlderBackupIsRestored_thenTheBanHolds() throws Exception {
    String bob = node.addKey("bob");
    String book = node.addBook(node.owner, "diary");
    node.relate("POST", "Book", book, "reader", "*");
    node.backUp();
    node.relate("POST", "Book", book, "banned", "did:apikey:bob");
    node.cli.run("client collection drop --force --name Book").ok();
    node.backUp();

    node.cli.run(RESTORE + " --backup 1").ok();
    switchToRestored();

    assertThat(titles(bob)).isEmpty();
    assertThat(titles(node.addKey("ann"))).containsExactly("diary");
  }

  @Test
  void givenALaterPolicy_whenAnOlderBackupIsRestored_thenItIsRejectedUnlessAllowed()
      throws Exception {
    node.ok("POST", "/schema", "type Wage { pay: Int }");
    node.backUp();
    node.cli.run("client collection drop --force --name Wage").ok();
    node.ok("POST", "/schema", "type Wage " + node.addPolicy() + " { pay: Int }");
    node.backUp();

    assertThat(node.cli.run(RESTORE + " --backup 1").error())
        .contains("protects the collection Wage", "--allow-unprotected");
    assertThat(folder.resolve("new/data/CURRENT")).doesNotExist();
    assertThat(node.cli.run(RESTORE + " --backup 1 --allow-unprotected").ok().err())
        .contains("protects the collection Wage")
        .doesNotContain("collection Book");
  }

  @Test
  void givenAReplacedIdentity_whenAnOlderBackupIsRestored_thenTheFormerIdentityStaysOut()
      throws Exception {
    String export = "keyring export node-identity-key --rootdir ";
    node.backUp();
    byte[] former = node.cli.run(export + node.root).ok().out();
    node.close();
    Files.delete(node.root.resolve("keys/node-identity-key"));
    node = new ClosedNode(node.root);
    node.cli.run("backup create target").ok();
    assertThat(node.cli.run(RESTORE + " --backup 1").error())
        .contains("lacks the node's node-identity-key");
    assertThat(node.cli.run(RESTORE).error()).contains("lacks the node's node-identity-key");
    node.backUp();

    assertThat(node.cli.run(RESTORE + " --backup 1").ok().err()).contains("identity was replaced");

    assertThat(node.cli.run(export + "new").ok().out())
        .isEqualTo(node.cli.run(export + node.root).ok().out())
        .isNotEqualTo(former);
  }

  @Test
  void givenSecretsInTheConfiguration_thenTheBackupHasAllSettingsAndNoSecret() throws Exception {
    var text =
        new StringBuilder(
            "x-shared: &pw hidden1\nkeyring: {secret: *pw}\nbackup: {pass: hidden2}\napi: {password: hidden3}\n");
    List<String> keys =
        Stream.of(Setting.values())
            .filter(it -> it != Setting.KEYRING_SECRET)
            .map(Setting::key)
            .toList();
    keys.forEach(key -> text.append(key).append(": kept\n"));
    Files.writeString(node.root.resolve("config.yaml"), text);

    node.backUp();

    try (Stream<Path> manifests = Files.list(folder.resolve("target/backups"))) {
      assertThat(manifests.findAny().orElseThrow())
          .content()
          .doesNotContain("hidden")
          .contains(keys.stream().map(key -> key + ": kept").toList());
    }
  }

  @Test
  void givenAProxyWithAMaintenancePage_thenARevocationFails() throws Exception {
    var proxy = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    proxy.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write("Back soon".getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    proxy.start();
    try {
      assertThat(
              node.cli
                  .run(
                      "client acp node relationship delete -r admin -a did:cert:ann --url 127.0.0.1:"
                          + proxy.getAddress().getPort())
                  .error())
          .contains("not from a node", "Back soon");
    } finally {
      proxy.stop(0);
    }
  }
}
