package io.defradb.objects.merge;

import io.defradb.document.Utf8Order;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.merge.Departures.Departure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Applies a change to a stored value, and keeps the parts that the writer's class does not know.
 * For one change.
 */
public final class UnknownParts {
  private final Predicate<String> isKept;
  private final Function<String, Stream<String>> renamedFrom;
  private final Set<String> typeProperties;

  /** The stored form of each object that has left its place, and may have moved to another. */
  private final Map<Value, Value> displaced = new HashMap<>();

  /** The stored form of each object that has left another field of the document. */
  private final Map<Value, Value> elsewhere = new HashMap<>();

  /** The objects that have left their places in this field, and were not edited there. */
  private final Departures departed = new Departures();

  private final Departures departedElsewhere = new Departures();

  /** The objects that are new in their places, and whose origin is unknown. */
  private final Set<Value.Fields> arrived = new HashSet<>();

  private final Set<Value> moved = new HashSet<>();

  /** The removed elements with unknown parts that may have become other elements. */
  private final Set<Value> doubtful = new HashSet<>();

  private final List<OtherField> otherFields = new ArrayList<>();

  private boolean hasGuessed;

  private record OtherField(Value stored, Value seen, Value changed) {}

  /**
   * Prepares a change.
   *
   * @param isKept decides on each unknown property of a changed object, by its name
   * @param renamedFrom returns the current names for a former name, which stays in use
   * @param typeProperties the properties that name the subtype of an object
   */
  public UnknownParts(
      Predicate<String> isKept,
      Function<String, Stream<String>> renamedFrom,
      Set<String> typeProperties) {
    this.isKept = isKept;
    this.renamedFrom = renamedFrom;
    this.typeProperties = typeProperties;
  }

  /**
   * Notes the change of another field, because objects may move between it and the field of {@link
   * #keep}.
   */
  public void noteOtherField(Value stored, Value seen, Value changed) {
    if (!seen.equals(changed)) {
      var field = new OtherField(stored.isNull() ? seen : stored, seen, changed);
      otherFields.add(field);
      UnknownParts other = applyTo(field);
      elsewhere.putAll(other.displaced);
      departedElsewhere.addAll(other.departed);
    }
  }

  /** Follows the change of another field, to which the objects displaced so far may move. */
  private UnknownParts applyTo(OtherField field) {
    var other = new UnknownParts(_ -> true, renamedFrom, typeProperties);
    other.elsewhere.putAll(displaced);
    other.departedElsewhere.addAll(departed);
    other.apply(field.stored, field.seen, field.changed);
    return other;
  }

  /**
   * Returns the value to store.
   *
   * @param seen the stored value after the class has read and written it
   * @throws DefraException INVALID_VALUE if unknown parts cannot be assigned to an element
   */
  public Value keep(Value stored, Value seen, Value changed) {
    if (stored.equals(seen) && elsewhere.isEmpty()) {
      return changed;
    }
    apply(stored, seen, changed); // finds the displaced objects
    Set<Value.Fields> arrivedElsewhere = new HashSet<>();
    for (OtherField field : otherFields) {
      UnknownParts other = applyTo(field);
      other.moved.stream()
          .filter(it -> displaced.containsKey(it) || departed.contains(it))
          .forEach(moved::add);
      arrivedElsewhere.addAll(other.arrived);
    }
    apply(stored, seen, changed); // finds those that have moved
    arrived.clear();
    Value result = apply(stored, seen, changed);
    arrived.addAll(arrivedElsewhere);
    noteEditedMoves();
    if (!moved.containsAll(doubtful)) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "an element has properties of another version of its class, and it is unclear whether it"
              + " was changed or replaced; give elements a property named id, or save the removal separately");
    }
    return result;
  }

  /**
   * Returns whether a changed or removed element with unknown parts may have been taken for another
   * element.
   */
  public boolean hasGuessed() {
    return hasGuessed;
  }

  private void noteDisplaced(Value stored, Value seen) {
    if (seen instanceof Value.Fields) {
      displaced.putIfAbsent(seen, stored);
    }
  }

  /** Notes the removed objects with unknown parts that may have moved and changed at once. */
  private void noteEditedMoves() {
    arrived.removeIf(it -> departed.contains(it) || departedElsewhere.contains(it));
    for (Departure departure : departed.all()) {
      Value.Fields left = departure.seen();
      if (moved.contains(left) || !hasUnknown(departure.stored(), left)) {
        continue;
      }
      for (Value.Fields added : arrived) {
        if (ElementMatch.id(left).isPresent()) {
          hasGuessed |=
              ElementMatch.id(left).equals(ElementMatch.id(added))
                  && !ElementMatch.areDistinct(left, added, typeProperties);
        } else if (Departures.haveSameShape(left, added)
            && !ElementMatch.areDistinct(left, added, typeProperties)) {
          Likeness likeness = Likeness.of(left, added);
          if (likeness.same() > 0) {
            doubtful.add(left);
          }
          hasGuessed |= likeness.equals(new Likeness(0, 1));
        }
      }
    }
  }

  /** Returns a value that is new in its place, with the unknown parts that it had elsewhere. */
  private Value arrive(Value value) {
    Value stored = displaced.containsKey(value) ? displaced.get(value) : elsewhere.get(value);
    if (stored != null) {
      moved.add(value);
      return stored;
    }
    return switch (value) {
      case Value.Items(var items) -> new Value.Items(items.stream().map(this::arrive).toList());
      case Value.Fields object -> arriveChanged(object);
      default -> value;
    };
  }

  /** Finds the origin of an object by its ID, or else the origins of its parts. */
  private Value arriveChanged(Value.Fields object) {
    List<Departure> origins =
        Stream.of(departed, departedElsewhere)
            .flatMap(it -> it.versionsOf(object, typeProperties).stream())
            .distinct()
            .toList();
    if (origins.isEmpty()) {
      arrived.add(object);
      return applyToObject(Map.of(), Map.of(), object.values());
    }
    Departure origin = origins.getFirst();
    hasGuessed |=
        origins.size() > 1 && origins.stream().anyMatch(it -> hasUnknown(it.stored(), it.seen()));
    moved.add(origin.seen());
    return applyToObject(origin.stored().values(), origin.seen().values(), object.values());
  }

  /** Puts a value in the place of another value, of which it is no version. */
  private Value replace(Value stored, Value seen, Value changed) {
    leave(stored, seen);
    return arrive(changed);
  }

  private void leave(Value stored, Value seen) {
    noteDisplaced(stored, seen);
    departed.add(stored, seen);
    if (stored instanceof Value.Items all && seen instanceof Value.Items known) {
      applyToList(all.values(), known.values(), List.of());
    }
  }

  private Value apply(Value stored, Value seen, Value changed) {
    if (seen.equals(changed)) {
      return stored;
    }
    noteDisplaced(stored, seen);
    if (ElementMatch.areDistinct(seen, changed, typeProperties)) {
      return replace(stored, seen, changed);
    }
    if (displaced.containsKey(changed)
        || elsewhere.containsKey(changed)
        || (moved.contains(seen) && Likeness.of(seen, changed).same() == 0)) {
      // An edit of one value can look like the arrival of another object.
      hasGuessed |= Likeness.of(seen, changed).different() == 1 && hasUnknown(stored, seen);
      return replace(stored, seen, changed);
    }
    if (stored instanceof Value.Fields all
        && seen instanceof Value.Fields known
        && changed instanceof Value.Fields next) {
      // An object that keeps none of its values may be another object.
      hasGuessed |= hasUnknownProperty(all, known) && Likeness.of(seen, changed).isDisjoint();
      return applyToObject(all.values(), known.values(), next.values());
    }
    if (stored instanceof Value.Items all
        && seen instanceof Value.Items known
        && changed instanceof Value.Items next) {
      return applyToList(all.values(), known.values(), next.values());
    }
    return replace(stored, seen, changed);
  }

  private Value applyToObject(
      Map<String, Value> stored, Map<String, Value> seen, Map<String, Value> changed) {
    SortedMap<String, Value> result = new TreeMap<>(Utf8Order.INSTANCE);
    changed.forEach(
        (name, value) -> result.put(name, seen.containsKey(name) ? value : arrive(value)));
    seen.forEach((name, value) -> {
      // An unchanged default stays absent, as does the fallback for an unknown key of a map.
      if (!stored.containsKey(name)
          && value.equals(changed.get(name))
          && (value.isNull() || isKept.test(name))) {
        result.remove(name);
      }
    });
    Set<String> renamed = new HashSet<>();
    stored.forEach((name, value) -> {
      String current =
          seen.containsKey(name)
              ? name
              : renamedFrom
                  .apply(name)
                  .filter(
                      it -> seen.containsKey(it) && changed.containsKey(it) && isKept.test(name))
                  .findAny()
                  .orElse(name);
      Value known = seen.get(current);
      Value next = changed.get(current);
      if (known != null && next != null) {
        result.put(name, apply(value, known, next));
      } else if (known != null) {
        leave(value, known);
      } else if (next == null && isKept.test(name)) {
        result.put(name, value);
      }
      if (!current.equals(name)) {
        renamed.add(current);
      }
    });
    result.keySet().removeAll(renamed);
    return new Value.Fields(result);
  }

  private boolean hasUnknownProperty(Value.Fields stored, Value.Fields seen) {
    return stored.values().entrySet().stream()
        .anyMatch(it ->
            !it.getValue().isNull()
                && !seen.values().containsKey(it.getKey())
                && renamedFrom.apply(it.getKey()).noneMatch(seen.values()::containsKey));
  }

  private Value applyToList(List<Value> stored, List<Value> seen, List<Value> changed) {
    List<Value> unseen = new ArrayList<>();
    List<Value> sources = sources(stored, seen, unseen);
    var match = new ElementMatch(seen, changed);
    List<Value> result = new ArrayList<>();
    List<Value> added = new ArrayList<>();
    for (int j = 0; j < changed.size(); j++) {
      int i = match.origin(j);
      if (i == ElementMatch.NONE) {
        added.add(changed.get(j));
      } else if (ElementMatch.id(seen.get(i)).isEmpty() && !seen.get(i).equals(changed.get(j))) {
        hasGuessed |= hasUnknown(sources.get(i), seen.get(i));
      }
      result.add(
          i == ElementMatch.NONE
              ? arrive(changed.get(j))
              : apply(sources.get(i), seen.get(i), changed.get(j)));
    }
    for (int i = 0; i < seen.size(); i++) {
      if (match.successor(i) != ElementMatch.NONE) {
        continue;
      }
      departed.add(sources.get(i), seen.get(i));
      if (hasUnknown(sources.get(i), seen.get(i))) {
        noteDisplaced(sources.get(i), seen.get(i));
        noteDoubt(
            seen.get(i),
            added,
            seen.size() == changed.size() && match.origin(i) == ElementMatch.NONE);
      }
    }
    noteTwins(seen, sources, match);
    unseen.stream().filter(it -> !seen.contains(it)).forEach(result::add);
    return new Value.Items(result);
  }

  /** Notes the removal of an element that the class cannot tell from a remaining element. */
  private void noteTwins(List<Value> seen, List<Value> sources, ElementMatch match) {
    Map<Value, Value> remaining = new HashMap<>();
    match.order().forEach(i -> remaining.put(seen.get(i), sources.get(i)));
    for (int i = 0; i < seen.size(); i++) {
      hasGuessed |=
          match.successor(i) == ElementMatch.NONE
              && !remaining.getOrDefault(seen.get(i), sources.get(i)).equals(sources.get(i));
    }
  }

  /**
   * Returns the stored element of each seen element, and collects the others. A set reorders its
   * elements, and unites those that the class cannot tell apart.
   */
  private static List<Value> sources(List<Value> stored, List<Value> seen, List<Value> unseen) {
    List<Value> sources = new ArrayList<>(seen);
    List<Integer> shifted = new ArrayList<>();
    for (int i = 0; i < Math.max(stored.size(), seen.size()); i++) {
      if (i < Math.min(stored.size(), seen.size()) && isPartOf(seen.get(i), stored.get(i))) {
        sources.set(i, stored.get(i));
        continue;
      }
      if (i < seen.size()) {
        shifted.add(i);
      }
      if (i < stored.size()) {
        unseen.add(stored.get(i));
      }
    }
    shifted.removeIf(i -> unseen.remove(seen.get(i)));
    // An element with fewer values would also fit the source of an element with more.
    shifted.sort(Comparator.comparingInt(i -> -Likeness.of(seen.get(i), seen.get(i)).same()));
    for (int i : shifted) {
      unseen.stream()
          .max(Comparator.comparingInt(it -> Likeness.of(seen.get(i), it).same()))
          .ifPresent(source -> {
            sources.set(i, source);
            unseen.remove(source);
          });
    }
    return sources;
  }

  /**
   * Returns whether a stored value differs from a seen value only in the properties that either
   * lacks.
   */
  private static boolean isPartOf(Value seen, Value stored) {
    return switch (seen) {
      case Value.Fields(var known) when stored instanceof Value.Fields(var all) ->
          known.entrySet().stream()
              .allMatch(
                  it -> isPartOf(it.getValue(), all.getOrDefault(it.getKey(), it.getValue())));
      case Value.Items(var known) when stored instanceof Value.Items(var all) ->
          known.size() == all.size() && Likeness.of(seen, stored).different() == 0;
      default -> seen.equals(stored);
    };
  }

  private static boolean hasUnknown(Value stored, Value seen) {
    Likeness shared = Likeness.of(stored, seen);
    return Likeness.of(stored, stored).same() > shared.same() + shared.different();
  }

  /** Notes an element that has left its list, if it may have become one of the added elements. */
  private void noteDoubt(Value element, List<Value> added, boolean isPlaceTaken) {
    if (element instanceof Value.Fields object
        && ElementMatch.id(element).isEmpty()
        && added.stream()
            .anyMatch(it ->
                isPlaceTaken
                    || object.values().size() == 1
                    || Likeness.of(element, it).same() > 0)) {
      doubtful.add(element);
    }
  }
}
