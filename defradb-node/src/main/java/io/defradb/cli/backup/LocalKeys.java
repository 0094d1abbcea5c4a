package io.defradb.cli.backup;

import io.defradb.backup.BackupKeys;
import io.defradb.backup.BackupManifest;
import io.defradb.backup.BackupRepository;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.config.Secret;
import io.defradb.cli.config.Settings;
import io.defradb.cli.keyring.KeyringGroup;
import io.defradb.error.DefraException;
import io.defradb.identity.Keyring;
import io.defradb.multiformats.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys of a backup: in the backup itself under the passphrase, or in the keyring that the
 * command's settings name.
 */
final class LocalKeys {
  private final Settings settings;
  private final BackupManifest manifest;
  private final SortedMap<String, Bytes> included;

  /** The fingerprints of the keys that the restored node needs. */
  private final SortedMap<String, String> needed;

  /** Opens the included keys, if there is a passphrase. */
  LocalKeys(Settings settings, BackupRepository repository, BackupManifest manifest)
      throws IOException {
    this.settings = settings;
    this.manifest = manifest;
    this.needed = new TreeMap<>(manifest.keys().fingerprints());
    Secret passphrase = settings.backupPassphrase();
    if (!passphrase.isGiven()) {
      this.included = new TreeMap<>();
    } else {
      this.included =
          manifest.keys().areIncluded()
              ? open(manifest.keys(), passphrase)
              : borrow(repository, manifest.keys(), passphrase);
    }
  }

  /** Returns those of the same keys that other backups include, if the passphrase opens them. */
  private static SortedMap<String, Bytes> borrow(
      BackupRepository repository, BackupKeys needed, Secret passphrase) throws IOException {
    Map<Map<String, String>, BackupKeys> newestByKeys = new LinkedHashMap<>();
    repository.all(damage -> {}).stream()
        .map(backup -> backup.manifest().keys())
        .filter(BackupKeys::areIncluded)
        .forEach(keys -> newestByKeys.put(keys.fingerprints(), keys));
    SortedMap<String, Bytes> found = new TreeMap<>();
    for (BackupKeys other : newestByKeys.values()) {
      List<String> names =
          needed.fingerprints().entrySet().stream()
              .filter(other.fingerprints().entrySet()::contains)
              .map(Map.Entry::getKey)
              .filter(name -> !found.containsKey(name))
              .toList();
      try {
        if (!names.isEmpty()) {
          SortedMap<String, Bytes> keys = open(other, passphrase);
          keys.keySet().retainAll(names);
          found.putAll(keys);
        }
      } catch (DefraException wrong) {
        // The keyring may have them.
      }
    }
    return found;
  }

  private static SortedMap<String, Bytes> open(BackupKeys keys, Secret passphrase)
      throws IOException {
    return keys.open(
        passphrase.forExisting(
            reading -> opens(keys, reading),
            "the backup",
            "Create a new backup with the complete passphrase"));
  }

  static boolean opens(BackupKeys keys, String passphrase) {
    try {
      keys.open(passphrase);
      return true;
    } catch (DefraException | IOException wrong) {
      return false; // opening with the usual reading reports the reason
    }
  }

  private static Optional<Bytes> stored(Settings settings, String name) {
    return KeyringGroup.existing(settings).flatMap(keyring -> keyring.get(name)).map(Bytes::wrap);
  }

  /** Returns the key of the store; {@code null} if it is not encrypted. */
  @Nullable Bytes encryption() {
    String name = Keyring.ENCRYPTION_KEY;
    if (!manifest.isEncrypted()) {
      return null;
    }
    return Optional.ofNullable(included.get(name))
        .or(() -> stored(settings, name).filter(key -> isRight(name, key)))
        .or(() ->
            KeyringGroup.existing(settings).stream()
                .flatMap(it -> it.replaced(name).stream())
                .map(Bytes::wrap)
                .filter(key -> isRight(name, key))
                .findAny())
        .orElseThrow(() ->
            new CommandException(
                "the backup needs the "
                    + name
                    + " with the fingerprint "
                    + manifest.keys().fingerprints().get(name)
                    + (manifest.keys().areIncluded()
                        ? ": set " + Settings.BACKUP_PASSPHRASE
                        : ": copy the node's keyring of that time to "
                            + settings.keyringFolder()
                            + ", and set its secret")));
  }

  /** Returns the keyring's key for the store, if it is another one than that of the backup. */
  Optional<Bytes> newerEncryption() {
    String name = Keyring.ENCRYPTION_KEY;
    return manifest.isEncrypted()
        ? stored(settings, name).filter(key -> !isRight(name, key))
        : Optional.empty();
  }

  private boolean isRight(String name, Bytes key) {
    return BackupKeys.fingerprint(key).equals(needed.get(name));
  }

  /**
   * Uses the identity of a newer backup instead of an identity that the node has replaced, because
   * that identity may have leaked. Returns whether the identities differ.
   */
  boolean adoptIdentity(BackupRepository repository, BackupKeys newer) throws IOException {
    String name = Keyring.NODE_IDENTITY_KEY;
    String fingerprint = newer.fingerprints().get(name);
    if (fingerprint == null || fingerprint.equals(needed.getOrDefault(name, fingerprint))) {
      return false;
    }
    if (stored(settings, name).filter(key -> isRight(name, key)).isPresent()) {
      throw new CommandException(
          "the keyring has a " + name + " that the node has replaced: move it away");
    }
    needed.put(name, fingerprint);
    Secret passphrase = settings.backupPassphrase();
    Bytes key = passphrase.isGiven() ? borrow(repository, newer, passphrase).get(name) : null;
    included.compute(name, (_, former) -> key);
    return true;
  }

  /** Leaves the node's peer key and identity in the backup. Throws if the keyring has them. */
  void omitIdentity() {
    for (String name : List.of(Keyring.PEER_KEY, Keyring.NODE_IDENTITY_KEY)) {
      included.remove(name);
      if (stored(settings, name).filter(key -> isRight(name, key)).isPresent()) {
        throw new CommandException(
            "the keyring has the original node's " + name + ": move it away for --new-identity");
      }
    }
  }

  /** Throws if the keyring cannot take the included keys. A stored key is never replaced. */
  void requireStorable() {
    String encryption = Keyring.ENCRYPTION_KEY;
    // A key that has not replaced that of the backup can be an older one, which may have leaked.
    if (newerEncryption().isPresent()
        && KeyringGroup.keyring(settings).replaced(encryption).stream()
            .noneMatch(key -> isRight(encryption, Bytes.wrap(key)))) {
      throw new CommandException(
          "the keyring has another " + encryption + ": move it away, or choose another --rootdir");
    }
    if (!included.isEmpty()) {
      Keyring keyring = KeyringGroup.keyring(settings);
      for (String name : included.keySet()) {
        if (!name.equals(Keyring.ENCRYPTION_KEY)
            && keyring.get(name).filter(key -> !isRight(name, Bytes.wrap(key))).isPresent()) {
          throw new CommandException(
              "the keyring has another " + name + ": move it away, or choose another --rootdir");
        }
      }
    }
  }

  /**
   * Returns the names of the node's other keys that neither the backup nor the keyring provides.
   */
  List<String> missing() {
    return needed.keySet().stream()
        .filter(name -> !included.containsKey(name) && !name.equals(Keyring.ENCRYPTION_KEY))
        .filter(name -> stored(settings, name).filter(key -> isRight(name, key)).isEmpty())
        .toList();
  }

  /** Describes the keys that a restore on another machine needs, and that were not tested. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    missing().forEach(name -> warnings.add("a restore also needs the node's " + name));
    if (included.isEmpty() && manifest.keys().areIncluded()) {
      warnings.add(
          "the keys in the backup were not tested: set "
              + Settings.BACKUP_PASSPHRASE
              + " to check that the passphrase opens them");
    } else if (included.isEmpty()
        && settings.backupPassphrase().isGiven()
        && !manifest.keys().fingerprints().isEmpty()) {
      warnings.add(
          "the passphrase opens no keys for this backup, so a restore needs the node's keyring");
    }
    return warnings;
  }

  /** Adds the included keys to the keyring. */
  void store() {
    if (!included.isEmpty()) {
      Keyring keyring = KeyringGroup.keyring(settings);
      included.forEach((name, key) -> {
        if (keyring.get(name).isEmpty()) {
          keyring.set(name, key.toArray());
        }
      });
    }
  }
}
