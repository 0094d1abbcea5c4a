package io.defradb.cli.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.Console;
import io.defradb.cli.config.Settings;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every start reports which data are not stored, and which protection an earlier start disabled.
 */
class StartWarningsTest {
  private static final String LOST = "In-memory store: all data is lost when the node stops";

  @TempDir Path root;

  private final Map<String, List<String>> flags = new HashMap<>();
  private final Map<String, String> environment = new HashMap<>();

  @Test
  void givenDefaults_thenThereIsNothingToSay() {
    assertThat(warnings()).isEmpty();
  }

  @Test
  void givenAnIdentityWithoutAStore_thenTheEmptyStartIsReported() throws Exception {
    Files.createFile(Files.createDirectories(root.resolve("keys")).resolve("node-identity-key"));
    assertThat(warnings()).singleElement().asString().contains("starts empty");
    Files.createFile(Files.createDirectories(root.resolve("data")).resolve("CURRENT"));
    assertThat(warnings()).isEmpty();
  }

  @Test
  void givenTheFlagForMemory_thenTheLossIsSaid() {
    flags.put("store", List.of("memory"));
    assertThat(warnings()).containsExactly(LOST);
  }

  /** Version 0.1.0 and the reference write the flag of the first start to the file. */
  @Test
  void givenAConfigurationForMemory_thenItIsNamedWithTheStoreThatIsNotUsed() throws Exception {
    Files.writeString(root.resolve("config.yaml"), "datastore:\n    store: memory\n");
    Files.createDirectories(root.resolve("data"));
    Files.writeString(root.resolve("data/CURRENT"), "MANIFEST-000005\n");
    assertThat(warnings())
        .containsExactly(
            LOST,
            "To keep data, set datastore.store to badger in " + root.resolve("config.yaml"),
            "The store on disk is not used. It stays unchanged in " + root.resolve("data"));
  }

  @Test
  void givenProtectionTurnedOffByTheConfiguration_thenItIsSaid_andByAFlagNot() throws Exception {
    flags.put("no-signing", List.of("true"));
    assertThat(warnings()).isEmpty();
    flags.clear();
    Files.writeString(root.resolve("config.yaml"), "datastore:\n    nosigning: true\n");
    assertThat(warnings())
        .containsExactly("Commits are not signed: datastore.nosigning is true in config.yaml");
  }

  @Test
  void givenVariablesThatAreNoSettings_thenTheyAreNamed() {
    environment.put("DEFRA_LOG_LEVL", "debug");
    environment.put("DEFRA_IDENTITY", "11".repeat(32));
    environment.put("DEFRA_API_CONSOLEDISABLED", "true");
    environment.put("PATH", "/bin");

    assertThat(warnings()).containsExactly("Unknown setting, ignored: DEFRA_LOG_LEVL");
  }

  private List<String> warnings() {
    Map<String, List<String>> given = new HashMap<>(flags);
    given.put("rootdir", List.of(root.toString()));
    var nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    var console = new Console(InputStream.nullInputStream(), nowhere, nowhere, environment, root);
    var settings = Settings.of(new Call(console, List.of("defradb", "start"), List.of(), given));
    return StartWarnings.of(settings, NodeConfigs.of(settings, null), false);
  }
}
