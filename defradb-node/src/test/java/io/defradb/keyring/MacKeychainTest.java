package io.defradb.keyring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.engine.DaemonThreads;
import io.defradb.identity.Keyring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The Keychain gets the Go node's entries. A script stands in for the program {@code security}. */
@DisabledOnOs(OS.WINDOWS)
class MacKeychainTest {
  @TempDir Path folder;

  private Keyring keyring(String script) throws IOException {
    Path program =
        Files.writeString(folder.resolve("security"), "#!/bin/sh\ncd \"${0%/*}\"\n" + script);
    assertThat(program.toFile().setExecutable(true)).isTrue();
    return new SystemKeyring(
        new MacKeychain("defradb", program), new DaemonThreads("keyring"), Duration.ofMinutes(1));
  }

  @Test
  void givenAKey_whenItIsStored_thenItIsEncodedTwiceAndSentOnStandardInput() throws IOException {
    Keyring keyring =
        keyring("[ \"$*\" = -i ] && exec cat > input; sed 's/.* //' input || exit 44");
    keyring.set("peer-key", new byte[] {1, 2, 3});

    assertThat(folder.resolve("input"))
        .hasContent(
            "add-generic-password -U -s 'defradb' -a 'peer-key' -w go-keyring-base64:QVFJRA==");
    assertThat(keyring.get("peer-key").orElseThrow()).containsExactly(1, 2, 3);
    assertThatThrownBy(() -> keyring.set("it's", new byte[] {1, 2, 3}))
        .hasMessageContaining("without quotes");
  }

  @Test
  void givenAWriteWithoutEffect_thenItFails() throws IOException {
    Keyring keyring = keyring("[ \"$*\" = -i ] && exec cat > input; exit 44");
    assertThatThrownBy(() -> keyring.set("key", new byte[1])).hasMessageContaining("not stored");
  }

  @Test
  void givenALockedKeychain_thenItDoesNotAppearEmpty() throws IOException {
    Keyring keyring = keyring("echo User interaction is not allowed. >&2; exit 36");
    assertThatThrownBy(() -> keyring.get("key")).hasMessageContaining("is not allowed");
  }

  @Test
  void givenEntriesOfTwoServices_thenOnlyTheNamespaceIsListed() throws IOException {
    Keyring keyring =
        keyring(
            """
            entry='keychain: "login"\\nattributes:\\n    "acct"<blob>="%s"\\n    "svce"<blob>="%s"\\n'
            printf "$entry" peer-key defradb mail defradb2
            """);
    assertThat(keyring.names()).containsExactly("peer-key");
  }
}
