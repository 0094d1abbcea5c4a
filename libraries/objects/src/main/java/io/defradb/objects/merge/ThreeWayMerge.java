package io.defradb.objects.merge;

import io.defradb.document.Utf8Order;
import io.defradb.document.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Combines two values that were derived from a common ancestor. Where both have changed the same
 * part, the winner's change stays. For one thread.
 */
public final class ThreeWayMerge {
  /** The usual names of subtypes. The list is fixed, because all devices must merge alike. */
  private static final Set<String> TYPE_PROPERTIES =
      Set.of("@type", "@class", "@c", "type", "kind");

  private final boolean repeatsContested;
  private boolean hasDropped;

  /** Creates the merge of all devices, in which an element that both sides have added is one. */
  public ThreeWayMerge() {
    this(false);
  }

  private ThreeWayMerge(boolean repeatsContested) {
    this.repeatsContested = repeatsContested;
  }

  /**
   * Returns a merge that repeats the additions that are in conflict in a list, but not in a set:
   * equal elements without an ID, and the replacements of one such element by both sides.
   */
  public static ThreeWayMerge repeatingContestedAdditions() {
    return new ThreeWayMerge(true);
  }

  /** Returns whether a value has every change that another value has made to their ancestor. */
  public static boolean includes(Value ancestor, Value current, Value other) {
    var merge = new ThreeWayMerge();
    return merge.of(ancestor, current, other).equals(current) && !merge.hasDropped;
  }

  /** Returns the merged value. A missing ancestor is null. */
  public Value of(Value ancestor, Value winner, Value loser) {
    if (winner.equals(loser) || loser.equals(ancestor)) {
      return winner;
    }
    if (winner.equals(ancestor)) {
      return loser;
    }
    if (winner instanceof Value.Fields(var won)
        && loser instanceof Value.Fields(var lost)
        && !ElementMatch.areDistinct(winner, loser, TYPE_PROPERTIES)) {
      return ofObjects(ancestor instanceof Value.Fields(var base) ? base : Map.of(), won, lost);
    }
    List<Value> elements = ancestor instanceof Value.Items(var base) ? base : List.of();
    if (winner instanceof Value.Items(var won)
        && loser instanceof Value.Items(var lost)
        && !areVectors(elements, won, lost)) {
      return ofLists(elements, won, lost);
    }
    hasDropped = true;
    return winner;
  }

  private Value ofObjects(
      Map<String, Value> ancestor, Map<String, Value> winner, Map<String, Value> loser) {
    SortedMap<String, Value> result = new TreeMap<>(Utf8Order.INSTANCE);
    result.putAll(loser);
    result.putAll(winner);
    result.replaceAll((name, _) ->
        of(
            ancestor.getOrDefault(name, Value.NULL),
            winner.getOrDefault(name, Value.NULL),
            loser.getOrDefault(name, Value.NULL)));
    ancestor.keySet().stream()
        .filter(name -> !winner.containsKey(name) || !loser.containsKey(name))
        .forEach(name -> result.remove(name, Value.NULL));
    return new Value.Fields(result);
  }

  /**
   * Returns whether elements were replaced in their places, as in coordinates or slots, which must
   * keep their length.
   */
  private static boolean areVectors(List<Value> ancestor, List<Value> winner, List<Value> loser) {
    return ancestor.size() == winner.size()
        && ancestor.size() == loser.size()
        && (Set.copyOf(ancestor).size() < ancestor.size()
            || ancestor.stream()
                .allMatch(it ->
                    it instanceof Value.Float64
                        || it instanceof Value.Float32
                        || it instanceof Value.Int
                        || it instanceof Value.Bool));
  }

  private Value ofLists(List<Value> ancestor, List<Value> winner, List<Value> loser) {
    var won = new ElementMatch(ancestor, winner);
    var lost = new ElementMatch(ancestor, loser);
    List<Value> kept = new ArrayList<>(winner);
    Map<Integer, List<Value>> lostAdditions = additions(kept, won, loser, lost);
    if (repeatsContested) {
      for (int place : replacedByBoth(ancestor, winner.size(), won, lost)) {
        lostAdditions.computeIfPresent(
            place, (_, added) -> Stream.concat(added.stream(), added.stream()).toList());
      }
    }
    Deque<Integer> order = new ArrayDeque<>(order(won, lost));
    List<Value> result = new ArrayList<>();
    int previous = ElementMatch.NONE;
    for (int j = 0; j < kept.size(); j++) {
      int origin = won.origin(j);
      if (origin == ElementMatch.NONE) {
        result.add(kept.get(j));
      } else if (lost.successor(origin) != ElementMatch.NONE) {
        result.addAll(lostAdditions.getOrDefault(previous, List.of()));
        previous = order.remove();
        result.add(
            of(
                ancestor.get(previous),
                kept.get(won.successor(previous)),
                loser.get(lost.successor(previous))));
      } else if (!kept.get(j).equals(ancestor.get(origin))) {
        hasDropped = true;
        result.add(kept.get(j));
      }
    }
    result.addAll(lostAdditions.getOrDefault(previous, List.of()));
    hasDropped |=
        lost.order().stream()
            .anyMatch(i ->
                won.successor(i) == ElementMatch.NONE
                    && !ancestor.get(i).equals(loser.get(lost.successor(i))));
    return new Value.Items(result);
  }

  /**
   * Returns the elements that only the loser has added, by the shared element before them. An
   * element that both have added is merged into {@code kept}.
   */
  private Map<Integer, List<Value>> additions(
      List<Value> kept, ElementMatch won, List<Value> loser, ElementMatch lost) {
    Map<Value, Deque<Integer>> twins = new HashMap<>();
    IntStream.range(0, kept.size())
        .filter(j -> won.origin(j) == ElementMatch.NONE)
        .filter(j -> !repeatsContested || ElementMatch.id(kept.get(j)).isPresent())
        .forEach(j -> twins.computeIfAbsent(identity(kept.get(j)), _ -> new ArrayDeque<>()).add(j));
    Map<Integer, List<Value>> additions = new HashMap<>();
    int previous = ElementMatch.NONE;
    for (int j = 0; j < loser.size(); j++) {
      int origin = lost.origin(j);
      if (origin != ElementMatch.NONE) {
        previous = won.successor(origin) == ElementMatch.NONE ? previous : origin;
        continue;
      }
      Integer twin = twins.getOrDefault(identity(loser.get(j)), new ArrayDeque<>()).poll();
      if (twin == null) {
        additions.computeIfAbsent(previous, _ -> new ArrayList<>()).add(loser.get(j));
      } else {
        kept.set(twin, of(Value.NULL, kept.get(twin), loser.get(j)));
      }
    }
    return additions;
  }

  /**
   * Returns the shared elements after which both sides have removed an element without an ID, and
   * the winner has added another.
   */
  private static Set<Integer> replacedByBoth(
      List<Value> ancestor, int winnerSize, ElementMatch won, ElementMatch lost) {
    Set<Integer> removals = new HashSet<>();
    int previous = ElementMatch.NONE;
    for (int i = 0; i < ancestor.size(); i++) {
      boolean isInWinner = won.successor(i) != ElementMatch.NONE;
      boolean isInLoser = lost.successor(i) != ElementMatch.NONE;
      if (isInWinner && isInLoser) {
        previous = i;
      } else if (!isInWinner && !isInLoser && ElementMatch.id(ancestor.get(i)).isEmpty()) {
        removals.add(previous);
      }
    }
    Set<Integer> places = new HashSet<>();
    previous = ElementMatch.NONE;
    for (int j = 0; j < winnerSize; j++) {
      int origin = won.origin(j);
      if (origin == ElementMatch.NONE) {
        places.add(previous);
      } else if (lost.successor(origin) != ElementMatch.NONE) {
        previous = origin;
      }
    }
    places.retainAll(removals);
    return places;
  }

  private static Value identity(Value element) {
    return ElementMatch.id(element).orElse(element);
  }

  /** Returns the elements that both have kept, in the order of the side that has moved them. */
  private List<Integer> order(ElementMatch won, ElementMatch lost) {
    List<Integer> winner =
        won.order().stream().filter(i -> lost.successor(i) != ElementMatch.NONE).toList();
    List<Integer> loser =
        lost.order().stream().filter(i -> won.successor(i) != ElementMatch.NONE).toList();
    List<Integer> original = winner.stream().sorted().toList();
    if (winner.equals(original)) {
      return loser;
    }
    hasDropped |= !loser.equals(original) && !loser.equals(winner);
    return winner;
  }
}
