package io.defradb.objects.merge;

import io.defradb.document.Value;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The objects that a change has taken from their places, each with its stored form. */
final class Departures {
  /** An object as it is stored, and as the class has seen it. */
  record Departure(Value.Fields stored, Value.Fields seen) {}

  private final Map<Value, Departure> bySeen = new LinkedHashMap<>();
  private final Map<Value, Map<Value, Departure>> byId = new HashMap<>();

  /** Adds an object, and the objects with an ID that it contains. */
  void add(Value stored, Value seen) {
    if (stored instanceof Value.Fields all && seen instanceof Value.Fields known) {
      put(new Departure(all, known));
    }
    addParts(stored, seen);
  }

  private void addParts(Value stored, Value seen) {
    if (stored instanceof Value.Fields all && seen instanceof Value.Fields known) {
      if (ElementMatch.id(seen).isPresent()) {
        put(new Departure(all, known));
      }
      known
          .values()
          .forEach((name, part) -> addParts(all.values().getOrDefault(name, Value.NULL), part));
    } else if (stored instanceof Value.Items(var all) && seen instanceof Value.Items(var known)) {
      Map<Value, Value> elements = new HashMap<>();
      all.forEach(it -> ElementMatch.id(it).ifPresent(id -> elements.putIfAbsent(id, it)));
      known.forEach(
          it -> ElementMatch.id(it).map(elements::get).ifPresent(source -> addParts(source, it)));
    }
  }

  void addAll(Departures others) {
    others.all().forEach(this::put);
  }

  private void put(Departure departure) {
    bySeen.putIfAbsent(departure.seen, departure);
    ElementMatch.id(departure.seen)
        .ifPresent(id ->
            byId.computeIfAbsent(id, _ -> new LinkedHashMap<>())
                .putIfAbsent(departure.seen, departure));
  }

  List<Departure> all() {
    return List.copyOf(bySeen.values());
  }

  boolean contains(Value seen) {
    return bySeen.containsKey(seen);
  }

  /** Returns the objects that have the ID of an object, and can be of its class. */
  List<Departure> versionsOf(Value.Fields object, Set<String> typeProperties) {
    return ElementMatch.id(object).map(byId::get).orElse(Map.of()).values().stream()
        .filter(it ->
            haveSameShape(it.seen, object)
                && !ElementMatch.areDistinct(it.seen, object, typeProperties))
        .toList();
  }

  /** Returns whether two objects can be of one class, which may omit its nulls. */
  static boolean haveSameShape(Value.Fields one, Value.Fields other) {
    return one.values().keySet().containsAll(other.values().keySet())
        || other.values().keySet().containsAll(one.values().keySet());
  }
}
