package io.defradb.db.erasure;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** Limits the documents in the orders that a node issues, because a mistake cannot be undone. */
record ErasureRate(LocalState local) {
  private static final int PER_HOUR = 100_000;
  private static final Duration HOUR = Duration.ofHours(1);

  /** The start of the current hour in epoch milliseconds, and the documents ordered in it. */
  private static final LocalValue<Map.Entry<Long, Long>> USED =
      LocalValue.of(RecordKind.ERASURE_STATE, 'l', Codec.VARINT.and(Codec.VARINT));

  /** Throws TOO_LARGE if a selection can never be erased at once. */
  static void requireAtMost(int documents) {
    if (documents > PER_HOUR) {
      throw new DefraException(
          ErrorCode.TOO_LARGE,
          "an erasure selects too many documents: narrow it, and erase the rest an hour later",
          "Max",
          PER_HOUR);
    }
  }

  /** Counts the documents of a new order. Throws BUSY if they exceed the limit of this hour. */
  void acquire(int documents, Instant now) {
    Map.Entry<Long, Long> hour =
        USED.get(local)
            .filter(it ->
                Duration.between(Instant.ofEpochMilli(it.getKey()), now).abs().compareTo(HOUR) < 0)
            .orElse(Map.entry(now.toEpochMilli(), 0L));
    long used = hour.getValue();
    if (used + documents > PER_HOUR) {
      throw new DefraException(
          ErrorCode.BUSY,
          "a node orders the erasure of at most " + PER_HOUR + " documents per hour",
          "RetryAt",
          Instant.ofEpochMilli(hour.getKey()).plus(HOUR));
    }
    USED.set(local, Map.entry(hour.getKey(), used + documents));
  }
}
