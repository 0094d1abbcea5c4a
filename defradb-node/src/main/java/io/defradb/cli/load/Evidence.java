package io.defradb.cli.load;

import org.jspecify.annotations.Nullable;

/**
 * Collects the evidence for one of two readings of a column, such as day first or month first. It
 * keeps the first value of each sort.
 */
final class Evidence {
  private @Nullable Sample forFirst;
  private @Nullable Sample forSecond;
  private @Nullable Sample ambiguous;

  /**
   * Adds a value.
   *
   * @param first its meaning in the first reading; {@code null} = none
   * @param second its meaning in the second reading; {@code null} = none
   */
  void add(Sample value, @Nullable Object first, @Nullable Object second) {
    if (first != null && second == null && forFirst == null) {
      forFirst = value;
    } else if (first == null && second != null && forSecond == null) {
      forSecond = value;
    } else if (first != null && second != null && ambiguous == null && !first.equals(second)) {
      ambiguous = value;
    }
  }

  /** Adds the values of another column that allow only one reading. */
  void addCertain(Evidence other) {
    forFirst = forFirst == null ? other.forFirst : forFirst;
    forSecond = forSecond == null ? other.forSecond : forSecond;
  }

  /** Returns a value that only the first reading explains. */
  @Nullable Sample forFirst() {
    return forFirst;
  }

  /** Returns a value that only the second reading explains. */
  @Nullable Sample forSecond() {
    return forSecond;
  }

  /** Returns a value that has different meanings in the two readings. */
  @Nullable Sample ambiguous() {
    return ambiguous;
  }

  /** Returns whether exactly one reading has values in its favour. */
  boolean isDecisive() {
    return (forFirst == null) != (forSecond == null);
  }
}
