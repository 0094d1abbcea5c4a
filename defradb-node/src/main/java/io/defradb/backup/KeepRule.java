package io.defradb.backup;

import io.defradb.backup.BackupRepository.Backup;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Deletes old backups of one store from a target. A backup stays if either limit keeps it. Backups
 * of other stores always stay, and do not count.
 *
 * @param count the number of the newest backups that stay, at least 1
 * @param age backups that are younger stay
 */
public record KeepRule(int count, Duration age) {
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
   * @return the numbers of the deleted backups
   * @throws DefraException CORRUPT if a manifest is damaged, because its chunks are unknown
   */
  public List<Integer> apply(BackupRepository repository, BackupManifest newest, Instant now)
      throws IOException {
    List<Backup> backups =
        repository.all(
            damage -> {
              throw new DefraException(
                  ErrorCode.CORRUPT,
                  "the new backup is complete, but no old one is deleted until a damaged file is",
                  damage);
            });
    List<Integer> deleted = new ArrayList<>();
    Set<String> needed = new HashSet<>();
    Set<String> released = new HashSet<>();
    List<Backup> own = backups.stream().filter(it -> it.manifest().isOfSameStore(newest)).toList();
    List<Backup> surplus = own.subList(0, Math.max(0, own.size() - count));
    for (Backup backup : backups) {
      boolean stays =
          surplus.stream().noneMatch(it -> it.number() == backup.number())
              || (!age.isZero() && backup.manifest().time().isAfter(now.minus(age)));
      backup.manifest().files().forEach(file -> (stays ? needed : released).addAll(file.chunks()));
      if (!stays) {
        repository.target().delete(backup.name());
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
}
