package io.defradb.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.cli.command.Console;
import io.defradb.cli.command.Dispatcher;
import io.defradb.identity.FileKeyring;
import io.defradb.node.DefraNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code defradb keyring change-secret}. */
@Tag("slow")
class ChangeSecretTest {
  @TempDir Path root;

  private FileKeyring keyring(Path folder, String secret) {
    return new FileKeyring(folder, secret, new SecureRandom());
  }

  private Path keys() {
    return root.resolve("keys");
  }

  private String change(String current, String input) {
    var output = new ByteArrayOutputStream();
    var printer = new PrintStream(output, true, StandardCharsets.UTF_8);
    var in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
    var console = new Console(in, printer, printer, Map.of("DEFRA_KEYRING_SECRET", current), root);
    new Dispatcher(Main.root())
        .run(console, new String[] {"keyring", "change-secret", "-", "--rootdir", root.toString()});
    return output.toString(StandardCharsets.UTF_8);
  }

  @Test
  void givenReplacedAndAbandonedKeys_whenChanged_thenNoFileOpensWithTheOldSecret()
      throws IOException {
    keyring(keys(), "old").set("a", new byte[] {1});
    keyring(keys(), "old").set("a", new byte[] {2});
    Files.copy(keys().resolve("a"), keys().resolve(".a123.part"));

    assertThat(change("old", "new\n")).startsWith("Encrypted 2 keys.");

    assertThat(keys().toFile().list()).containsExactlyInAnyOrder("a", ".a.1");
    Files.move(keys().resolve(".a.1"), keys().resolve("former"));
    assertThat(keyring(keys(), "new").get("a")).contains(new byte[] {2});
    assertThat(keyring(keys(), "new").get("former")).contains(new byte[] {1});
    for (String name : List.of("a", "former")) {
      assertThatThrownBy(() -> keyring(keys(), "old").get(name)).hasMessageContaining("decrypt");
    }
  }

  @Test
  void givenAnInterruptedChange_whenRepeated_thenAllKeysHaveTheNewSecret() {
    keyring(keys(), "new").set("a", new byte[] {1});
    keyring(keys(), "old").set("b", new byte[] {2});

    assertThat(change("old", "new")).startsWith("Encrypted 2 keys.");

    assertThat(keyring(keys(), "new").get("a")).contains(new byte[] {1});
    assertThat(keyring(keys(), "new").get("b")).contains(new byte[] {2});
  }

  @Test
  void givenAKeyWithAThirdSecretOrAnEmptySecret_whenChanged_thenNothingChanges() {
    keyring(keys(), "old").set("a", new byte[] {1});
    keyring(keys(), "other").set("b", new byte[] {2});

    assertThat(change("old", "new")).contains("neither the current nor the new secret");
    assertThat(change("old", "\n")).contains("must be one line");

    assertThat(keyring(keys(), "old").get("a")).contains(new byte[] {1});
  }

  @Test
  void givenARunningNode_whenChanged_thenItIsRejectedUntilTheNodeHasStopped() {
    try (DefraNode unused = DefraNode.builder().directory(root, "old").start()) {
      assertThat(change("old", "new")).contains("stop the node first");
    }
    assertThat(change("old", "new")).startsWith("Encrypted 3 keys.");
    DefraNode.builder().directory(root, "new").start().close();
  }
}
