package io.defradb.connect.hubs;

import java.util.List;

/**
 * States that the commits in a hub's log up to {@code seq} are in another hub's log up to {@code
 * otherSeq}. A reader that has passed {@code otherSeq} there misses nothing if it continues after
 * {@code seq} here.
 */
public record Mark(long seq, long otherSeq) {
  /** The mark that is always true. */
  public static final Mark START = new Mark(0, 0);

  /** Returns where a reader continues that has read the other log up to {@code otherSeq}. */
  public static long translate(List<Mark> marks, long otherSeq) {
    return marks.stream()
        .filter(mark -> mark.otherSeq <= otherSeq)
        .mapToLong(Mark::seq)
        .max()
        .orElse(0);
  }
}
