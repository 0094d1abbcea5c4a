package io.defradb.cli.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.Console;
import io.defradb.crypto.KeyType;
import io.defradb.file.PrivateFiles;
import io.defradb.identity.Identity;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Precedence: flag, environment, file, default. */
class SettingsTest {
  @TempDir Path folder;

  private final Map<String, String> environment = new HashMap<>();
  private final Map<String, List<String>> flags = new HashMap<>();

  @Test
  void givenAllLayers_thenTheStrongestWins() throws Exception {
    assertThat(settings().text(Setting.ADDRESS)).isEqualTo("127.0.0.1:9181");
    write("API:\n  Address: file:1\n");
    assertThat(settings().text(Setting.ADDRESS)).isEqualTo("file:1");
    Files.writeString(folder.resolve(".env"), "DEFRA_API_ADDRESS=secret:2\n");
    assertThat(settings().text(Setting.ADDRESS)).isEqualTo("secret:2");
    environment.put("DEFRA_API_ADDRESS", "environment:3");
    assertThat(settings().text(Setting.ADDRESS)).isEqualTo("environment:3");
    flags.put("url", List.of("flag:4"));
    assertThat(settings().text(Setting.ADDRESS)).isEqualTo("flag:4");
  }

  @Test
  void givenAnEmptyListAsFlag_thenItReplacesTheListOfTheFileAndTheDefault() throws Exception {
    write("api:\n  allowed-origins: ['*']\n");
    flags.put("allowed-origins", List.of());
    flags.put("p2paddr", List.of());
    assertThat(settings().list(Setting.ALLOWED_ORIGINS)).isEmpty();
    assertThat(settings().list(Setting.P2P_ADDRESSES)).isEmpty();
  }

  @Test
  void givenTrustedCertificates_thenTheSecretFileMayNameThem() throws Exception {
    assertThat(settings().trustedCertificates()).isNull();
    Files.writeString(folder.resolve(".env"), "SSL_CERT_FILE=server.crt\n");
    assertThat(settings().trustedCertificates()).isEqualTo(Path.of("server.crt"));
  }

  @Test
  void givenAnIdentity_thenItIsAKeyOrAFileThatHoldsOne() throws Exception {
    Identity ann = Identity.generate(KeyType.SECP256K1, new SecureRandom());
    Identity bob = Identity.generate(KeyType.ED25519, new SecureRandom());
    String hex = ann.privateKey().raw().toHex();
    assertThat(settings().identity()).isEmpty();
    Files.writeString(folder.resolve("ann.key"), hex + "\r\n");
    Files.writeString(
        folder.resolve("bob.json"),
        "\uFEFF{\"PrivateKey\": \"%s\", \"KeyType\": \"ed25519\"}"
            .formatted(bob.privateKey().raw().toHex()));
    Files.writeString(folder.resolve(".env"), "DEFRA_IDENTITY=bob.json\n");
    assertThat(settings().identity().orElseThrow().did()).isEqualTo(bob.did());
    environment.put("DEFRA_IDENTITY", "ann.key");
    assertThat(settings().identity().orElseThrow().did()).isEqualTo(ann.did());
    flags.put("identity", List.of(hex));
    assertThat(settings().identity().orElseThrow().did()).isEqualTo(ann.did());
    flags.put("identity", List.of("bob.json"));
    assertThat(settings().identity().orElseThrow().did()).isEqualTo(bob.did());
  }

  @Test
  void givenAnIdentityThatIsNone_thenTheErrorNamesTheFileAndShowsNothingOfIt() throws Exception {
    Files.writeString(folder.resolve("ann.json"), "{\"secret\": \"abc\"}");
    flags.put("identity", List.of("ann.json"));
    assertThatThrownBy(() -> settings().identity())
        .hasMessage("ann.json holds no private key: make one with 'defradb identity new'");
    flags.put("identity", List.of("nobody.json"));
    assertThatThrownBy(() -> settings().identity())
        .hasMessageStartingWith("encoding/hex: invalid byte");
  }

  /** Git's shell sets HOME, which may be on another drive. */
  @ParameterizedTest
  @CsvSource({"Windows_NT, profile/node", "'', home/node"})
  void givenARootInTheUsersFolder_thenItIsInTheProfileOnWindows(String system, String root) {
    environment.putAll(Map.of("OS", system, "HOME", "home", "USERPROFILE", "profile"));
    flags.put("rootdir", List.of("~/node"));
    assertThat(settings().root()).isEqualTo(folder.resolve(root));
  }

  @Test
  void givenASwitch_thenAllWordsForTrueTurnItOn() throws Exception {
    for (String word : List.of("1", "t", "TRUE", "true")) {
      environment.put("DEFRA_DEVELOPMENT", word);
      assertThat(settings().isOn(Setting.DEVELOPMENT)).isTrue();
    }
    environment.put("DEFRA_DEVELOPMENT", "0");
    assertThat(settings().isOn(Setting.DEVELOPMENT)).isFalse();
  }

  /** A node must not start without the protection that somebody meant to turn on. */
  @Test
  void givenASwitch_whenItsValueIsNeitherTrueNorFalse_thenItIsRefused() throws Exception {
    environment.put("DEFRA_API_TLS", "enabled");
    assertThatThrownBy(() -> settings().isOn(Setting.TLS))
        .hasMessage("invalid argument \"enabled\" for api.tls: must be true or false");
    flags.put("node-acp-enable", List.of("--identity")); // the flag takes the next word
    assertThatThrownBy(() -> settings().isOn(Setting.NODE_ACP))
        .hasMessage("invalid argument \"--identity\" for acp.node.enable: must be true or false");
    write("development: ''\n");
    assertThat(settings().isOn(Setting.DEVELOPMENT)).isFalse();
  }

  @Test
  void givenASwitchInTheEnvironment_thenItMayHaveTheWordsOfTheFile() {
    environment.put("DEFRA_API_TLS", "Yes");
    environment.put("DEFRA_DEVELOPMENT", "off");
    assertThat(settings().isOn(Setting.TLS)).isTrue();
    assertThat(settings().isOn(Setting.DEVELOPMENT)).isFalse();
  }

  @Test
  void givenAListInOneText_thenBlanksAndCommasSplitIt() throws Exception {
    write("api:\n  allowed-hosts: a.lan, b.lan\n");
    environment.put("DEFRA_API_ALLOWED_ORIGINS", "https://a.example,https://b.example");
    assertThat(settings().list(Setting.ALLOWED_HOSTS)).containsExactly("a.lan", "b.lan");
    assertThat(settings().list(Setting.ALLOWED_ORIGINS))
        .containsExactly("https://a.example", "https://b.example");
  }

  @Test
  void givenLists_thenBlanksSplitThemInTheEnvironment() throws Exception {
    write(
        "net:\n"
            + "  peers: [/a, /b]\n"
            + "  relayEnabled: true\n"
            + "tls: true\n"
            + "replicator:\n"
            + "  retryintervals: [1, 2]\n");
    assertThat(settings().list(Setting.PEERS)).containsExactly("/a", "/b");
    assertThat(settings().isOn(Setting.RELAY)).isTrue();
    assertThat(settings().isOn(Setting.TLS)).isTrue();
    assertThat(settings().list(Setting.RETRY_INTERVALS)).containsExactly("1", "2");
    environment.put("DEFRA_NET_PEERS", "/c /d");
    environment.put("DEFRA_API_ALLOWED_ORIGINS", "*");
    assertThat(settings().list(Setting.PEERS)).containsExactly("/c", "/d");
    assertThat(settings().list(Setting.ALLOWED_ORIGINS)).containsExactly("*");
  }

  @Test
  void givenAFirstStart_thenTheValuesInForceAreKeptAndNeverRewritten() throws Exception {
    flags.put("url", List.of("localhost:9182"));
    flags.put("peers", List.of("/ip4/1.2.3.4/tcp/1/p2p/x"));
    flags.put("no-p2p", List.of("true"));
    environment.put("DEFRA_KEYRING_SECRET", "never written");
    settings().writeConfigFile();
    String kept = Files.readString(folder.resolve("root/config.yaml"));
    assertThat(kept).doesNotContain("never written").startsWith("\"\": ");
    flags.clear();
    environment.clear();
    assertThat(settings().text(Setting.ADDRESS)).isEqualTo("localhost:9182");
    assertThat(settings().list(Setting.PEERS)).containsExactly("/ip4/1.2.3.4/tcp/1/p2p/x");
    assertThat(settings().isOn(Setting.NO_P2P)).isTrue();
    assertThat(settings().list(Setting.RETRY_INTERVALS)).startsWith("30", "60");
    flags.put("url", List.of("other:1"));
    settings().writeConfigFile();
    assertThat(Files.readString(folder.resolve("root/config.yaml"))).isEqualTo(kept);
  }

  /** Later starts would store nothing, or create a store without encryption and signatures. */
  @Test
  void givenAFirstStartInMemory_thenLaterOnesKeepAndProtectTheirData() throws Exception {
    flags.put("no-keyring", List.of("true"));
    flags.put("no-encryption", List.of("true"));
    flags.put("no-signing", List.of("true"));
    flags.put("development", List.of("true"));
    flags.put("url", List.of("localhost:9182"));
    environment.put("DEFRA_DATASTORE_STORE", "memory");
    assertThat(settings().isInMemory()).isTrue();
    settings().writeConfigFile();
    flags.clear();
    environment.clear();
    assertThat(settings().isInMemory()).isFalse();
    for (Setting setting :
        List.of(
            Setting.NO_KEYRING, Setting.NO_ENCRYPTION, Setting.NO_SIGNING, Setting.DEVELOPMENT)) {
      assertThat(settings().isOn(setting)).as(setting.key()).isFalse();
    }
    assertThat(settings().text(Setting.ADDRESS)).isEqualTo("localhost:9182");
  }

  @Test
  void givenDefaults_thenTheFileIsTheReferences() throws Exception {
    settings().writeConfigFile();
    assertThat(Files.readString(folder.resolve("root/config.yaml")).lines().skip(1))
        .startsWith(
            "acp:",
            "    document:",
            "        sourcehub:",
            "            address: \"\"",
            "        type: none",
            "    node:",
            "        enable: false",
            "api:",
            "    address: 127.0.0.1:9181",
            "    allowed-origins: []",
            "    privkeypath: \"\"",
            "    pubkeypath: \"\"",
            "datastore:",
            "    badger:",
            "        path: data",
            "        valuelogfilesize: 1073741824")
        .doesNotContain("    mdnsdisabled: false", "    relays: []")
        .endsWith("        - 1920", "secretfile: .env", "telemetry:", "    disabled: false");
  }

  @Test
  void givenAFileWrittenByHand_thenYamlsOtherFormsAreUnderstood() throws Exception {
    write(
        """
        common: &common {ADDRESS: "other:1", port: 0x10}
        api: {<<: *common, allowed-origins: [a, 'b c', 7]}
        net:
          p2pdisabled: yes
          peers: ~
        log: {level: error}
        """);
    assertThat(settings().text(Setting.ADDRESS)).isEqualTo("other:1");
    assertThat(settings().list(Setting.ALLOWED_ORIGINS)).containsExactly("a", "b c", "7");
    assertThat(settings().isOn(Setting.NO_P2P)).isTrue();
    assertThat(settings().list(Setting.PEERS)).isEmpty();
    assertThat(settings().text(Setting.LOG_LEVEL)).isEqualTo("error");
  }

  @Test
  void givenTextsOrListsWhereSettingsBelong_thenTheFileIsRefused() throws Exception {
    write("only words");
    assertThatThrownBy(() -> settings().text(Setting.ADDRESS))
        .hasMessage("While parsing config: yaml: the file holds no settings");
    write("api:\n  allowed-origins: [[a]]\n");
    assertThatThrownBy(() -> settings().text(Setting.ADDRESS))
        .hasMessage("While parsing config: yaml: line 2: expected a string");
  }

  @Test
  void givenABrokenFile_thenItIsNamed() throws Exception {
    write("a: [\n");
    assertThatThrownBy(() -> settings().text(Setting.ADDRESS))
        .hasMessageStartingWith("While parsing config: yaml: line 2: ");
  }

  @Test
  void givenASecretFileThatIsABareSecret_thenItsLineIsReportedAndNotTheSecret() throws Exception {
    Files.writeString(folder.resolve(".env"), "# mine\nsecret\n");
    assertThatThrownBy(this::settings)
        .hasMessage(
            "unexpected character \"\\n\" in variable name near \"...\": KEY=value is expected in"
                + " line 2 of .env");
  }

  @Test
  void givenFilesThatCannotBeRead_whenLookedFor_thenTheReasonIsReported() throws Exception {
    Files.write(folder.resolve(".env"), new byte[] {'A', '=', (byte) 0xff});
    assertThatThrownBy(this::settings)
        .hasMessage(
            "open .env: not valid UTF-8 in line 1, probably saved or typed in another encoding such"
                + " as Windows-1252; save it as UTF-8");
    Path file = folder.resolve("root/config.yaml");
    Files.createDirectories(file);
    assertThatThrownBy(this::settings).hasMessage("open " + file + ": is a directory");
    Files.delete(file);
    Files.delete(file.getParent());
    Files.createFile(file.getParent());
    assertThatThrownBy(this::settings).hasMessage("open " + file + ": not a directory");
  }

  @Test
  void givenDotEnvSyntax_thenQuotesExportAndCommentsAreUnderstood() {
    assertThat(DotEnv.parse("# c\nA=1 # x\nexport B='x #y'\nC=\"a\\nb\\\"c\"\nD: z\n\nE=\n"))
        .containsExactlyInAnyOrderEntriesOf(
            Map.of("A", "1", "B", "x #y", "C", "a\nb\"c", "D", "z", "E", ""));
  }

  /** A secret that differs from the reference's could not decrypt keys stored by it. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "A=pa$word | pa$word",
        "A=pa$WORD | pa",
        "B=x~A=pa${B}y | paxy",
        "B=x~A='pa$B' | pa$B",
        "B=x~A=\"pa$B\" | pax",
        "A=pa\\$WORD | pa$WORD",
        "A=a # b # c | a # b",
        "A=a#b | a#b",
        "A=\"x~y\" | x~y",
        "A=\"a\\tb\" | atb",
        "A=s~A=t | t",
        "A : s | s",
        "secret | `<none>`",
      })
  void givenAValue_whenRead_thenItIsTheReferences(String text, String value) {
    assertThat(DotEnv.parse(text.replace('~', '\n')).getOrDefault("A", "<none>"))
        .isEqualTo(value.replace('~', '\n'));
  }

  @Test
  void givenAQuoteWithoutAnEnd_whenRead_thenItIsRefused() {
    assertThatThrownBy(() -> DotEnv.parse("A=\"x\ny"))
        .hasMessage("unterminated quoted value in line 1");
  }

  private void write(String yaml) throws Exception {
    Files.createDirectories(folder.resolve("root"));
    Files.writeString(folder.resolve("root/config.yaml"), yaml);
  }

  private Settings settings() {
    Map<String, List<String>> given = new HashMap<>(flags);
    given.putIfAbsent("rootdir", List.of(folder.resolve("root").toString()));
    var nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    var console = new Console(InputStream.nullInputStream(), nowhere, nowhere, environment, folder);
    return Settings.of(new Call(console, List.of("defradb"), List.of(), given));
  }

  @Test
  void givenLinesThatEndWithCr_thenNoCommentOrValueSwallowsThemUnnoticed() {
    assertThat(DotEnv.entries("# secrets\rA=one\rB=two\r").get("A").alteration())
        .isEqualTo(DotEnv.Alteration.RETURN);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{} | {api.tls: true, api.pubkeypath: certs/server.crt} | TLS | true",
        "{api.tls: false} | {api.tls: true, api.pubkeypath: a.crt} | PUBLIC_KEY_PATH | a.crt",
        "{} | {api.acme.domains: [db.example]} | TLS_DOMAINS | db.example",
        "{api.pubkeypath: b.crt} | {api.tls: true, api.pubkeypath: a.crt} | PUBLIC_KEY_PATH | b.crt",
        "{api.pubkeypath: b.crt} | {api.acme.domains: [db.example]} | TLS_DOMAINS | ''",
        "{development: yes} | {} | DEVELOPMENT | false",
        "{net.kms: pubsub} | {net.kms: none} | KEY_EXCHANGE | none",
        "{acp.node.scope: access} | {} | NODE_ACP_SCOPE | node",
        "{acp.node.scope: metrics} | {} | NODE_ACP_SCOPE | metrics",
        "{api.allowed-origins: [a, b]} | {api.allowed-origins: [a]} | ALLOWED_ORIGINS | a",
        "{api.allowed-hosts: [\"*\"]} | {} | ALLOWED_HOSTS | ''",
        "{api.allowed-hosts: [new.lan]} | {api.allowed-hosts: [old.lan]} | ALLOWED_HOSTS | new.lan"
      })
  void givenAnExistingFile_whenRestored_thenItIsNotMoreOpenThanTheOriginal(
      String existing, String original, Setting setting, String value) throws Exception {
    write(existing);

    new RestoredConfig(settings(), original, original).write(true, true);

    assertThat(settings().text(setting)).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "set DEFRA_API_REQUIRE_AUTH=true | did you mean DEFRA_API_REQUIRE_AUTH",
        "A=1~DEFRA_API_REQUIRE_AUTH true | .env lacks a = in line 2",
        "A=1^DEFRA_API_REQUIRE_AUTH=true | .env has lines that end with CR",
        "DEFRA_API_TLS=true~DEFRA_API_TLS=false | .env has several values for DEFRA_API_TLS"
      })
  void givenALineOfTheSecretFileWithoutEffect_thenItIsAMistake(String text, String mistake)
      throws Exception {
    Files.writeString(folder.resolve(".env"), text.replace('~', '\n').replace('^', '\r'));

    assertThat(settings().securityMistakes()).singleElement().asString().contains(mistake);
  }

  @Test
  void givenASettingThatWouldIncludeTheNextLines_thenTheErrorShowsNoSecret() throws Exception {
    Files.writeString(folder.resolve(".env"), "DEFRA_API_TLS=true\rDEFRA_KEYRING_SECRET=hidden\r");

    assertThatThrownBy(this::settings)
        .hasMessage("a line ends with CR instead of LF after the value for DEFRA_API_TLS of .env");
  }

  @Test
  void givenAnotherBackupWithoutTheProvider_thenOnlyItsMoreClosedSettingsAreNamed() {
    String newest = "{api.oidc.issuer: old, api.require-auth: true}";

    assertThat(new RestoredConfig(settings(), newest, newest).moreOpenThan("api.audit.level: read"))
        .containsExactly(
            "api.audit.level is \"read\" there, and \"admin\" here",
            "api.oidc.issuer is \"\" there, and \"old\" here");
  }

  @Test
  void givenSettingsThatOnlyAnotherCopyHasClosed_thenTheRestoredFileHasThem() throws Exception {
    String common = "{api.oidc.issuer: old, api.oidc.audience: db, api.token-lifetime: 2h}";
    String newest = "{api.oidc.issuer: old, api.oidc.audience: db, api.token-lifetime: 3h}";
    var config = new RestoredConfig(settings(), newest, newest);

    config.adoptClosed(common, "{api.audit.level: read, api.token-lifetime: 1h}");
    config.write(true, true);

    assertThat(
            Stream.of(
                    Setting.AUDIT_LEVEL,
                    Setting.OIDC_ISSUER,
                    Setting.OIDC_AUDIENCE,
                    Setting.TOKEN_LIFETIME)
                .map(settings()::text))
        .containsExactly("read", "", "", "3h");
  }

  @ParameterizedTest
  @ValueSource(strings = {"api: {require-auth: }", "api.require-auth: ''", "api.require-auth: ~"})
  void givenASwitchForSecurityWithoutAValue_thenItIsAMistake(String text) throws Exception {
    PrivateFiles.write(settings().configFile(), text);

    assertThat(settings().securityMistakes())
        .containsExactly("config.yaml has no value for api.require-auth");
  }

  @Test
  void givenAnEmptyVariableOfASwitchForSecurity_thenItIsAMistakeUnlessTheSwitchIsOn()
      throws Exception {
    String mistake = "DEFRA_API_REQUIRE_AUTH is empty";
    Files.writeString(folder.resolve(".env"), "DEFRA_API_REQUIRE_AUTH=\n");
    assertThat(settings().securityMistakes()).containsExactly(mistake);

    Files.delete(folder.resolve(".env"));
    environment.put("DEFRA_API_REQUIRE_AUTH", "");
    assertThat(settings().securityMistakes()).containsExactly(mistake);

    write("api: {require-auth: true}");
    assertThat(settings().securityMistakes()).isEmpty();
  }

  @Test
  void givenANodeWithTlsInTheRootDirectory_thenClientsUseTls() throws Exception {
    PrivateFiles.write(settings().configFile(), "api: {address: 'localhost:9181', tls: true}");

    assertThat(settings().nodeAddress()).isEqualTo("https://localhost:9181");
  }
}
