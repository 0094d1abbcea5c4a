package io.defradb.cli.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.cli.InProcessCli;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.ClosedNode;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts that must fail, and what they leave. The address is taken, so no start runs a node. */
class StartAttemptTest {
  @TempDir Path folder;
  private ServerSocket taken;
  private InProcessCli cli;

  @BeforeEach
  void takeAddress() throws IOException {
    taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    cli = new InProcessCli(folder, Map.of("DEFRA_KEYRING_SECRET", TestNodes.SECRET));
  }

  @AfterEach
  void freeAddress() throws IOException {
    taken.close();
  }

  private String start(String flags) {
    Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
    try {
      return cli.run(
              "start --rootdir node --no-p2p --url 127.0.0.1:" + taken.getLocalPort() + flags)
          .error();
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(handler);
    }
  }

  private void configure(String yaml) throws IOException {
    Files.writeString(Files.createDirectories(folder.resolve("node")).resolve("config.yaml"), yaml);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", TestNodes.SECRET})
  void givenAFirstStart_whenItFails_thenItLeavesNoFile(String secret) throws IOException {
    cli = cli.with("DEFRA_KEYRING_SECRET", secret);

    start("");

    try (Stream<Path> files = Files.walk(folder)) {
      assertThat(files.filter(Files::isRegularFile)).isEmpty();
    }
  }

  @Test
  void givenAStore_whenALaterStartFails_thenTheStoreStaysAndGetsNoOwner() throws Exception {
    try (var node = new BackedUpNode(folder, "type Item { n: Int }")) {
      node.addItems(1, 3);
    }
    configure("api: {require-auht: true}");
    assertThat(start("")).contains("did you mean api.require-auth?");
    configure("");

    assertThat(start(" --node-acp-enable true -i " + ClosedNode.OWNER.key())).contains("in use");

    assertThat(folder.resolve("node/protections.yaml")).doesNotExist();
    try (DefraNode node = DefraNode.start(TestNodes.onDisk(folder.resolve("node")))) {
      assertThat(BackedUpNode.ask(node, "{_count(Item:{})}")).contains(":3}");
      assertThat(TestNodes.sendRequest(node, "GET", "/api/v0/acp/node/status", "").body())
          .contains("not configured");
    }
  }

  @Test
  void givenAFailedRestore_thenOnlyNewStoreStartsEmpty() {
    cli.run(new byte[100], "backup restore - --rootdir node").error();

    assertThat(start("")).contains("restore has not finished");
    assertThat(start(" --new-store")).contains("in use");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "api: {require_auth: true}",
        "require-auth: true",
        "apis: {require-auth: true}",
        "api: {audit-log: a}",
        "api:\n  require-auth:true",
        "acp: {node: {enabled: true}}",
        "api: {require-auth: true}\napi: {require-auth: false}"
      })
  void givenASecuritySettingWithoutEffect_thenTheStartStops(String yaml) throws IOException {
    configure(yaml);

    assertThat(start("")).contains("concerns security");
  }

  @ParameterizedTest
  @CsvSource({
    "DEFRA_REQUIRE_AUTH, DEFRA_API_REQUIRE_AUTH?",
    "DEFRADB_API_TLS, DEFRA_API_TLS?",
    "DEFRA_API_AUDIT_LOG, DEFRA_API_AUDIT_FILE?",
    "DEFRA_AUTH_REQUIRED, is not a setting",
    "DEFRA_AUTH_SERVICE_HOST, in use",
    "DEFRA_LOG_LEVL, in use"
  })
  void givenAnUnknownVariable_thenOnlyASecuritySettingStopsTheStart(
      String variable, String message) {
    cli = cli.with(variable, "true");

    assertThat(start("")).contains(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "!x9 horse", "&x9 horse"})
  void givenASecretThatYamlAlters_thenNoKeyringGetsIt(String secret) throws IOException {
    cli = cli.with("DEFRA_KEYRING_SECRET", "");
    configure("keyring:\n  secret: " + secret);

    assertThat(start("")).contains("not used as it is written").doesNotContain("in use");
  }
}
