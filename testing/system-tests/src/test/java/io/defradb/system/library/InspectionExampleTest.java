package io.defradb.system.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.node.DefraNode;
import io.defradb.system.guide.Newcomer;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds the inspection examples from a release, and runs two copies of each with a hub. */
@Tag("long")
class InspectionExampleTest {
  private static final String EXAMPLE = "libraries/examples/inspection";
  private static ReleaseWorkspace workspace;

  private final List<AutoCloseable> running = new ArrayList<>();
  private String hubAddress;
  @TempDir Path hubDirectory;

  @BeforeAll
  static void build(@TempDir Path home) throws Exception {
    workspace = new ReleaseWorkspace(home);
    workspace.project("plain").add(EXAMPLE);
    workspace.project("boot3").add(EXAMPLE + "-spring").withSpringBoot(3);
    workspace.project("boot4").add(EXAMPLE + "-spring").withSpringBoot(4);
    workspace.build();
  }

  @AfterAll
  static void unlink() throws IOException {
    workspace.unlink();
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable part : running) {
      part.close();
    }
  }

  @Test
  void givenThePlainExample_thenItHasAtMostFortyLines() throws Exception {
    Path source = Newcomer.CHECKOUT.resolve(EXAMPLE + "/src/main/java/Inspections.java");
    assertThat(Files.readAllLines(source)).hasSizeLessThanOrEqualTo(40);
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "boot3", "boot4"})
  void givenOfflineEditsAndAKill_whenTheHubReturns_thenTheConflictIsShownAndDigestsAreEqual(
      String example) throws Exception {
    hubAddress = "/ip4/127.0.0.1/tcp/" + FreePorts.next();
    DefraNode hub = startHub();
    client(hub).addSchema(Files.readString(Newcomer.CHECKOUT.resolve(EXAMPLE + "/schema.graphql")));
    Program killed = start(example, "first");
    Program second = start(example, "second");
    send(killed, "add bridge 12.50", "sync");
    send(second, "sync");

    hub.close();
    send(killed, "set bridge PASSED", "add tunnel 7");
    send(second, "set bridge FAILED", "add dam 3");
    killed.close();
    DefraClient restarted = client(startHub());
    send(second, "sync");
    Program first = start(example, "first");

    String digest = send(first, "sync");
    assertThat(send(second, "sync")).isEqualTo(digest);
    assertThat(restarted.call("GET", "/p2p/digest", null).findValuesAsText("Digest"))
        .containsExactly(digest);
    assertThat(restarted.graphql("{ Inspection { site } }", Map.of()).findValuesAsText("site"))
        .containsExactlyInAnyOrder("bridge", "tunnel", "dam");
    for (Program copy : List.of(first, second)) {
      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(
              () -> assertThat(copy.output()).containsPattern("conflict: (?=.*PASSED).*FAILED"));
      copy.awaitExit(0);
    }
  }

  @Test
  void givenARunningVersionOne_whenVersionTwoAddsARelation_thenBothKeepEachOthersChanges()
      throws Exception {
    hubAddress = "/ip4/127.0.0.1/tcp/" + FreePorts.next();
    DefraClient hub = client(startHub());
    hub.addSchema(Files.readString(Newcomer.CHECKOUT.resolve(EXAMPLE + "/schema.graphql")));
    Program older = start("plain", "older");
    send(older, "add bridge 12.50", "sync");

    hub.call(
        "POST",
        "/schema?extend=true",
        Files.readAllBytes(Newcomer.CHECKOUT.resolve(EXAMPLE + "/schema-v2.graphql")));
    Program newer =
        Program.java(
            workspace.project("plain").folder(),
            "-cp",
            "target/classes:target/dependency/*",
            "InspectionsV2",
            "newer",
            hubAddress);
    running.add(newer);
    send(newer, "sync", "assign bridge north", "note bridge rust", "sync");
    String digest = send(older, "sync", "set bridge FAILED", "sync");

    assertThat(send(newer, "sync")).isEqualTo(digest);
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() ->
            assertThat(newer.output())
                .contains("status=FAILED, inspector=ToOne[north], notes=[rust]"));
  }

  private DefraNode startHub() {
    DefraNode hub =
        DefraNode.builder().directory(hubDirectory, "secret").listenForPeers(hubAddress).start();
    running.add(hub);
    return hub;
  }

  private Program start(String example, String data) throws IOException {
    OutsideProject project = workspace.project(example);
    Program copy =
        example.equals("plain")
            ? Program.java(
                project.folder(),
                "-cp",
                "target/classes:target/dependency/*",
                "Inspections",
                data,
                hubAddress)
            : Program.java(
                project.folder(),
                "-jar",
                project.jar().toString(),
                "--defradb.directory=" + data,
                "--defradb.sync.peers=" + hubAddress);
    running.add(copy);
    return copy;
  }

  /** Runs commands of the example, and returns its digest after the last command. */
  private static String send(Program copy, String... commands) throws IOException {
    String digest = "";
    for (String command : commands) {
      digest = copy.request(command, "digest ");
    }
    return digest;
  }

  private static DefraClient client(DefraNode node) {
    return new DefraClient(ClientSettings.anonymous(node.url().toString()));
  }
}
