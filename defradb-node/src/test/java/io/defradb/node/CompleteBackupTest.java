package io.defradb.node;

import static io.defradb.node.testing.BackedUpNode.ask;
import static io.defradb.node.testing.BackedUpNode.feed;
import static io.defradb.node.testing.BackedUpNode.files;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.InProcessCli;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.StaffNode;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creates, verifies and restores backups of running nodes by the command line. */
@Tag("long")
class CompleteBackupTest {
  private static final String ITEMS = "type Item { n: Int @index }";

  @TempDir Path folder;

  @Test
  void givenWrites_whenBackedUp_thenTheRestoredNodeHasExactlyThoseUpToItsNumber() throws Exception {
    try (var source = new BackedUpNode(folder, ITEMS)) {
      long before = feed(source.node).get("newestSeq").asLong();
      var acknowledged = new AtomicInteger();
      var isStopped = new AtomicBoolean();
      var writer =
          new FutureTask<Void>(() -> {
            while (!isStopped.get()) {
              source.addItems(acknowledged.get() + 1, acknowledged.get() + 3);
              acknowledged.addAndGet(3);
            }
            return null;
          });
      new Thread(writer).start();
      await().atMost(Duration.ofMinutes(1)).until(() -> acknowledged.get() > 0);
      int atLeast = acknowledged.get();
      JsonNode backup;
      try {
        backup = source.cli.run("backup create target --rootdir node --include-keys").json();
      } finally {
        isStopped.set(true);
      }
      writer.get();
      long count = backup.get("seq").asLong() - before;

      source.cli.run("backup restore target --rootdir new").ok();

      DefraNode restored = source.start("new");
      assertThat(count).isGreaterThanOrEqualTo(atLeast);
      assertThat(count % 3).as("whole transactions").isZero();
      String fields = "order:{n:ASC}){_docID n _version{cid}}}";
      assertThat(ask(restored, "{Item(" + fields))
          .isEqualTo(ask(source.node, "{Item(filter:{n:{_le:" + count + "}}," + fields));
      String feedId = feed(source.node).get("feedId").asText();
      assertThat(feed(restored).get("feedId").asText()).isNotEqualTo(feedId);
      assertThat(feed(restored).at("/restoredFrom/" + feedId)).isEqualTo(backup.get("seq"));
      assertThat(identity(restored)).isEqualTo(identity(source.node));
    }
  }

  private static String identity(DefraNode node) throws Exception {
    return TestNodes.sendRequest(node, "GET", "/api/v0/node/identity", "").body();
  }

  @Test
  void givenProtectedDocuments_thenOnlyTheNodeGetsABackupAndOwnersKeepThem() throws Exception {
    try (var staff = new StaffNode(TestNodes.onDisk(folder.resolve("node")))) {
      staff.addSchema("type Employee LINK { name: String salary: Int SECRET }");
      String shared = staff.create("Employee", "name:'shared',salary:1");
      staff.create("Employee", "name:'a private diary',salary:2");
      staff.relate("POST", shared, "colleague", StaffNode.COLLEAGUE.did());
      InProcessCli cli = BackedUpNode.cli(folder, staff.node);
      String request = "{Employee{name salary}}";
      Files.writeString(
          folder.resolve("node/config.yaml"),
          "acp:\n  document:\n    type: local\nkeyring:\n  path: keys\n  secret: not to be copied\n");

      assertThat(cli.run("backup create target").error()).contains("needs an administrator");
      assertThat(cli.run("backup create target -i " + StaffNode.OWNER.key()).error())
          .contains("needs an administrator");
      cli.run("backup create target --rootdir node --include-keys").ok();
      cli.run("backup restore target --rootdir new").ok();

      try (Stream<Path> all = Files.walk(folder.resolve("target"))) {
        for (Path file : all.filter(Files::isRegularFile).toList()) {
          assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
              .doesNotContain("a private diary", "not to be copied");
        }
      }
      assertThat(folder.resolve("new/config.yaml")).content().contains("type: local");
      try (DefraNode restored = DefraNode.start(TestNodes.onDisk(folder.resolve("new")))) {
        for (Person person : List.of(StaffNode.OWNER, StaffNode.COLLEAGUE, Person.NOBODY)) {
          assertThat(person.graphql(restored, request))
              .isEqualTo(person.graphql(staff.node, request));
        }
        assertThat(StaffNode.OWNER.graphql(restored, request)).contains("diary");
        assertThat(StaffNode.COLLEAGUE.graphql(restored, request)).doesNotContain("diary");
      }
    }
  }

  @Test
  void givenEarlierBackups_thenOnlyNewFilesAreAddedAndTheKeepRuleDeletesOldOnes() throws Exception {
    try (var source = new BackedUpNode(folder, ITEMS)) {
      source.addItems(1, 300);
      JsonNode first = source.cli.run("backup create target").json();
      Path orphan = Files.write(folder.resolve("target/chunks/" + "0".repeat(64)), new byte[1]);
      Files.setLastModifiedTime(orphan, FileTime.from(Instant.now().minus(Duration.ofDays(2))));
      source.addItems(301, 301);

      JsonNode second = source.cli.run("backup create target --keep-days 1").json();
      JsonNode third = source.cli.run("backup create target --keep 1").json();

      assertThat(second.get("addedBytes").asLong()).isLessThan(first.get("bytes").asLong() / 5);
      assertThat(second.get("deleted")).isEmpty();
      assertThat(third.get("deleted").toString()).isEqualTo("[1,2]");
      assertThat(source.cli.run("backup list target").json()).hasSize(1);
      assertThat(
              files(folder.resolve("target/chunks")).stream()
                  .mapToLong(it -> it.toFile().length())
                  .sum())
          .isEqualTo(third.get("bytes").asLong());
      assertThat(
              source
                  .cli
                  .run("backup verify target --rootdir node")
                  .json()
                  .at("/documents/Item")
                  .asInt())
          .isEqualTo(301);
      await().until(() -> files(folder.resolve("node/data/checkpoints")).isEmpty());
    }
  }

  @Test
  void givenAPipe_thenTheBackupIsATarArchiveThatRestoresOnlyIfComplete() throws Exception {
    try (var source = new BackedUpNode(folder, ITEMS)) {
      source.addItems(1, 5);
      byte[] archive = source.cli.run("backup create -").ok().out();
      source.copyKeys("new");

      assertThat(
              source
                  .cli
                  .run(Arrays.copyOf(archive, archive.length / 2), "backup restore - --rootdir new")
                  .error())
          .contains("truncated");
      assertThat(source.cli.run("backup restore nowhere --rootdir new").error())
          .contains("no folder");
      assertThat(folder.resolve("new/store-expected")).exists();
      source.cli.run(archive, "backup restore - --rootdir new").ok();

      assertThat(ask(source.start("new"), "{_count(Item:{})}")).contains(":5}");
      Path file = Files.write(folder.resolve("backup.tar"), archive);
      String unpacked = Files.createDirectory(folder.resolve("unpacked")).toString();
      assertThat(
              new ProcessBuilder("tar", "-xf", file.toString(), "-C", unpacked).start().waitFor())
          .isZero();
      source.cli.run("backup verify unpacked --rootdir node").ok();
      source.cli.run("backup verify backup.tar --rootdir node").ok();
    }
  }

  @Test
  void givenMissingKeysOrAnExistingNode_whenRestoring_thenTheErrorSaysWhatIsNeeded()
      throws Exception {
    try (var source = new BackedUpNode(folder, ITEMS)) {
      InProcessCli cli = source.cli;
      assertThat(cli.run("backup create plain").ok().err())
          .contains("encryption-key, node-identity-key, peer-key");
      assertThat(cli.run("backup create sealed --include-keys").error())
          .contains("needs an administrator");
      cli.run("backup create sealed --include-keys --rootdir node").ok();

      assertThat(cli.run("backup restore plain --rootdir new").error())
          .contains("needs the encryption-key");
      assertThat(
              cli.with("DEFRA_BACKUP_PASSPHRASE", "wrong")
                  .run("backup restore sealed --rootdir new")
                  .error())
          .contains("the passphrase does not open");
      assertThat(folder.resolve("new/store-expected")).doesNotExist();
      assertThat(
              cli.with("DEFRA_BACKUP_PASSPHRASE", "")
                  .run("backup verify sealed --rootdir node")
                  .ok()
                  .err())
          .contains("the keys in the backup were not tested");
      assertThat(cli.run("backup restore sealed --rootdir node").error())
          .contains("already has a store");
      source.copyKeys("new");
      Files.delete(folder.resolve("new/keys/peer-key"));
      Files.delete(folder.resolve("new/keys/node-identity-key"));
      assertThat(cli.run("backup restore plain --rootdir new").error())
          .contains("lacks the node's node-identity-key, peer-key");
      cli.run("backup restore plain --rootdir new --new-identity").ok();

      InProcessCli other = BackedUpNode.cli(folder, source.start("new"));
      assertThat(other.run("backup create plain --keep 1").error()).contains("another peer key");
      cli.run("keyring generate --rootdir third").ok();
      assertThat(cli.run("backup restore sealed --rootdir third").error())
          .contains("the keyring has another encryption-key");
      cli.run("keyring generate --rootdir fourth --no-encryption").ok();
      assertThat(cli.run("backup restore sealed --rootdir fourth").error())
          .containsPattern("the keyring has another (peer|node-identity)-key");

      cli.run("backup restore sealed --rootdir trial --new-identity").ok();
      assertThat(identity(source.start("trial"))).isNotEqualTo(identity(source.node));
      source.copyKeys("clone");
      assertThat(cli.run("backup restore sealed --rootdir clone --new-identity").error())
          .contains("the original node's peer-key");
    }
  }

  @Test
  void givenDamage_whenVerified_thenItFailsAndAFullBackupRepairsTheTarget() throws Exception {
    try (var source = new BackedUpNode(folder, ITEMS)) {
      source.addItems(
          1, 1_000); // the damaged block is not at the end of the log, which is read first
      String verify = "backup verify target --rootdir node";
      source.cli.run("backup create target").ok();
      Path manifest = files(folder.resolve("target/backups")).get(0);
      Path chunk = largest(folder.resolve("target/chunks"), "");

      flip(chunk);
      assertThat(source.cli.run(verify).error())
          .contains("damaged", chunk.getFileName().toString());
      Files.delete(chunk);
      assertThat(source.cli.run(verify).error()).contains("missing");
      source.cli.run("backup create target").ok();
      flip(chunk);
      source.cli.run("backup create target --full").ok();
      source.cli.run(verify + " --backup 1").ok();
      flip(manifest);
      assertThat(source.cli.run(verify + " --backup 1").error()).contains("damaged");

      flip(largest(folder.resolve("node/data"), ".sst"));
      assertThat(source.cli.run("backup create target --full --keep 1").error())
          .contains("the node's log");
      source.cli.run(verify + " --backup 3").ok();
    }
  }

  @Test
  void givenKeyRotations_whenRestoredWithTheNewestKeyring_thenEveryBackupOpensWithItsCurrentKey()
      throws Exception {
    try (var source = new BackedUpNode(folder, ITEMS)) {
      source.addItems(1, 20);
      source.cli.run("backup create target").ok();
      source.cli.run("client encryption rotate --no-wait").ok();
      source.cli.run("backup create target --rootdir node --include-keys").ok();
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() ->
              !source.cli.run("client encryption status").json().get("oldKeyNeeded").asBoolean());
      source.cli.run("client encryption rotate --no-wait").ok();
      source.copyKeys("before");
      source.copyKeys("during");

      source.cli.run("backup restore target --backup 1 --rootdir before").ok();
      source.cli.run("backup restore target --rootdir during").ok();
      source.cli.run("backup restore target --rootdir empty").ok();

      for (String root : List.of("before", "during", "empty")) {
        assertThat(ask(source.start(root), "{Item(filter:{n:{_eq:7}}){n}}")).contains("[{'n':7}]");
      }
    }
  }

  private static Path largest(Path folder, String suffix) throws IOException {
    return files(folder).stream()
        .filter(file -> file.toString().endsWith(suffix))
        .max(Comparator.comparingLong(file -> file.toFile().length()))
        .orElseThrow();
  }

  private static void flip(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 3] ^= 1;
    Files.write(file, bytes, StandardOpenOption.WRITE);
  }

  @Test
  void givenTheExportedKeyOfTheNode_thenItIsTheIdentityThatMayGetTheKeys() throws Exception {
    try (var source = new BackedUpNode(folder, "type Item { n: Int }")) {
      byte[] out = source.cli.run("keyring export node-identity-key --rootdir node").ok().out();
      String key = new String(out, StandardCharsets.UTF_8);
      Files.writeString(folder.resolve("node.key"), key);
      assertThat(source.cli.run("backup create anonymous --include-keys").error()).isNotEmpty();
      source.cli.run("backup create by-file --include-keys -i node.key").ok();
      source.cli.run("backup create by-digits --include-keys -i " + key.strip()).ok();
    }
  }
}
