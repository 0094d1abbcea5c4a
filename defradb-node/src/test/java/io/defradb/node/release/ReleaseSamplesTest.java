package io.defradb.node.release;

import static io.defradb.node.testing.Person.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.InProcessCli;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This build continues the peers, the fleet and the backups that a release has left, years later.
 * The nodes listen on other ports than they did then, so {@code --peers} connects them.
 */
@Tag("slow")
class ReleaseSamplesTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  static List<ReleaseSamples> samples() throws IOException {
    try (Stream<Path> files = Files.list(SampleFiles.RELEASES)) {
      return files
          .filter(Files::isDirectory)
          .sorted()
          .map(it -> new ReleaseSamples(it.getFileName().toString()))
          .toList();
    }
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("samples")
  void givenTwoPeersOfARelease_whenTheyMeetAgain_thenBacklogsAndPendingCommitsAreApplied(
      ReleaseSamples samples) throws Exception {
    try (NodeProcess node = unpack(samples.node(), "node")) {
      continueWithPeer(samples, node);
    }
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("samples")
  void givenAFleetOfARelease_whenItsCertificatesHaveExpired_thenItReconnectsAndDeliversItsBacklogs(
      ReleaseSamples samples) throws Exception {
    try (NodeProcess hub = unpack(samples.zip("hub"), "hub");
        NodeProcess device = unpack(samples.zip("device"), "device")) {
      hub.start();
      samples.reads("hub").check(new SampleStore(hub.host()));
      device.start();
      samples.reads("device").check(new SampleStore(device.host()));
      device.stop();

      device.start("--peers", hub.address());

      new SampleFleet(hub, device).checkContinued();
      hub.assertIntact();
      device.assertIntact();
    }
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("samples")
  void givenAnIncrementalBackupOfARelease_whenRestored_thenTheNodeIsWholeAndItsPeerKnowsIt(
      ReleaseSamples samples) throws Exception {
    try (NodeProcess node = restore(samples, 2)) {
      continueWithPeer(samples, node);
    }
  }

  @ParameterizedTest
  @MethodSource("samples")
  void givenTheFirstBackupOfARelease_whenRestored_thenTheNodeLacksTheLaterChanges(
      ReleaseSamples samples) throws Exception {
    try (NodeProcess node = restore(samples, 1)) {
      node.start();

      Replicas.on(node).awaitRows(NOBODY, "Parcel", SamplePeers.PARCEL, "sent 10.50 1");
      Replicas.on(node).awaitRows(Staff.ANN, "Employee", "name salary", "own 1", "received 2");
      node.assertIntact();
    }
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("samples")
  void givenTheLoginsOfARelease_whenItsApiKeyIsUsed_thenItsRoleApplies(ReleaseSamples samples)
      throws Exception {
    try (NodeProcess node = unpack(samples.zip("logins"), "node")) {
      node.start("--require-auth");
      var shop =
          new InProcessCli(
              folder, Map.of("DEFRA_TOKEN", Files.readString(samples.apiKey()).strip()));
      String command = "client collection docIDs --url " + node.host() + " --name ";

      // Release 0.2.0 did not list the API keys among the holders of their roles.
      samples
          .reads("logins")
          .check(
              new SampleStore(node.host()),
              it ->
                  it.replace(
                      "\"principals\":[\"did:key",
                      "\"principals\":[\"did:apikey:shop\",\"did:key"));
      assertThat(shop.run(command + "Order").json().toString()).contains("bae-");
      assertThat(shop.run(command + "Wage").error()).contains("no role of the caller may read");
    }
  }

  private void continueWithPeer(ReleaseSamples samples, NodeProcess node) throws Exception {
    SampleStore.lens("{}");
    node.start("--document-acp-type", "local", "--kms", "pubsub");
    samples.nodeReads().check(new SampleStore(node.host()));
    try (NodeProcess peer = unpack(samples.zip("peer"), "peer")) {
      peer.start("--document-acp-type", "local", "--kms", "pubsub", "--peers", node.address());
      new SamplePeers(node, peer).checkContinued();
      node.assertIntact();
      peer.assertIntact();
    }
  }

  /** Verifies and restores a backup on a machine that has only its passphrase. */
  private NodeProcess restore(ReleaseSamples samples, int number) throws IOException {
    SampleFiles.unpack(samples.zip("backups"), folder.resolve("backups"));
    var cli =
        new InProcessCli(
            folder,
            Map.of(
                "DEFRA_KEYRING_SECRET", TestNodes.SECRET,
                "DEFRA_BACKUP_PASSPHRASE", ReleaseSamples.PASSPHRASE));
    JsonNode verified = cli.run("backup verify backups --backup " + number).json();
    assertThat(verified.findValue("Employee").asInt()).as("documents in %s", verified).isEqualTo(2);
    cli.run("backup restore backups --rootdir node --backup " + number).ok();
    return new NodeProcess(folder.resolve("node"));
  }

  private NodeProcess unpack(Path zip, String name) throws IOException {
    return new NodeProcess(SampleFiles.unpack(zip, folder.resolve(name)));
  }
}
