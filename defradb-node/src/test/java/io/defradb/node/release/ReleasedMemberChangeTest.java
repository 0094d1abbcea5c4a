package io.defradb.node.release;

import static io.defradb.node.release.NodeProgram.CURRENT;
import static io.defradb.node.release.NodeProgram.RELEASE_0_2_0;
import static io.defradb.node.release.Replicas.eventually;
import static io.defradb.node.testing.Person.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A hub of this version changes and meets members that run the real program of a release. */
@Tag("slow")
@Tag("long")
class ReleasedMemberChangeTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  static Stream<NodeProgram> releases() {
    return NodeProgram.releasesFrom(RELEASE_0_2_0).stream();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void givenADeviceOfARelease_whenItsLabelChanges_thenItGetsItsNewSite(NodeProgram release)
      throws Exception {
    try (var hub = new NodeProcess(CURRENT, folder.resolve("hub"));
        var device = new NodeProcess(release, folder.resolve("device"))) {
      hub.start();
      FleetFile.apply(hub, List.of(hub), "");
      FleetFile.join(device, hub, "device", "pump");
      hub.create(NOBODY, "Task", "name:'far',site:'south'");

      hub.send("POST", "/fleet/change", "{'name':'pump','labels':{'site':'south'}}");

      Replicas.on(device).awaitRows(NOBODY, "Task", "name", "far");
      assertThat(FleetFile.member(device, "pump").at("/labels/site").asText()).isEqualTo("south");
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void givenAHubOfARelease_whenItsDescriptionDisplacesAFile_thenTheStatusNamesIt(
      NodeProgram release) throws Exception {
    try (var hub = new NodeProcess(CURRENT, folder.resolve("hub"));
        var old = new NodeProcess(release, folder.resolve("old"))) {
      List<NodeProcess> hubs = List.of(hub, old);
      hub.start();
      FleetFile.apply(hub, hubs, "");
      FleetFile.join(old, hub, "hub", "hub-1");
      hub.stop();
      FleetFile.apply(old, hubs, "unit: String");
      FleetFile.apply(old, hubs, "unit: String note: String");
      old.stop();
      hub.start();
      FleetFile.apply(hub, hubs, "unit: String @index");

      old.start();
      // A description of 0.3.0 has its time, so the hub knows that the later file is not in force.
      String list =
          release.isAtLeast(NodeProgram.RELEASE_0_3_0) ? "/report/problems" : "/report/notes";

      eventually(() ->
          assertThat(FleetFile.member(hub, "hub-0").at(list).toString())
              .contains("Description 3", "has displaced the file"));
    }
  }
}
