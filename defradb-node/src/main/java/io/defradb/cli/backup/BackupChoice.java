package io.defradb.cli.backup;

import io.defradb.backup.BackupManifest;
import io.defradb.backup.BackupRepository;
import io.defradb.backup.BackupRepository.Backup;
import io.defradb.cli.command.CommandException;
import io.defradb.db.restore.RestorePoint;
import io.defradb.db.restore.UnreachablePointException;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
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
    Backup newest;
    try {
      newest = repository.get(number);
    } catch (DefraException failure) {
      throw withAlternatives(failure, repository);
    }
    if (point == null) {
      return newest;
    }
    BackupManifest last = newest.manifest();
    List<Backup> candidates = number == 0 ? repository.all(damage -> {}) : List.of(newest);
    return candidates.stream()
        .filter(backup -> backup.manifest().isOfSameStore(last))
        .filter(backup ->
            point instanceof RestorePoint.Time || !last.abandoned().contains(backup.number()))
        .filter(backup -> reaches(backup.manifest(), point, last.feedId()))
        .findFirst()
        .orElseThrow(() ->
            new CommandException(
                "backup %s ends before that point, at seq %s and %s: omit --as-of to restore all of it"
                    .formatted(newest.number(), last.seq(), last.time())));
  }

  /** Adds the remedy to the failure of a damaged backup. */
  static RuntimeException withAlternatives(DefraException failure, BackupRepository repository)
      throws IOException {
    return failure.code() == ErrorCode.CORRUPT && repository.names().size() > 1
        ? new CommandException(
            failure.getMessage()
                + ". Choose another backup with --backup; `defradb backup list` shows them",
            failure)
        : failure;
  }

  /** Explains a rejected point, with the newest backup that ends before it. */
  static CommandException explain(
      UnreachablePointException failure,
      BackupRepository repository,
      Backup chosen,
      RestorePoint point)
      throws IOException {
    List<Backup> earlier =
        repository.all(damage -> {}).stream()
            .filter(it ->
                it.number() < chosen.number() && it.manifest().isOfSameStore(chosen.manifest()))
            .toList();
    String advice =
        earlier.stream()
            .filter(it -> reaches(it.manifest(), point, chosen.manifest().feedId()))
            .findFirst()
            .map(it -> "An earlier backup reaches that point: use --backup " + it.number())
            .or(() ->
                earlier.stream()
                    .reduce((older, newer) -> newer)
                    .map(it ->
                        "Use --backup %d without --as-of for the state of %s, at seq %d"
                            .formatted(it.number(), it.manifest().time(), it.manifest().seq())))
            .orElse("The target has no earlier backup");
    return new CommandException(
        failure.getMessage()
            + ". "
            + advice
            + (failure.allowsInexact() ? ". With --inexact, everything else is taken back" : ""));
  }

  private static boolean reaches(BackupManifest manifest, RestorePoint point, String feedId) {
    return switch (point) {
      case RestorePoint.Time(var time) -> !manifest.time().isBefore(time);
      case RestorePoint.Seq(long seq) -> manifest.feedId().equals(feedId) && manifest.seq() >= seq;
    };
  }
}
