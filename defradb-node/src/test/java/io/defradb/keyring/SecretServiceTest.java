package io.defradb.keyring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.defradb.cli.Main;
import io.defradb.engine.DaemonThreads;
import io.defradb.identity.Keyring;
import io.defradb.testing.FreePorts;
import io.defradb.testing.JavaCommand;
import io.defradb.testing.PrivateSecretService;
import io.defradb.testing.Programs;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The system keyring works with GNOME Keyring, {@code secret-tool} and the Go node. */
@Tag("long")
class SecretServiceTest {
  private static final byte[] KEY = {1, 2, (byte) 255, 4};
  private static final String ENCODED = "AQL/BA==";
  private static final List<String> JAVA_NODE =
      JavaCommand.running(Main.class, "-XX:TieredStopAtLevel=1");

  @TempDir Path folder;
  @AutoClose private PrivateSecretService service;
  private Keyring keyring;

  @BeforeEach
  void start() throws Exception {
    service = new PrivateSecretService(folder);
    keyring = keyring(service.environment(), Duration.ofMinutes(1));
  }

  private static Keyring keyring(Map<String, String> environment, Duration waitMax) {
    return new SystemKeyring(
        new SecretService("defradb", environment), new DaemonThreads("keyring"), waitMax);
  }

  @Test
  void givenEntriesOfSecretToolAndOfTheNode_thenEachReadsThoseOfTheOther() throws Exception {
    service.store("defradb", "theirs", ENCODED + "\n");
    service.store("other", "foreign", ENCODED);
    keyring.set("ours", KEY);
    keyring.set("Zoë's key", KEY);

    assertThat(service.lookUp("defradb", "ours")).isEqualTo(ENCODED);
    assertThat(keyring.get("theirs").orElseThrow()).isEqualTo(KEY);
    assertThat(keyring.get("foreign")).isEmpty();
    assertThat(keyring.names()).containsExactly("Zoë's key", "ours", "theirs");

    keyring.delete("ours");
    assertThat(service.lookUp("defradb", "ours")).isEmpty();
    assertThat(keyring.names()).containsExactly("Zoë's key", "theirs");
  }

  @Test
  void givenAKey_whenItIsReplaced_thenTheFormerKeysRemain() throws Exception {
    service.store("defradb", "key", ENCODED);
    keyring.set("key", new byte[] {2});
    keyring.set("key", new byte[] {3});

    assertThat(keyring.get(".key.1").orElseThrow()).isEqualTo(KEY);
    assertThat(keyring.get(".key.2").orElseThrow()).containsExactly(2);
    assertThat(service.lookUp("defradb", "key")).isEqualTo("Aw==");
    assertThat(keyring.names()).containsExactly("key");
  }

  @Test
  void givenADamagedEntry_thenTheErrorNamesIt() throws Exception {
    service.store("defradb", "peer-key", "not Base64");
    assertThatThrownBy(() -> keyring.get("peer-key"))
        .hasMessageContainingAll("key is damaged", "peer-key");
  }

  @Test
  void givenALockedKeyring_thenItDoesNotAppearEmpty() throws Exception {
    assertThat(keyring.names()).isEmpty();
    keyring.set("key", KEY);
    service.lock();

    assertThatThrownBy(() -> keyring.get("key")).hasMessageContaining("it is locked");
    assertThat(keyring.names()).containsExactly("key");
  }

  @Test
  void givenNoServiceOrNoSession_thenTheErrorSaysSo() {
    service.stopKeyring();
    Map.of(
            service.environment(),
            "no program",
            Map.<String, String>of(),
            "no D-Bus session",
            Map.of("XDG_RUNTIME_DIR", folder.resolve("gone").toString()),
            "is unavailable")
        .forEach((environment, cause) ->
            assertThatThrownBy(keyring(environment, Duration.ofMinutes(1))::names)
                .hasMessageContainingAll("there is no Secret Service", cause));
  }

  @Test
  void givenASessionThatDoesNotRespond_thenTheWaitEnds() throws Exception {
    try (var silent = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      Path socket = folder.resolve("silent");
      silent.bind(UnixDomainSocketAddress.of(socket));
      var environment = Map.of("DBUS_SESSION_BUS_ADDRESS", "unix:path=" + socket);
      assertThatThrownBy(keyring(environment, Duration.ofMillis(300))::names)
          .hasMessageContaining("did not respond");
    }
  }

  @Test
  void givenANodeWithoutASecret_whenItIsKilled_thenItReopensItsStoreAndLogsNoKey()
      throws Exception {
    String first = startAndKill(JAVA_NODE, "node");
    String encoded = service.lookUp("defradb", "encryption-key");
    String second = startAndKill(JAVA_NODE, "node");

    assertThat(first).contains("generated encryption key");
    assertThat(second).doesNotContain("generated encryption key", "generated peer key");
    String bytes = Arrays.toString(encoded.getBytes(StandardCharsets.UTF_8));
    assertThat(first + second).doesNotContain(encoded, bytes);
    assertThat(folder.resolve("node/keys")).doesNotExist();
    assertThat(run(JAVA_NODE, "keyring export encryption-key"))
        .isEqualTo(HexFormat.of().formatHex(Base64.getDecoder().decode(encoded)));
  }

  @Test
  void givenTheGoNode_thenEachNodeUsesTheKeysOfTheOther() throws Exception {
    assumeTrue(!System.getProperty("reference", "").isEmpty(), "no -Dreference=<program>");
    List<String> go = List.of(System.getProperty("reference"));
    run(go, "keyring import key 0102ff04");
    assertThat(run(JAVA_NODE, "keyring export key")).isEqualTo("0102ff04");
    run(JAVA_NODE, "keyring import key 0506");
    assertThat(run(go, "keyring export key").lines()).last().isEqualTo("0506"); // after warnings

    assertThat(startAndKill(go, "go")).contains("generated peer key");
    assertThat(startAndKill(JAVA_NODE, "java"))
        .doesNotContain("generated encryption key", "generated peer key");
  }

  private String run(List<String> program, String arguments) throws Exception {
    Programs.Result result = service.programs().run("", command(program, arguments));
    return (result.successfulOutput() + result.err()).strip();
  }

  /** Returns the log of a node that has started. */
  private String startAndKill(List<String> program, String root) throws Exception {
    Programs programs = service.programs();
    String start =
        "start --no-p2p --no-telemetry --log-level debug --url 127.0.0.1:%s --rootdir %s"
            .formatted(FreePorts.next(), root);
    Process node = programs.start(root, "", command(program, start));
    await()
        .untilAsserted(() -> assertThat(programs.read(root + ".err")).contains("Providing HTTP"));
    node.destroyForcibly().waitFor();
    return programs.read(root + ".err");
  }

  private static List<String> command(List<String> program, String arguments) {
    var command = new ArrayList<>(program);
    command.addAll(Programs.words(arguments + " --keyring-backend system"));
    return command;
  }
}
