package io.defradb.db.retention.removal;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;

/** Records how many bytes were removed since the store was last compacted, and where. */
public final class Garbage {
  private static final Codec<TouchedRanges> RANGES =
      Codec.ofBytes(TouchedRanges::encode, TouchedRanges::decode);
  private static final LocalValue<Long> BYTES =
      LocalValue.of(RecordKind.RECLAIM_PROGRESS, 'g', Codec.VARINT);
  private static final LocalValue<TouchedRanges> TOUCHED =
      LocalValue.of(RecordKind.RECLAIM_PROGRESS, 't', RANGES);

  /** The ranges of a compaction that has begun, and has not freed their space yet. */
  private static final LocalValue<TouchedRanges> UNDERWAY =
      LocalValue.of(RecordKind.RECLAIM_PROGRESS, 'u', RANGES);

  private Garbage() {}

  /** Returns the count. */
  public static long bytes(LocalState local) {
    return BYTES.get(local).orElse(0L);
  }

  /** Records removed bytes. */
  public static void add(LocalState local, long bytes, TouchedRanges touched) {
    count(local, bytes);
    TOUCHED.set(local, read(local, TOUCHED).addAll(touched));
  }

  /** Returns the ranges to compact. Later removals are recorded for the next compaction. */
  public static TouchedRanges beginCompaction(LocalState local) {
    TouchedRanges all = read(local, UNDERWAY).addAll(read(local, TOUCHED));
    UNDERWAY.set(local, all);
    TOUCHED.delete(local);
    return all;
  }

  /** Records that the ranges of {@link #beginCompaction} no longer have some bytes. */
  public static void endCompaction(LocalState local, long bytes) {
    count(local, -bytes);
    UNDERWAY.delete(local);
  }

  private static void count(LocalState local, long bytes) {
    BYTES.set(local, bytes(local) + bytes);
  }

  private static TouchedRanges read(LocalState local, LocalValue<TouchedRanges> ranges) {
    return ranges.get(local).orElseGet(TouchedRanges::new);
  }
}
