package io.defradb.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.cli.InProcessCli;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.TestNodes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores of nodes that have had peers. */
@Tag("long")
class RestoredPeersTest {
  @TempDir Path folder;

  private DefraNode start(String name) {
    return DefraNode.start(TestNodes.networked(folder.resolve(name), List.of()));
  }

  @Test
  void givenEqualUniqueValuesFromAPeer_thenVerifyNamesThemAndARestoreWarns() throws Exception {
    try (DefraNode node = start("node");
        DefraNode peer = start("peer")) {
      InProcessCli cli = BackedUpNode.cli(folder, node);
      for (DefraNode each : List.of(node, peer)) {
        TestNodes.sendRequest(
            each,
            "POST",
            "/api/v0/schema",
            "type User { port: Int mail: String @index(unique: true) }");
        BackedUpNode.ask(
            each,
            "mutation{create_User(input:{mail:'a',port:" + each.url().getPort() + "}){mail}}");
      }
      BackedUpNode.cli(folder, peer)
          .run("client p2p replicator set -c User " + node.peerAddresses().get(0))
          .ok();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> BackedUpNode.ask(node, "{_count(User:{})}").contains(":2}"));
      cli.run("backup create target --rootdir node --include-keys").ok();

      assertThat(cli.run("verify --url " + node.url()).error()).contains("break rules");
      assertThat(cli.run("backup restore target --rootdir new").ok().err())
          .contains("violates the unique index");
      assertThat(cli.run("repair --rootdir new").ok().out()).asString().contains("No damage");
    }
  }

  @Test
  void givenADeletedReplicator_whenAnOlderBackupIsRestored_thenItDoesNotReturn() throws Exception {
    try (DefraNode node = start("node");
        DefraNode peer = start("peer")) {
      InProcessCli cli = BackedUpNode.cli(folder, node);
      TestNodes.sendRequest(node, "POST", "/api/v0/schema", "type User { n: Int }");
      for (String verb : List.of("set", "delete")) {
        cli.run("client p2p replicator " + verb + " -c User " + peer.peerAddresses().get(0)).ok();
        cli.run("backup create target --rootdir node --include-keys").ok();
      }

      assertThat(cli.run("backup restore target --rootdir new --backup 1").ok().err())
          .contains("removed: the replicator");
    }
    try (DefraNode restored = start("new")) {
      assertThat(BackedUpNode.cli(folder, restored).run("client p2p replicator getall").json())
          .isEmpty();
    }
  }

  @Test
  void givenARemovedSubscription_whenAnOlderBackupIsRestored_thenItDoesNotReturn()
      throws Exception {
    try (DefraNode node = start("node")) {
      InProcessCli cli = BackedUpNode.cli(folder, node);
      TestNodes.sendRequest(node, "POST", "/api/v0/schema", "type A { n: Int } type B { n: Int }");
      for (String change : List.of("add A,B", "remove A")) {
        cli.run("client p2p collection " + change).ok();
        cli.run("backup create target --rootdir node --include-keys").ok();
      }

      assertThat(cli.run("backup restore target --rootdir new --backup 1").ok().err())
          .contains("removed: subscriptions to collections and documents (1)");
    }
    try (DefraNode restored = start("new")) {
      assertThat(BackedUpNode.cli(folder, restored).run("client p2p collection getall").json())
          .hasSize(1);
    }
  }

  @Test
  void givenARevokedDevice_whenAnOlderBackupOfItsHubIsRestored_thenItStaysRevoked()
      throws Exception {
    Files.writeString(
        folder.resolve("fleet.yaml"),
        "name: plant\nhubs: [{name: hub}]\nschema: 'type User { n: Int }'\nflows: [{collection: User, direction: up}]");
    try (DefraNode hub = start("node")) {
      InProcessCli cli = BackedUpNode.cli(folder, hub);
      cli.run("fleet apply fleet.yaml").ok();
      String token =
          new String(cli.run("fleet invite --name pump").ok().out(), StandardCharsets.UTF_8)
              .strip();
      cli.run("backup create target --rootdir node --include-keys").ok();
      DefraNode.start(TestNodes.networked(folder.resolve("pump"), List.of()), token).close();
      cli.run("fleet revoke pump --yes").ok();
      cli.run("backup create target --rootdir node --include-keys").ok();

      assertThat(cli.run("backup restore target --rootdir new --backup 1").ok().err())
          .contains("adopted");
    }
    try (DefraNode restored = start("new")) {
      assertThat(BackedUpNode.cli(folder, restored).run("fleet status").out())
          .asString()
          .containsPattern("pump.*revoked");
    }
  }
}
