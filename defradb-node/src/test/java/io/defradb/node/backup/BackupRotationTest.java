package io.defradb.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.cli.InProcessCli;
import io.defradb.file.FileTrees;
import io.defradb.multiformats.Sha256;
import io.defradb.node.DefraNode;
import io.defradb.node.FeedRenewal;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rotates the backups of a node that loses, renews or restores its store. */
@Tag("slow")
class BackupRotationTest {
  private static final String ITEMS = "type Item { n: Int }";

  @TempDir Path folder;

  @Test
  void givenANodeThatHasLostItsStore_whenBackedUp_thenTheFormerBackupsStay() throws Exception {
    backUpItems(2);
    FileTrees.delete(folder.resolve("node/data"));

    try (var empty = new BackedUpNode(folder, ITEMS)) {
      empty.addItems(1, 9);
      assertThat(empty.cli.run("backup create target --keep 1").error())
          .contains("another store", "--new-store");
      empty.cli.run("backup create target --keep 1 --new-store").ok();
      InProcessCli.Ran next = empty.cli.run("backup create target --keep 1");

      assertThat(next.json().get("deleted")).hasToString("[2]");
      assertThat(next.err()).contains("the backups [1]");
      JsonNode former = empty.cli.run("backup verify target --rootdir node --backup 1").json();
      assertThat(former.at("/documents/Item").asInt()).isEqualTo(2);
    }
  }

  @Test
  void givenARenewedFeedOrARestore_whenBackedUp_thenTheRotationContinues() throws Exception {
    InProcessCli cli = backUpItems(2);
    FeedRenewal.run(TestNodes.onDisk(folder.resolve("node")));
    assertThat(rotate("node")).isEqualTo("[1]");

    cli.run("backup restore target --rootdir restored --as-of 2").ok();
    assertThat(rotate("restored")).as("only backup 2 has the undone item").isEqualTo("[]");
    assertThat(rotate("restored")).isEqualTo("[3]");
  }

  @Test
  void givenABackupWithoutAStoreId_whenAnotherStoreIsBackedUp_thenOnlyItsOwnDeletesIt()
      throws Exception {
    backUpItems(2);
    removeStoreId();
    Files.move(folder.resolve("node/data"), folder.resolve("volume"));

    try (var empty = new BackedUpNode(folder, ITEMS)) {
      assertThat(empty.cli.run("backup create target --keep 1").error()).contains("another store");
      empty.addItems(1, 9);
    }
    assertThat(rotate("node")).isEqualTo("[]");

    FileTrees.delete(folder.resolve("node/data"));
    Files.move(folder.resolve("volume"), folder.resolve("node/data"));
    assertThat(rotate("node")).isEqualTo("[1]");
  }

  private InProcessCli backUpItems(int count) throws Exception {
    try (var source = new BackedUpNode(folder, ITEMS)) {
      for (int n = 1; n <= count; n++) {
        source.addItems(n, n);
      }
      source.cli.run("backup create target --rootdir node").ok();
      source.copyKeys("restored");
      return source.cli;
    }
  }

  /** Starts a node for one backup that keeps no other, and returns the deleted numbers. */
  private String rotate(String root) throws IOException {
    try (DefraNode node = DefraNode.start(TestNodes.onDisk(folder.resolve(root)))) {
      InProcessCli cli = BackedUpNode.cli(folder, node);
      return cli.run("backup create target --keep 1").json().get("deleted").toString();
    }
  }

  /** Rewrites the only manifest without the optional field. */
  private void removeStoreId() throws IOException {
    Path file = BackedUpNode.files(folder.resolve("target/backups")).get(0);
    var manifest = (ObjectNode) new ObjectMapper().readTree(file.toFile());
    byte[] content = manifest.without("storeId").toString().getBytes(StandardCharsets.UTF_8);
    String digest = HexFormat.of().formatHex(Sha256.hash(content), 0, 8);
    Files.delete(file);
    Files.write(file.resolveSibling("00000001-" + digest + ".json"), content);
  }
}
