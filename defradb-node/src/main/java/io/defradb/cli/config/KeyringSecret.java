package io.defradb.cli.config;

import io.defradb.error.DefraException;
import io.defradb.identity.FileKeyring;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Opens a keyring of files with the password of the settings. It tests the password only when the
 * keyring is needed, and returns the tested keyring, so that the key is derived once.
 */
public final class KeyringSecret {
  private static final String REMEDY =
      "Stop the node, and run `defradb keyring change-secret` with the complete secret";

  private final Path folder;
  private final Secret secret;
  private final List<String> names;
  private final Map<String, FileKeyring> keyrings = new HashMap<>();
  private @Nullable String password;

  /** Throws if the keyring is new, and cannot have the password. */
  public KeyringSecret(Settings settings) {
    folder = settings.keyringFolder();
    secret = settings.keyringSecret();
    names = secret.isGiven() ? FileKeyring.namesIn(folder) : List.of();
    if (names.isEmpty()) {
      password = secret.isGiven() ? secret.forNew() : "";
    }
  }

  /** Returns whether the user has given a password. */
  public boolean isGiven() {
    return secret.isGiven();
  }

  /** Returns the password; empty if none is given. */
  public synchronized String password() {
    if (password == null) {
      password = secret.forExisting(this::opens, "the keyring", REMEDY);
    }
    return password;
  }

  /** Returns the keyring. Throws {@code DECRYPTION_FAILED} if no password is given. */
  public synchronized FileKeyring keyring() {
    return keyring(password());
  }

  private boolean opens(String reading) {
    try {
      // An interrupted change of the secret has left the last key under the old one.
      return keyring(reading).get(names.getLast()).isPresent();
    } catch (DefraException wrong) {
      return false; // the caller's own use of the keyring reports the reason
    }
  }

  private FileKeyring keyring(String reading) {
    return keyrings.computeIfAbsent(
        reading, _ -> new FileKeyring(folder, reading, new SecureRandom()));
  }
}
