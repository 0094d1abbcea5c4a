package io.defradb.node.release;

import static io.defradb.node.release.NodeProgram.CURRENT;
import static io.defradb.node.release.NodeProgram.RELEASE_0_3_0;
import static io.defradb.node.release.Replicas.eventually;
import static io.defradb.node.testing.Person.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A hub and a device go back to release 0.3.0 with their folders, and forward again. A stage is the
 * time under one program. Each stage adds data, and changes the data of all earlier stages.
 */
@Tag("slow")
@Tag("long")
class DowngradeInPlaceTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private NodeProcess hub;
  private NodeProcess device;
  private String counter;
  private String feedPosition = "since=0";
  private final List<JsonNode> feedCids = new ArrayList<>();
  private final List<String> indexedFields = new ArrayList<>();

  static List<List<NodeProgram>> histories() {
    return List.of(
        List.of(CURRENT, RELEASE_0_3_0, CURRENT),
        List.of(RELEASE_0_3_0, CURRENT, RELEASE_0_3_0, CURRENT));
  }

  @ParameterizedTest
  @MethodSource("histories")
  void givenAFleet_whenItGoesBackAndForwardWithItsFolders_thenEveryStageContinuesTheLast(
      List<NodeProgram> programs) throws Exception {
    foundFleet(programs.get(0));
    checkStage(0);
    for (int stage = 1; stage < programs.size(); stage++) {
      switchWithBacklog(programs.get(stage));
      checkStage(stage);
    }
  }

  @Test
  void givenANodeThatAdmitsNoPeer_whenItGoesBackAndForward_thenItIsClosedAgain() throws Exception {
    hub = new NodeProcess(CURRENT, folder.resolve("hub"));
    device = new NodeProcess(CURRENT, folder.resolve("device"));
    hub.start();
    hub.send("POST", "/p2p/admissions/close", "{}");

    for (NodeProgram program : List.of(RELEASE_0_3_0, CURRENT)) {
      hub.stop();
      hub.startAs(program);
      hub.assertIntact();
    }

    assertThat(hub.get("/p2p/admissions").get("closed").asBoolean()).isTrue();
  }

  @AfterEach
  void stop() {
    device.close();
    hub.close();
  }

  private void foundFleet(NodeProgram program) throws Exception {
    hub = new NodeProcess(program, folder.resolve("hub"));
    device = new NodeProcess(program, folder.resolve("device"));
    hub.start();
    FleetFile.apply(hub, List.of(hub), "");
    FleetFile.join(device, hub, "device", "pump");
    counter = device.create(NOBODY, "Reading", "name:'switches',count:0");
  }

  /** Leaves an increment on the device that the next program must deliver. */
  private void switchWithBacklog(NodeProgram program) throws Exception {
    hub.stop();
    device.update(NOBODY, "Reading", counter, "count:1");
    device.stop();
    hub.startAs(program);
    device.startAs(program);
  }

  private void checkStage(int stage) throws Exception {
    Replicas.on(hub, device).awaitEqual(NOBODY, "Reading", "name count", "switches " + stage);
    continueFeed(stage);
    changeIndexes(stage);
    changeMember(stage);
    hub.assertIntact();
    device.assertIntact();
  }

  /** A reader resumes at the position of the last stage, and gets exactly the new change. */
  private void continueFeed(int stage) throws Exception {
    String changes = "/changes?collections=Reading&include=after&";
    JsonNode page = hub.get(changes + feedPosition);
    assertThat(page.get("results"))
        .extracting(entry -> entry.at("/after/count").asInt(-1))
        .containsExactly(stage);
    feedCids.add(page.at("/results/0/cid"));
    assertThat(hub.get(changes + "since=0").findValues("cid")).isEqualTo(feedCids);
    feedPosition =
        "feedId=%s&since=%s&sinceTime=%s"
            .formatted(
                page.get("feedId").asText(), page.get("lastSeq"), page.get("lastTime").asText());
  }

  /** Reads the indexes of the last stage, adds an index and a document, and moves every entry. */
  private void changeIndexes(int stage) throws Exception {
    awaitIndexes(stage - 1);
    indexedFields.add("level" + stage);
    FleetFile.apply(hub, List.of(hub), eachIndexedField(": Int @index"));
    hub.create(NOBODY, "Setting", "name:'%d'".formatted(stage));
    for (int document = 0; document <= stage; document++) {
      hub.graphql(
          "mutation{update_Setting(filter:{name:{_eq:'%d'}},input:{%s}){name}}"
              .formatted(document, eachIndexedField(":" + level(stage, document))));
    }
    awaitIndexes(stage);
  }

  private String eachIndexedField(String suffix) {
    return String.join(" ", indexedFields.stream().map(field -> field + suffix).toList());
  }

  /** Returns a value that no other stage or document has. */
  private static int level(int stage, int document) {
    return 10 * stage + document;
  }

  private void awaitIndexes(int stage) {
    for (NodeProcess node : List.of(hub, device)) {
      indexedFields.forEach(field -> eventually(() -> checkIndex(node, field, stage)));
    }
  }

  private static void checkIndex(NodeProcess node, String field, int stage) throws Exception {
    var names = new ArrayList<String>();
    for (int document = 0; document <= stage; document++) {
      String name = String.valueOf(document);
      String lookup =
          "{Setting(filter:{%s:{_eq:%d}}){name}}".formatted(field, level(stage, document));
      assertThat(node.graphql(lookup).findValuesAsText("name")).containsExactly(name);
      JsonNode plan = node.graphql("query @explain(type:execute)" + lookup);
      assertThat(plan.findValue("indexFetches").asInt()).as("%s at %s", plan, node).isPositive();
      names.add(name);
    }
    String range = "{Setting(filter:{%s:{_gt:-1}},order:{%<s:ASC}){name}}".formatted(field);
    assertThat(node.graphql(range).findValuesAsText("name")).isEqualTo(names);
  }

  /** The hub gives the device another site, and the device accepts its new certificate. */
  private void changeMember(int stage) throws Exception {
    String site = "site-" + stage;
    hub.create(NOBODY, "Task", "site:'%s'".formatted(site));
    hub.send("POST", "/fleet/change", "{'name':'pump','labels':{'site':'%s'}}".formatted(site));

    eventually(() -> assertThat(Replicas.rows(device, NOBODY, "Task", "site")).contains(site));
    // A hub of 0.3.0 shows its own release as 0.2.0. The version proves that the report is new.
    FleetFile.awaitVersion(hub, "pump", hub.program() == CURRENT ? CURRENT.version() : "0.2.0");
    FleetFile.awaitState(hub, "pump", "ok");
  }
}
