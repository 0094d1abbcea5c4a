package io.defradb.http.login;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.multiformats.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
  private static final byte[] PREFIX = {'u'};
  private static final int HEAD_BYTES = 1 + Long.BYTES;
  private static final int CHANGES_MAX = 10_000;

  /** Records the value that a record had until a time; {@code null} = it did not exist. */
  void add(Instant time, String record, byte @Nullable [] before) {
    if (local.count(Space.LOGIN, PREFIX) >= CHANGES_MAX) {
      local.delete(Space.LOGIN, local.list(Space.LOGIN, PREFIX, 1).get(0).key());
    }
    byte[] name = record.getBytes(StandardCharsets.UTF_8);
    byte[] key =
        ByteBuffer.allocate(HEAD_BYTES + name.length)
            .put(PREFIX)
            .putLong(ChronoUnit.MICROS.between(Instant.EPOCH, time))
            .put(name)
            .array();
    if (local.get(Space.LOGIN, key) == null) {
      local.put(Space.LOGIN, key, before == null ? new byte[0] : before);
    }
  }

  /** Returns whether no change after a time has been forgotten. */
  boolean reaches(Instant time) {
    return local.count(Space.LOGIN, PREFIX) < CHANGES_MAX
        || !time(local.list(Space.LOGIN, PREFIX, 1).get(0)).isAfter(time);
  }

  /**
   * Returns the replaced values of the records that have changed since a time, beginning with the
   * value at that time; empty = the record did not exist.
   */
  Map<String, List<byte[]>> valuesSince(Instant time) {
    Map<String, List<byte[]>> values = new HashMap<>();
    for (LocalState.Entry entry : local.list(Space.LOGIN, PREFIX)) {
      if (time(entry).isAfter(time)) {
        values
            .computeIfAbsent(
                Bytes.wrap(entry.key()).slice(HEAD_BYTES, entry.key().length).toUtf8(),
                any -> new ArrayList<>())
            .add(entry.value());
      }
    }
    return values;
  }

  private static Instant time(LocalState.Entry entry) {
    return Instant.EPOCH.plus(
        ByteBuffer.wrap(entry.key()).getLong(PREFIX.length), ChronoUnit.MICROS);
  }
}
