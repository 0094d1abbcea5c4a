package io.defradb.db.feed;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The marks that relate one part of this node's log to the log of another node. Both numbers grow
 * from mark to mark. The history is bounded: the older the marks, the further apart they are.
 */
public record MarkHistory(List<Mark> marks) {
  /** The history without marks. */
  public static final MarkHistory EMPTY = new MarkHistory(List.of());

  static final int MARKS_MAX = 128;

  /** States that the commits up to {@code seq} are in the other log up to {@code otherSeq}. */
  public record Mark(long seq, long otherSeq) {
    boolean implies(Mark other) {
      return seq >= other.seq && otherSeq <= other.otherSeq;
    }
  }

  /** Copies the list. */
  public MarkHistory {
    marks = List.copyOf(marks);
  }

  /** Returns the history with another mark, and without the marks that it implies. */
  public MarkHistory with(Mark added) {
    if (marks.stream().anyMatch(mark -> mark.implies(added))) {
      return this;
    }
    List<Mark> all = new ArrayList<>(marks);
    all.removeIf(added::implies);
    all.add(added);
    all.sort(Comparator.comparingLong(Mark::seq));
    if (all.size() > MARKS_MAX) {
      all.remove(leastUseful(all));
    }
    return new MarkHistory(all);
  }

  /** Returns the inner mark whose removal leaves the smallest gap in relation to its age. */
  private static int leastUseful(List<Mark> all) {
    long newest = all.getLast().seq();
    int least = 1;
    double smallest = Double.MAX_VALUE;
    for (int i = 1; i < all.size() - 1; i++) {
      double gap =
          (double) (all.get(i + 1).seq() - all.get(i - 1).seq()) / (newest - all.get(i).seq());
      if (gap < smallest) {
        smallest = gap;
        least = i;
      }
    }
    return least;
  }
}
