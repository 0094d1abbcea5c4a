package io.defradb.backup;

import io.defradb.backup.BackupRepository.Backup;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Deletes old backups of one store from a target. A backup stays if either limit keeps it. Backups
 * that the store does not continue always stay, and damaged backups do not count.
 *
 * @param count the number of the newest backups that stay, at least 1
 * @param age backups that are younger stay
 * @param hasOtherPassphrase whether the passphrase of the new backup fails to open included keys
 */
public record KeepRule(int count, Duration age, Predicate<BackupKeys> hasOtherPassphrase) {
  /** A younger chunk without a manifest may belong to a backup that is being written. */
  private static final Duration ORPHAN_AGE = Duration.ofDays(1);

  public KeepRule {
    if (count < 1) {
      throw new IllegalArgumentException("the newest backup must stay");
    }
  }

  /**
   * Deletes the other backups, and then the chunks that no backup needs.
   *
   * @param newest the backup that was just made, which determines the store
   * @param warnings receives the reason for each exception to the limits
   * @return the numbers of the deleted backups
   * @throws DefraException CORRUPT if a manifest is damaged, because its chunks are unknown
   */
  public List<Integer> apply(
      BackupRepository repository,
      StoredChunks stored,
      BackupManifest newest,
      Instant clientTime,
      Consumer<String> warnings)
      throws IOException {
    Instant now = Collections.min(List.of(clientTime, newest.time())); // either clock may be ahead
    List<Backup> backups =
        repository.all(damage -> {
          throw new DefraException(
              ErrorCode.CORRUPT,
              "the new backup is complete, but no old one is deleted until a damaged file is",
              damage);
        });
    List<Integer> deleted = new ArrayList<>();
    Set<String> needed = new HashSet<>();
    Set<String> released = new HashSet<>();
    Set<Integer> surplus = surplus(backups, stored, newest, now, warnings);
    for (Backup backup : backups) {
      boolean isDeleted =
          surplus.contains(backup.number()) && repository.target().delete(backup.name());
      backup
          .manifest()
          .files()
          .forEach(file -> (isDeleted ? released : needed).addAll(file.chunks()));
      if (isDeleted) {
        deleted.add(backup.number());
      }
    }
    for (Map.Entry<String, BackupTarget.Item> chunk : repository.chunks().entrySet()) {
      boolean isOld = chunk.getValue().written().isBefore(now.minus(ORPHAN_AGE));
      if (!needed.contains(chunk.getKey()) && (isOld || released.contains(chunk.getKey()))) {
        repository.target().delete(chunk.getValue().name());
      }
    }
    return deleted;
  }

  private Set<Integer> surplus(
      List<Backup> backups,
      StoredChunks stored,
      BackupManifest newest,
      Instant now,
      Consumer<String> warnings)
      throws IOException {
    List<Backup> own = new ArrayList<>(backups.reversed());
    own.removeIf(
        it -> !it.manifest().isOfSameStore(newest) || newest.abandoned().contains(it.number()));
    if (own.size() <= count) {
      return Set.of();
    }
    Set<Integer> surplus = new HashSet<>();
    int kept = 0;
    boolean hasKeys = false;
    for (Backup backup : own) {
      BackupManifest manifest = backup.manifest();
      boolean isLastWithKeys = !hasKeys && manifest.keys().areIncluded();
      boolean isYoung = !age.isZero() && manifest.time().isAfter(now.minus(age));
      if (kept >= count && !isLastWithKeys) {
        if (!isYoung) {
          surplus.add(backup.number());
        }
      } else if (!stored.isRestorable(manifest)) {
        warnings.accept(
            "backup "
                + backup.number()
                + " has missing, damaged or archived files, so it does not count for --keep");
      } else {
        if (kept >= count && !isYoung) {
          warnings.accept(
              "backup "
                  + backup.number()
                  + " stays, because no newer backup includes the keys: use --include-keys, or delete its file");
        }
        kept++;
        hasKeys |= isLastWithKeys;
      }
    }
    own.stream()
        .filter(it ->
            surplus.contains(it.number())
                && it.manifest().keys().areIncluded()
                && hasOtherPassphrase.test(it.manifest().keys()))
        .toList()
        .forEach(other -> {
          surplus.remove(other.number());
          warnings.accept(
              "backup "
                  + other.number()
                  + " stays, because it has another passphrase. Delete its file when you have made sure that you have kept the new passphrase");
        });
    return surplus;
  }
}
