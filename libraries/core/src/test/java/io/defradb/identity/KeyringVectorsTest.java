package io.defradb.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.crypto.HexText;
import io.defradb.error.DefraException;
import io.defradb.testing.Vectors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keyring files written by the reference can be opened. */
@Tag("slow")
class KeyringVectorsTest {
  @TempDir Path directory;

  static Stream<Named<JsonNode>> files() {
    return Vectors.cases("keyring").stream()
        .filter(vector -> vector.has("file"))
        .map(vector -> Named.of(vector.get("name").asText(), vector));
  }

  static Stream<Named<JsonNode>> folders() {
    return Vectors.cases("keyring").stream()
        .filter(vector -> vector.has("files"))
        .map(vector -> Named.of(vector.get("name").asText(), vector));
  }

  @ParameterizedTest
  @MethodSource("files")
  void givenAFileOfTheReference_whenRead_thenItsKeyIsThere(JsonNode vector) throws IOException {
    String name = vector.get("key").asText();
    Files.writeString(directory.resolve(name), vector.get("file").asText());
    Keyring keyring = keyring(vector.get("password").asText());
    String printed = vector.get("exportStderr").asText();
    if (printed.startsWith("Error: ")) {
      assertThatThrownBy(() -> keyring.get(name)).hasMessage(printed.substring(7));
    } else {
      assertThat(keyring.get(name).orElseThrow())
          .isEqualTo(HexText.parse(vector.get("plaintext").asText()));
    }
  }

  @ParameterizedTest
  @MethodSource("files")
  void givenAWrongPassword_thenTheTextIsTheReferences(JsonNode vector) throws IOException {
    String name = vector.get("key").asText();
    if (vector.get("plaintext").asText().isEmpty()) {
      return; // an empty key matches without a password
    }
    Files.writeString(directory.resolve(name), vector.get("file").asText());
    assertThatThrownBy(() -> keyring("another").get(name))
        .isInstanceOf(DefraException.class)
        .hasMessage(vector.get("wrongPasswordError").asText().substring("Error: ".length()));
  }

  @ParameterizedTest
  @MethodSource("folders")
  void givenAFolderOfTheReference_thenEveryKeyIsListedAndOpens(JsonNode vector) throws IOException {
    for (Map.Entry<String, JsonNode> file : vector.get("files").properties()) {
      Files.writeString(directory.resolve(file.getKey()), file.getValue().asText());
    }
    Keyring keyring = keyring(vector.get("password").asText());
    for (Map.Entry<String, JsonNode> text : vector.get("plaintexts").properties()) {
      assertThat(keyring.names()).contains(text.getKey());
      assertThat(keyring.get(text.getKey()).orElseThrow())
          .isEqualTo(HexText.parse(text.getValue().asText()));
    }
  }

  @Test
  void givenASetKey_thenItComesBackFromAFileOnlyItsOwnerReads() throws IOException {
    Keyring keyring = keyring("secret");
    keyring.set("encryption-key", new byte[] {1, 2, 3});
    keyring.set("encryption-key", new byte[] {4, 5, 6});
    assertThat(keyring.get("encryption-key").orElseThrow()).containsExactly(4, 5, 6);
    assertThat(keyring.get("peer-key")).isEmpty();
    assertThat(keyring.names()).containsExactly("encryption-key");
    assertThat(
            PosixFilePermissions.toString(
                Files.getPosixFilePermissions(directory.resolve("encryption-key"))))
        .isEqualTo("rw-------");
  }

  @Test
  void givenADamagedFile_whenRead_thenItIsNamed() throws IOException {
    Path file = directory.resolve("peer-key");
    Keyring keyring = keyring("secret");
    keyring.set("peer-key", new byte[] {1, 2, 3});
    String anotherTag = Files.readString(file).replaceFirst("[^.]+$", "A".repeat(22));
    for (String damaged : List.of("", "x.y", anotherTag)) {
      Files.writeString(file, damaged);
      assertThatThrownBy(() -> keyring.get("peer-key"))
          .hasMessageStartingWith("key is damaged: jwe.Decrypt: failed")
          .hasMessageEndingWith(". Name: peer-key");
    }
  }

  /** Data encrypted with it can be decrypted only with the same key. */
  @Test
  void givenAKeyThatIsReplaced_whenRestored_thenItOpensAgain() throws IOException {
    Keyring keyring = keyring("secret");
    for (byte key = 1; key <= 3; key++) {
      keyring.set("encryption-key", new byte[] {key});
    }
    assertThat(keyring.names()).containsExactly("encryption-key");
    for (byte key = 1; key <= 2; key++) {
      Files.copy(directory.resolve(".encryption-key." + key), directory.resolve("former-" + key));
      assertThat(keyring.get("former-" + key).orElseThrow()).containsExactly(key);
    }
  }

  @Test
  void givenAFileInPlaceOfTheFolder_whenUsed_thenTheReasonIsReported() throws IOException {
    Path file = Files.writeString(directory.resolve("keys"), "");
    Keyring keyring = new FileKeyring(file, "secret", new SecureRandom());
    assertThatThrownBy(keyring::names)
        .hasMessage("failed to list keys. Reason: " + file + ": not a directory");
    assertThatThrownBy(() -> keyring.set("a", new byte[1]))
        .hasMessage("failed to write key. Reason: " + file + ": file exists");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "../x", "a/b", ".hidden", "a\\b"})
  void givenANameThatLeavesTheFolder_thenItIsRefused(String name) {
    assertThatThrownBy(() -> keyring("secret").set(name, new byte[1]))
        .hasMessageStartingWith("invalid key name");
  }

  /** Java decodes the bytes of "schlüssel" to these texts in the locales C and ISO-8859-1. */
  @ParameterizedTest
  @ValueSource(strings = {"schl\ufffd\ufffdssel", "schl\u00c3\u00bcssel"})
  void givenASecretThatWasMisreadByTheLocale_whenItIsReadRight_thenTheKeyOpens(String misread) {
    keyring(misread).set("peer-key", new byte[] {1, 2, 3});
    assertThat(keyring("schlüssel").get("peer-key").orElseThrow()).containsExactly(1, 2, 3);
    assertThatThrownBy(() -> keyring("schlössen").get("peer-key"))
        .hasMessageContaining("failed to unwrap key");
  }

  @Test
  void givenNoSecret_thenTheTextIsTheReferences() {
    assertThatThrownBy(() -> keyring("")).hasMessage("missing keyring secret");
  }

  @Test
  void givenKeysOfOneRun_thenTheyShareASaltThatNoOtherRunHas() throws Exception {
    Keyring first = keyring("secret");
    first.set("a", new byte[] {1});
    first.set("b", new byte[] {2});
    keyring("secret").set("c", new byte[] {3});

    assertThat(header("b")).isEqualTo(header("a")).isNotEqualTo(header("c"));
    Keyring again = keyring("secret");
    assertThat(again.get("c")).contains(new byte[] {3});
    assertThat(again.get("a")).contains(new byte[] {1});
    assertThat(again.get("b")).contains(new byte[] {2});
  }

  private String header(String name) throws IOException {
    return Files.readString(directory.resolve(name)).split("\\.")[0];
  }

  private Keyring keyring(String password) {
    return new FileKeyring(directory, password, new SecureRandom());
  }
}
