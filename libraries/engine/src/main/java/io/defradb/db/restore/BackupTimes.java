package io.defradb.db.restore;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The times of the last backups that a store has begun. An older copy of its files lacks the later
 * times, so it can tell which backups it does not continue.
 *
 * @param times in the order of the backups
 */
public record BackupTimes(List<Instant> times) {
  public static final BackupTimes UNKNOWN = new BackupTimes(List.of());
  private static final LocalValue<BackupTimes> BEGUN =
      LocalValue.of(
          RecordKind.BACKUP_TIMES, 'b', Codec.UTF8.map(BackupTimes::parse, BackupTimes::toText));
  private static final LocalValue<Instant> SENT =
      LocalValue.of(
          RecordKind.BACKUP_TIMES, 's', Codec.UTF8.map(Instant::parse, Instant::toString));
  private static final int TIMES_MAX = 256;

  public BackupTimes {
    times = List.copyOf(times);
  }

  /** Reads the result of {@link #toText}. */
  public static BackupTimes parse(String text) {
    return new BackupTimes(text.lines().map(Instant::parse).toList());
  }

  public static BackupTimes read(LocalState local) {
    return BEGUN.get(local).orElse(UNKNOWN);
  }

  /** Records a backup, before its files are copied. */
  public static void add(LocalState local, Instant time) {
    List<Instant> times = new ArrayList<>(read(local).times);
    times.add(time);
    var latest =
        new BackupTimes(times.subList(Math.max(0, times.size() - TIMES_MAX), times.size()));
    BEGUN.set(local, latest);
  }

  /** Records the time of a backup whose files were all sent. */
  public static void noteSent(LocalState local, Instant time) {
    SENT.set(local, time);
  }

  /** Returns the time of {@link #noteSent}; the epoch if there is none. */
  public static Instant lastSent(LocalState local) {
    return SENT.get(local).orElse(Instant.EPOCH);
  }

  public String toText() {
    return times.stream().map(Instant::toString).collect(Collectors.joining("\n"));
  }

  /** Returns whether the store would still know a recorded backup of this time, but does not. */
  public boolean lacks(Instant time) {
    return !times.isEmpty()
        && !times.contains(time)
        && (times.size() < TIMES_MAX || time.isAfter(times.getFirst()));
  }
}
