package io.defradb.benchmarks.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates random GraphQL filter arguments for differential testing of two nodes, covering every
 * operator on every field type, logical conditions and relations.
 */
final class Filters {
  private static final int DEPTH_MAX = 3;
  private static final List<String> PATTERNS =
      List.of("\"%a\"", "\"a%\"", "\"%a%\"", "\"A%\"", "\"a%c\"", "\"%%\"", "\"\"", "\"ab\"");

  /** Paths below a JSON field. */
  private static final List<String> PATHS =
      List.of("{a: %s}", "{b: {c: %s}}", "{b: %s}", "{l: {_any: %s}}", "{l: {_none: %s}}");

  /** Types of the values at these paths. */
  private static final List<Kind> LEAVES = List.of(Kind.INT, Kind.INT, Kind.STRING, Kind.BOOLEAN);

  private final GeneratedCollections collections;
  private final Chance chance;
  private final Documents documents;

  Filters(GeneratedCollections collections, Chance chance, Documents documents) {
    this.collections = collections;
    this.chance = chance;
    this.documents = documents;
  }

  String of(Type type) {
    return of(type, 0, false);
  }

  /**
   * Returns a filter for documents selected through a relation. Conditions in it have single
   * members, because the reference treats several members there as alternatives.
   */
  String ofRelated(Type type) {
    return chance.oneIn(4)
        ? "{" + chance.pick(List.of("_or", "_and")) + ": [" + simple(type) + "]}"
        : of(type, 0, true);
  }

  /**
   * Returns a filter on the type's own fields without conditions, because the reference's
   * aggregates support no others.
   */
  String simple(Type type) {
    return "{" + onField(chance.pick(filterable(type))) + "}";
  }

  /**
   * Returns the fields that can be filtered. The reference tests no element of an array of singles.
   */
  private static List<Field> filterable(Type type) {
    return type.fields().stream().filter(it -> it.kind() != Kind.FLOATS32_SET).toList();
  }

  private String of(Type type, int depth, boolean isRelated) {
    // The reference drops empty conditions inside others, depending on what is selected.
    int members = depth == 0 && chance.oneIn(12) ? 0 : chance.oneIn(3) ? 2 : 1;
    List<String> names = new ArrayList<>();
    List<String> written = new ArrayList<>();
    for (int i = 0; i < members; i++) {
      String member = member(type, depth, isRelated);
      String name = member.substring(0, member.indexOf(':'));
      if (!names.contains(name)) {
        names.add(name);
        written.add(member);
      }
    }
    return "{" + String.join(", ", written) + "}";
  }

  private String member(Type type, int depth, boolean isRelated) {
    int choice = chance.below(10);
    // The reference confuses the fields of conditions inside relations.
    if (choice < 2 && depth < DEPTH_MAX && !isRelated) {
      return condition(type, depth + 1);
    }
    // With an index the reference starts a join at the other side and loses documents without
    // relation.
    if (choice < 4 && depth < DEPTH_MAX && !type.links().isEmpty() && !collections.isIndexed()) {
      return related(type, depth + 1, isRelated);
    }
    if (choice == 4 && !type.isView()) {
      return "_docID: " + onDocId(type);
    }
    return onField(chance.pick(filterable(type)));
  }

  private String condition(Type type, int depth) {
    // With an index the reference loses documents that match only one of several alternatives.
    return switch (chance.below(collections.isIndexed() ? 2 : 3)) {
      case 0 -> "_not: " + simple(type); // the reference sometimes tests an empty one
      case 1 -> "_and: " + list(type, depth);
      default -> "_or: " + list(type, depth);
    };
  }

  private String list(Type type, int depth) {
    return IntStream.range(0, chance.between(1, 3))
        .mapToObj(it -> of(type, depth, false))
        .collect(Collectors.joining(", ", "[", "]"));
  }

  private String related(Type type, int depth, boolean isRelated) {
    Link link = chance.pick(type.links());
    Type target = collections.named(link.target());
    // The reference finds no key of other documents, and ignores the key that it joins by.
    if (link.isPrimary() && !isRelated && chance.oneIn(4)) {
      return link.name() + "_id: " + onDocId(target);
    }
    return link.name() + ": " + (depth < DEPTH_MAX ? of(target, depth, true) : simple(target));
  }

  private String onDocId(Type type) {
    String id = chance.oneIn(10) ? "\"bae-none\"" : "\"" + documents.any(type, chance) + "\"";
    return switch (chance.below(5)) {
      case 0 -> "{_ne: " + id + "}";
      case 1 -> "{_in: [" + id + "]}";
      case 2 -> "{_nin: [" + id + "]}";
      default -> "{_eq: " + (chance.oneIn(8) ? "null" : id) + "}";
    };
  }

  private String onField(Field field) {
    if (field.kind() == Kind.JSON && chance.oneIn(2)) {
      String inner = "{" + onValue(chance.pick(LEAVES)) + "}";
      if (inner.contains("_n")) { // the reference sometimes finds these although there is no key
        return field.name() + ": {_ne: null}";
      }
      return field.name() + ": " + chance.pick(PATHS).formatted(inner);
    }
    return field.name() + ": {" + onValue(field.kind()) + "}";
  }

  /** Returns one operator with its operand, sometimes two. */
  String onValue(Kind kind) {
    String one = operator(kind);
    if (!chance.oneIn(8)) {
      return one;
    }
    String two = operator(kind);
    boolean isSame = one.substring(0, one.indexOf(':')).equals(two.substring(0, two.indexOf(':')));
    return isSame ? one : one + ", " + two;
  }

  private String operator(Kind kind) {
    String drawn = chance.pick(kind.operators());
    // With an index the reference fails if a field tested by a pattern is unset.
    String operator = collections.isIndexed() && drawn.contains("like") ? "_eq" : drawn;
    return operator
        + ": "
        + switch (operator) {
          case "_in", "_nin" -> values(kind);
          case "_like", "_nlike", "_ilike", "_nilike" -> chance.pick(PATTERNS);
          case "_any", "_all", "_none" -> "{" + onValue(kind.element()) + "}";
          default -> value(kind);
        };
  }

  /**
   * Returns different values, because with an index the reference returns a document once for each
   * equal value. With an index it also finds no time written in another time zone.
   */
  private String values(Kind kind) {
    return IntStream.range(0, chance.below(4))
        .mapToObj(it -> value(kind))
        .filter(it -> kind != Kind.DATE_TIME || !collections.isIndexed() || !it.contains("+"))
        .distinct()
        .collect(Collectors.joining(", ", "[", "]"));
  }

  private String value(Kind kind) {
    return chance.oneIn(7) ? "null" : chance.pick(kind.samples());
  }
}
