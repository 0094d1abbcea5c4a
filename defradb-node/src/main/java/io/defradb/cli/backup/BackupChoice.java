package io.defradb.cli.backup;

import io.defradb.backup.BackupManifest;
import io.defradb.backup.BackupRepository;
import io.defradb.backup.BackupRepository.Backup;
import io.defradb.cli.command.CommandException;
import io.defradb.db.restore.RestorePoint;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Chooses the backup to restore. */
final class BackupChoice {
  private BackupChoice() {}

  /** Parses a sequence number or a time with its zone. */
  static RestorePoint parse(String text) {
    if (text.matches("\\d{1,18}")) {
      return new RestorePoint.Seq(Long.parseLong(text));
    }
    try {
      return new RestorePoint.Time(OffsetDateTime.parse(text).toInstant());
    } catch (DateTimeException e) {
      throw new CommandException(
          "--as-of needs a sequence number, or a time such as 2026-03-01T12:00:00Z: " + text, e);
    }
  }

  /**
   * Returns the backup with a number, or the oldest one that reaches a point. A sequence number
   * belongs to the feed of the newest backup.
   *
   * @param number 0 = any
   * @param point {@code null} = the end of the newest backup
   */
  static Backup choose(BackupRepository repository, int number, @Nullable RestorePoint point)
      throws IOException {
    Backup newest = repository.get(number);
    if (point == null) {
      return newest;
    }
    BackupManifest last = newest.manifest();
    List<Backup> candidates = number == 0 ? repository.all(damage -> {}) : List.of(newest);
    return candidates.stream()
        .filter(backup -> reaches(backup.manifest(), point, last.feedId()))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandException(
                    "backup %s ends before that point, at seq %s and %s"
                        .formatted(newest.number(), last.seq(), last.time())));
  }

  private static boolean reaches(BackupManifest manifest, RestorePoint point, String feedId) {
    return point instanceof RestorePoint.Time at
        ? !manifest.time().isBefore(at.time())
        : manifest.feedId().equals(feedId) && manifest.seq() >= ((RestorePoint.Seq) point).seq();
  }
}
