package io.defradb.objects.merge;

import io.defradb.document.Value;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the origin of each element of a changed list: an equal element, an element with the same
 * property {@code id}, or the most similar element between the same neighbours.
 */
final class ElementMatch {
  /** The origin of an added element. */
  static final int NONE = -1;

  /** The distance within which a changed element is searched. */
  private static final int DISTANCE_MAX = 32;

  private final List<Value> before;
  private final List<Value> after;
  private final int[] origins;
  private final int[] successors;

  ElementMatch(List<Value> before, List<Value> after) {
    this.before = before;
    this.after = after;
    this.origins = new int[after.size()];
    this.successors = new int[before.size()];
    Arrays.fill(origins, NONE);
    Arrays.fill(successors, NONE);
    matchBy(Optional::of);
    matchBy(ElementMatch::id);
    for (int start = 0; start < after.size(); ) {
      start = origins[start] == NONE ? matchRun(start) : start + 1;
    }
  }

  /** Returns the former index of an element of the changed list. */
  int origin(int index) {
    return origins[index];
  }

  /** Returns the new index of a former element. */
  int successor(int index) {
    return successors[index];
  }

  /** Returns the former indexes of the remaining elements, in their new order. */
  List<Integer> order() {
    return Arrays.stream(origins).filter(it -> it != NONE).boxed().toList();
  }

  static Optional<Value> id(Value element) {
    return element instanceof Value.Fields object
        ? Optional.ofNullable(object.values().get("id")).filter(it -> !it.isNull())
        : Optional.empty();
  }

  /**
   * Returns whether two objects have different IDs or subtypes, and so are no versions of each
   * other.
   */
  static boolean areDistinct(Value left, Value right, Set<String> typeProperties) {
    return left instanceof Value.Fields one
        && right instanceof Value.Fields other
        && Stream.concat(Stream.of("id"), typeProperties.stream())
            .anyMatch(name ->
                Likeness.of(
                            one.values().getOrDefault(name, Value.NULL),
                            other.values().getOrDefault(name, Value.NULL))
                        .different()
                    > 0);
  }

  private void matchBy(Function<Value, Optional<Value>> key) {
    Map<Value, Deque<Integer>> free = new HashMap<>();
    IntStream.range(0, before.size())
        .filter(i -> successors[i] == NONE)
        .forEach(i ->
            key.apply(before.get(i))
                .ifPresent(it -> free.computeIfAbsent(it, _ -> new ArrayDeque<>()).add(i)));
    IntStream.range(0, after.size())
        .filter(j -> origins[j] == NONE)
        .forEach(j ->
            key.apply(after.get(j)).map(free::get).map(Deque::poll).ifPresent(i -> pair(i, j)));
  }

  /** Matches consecutive elements without an origin, and returns the index after them. */
  private int matchRun(int start) {
    int formerStart = start == 0 ? 0 : origins[start - 1] + 1;
    int end = endOfRun(origins, start);
    int formerEnd = endOfRun(successors, formerStart);
    int shift = formerStart - start;
    boolean keepsPlaces = formerEnd - end == shift;
    for (int j = start; j < end; j++) {
      int changed = j;
      int i =
          best(
              formerStart,
              formerEnd,
              j + shift,
              it -> score(it, changed, keepsPlaces && it == changed + shift));
      if (i != NONE
          && best(start, end, i - shift, it -> score(i, it, keepsPlaces && i == it + shift)) == j) {
        pair(i, j);
      }
    }
    return end;
  }

  private static int endOfRun(int[] partners, int start) {
    int end = start;
    while (end < partners.length && partners[end] == NONE) {
      end++;
    }
    return end;
  }

  private int score(int i, int j, boolean isInPlace) {
    int same = id(before.get(i)).isPresent() ? 0 : Likeness.of(before.get(i), after.get(j)).same();
    return same > 0 && isInPlace ? 2 * same + 1 : 2 * same;
  }

  /** Returns the only index with the greatest positive score. */
  private static int best(int start, int end, int near, IntUnaryOperator score) {
    int best = NONE;
    int greatest = 0;
    for (int i = Math.max(start, near - DISTANCE_MAX);
        i < Math.min(end, near + DISTANCE_MAX);
        i++) {
      int next = score.applyAsInt(i);
      if (next >= greatest) {
        best = next > greatest ? i : NONE;
        greatest = next;
      }
    }
    return best;
  }

  private void pair(int former, int changed) {
    origins[changed] = former;
    successors[former] = changed;
  }
}
