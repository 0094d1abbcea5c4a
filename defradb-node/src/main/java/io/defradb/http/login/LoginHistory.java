package io.defradb.http.login;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores what the last changes of roles and grants have replaced, for a restore as of an earlier
 * time.
 */
record LoginHistory(LocalState local) {
  private static final int CHANGES_MAX = RecordKind.LOGIN_CHANGE.max();

  /** By the time and the name of the record. */
  private static final LocalTable<Map.Entry<Instant, String>, byte[]> CHANGES =
      LocalTable.of(
          RecordKind.LOGIN_CHANGE,
          Codec.U64
              .map(
                  it -> Instant.EPOCH.plus(it, ChronoUnit.MICROS),
                  it -> ChronoUnit.MICROS.between(Instant.EPOCH, it))
              .and(Codec.UTF8),
          LoginStore.ENCODED);

  /** Records the value that a record had until a time; {@code null} = it did not exist. */
  void add(Instant time, String record, byte @Nullable [] before) {
    if (CHANGES.count(local) >= CHANGES_MAX) {
      CHANGES.deleteFirst(local, 1);
    }
    if (!CHANGES.contains(local, Map.entry(time, record))) {
      CHANGES.put(local, Map.entry(time, record), before == null ? new byte[0] : before);
    }
  }

  /** Returns whether no change after a time has been forgotten. */
  boolean reaches(Instant time) {
    return CHANGES.count(local) < CHANGES_MAX
        || !CHANGES.keys(local, null, 1).getFirst().getKey().isAfter(time);
  }

  /**
   * Returns the replaced values of the records that have changed since a time, beginning with the
   * value at that time; empty = the record did not exist.
   */
  Map<String, List<byte[]>> valuesSince(Instant time) {
    Map<String, List<byte[]>> values = new HashMap<>();
    CHANGES
        .all(local)
        .forEach((key, before) -> {
          if (key.getKey().isAfter(time)) {
            values.computeIfAbsent(key.getValue(), _ -> new ArrayList<>()).add(before);
          }
        });
    return values;
  }
}
