package io.defradb.node.release;

import static io.defradb.node.release.Replicas.eventually;
import static io.defradb.node.release.Staff.ANN;
import static io.defradb.node.release.Staff.BOB;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.testing.TestNodes;
import io.defradb.replication.service.PeerNetwork;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Creates the samples of {@link ReleaseSamplesTest} with this build, when it is released. Run it
 * only by name, and with a clock that is years behind. Everything that can expire in the samples
 * has then expired before the first test opens them.
 *
 * <pre>
 * FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 faketime -f -6y \
 *     mvn -o -pl defradb-node -am test -Dtest=ReleaseSamplesMaker \
 *     -Dsurefire.failIfNoSpecifiedTests=false
 * </pre>
 */
class ReleaseSamplesMaker {
  /** The samples store the addresses of peers, so these ports are not those of other tests. */
  private static final int FIRST_PEER_PORT = 19_471;

  private final ReleaseSamples samples = new ReleaseSamples(PeerNetwork.VERSION);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void makePeersAndBackups() throws Exception {
    try (var node = node("node", 0);
        var peer = node("peer", 1)) {
      node.start("--document-acp-type", "local", "--kms", "pubsub");
      peer.start("--document-acp-type", "local");
      var peers = new SamplePeers(node, peer);
      peers.fill();
      backUp(node);
      var store = new SampleStore(node.host());
      var requests = new ArrayList<>(store.fill());
      requests.addAll(SamplePeers.READS);
      peers.fillBacklog();
      eventually(() ->
          assertThat(node.get("/p2p/replicators").findValuesAsText("Status")).containsOnly("1"));
      backUp(node);
      samples.nodeReads().record(store, requests);
      node.stop();
    }
    SampleFiles.packNode(folder.resolve("node"), samples.node());
    SampleFiles.packNode(folder.resolve("peer"), samples.zip("peer"));
    SampleFiles.pack(folder.resolve("backups"), ".*", samples.zip("backups"));
  }

  @Test
  void makeFleet() throws Exception {
    try (var hub = node("hub", 2);
        var device = node("device", 3);
        var retired = node("retired", 4)) {
      new SampleFleet(hub, device).fill(retired);
      recordAlone(hub, "hub");
      recordAlone(device, "device");
    }
  }

  @Test
  void makeLogins() throws Exception {
    try (var node = node("logins", 5)) {
      node.start("--node-acp-enable", "true", "--identity", ANN.key(), "--require-auth");
      node.sendText(ANN, "POST", "/schema", "type Order {item: String} type Wage {amount: Int}");
      node.create(ANN, "Order", "item:'tea'");
      node.sendText(ANN, "PUT", "/roles/clerk", "{\"read\":[\"Order\"]}");
      node.sendText(
          ANN, "POST", "/roles/clerk/principals", "{\"principal\":\"" + BOB.did() + "\"}");
      String key = "{\"name\":\"shop\",\"roles\":[\"clerk\"]}";
      String issued = node.sendText(ANN, "POST", "/api-keys", key).get("key").asText();
      samples
          .reads("logins")
          .record(
              new SampleStore(node.host()),
              List.of("ann GET /api/v0/roles", "ann GET /api/v0/api-keys", "bob {Order{item}}"));
      Files.writeString(samples.apiKey(), issued + "\n");
      node.stop();
    }
    SampleFiles.packNode(folder.resolve("logins"), samples.zip("logins"));
  }

  private void recordAlone(NodeProcess node, String name) throws Exception {
    node.start();
    samples.reads(name).record(new SampleStore(node.host()), SampleFleet.READS);
    node.stop();
    SampleFiles.packNode(folder.resolve(name), samples.zip(name));
  }

  private NodeProcess node(String name, int number) {
    return new NodeProcess(folder.resolve(name), FIRST_PEER_PORT + number);
  }

  private void backUp(NodeProcess node) throws Exception {
    String words = "backup create backups --rootdir node --include-keys --url " + node.host();
    ProcessBuilder command =
        NodeProcess.command(List.of(words.split(" "))).directory(folder.toFile());
    command.environment().put("DEFRA_KEYRING_SECRET", TestNodes.SECRET);
    command.environment().put("DEFRA_BACKUP_PASSPHRASE", ReleaseSamples.PASSPHRASE);
    Process process = command.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
