package io.defradb.cli.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.Console;
import io.defradb.cli.config.Settings;
import io.defradb.node.NodeConfig;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The flags of {@code start} become a node's configuration or a clear error. */
class NodeConfigsTest {
  @TempDir Path folder;

  private final Map<String, List<String>> flags = new HashMap<>();

  @Test
  void givenNothing_thenTheDefaultsHoldBelowTheRoot() {
    NodeConfig config = config();
    Path root = folder.resolve("root");
    assertThat(config.rootDirectory()).isEqualTo(root);
    assertThat(config.api())
        .isEqualTo(new NodeConfig.Api("127.0.0.1", 9181, List.of(), null, true));
    assertThat(config.store())
        .isEqualTo(
            new NodeConfig.Store(
                false,
                root.resolve("data"),
                true,
                NodeConfig.Durability.SYNC,
                Runtime.getRuntime().maxMemory() / 4));
    NodeConfig.KeyringFolder keyring = config.keys().keyring();
    assertThat(keyring.directory()).isEqualTo(root.resolve("keys"));
    assertThat(keyring.hasSecret()).isFalse();
    assertThat(config.net().isEnabled()).isTrue();
    assertThat(config.net().retryIntervals())
        .hasSize(7)
        .startsWith(Duration.ofSeconds(30))
        .endsWith(Duration.ofSeconds(1920));
  }

  @Test
  void givenAnEmptyListOfRetryIntervals_thenTheDefaultsApply() {
    List<Duration> defaults = config().net().retryIntervals();
    flags.put("replicator-retry-intervals", List.of());
    assertThat(config().net().retryIntervals()).isNotEmpty().isEqualTo(defaults);
  }

  @Test
  void givenBothTlsPathsInEitherRole_orTheFlag_thenTlsIsOn() throws Exception {
    Path certs = Files.createDirectories(folder.resolve("root/certs"));
    Path key = Files.writeString(certs.resolve("server.key"), "key");
    Path certificate = Files.writeString(certs.resolve("server.crt"), "certificate");
    flags.put("tls", List.of("true"));
    assertThat(config().api().tls()).isEqualTo(new NodeConfig.Tls(certificate, key));
    flags.clear();
    flags.put("pubkeypath", List.of("certs/server.key"));
    flags.put("privkeypath", List.of(certificate.toString()));
    assertThat(config().api().tls()).isEqualTo(new NodeConfig.Tls(key, certificate));
  }

  @Test
  void givenASecureWebSocket_thenItHasTheCertificateOfTheApiWithoutHttps() throws Exception {
    flags.put("p2paddr", List.of("/ip4/0.0.0.0/tcp/1", "/ip4/0.0.0.0/tcp/2/tls/ws"));
    assertThatThrownBy(this::config)
        .hasMessageEndingWith("certs/server.crt: no such file or directory");
    Path certs = Files.createDirectories(folder.resolve("root/certs"));
    Path key = Files.writeString(certs.resolve("server.key"), "key");
    Path certificate = Files.writeString(certs.resolve("server.crt"), "certificate");
    assertThat(config().net().webSocketTls()).isEqualTo(new NodeConfig.Tls(certificate, key));
    assertThat(config().api().tls()).isNull();
    flags.put("p2paddr", List.of("/ip4/0.0.0.0/tcp/2/ws"));
    assertThat(config().net().webSocketTls()).isNull();
  }

  @Test
  void givenNoMdns_thenTheNodeDoesNotSearchForPeers() {
    assertThat(config().net().hasDiscovery()).isTrue();
    flags.put("no-mdns", List.of("true"));
    assertThat(config().net().hasDiscovery()).isFalse();
  }

  @Test
  void givenNoHolePunching_thenRelayedConnectionsAreNotReplaced() {
    assertThat(config().net().reach().hasHolePunching()).isTrue();
    flags.put("no-hole-punching", List.of("true"));
    assertThat(config().net().reach().hasHolePunching()).isFalse();
  }

  @Test
  void givenPortMapping_thenOnlyThenTheRouterIsAskedToForwardPorts() {
    assertThat(config().net().reach().hasPortMapping()).isFalse();
    flags.put("port-mapping", List.of("true"));
    assertThat(config().net().reach().hasPortMapping()).isTrue();
  }

  @Test
  void givenSettingsOfTopics_thenTheNodeHasThem() {
    assertThat(config().net().topics()).isEqualTo(NodeConfig.Topics.DEFAULT);
    flags.put("subnet", List.of("north-1"));
    flags.put("document-topics", List.of("7"));
    flags.put("subscribe-used", List.of("true"));
    assertThat(config().net().topics()).isEqualTo(new NodeConfig.Topics("north-1", 7, true));
  }

  @Test
  void givenAnIpv6Address_thenItsBracketsGo() {
    flags.put("url", List.of("[::1]:0"));
    assertThat(config().api().host()).isEqualTo("::1");
    assertThat(config().api().port()).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "url | zzz | listen tcp: address zzz: missing port in address",
        "url | http://a:1 | listen tcp: address http://a:1: a node needs host:port, not a URL",
        "p2paddr | zzz | failed to parse multiaddr \"zzz\": must begin with /",
        "peers | /ip4/1.1.1.1,zzz | failed to parse multiaddr \"zzz\": must begin with /",
        "default-key-type | rsa | unsupported key type. KeyType: rsa",
        "tls-email | ops@db.test | tls-email and tls-accept-terms need tls-domain",
        "replicator-retry-intervals | 0 | replicator retry intervals must only contain positive"
            + " integers",
        "replicator-retry-intervals | 1,-1 | replicator retry intervals must only contain positive"
            + " integers",
        "durability | most | durability must be os or sync. Durability: most",
        "query-timeout | soon | query-timeout must be a time such as 60s, 500ms or 0: soon",
        "subnet | a/b | subnet must have at most 64 letters, digits, dots, dashes and underscores."
            + " Subnet: a/b",
        "document-topics | 10001 | document-topics must be between 0 and 10000. Given: 10001",
        "max-txn-retries | x | invalid argument \"x\" for datastore.maxtxnretries"
      })
  void givenAWrongValue_thenOneSentenceSaysSo(String flag, String value, String text) {
    flags.put(flag, List.of(value.split(",")));
    assertThatThrownBy(this::config).hasMessage(text);
  }

  @ParameterizedTest
  @CsvSource({"0,0", "2,2000", "90s,90000", "250ms,250", "5m,300000", "1h,3600000"})
  void givenATimeLimitOfQueries_thenItHasAnyUnitOrCountsSeconds(String given, long millis) {
    flags.put("query-timeout", List.of(given));
    assertThat(config().api().queryTimeout()).hasMillis(millis);
  }

  /** Otherwise the API would be served without encryption, and tokens could be read. */
  @Test
  void givenOneTlsPath_whenTheOtherFileIsMissing_thenNothingStarts() {
    flags.put("privkeypath", List.of("nope.key"));
    assertThatThrownBy(this::config)
        .hasMessageEndingWith("certs/server.crt: no such file or directory");
  }

  @Test
  void givenTlsFilesThatAreNotThere_thenTheFirstIsNamed() {
    flags.put("pubkeypath", List.of("nope.crt"));
    flags.put("privkeypath", List.of("nope.key"));
    assertThatThrownBy(this::config)
        .hasMessage("open " + folder.resolve("root/nope.crt") + ": no such file or directory");
  }

  @ParameterizedTest
  @CsvSource({
    "tls-accept-terms, false, needs your consent",
    "tls-domain, *.db.test, must be a DNS name",
    "tls-domain, db.test:443, must be a DNS name",
    "tls-domain, 127.0.0.1, must be a DNS name",
    "tls-email, ops, must be one e-mail address",
    "acme-directory, http://127.0.0.1/dir, must be an https URL",
    "acme-http-address, 80, must be host:port",
    "pubkeypath, server.crt, cannot be combined"
  })
  void givenAWrongAcmeSetting_thenNothingStarts(String flag, String value, String text) {
    flags.put("tls-domain", List.of("db.test"));
    flags.put("tls-accept-terms", List.of("true"));
    flags.put(flag, List.of(value));
    assertThatThrownBy(this::config).hasMessageContaining(text);
  }

  private NodeConfig config() {
    Map<String, List<String>> given = new HashMap<>(flags);
    given.put("rootdir", List.of(folder.resolve("root").toString()));
    var nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    var console = new Console(InputStream.nullInputStream(), nowhere, nowhere, Map.of(), folder);
    var call = new Call(console, List.of("defradb", "start"), List.of(), given);
    return NodeConfigs.of(Settings.of(call), null);
  }
}
