package io.defradb.cli.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.Console;
import io.defradb.file.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test begins with a node that has had a start without flags. */
class LastingProtectionsTest {
  @TempDir Path root;
  private final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void startOnce() throws IOException {
    start();
  }

  /** Reads the settings of a command, whose flags are given as {@code name=value}. */
  private Settings settings(String... flags) {
    Map<String, List<String>> given = new HashMap<>(Map.of("rootdir", List.of(root.toString())));
    for (String flag : flags) {
      String[] parts = flag.split("=", 2);
      given.put(parts[0], List.of(parts[1]));
    }
    var nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    var console = new Console(InputStream.nullInputStream(), nowhere, nowhere, environment, root);
    return Settings.of(new Call(console, List.of("defradb", "start"), List.of(), given));
  }

  private Settings start(String... flags) throws IOException {
    Settings settings = settings(flags);
    settings.writeConfigFile();
    PrivateFiles.write(settings.protectionsFile(), settings.nextProtections());
    return settings;
  }

  @ParameterizedTest
  @CsvSource({
    "REQUIRE_AUTH, true, false",
    "NO_P2P, true, false",
    "NO_MDNS, true, false",
    "NO_CONSOLE, true, false",
    "TLS, true, false",
    "TLS_DOMAINS, db.example.org, none",
    "TLS_CLIENT_CA, ca.pem, none",
    "AUDIT_LOG, audit.jsonl, none",
    "AUDIT_LEVEL, read, admin",
    "TOKEN_LIFETIME, 1h, 0",
    "TOKEN_AUDIENCES, db:9181, none",
    "DOCUMENT_ACP_TYPE, local, none",
    "NODE_ACP_SCOPE, metrics, node",
    "BACKUP_FOLDER, backups, false"
  })
  void givenAProtection_whenItsFlagIsOmitted_thenItStaysUntilItIsTurnedOff(
      Setting setting, String on, String off) throws IOException {
    String initial = settings().text(setting);
    start(setting.flag() + "=" + on);
    start();

    assertThat(start().text(setting)).isEqualTo(on);
    assertThat(settings().keptFlags()).containsExactly("--" + setting.flag());
    assertThat(start(setting.flag() + "=" + off).text(setting)).isEqualTo(initial);
    assertThat(start().text(setting)).isEqualTo(initial);
  }

  @Test
  void givenAProtectionInTheFile_whenItsKeyIsRemoved_thenOnlyAnotherValueEndsIt()
      throws IOException {
    Path file = settings().configFile();
    Files.writeString(file, "api: {require-auth: true}");
    start();

    Files.writeString(file, "api: {}");
    assertThat(start().isOn(Setting.REQUIRE_AUTH)).isTrue();
    Files.writeString(file, "api: {require-auth: false}");
    assertThat(start().isOn(Setting.REQUIRE_AUTH)).isFalse();
  }

  @Test
  void givenSettingsThatDependOnAProtection_whenItIsTurnedOff_thenTheyEndWithIt()
      throws IOException {
    start("tls-domain=a.example", "tls-email=a@a.example", "audit-log=a", "audit-level=read");

    assertThat(start("audit-log=b").text(Setting.AUDIT_LEVEL)).isEqualTo("read");
    start("tls=false", "audit-log=none");
    assertThat(settings().keptFlags()).isEmpty();
  }

  @Test
  void givenNoNetwork_whenAStartNamesNewPeersOrAddresses_thenThatEndsIt() throws IOException {
    String address = "p2paddr=/ip4/127.0.0.1/tcp/1";
    start("no-p2p=true", address);

    assertThat(start(address).isOn(Setting.NO_P2P)).isTrue();
    assertThat(start(address, "peers=/ip4/127.0.0.1/tcp/2").isOn(Setting.NO_P2P)).isFalse();
    start("no-p2p=true");
    assertThat(start(address).isOn(Setting.NO_P2P)).isFalse();
  }

  @Test
  void givenTlsOfAnEarlierStart_whenAClientHasNoFlags_thenItTrustsTheNodesCertificate()
      throws IOException {
    Files.writeString(root.resolve("a.key"), "-----BEGIN PRIVATE KEY-----");
    Path certificate = Files.writeString(root.resolve("a.crt"), "-----BEGIN CERTIFICATE-----");
    start("pubkeypath=a.key", "privkeypath=a.crt");

    assertThat(settings().nodeAddress()).isEqualTo("https://127.0.0.1:9181");
    assertThat(settings().trustedCertificates()).isEqualTo(certificate);
    assertThat(settings("url=https://other:1").trustedCertificates()).isNull();
  }

  @Test
  void givenASecretFileThatDoesNotExist_whenItIsNotTheImages_thenThatIsAMistake() {
    assertThat(settings("secret-file=prod.evn").securityMistakes())
        .containsExactly("the secret file prod.evn does not exist");
    assertThat(settings("secret-file=/run/secrets/defradb").securityMistakes()).isEmpty();
  }

  @Test
  void givenEmptyOrUnknownValues_whenTheyAreRead_thenNoneMeansOff() throws IOException {
    environment.putAll(
        Map.of("DEFRA_TOKEN", "", "DEFRA_API_ADDRESS", "", "DEFRA_API_AUDIT_FILE", ""));
    Files.writeString(
        settings().configFile(), "api: {backup-dir: , pubkeypath: '', readonly: true}");

    assertThatThrownBy(settings()::token).hasMessageContaining("DEFRA_TOKEN is empty");
    assertThatThrownBy(settings()::nodeAddress).hasMessageContaining("DEFRA_API_ADDRESS is empty");
    assertThatThrownBy(settings("store=memroy")::isInMemory).hasMessageContaining("memory");
    assertThatThrownBy(settings("keyring-backend=os")::systemKeyring)
        .hasMessageContaining("system");
    assertThat(settings().securityMistakes())
        .containsExactlyInAnyOrder(
            "api.readonly in config.yaml is not a setting",
            "config.yaml has no value for api.backup-dir",
            "DEFRA_API_AUDIT_FILE is empty");
  }
}
