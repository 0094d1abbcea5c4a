package io.defradb.db.erasure;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.time.Instant;

/** Limits the documents in the orders that a node issues, because a mistake cannot be undone. */
record ErasureRate(LocalState local) {
  private static final int PER_HOUR = 100_000;
  private static final Duration HOUR = Duration.ofHours(1);
  private static final byte[] KEY = {'l'};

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
    Instant start = now;
    long used = 0;
    byte[] stored = local.get(Space.ERASURE, KEY);
    if (stored != null) {
      var in = new ByteSource(stored);
      Instant last = Instant.ofEpochMilli(in.varint());
      if (Duration.between(last, now).abs().compareTo(HOUR) < 0) {
        start = last;
        used = in.varint();
      }
    }
    if (used + documents > PER_HOUR) {
      throw new DefraException(
          ErrorCode.BUSY,
          "a node orders the erasure of at most " + PER_HOUR + " documents per hour",
          "RetryAt",
          start.plus(HOUR));
    }
    local.put(
        Space.ERASURE,
        KEY,
        new ByteSink().varint(start.toEpochMilli()).varint(used + documents).toBytes());
  }
}
