package io.defradb.cli.config;

import io.defradb.error.DefraException;
import io.defradb.identity.FileKeyring;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;

/** Determines the password of a keyring of files, depending on whether it has keys already. */
public final class KeyringSecret {
  private static final String REMEDY =
      "Stop the node, and run `defradb keyring change-secret` with the complete secret";

  private KeyringSecret() {}

  /** Returns the password; empty if none is given. Throws if a new keyring cannot have it. */
  public static String of(Settings settings) {
    Secret secret = settings.keyringSecret();
    if (!secret.isGiven()) {
      return "";
    }
    Path folder = settings.keyringFolder();
    List<String> names = FileKeyring.namesIn(folder);
    if (names.isEmpty()) {
      return secret.forNew();
    }
    // An interrupted change of the secret has left the last key under the old one.
    String last = names.get(names.size() - 1);
    return secret.forExisting(reading -> opens(folder, last, reading), "the keyring", REMEDY);
  }

  private static boolean opens(Path folder, String name, String password) {
    try {
      return new FileKeyring(folder, password, new SecureRandom()).get(name).isPresent();
    } catch (DefraException wrong) {
      return false; // the caller's own use of the keyring reports the reason
    }
  }
}
