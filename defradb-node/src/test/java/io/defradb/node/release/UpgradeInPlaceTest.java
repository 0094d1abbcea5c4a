package io.defradb.node.release;

import static io.defradb.node.release.NodeProgram.RELEASE_0_1_0;
import static io.defradb.node.release.NodeProgram.RELEASE_0_2_0;
import static io.defradb.node.release.Staff.ANN;
import static io.defradb.node.release.Staff.BOB;
import static io.defradb.node.testing.Person.NOBODY;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes of a release are replaced by this build one after another, while writes continue. */
@Tag("slow")
@Tag("long")
class UpgradeInPlaceTest {
  private static final String FIELDS = "name count";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  static List<NodeProgram> releases() {
    return NodeProgram.releasesFrom(RELEASE_0_1_0);
  }

  static List<NodeProgram> releasesWithFleets() {
    return NodeProgram.releasesFrom(RELEASE_0_2_0);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void givenAReplicatorWithABacklog_whenBothNodesAreUpgraded_thenEachChangeArrivesOnce(
      NodeProgram release) throws Exception {
    try (var sender = new NodeProcess(release, folder.resolve("sender"));
        var receiver = new NodeProcess(release, folder.resolve("receiver"))) {
      for (NodeProcess node : List.of(sender, receiver)) {
        node.start();
        node.addSchema("type Meter {name: String count: Int @crdt(type: pncounter)}");
      }
      Replicas both = Replicas.on(sender, receiver);
      sender.replicateTo(receiver, "Meter", false);
      String docId = sender.create(NOBODY, "Meter", "name:'first',count:1");
      both.awaitRows(NOBODY, "Meter", FIELDS, "first 1");
      receiver.stop();
      sender.update(NOBODY, "Meter", docId, "count:10");
      sender.create(NOBODY, "Meter", "name:'second',count:2");

      sender.stop();
      sender.startUpgraded();
      receiver.start();
      both.awaitEqual(NOBODY, "Meter", FIELDS, "first 11", "second 2");

      receiver.stop();
      sender.update(NOBODY, "Meter", docId, "count:100");
      receiver.startUpgraded();
      both.awaitEqual(NOBODY, "Meter", FIELDS, "first 111", "second 2");
    }
  }

  @ParameterizedTest
  @MethodSource("releasesWithFleets")
  void givenAFleet_whenItsHubsAndThenItsDeviceAreUpgraded_thenTheDeviceSwitchesHubsAndLosesNothing(
      NodeProgram release) throws Exception {
    try (var first = new NodeProcess(release, folder.resolve("first"));
        var second = new NodeProcess(release, folder.resolve("second"));
        var device = new NodeProcess(release, folder.resolve("device"))) {
      first.start();
      FleetFile.apply(first, List.of(first, second), "");
      FleetFile.join(second, first, "hub", "hub-1");
      FleetFile.join(device, first, "device", "pump");
      Replicas all = Replicas.on(first, second, device);
      String docId = device.create(NOBODY, "Reading", "name:'pump',count:1");
      device.create(ANN, "Employee", "name:'Cy',salary:7000");
      all.awaitRows(NOBODY, "Reading", FIELDS, "pump 1");

      first.stop();
      device.update(NOBODY, "Reading", docId, "count:10");
      Replicas.on(second).awaitRows(NOBODY, "Reading", FIELDS, "pump 11");
      first.startUpgraded();
      all.awaitEqual(NOBODY, "Reading", FIELDS, "pump 11");

      second.stop();
      device.update(NOBODY, "Reading", docId, "count:100");
      Replicas.on(first).awaitRows(NOBODY, "Reading", FIELDS, "pump 111");

      // The device is upgraded with a backlog, and with a description that it has not seen.
      first.stop();
      device.update(NOBODY, "Reading", docId, "count:1000");
      device.stop();
      first.start();
      second.startUpgraded();
      FleetFile.apply(first, List.of(first, second), "unit: String");
      first.create(NOBODY, "Setting", "name:'pressure',unit:'bar'");
      device.startUpgraded();

      all.awaitEqual(NOBODY, "Reading", FIELDS, "pump 1111");
      all.awaitEqual(NOBODY, "Setting", "name unit", "pressure bar");
      all.awaitEqual(ANN, "Employee", "name salary", "Cy 7000");
      all.awaitRows(BOB, "Employee", "name");
      FleetFile.awaitState(first, "pump", "ok");
    }
  }
}
