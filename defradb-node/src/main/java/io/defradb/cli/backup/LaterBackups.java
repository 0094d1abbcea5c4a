package io.defradb.cli.backup;

import io.defradb.backup.BackupManifest;
import io.defradb.backup.BackupRepository;
import io.defradb.backup.BackupRepository.Backup;
import io.defradb.cli.command.Call;
import io.defradb.cli.config.RestoredConfig;
import io.defradb.cli.config.Settings;
import io.defradb.cli.start.StartCommand;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.file.FileTrees;
import io.defradb.identity.Keyring;
import io.defradb.multiformats.Bytes;
import io.defradb.node.RestoredStore;
import io.defradb.node.RestoredStore.Owner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The backups of a store that are newer than the restored backup. They know later revocations,
 * erasures and settings.
 */
final class LaterBackups {
  /** The flag that accepts collections without their later policies. */
  static final String ALLOW_UNPROTECTED = "allow-unprotected";

  private final Call call;
  private final BackupRepository repository;
  private final Backup restored;
  private final RestoreReport report;
  private final List<Backup> newestFirst = new ArrayList<>();

  /** The owner in each backup that was opened. */
  private final Map<Backup, Owner> owners = new LinkedHashMap<>();

  LaterBackups(Call call, BackupRepository repository, Backup restored, RestoreReport report)
      throws IOException {
    this.call = call;
    this.repository = repository;
    this.restored = restored;
    this.report = report;
    for (int number : repository.names().tailMap(restored.number(), false).descendingKeySet()) {
      try {
        Backup backup = repository.get(number);
        if (backup.manifest().isOfSameStore(restored.manifest())) {
          newestFirst.add(backup);
        }
      } catch (DefraException damage) {
        noteUnread(number, damage);
      }
    }
  }

  /** Returns the manifest of the newest backup, which may be the restored backup. */
  BackupManifest newest() {
    return (newestFirst.isEmpty() ? restored : newestFirst.getFirst()).manifest();
  }

  /** Applies the settings that were closed in the backups whose changes the node has lost. */
  void restrict(RestoredConfig config) throws IOException {
    for (Backup other : abandoned()) {
      String settings = other.manifest().settings();
      commonWith(other)
          .map(common -> config.adoptClosed(common.manifest().settings(), settings))
          .orElse(List.of())
          .forEach(
              key -> report.addDifference("adopted from backup " + other.number() + ": " + key));
      for (String setting : config.moreOpenThan(settings)) {
        report.addWarning(
            "backup %d, whose changes the node has lost, is more closed: %s. Correct config.yaml unless you have changed that since"
                .formatted(other.number(), setting));
      }
    }
  }

  /** Returns the last backup that both the newest backup and an abandoned backup continue. */
  private Optional<Backup> commonWith(Backup abandoned) throws IOException {
    return repository.all(damage -> {}).stream()
        .filter(backup ->
            backup.number() < abandoned.number()
                && backup.manifest().isOfSameStore(newest())
                && !newest().abandoned().contains(backup.number())
                && !abandoned.manifest().abandoned().contains(backup.number()))
        .reduce((older, newer) -> newer);
  }

  /**
   * Applies the revocations and erasures of the newest readable backup, and returns that backup.
   *
   * @param key opens the restored backup; {@code null} = it is not encrypted
   * @param parent gets a temporary folder
   */
  Backup restrict(RestoredStore store, @Nullable Bytes key, Path parent) throws IOException {
    store.owner().ifPresent(owner -> owners.put(restored, owner));
    for (Backup backup : abandoned()) {
      if (!backup.equals(restored)) {
        apply(store, backup, key, parent, store::restrictToAbandoned);
      }
    }
    Backup known = restored;
    for (Backup backup : newestFirst) {
      if (apply(store, backup, key, parent, store::restrictTo)) {
        known = backup;
        break;
      }
    }
    Owner owner = chooseOwner(known);
    if (owner != null) {
      store.adopt(owner).forEach(report::addDifference);
    }
    return known;
  }

  /**
   * Returns the owner of the newest readable backup, unless an abandoned backup has replaced that
   * owner. If both copies have set an owner since their separation, it warns.
   */
  private @Nullable Owner chooseOwner(Backup known) {
    Owner own = owners.getOrDefault(known, owners.get(restored));
    Owner chosen = own;
    for (Map.Entry<Backup, Owner> entry : owners.entrySet()) {
      Backup backup = entry.getKey();
      Owner other = entry.getValue();
      if (!newest().abandoned().contains(backup.number())
          || (own != null && own.did().equals(other.did()))) {
        continue;
      }
      if (own != null && own.since().isAfter(known.manifest().separationFrom(backup.manifest()))) {
        report.addWarning(
            "backup %d has another owner, %s. This copy has set its owner since they separated, and keeps it"
                .formatted(backup.number(), other.did()));
      } else if (chosen == null || other.since().isAfter(chosen.since())) {
        chosen = other;
      }
    }
    return chosen;
  }

  /**
   * Returns the last backup of each feed that the node has left by going back. The node has missed
   * their revocations if it came from an archive, a copy or another target.
   */
  private Collection<Backup> abandoned() throws IOException {
    Map<String, Backup> byFeed = new LinkedHashMap<>();
    for (int number : repository.names().keySet()) {
      if (newest().abandoned().contains(number)) {
        try {
          Backup backup = repository.get(number);
          // A copy that was put back keeps its feed, but abandons further backups.
          byFeed.put(backup.manifest().feedId() + backup.manifest().abandoned(), backup);
        } catch (DefraException damage) {
          noteUnread(number, damage);
        }
      }
    }
    return byFeed.values();
  }

  /** Returns false if the backup cannot be read. */
  private boolean apply(
      RestoredStore store,
      Backup backup,
      @Nullable Bytes key,
      Path parent,
      Function<RestoredStore, List<String>> restriction)
      throws IOException {
    Path folder = Files.createTempDirectory(Files.createDirectories(parent), "defradb-");
    try (RestoredStore other = open(backup, key, folder)) {
      if (other != null) {
        other.owner().ifPresent(owner -> owners.put(backup, owner));
        restriction.apply(other).forEach(report::addDifference);
        store.lessProtectedThan(other).forEach(name -> noteUnprotected(name, backup));
      }
      return other != null;
    } finally {
      FileTrees.delete(folder);
    }
  }

  /** Throws unless the original node has also lost the policy, or the user accepts its loss. */
  private void noteUnprotected(String collection, Backup backup) {
    String text =
        "backup %d protects the collection %s by a policy that the restored collection lacks, so more callers can read it"
            .formatted(backup.number(), collection);
    if (!call.isOn(ALLOW_UNPROTECTED) && !newest().abandoned().contains(backup.number())) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          text + ". To restore it on a node that no client can reach, add --" + ALLOW_UNPROTECTED);
    }
    report.addWarning(text + ". Protect it again before you open the node to clients");
  }

  /** Returns whether the store's key was rotated between the restored backup and the newest. */
  boolean isKeyRotated() {
    return !hasSameKey(newest(), Keyring.ENCRYPTION_KEY);
  }

  /** Returns whether peers know the node of the newest backup under another ID. */
  boolean isOfOtherPeer() {
    return !hasSameKey(newest(), Keyring.PEER_KEY);
  }

  private boolean hasSameKey(BackupManifest other, String name) {
    return Objects.equals(
        other.keys().fingerprints().get(name), restored.manifest().keys().fingerprints().get(name));
  }

  /** Returns {@code null} if the backup is damaged, or its key is missing. */
  private @Nullable RestoredStore open(Backup backup, @Nullable Bytes key, Path folder)
      throws IOException {
    BackupManifest manifest = backup.manifest();
    try {
      Bytes ownKey =
          hasSameKey(manifest, Keyring.ENCRYPTION_KEY)
              ? key
              : new LocalKeys(Settings.of(call), repository, manifest).encryption();
      repository.extract(
          manifest, folder, new Transfer(call, "of backup " + backup.number() + " read", 0));
      return new RestoredStore(folder, manifest, ownKey, StartCommand.natives());
    } catch (DefraException unreadable) {
      if (unreadable.code() == ErrorCode.STORAGE_FULL) {
        throw unreadable;
      }
      noteUnread(backup.number(), unreadable);
      return null;
    }
  }

  private void noteUnread(int number, DefraException cause) {
    report.addWarning(
        "backup "
            + number
            + " cannot be read, so its revocations and erasures are not applied: "
            + cause.getMessage());
  }
}
