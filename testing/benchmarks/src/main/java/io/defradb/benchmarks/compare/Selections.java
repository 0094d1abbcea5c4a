package io.defradb.benchmarks.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Generates random GraphQL selection sets over a collection's fields, with their query arguments,
 * for differential testing of two nodes.
 */
final class Selections {
  private static final Pattern NARROWING = Pattern.compile("filter:|limit:|offset:|groupBy:");
  private static final int DEPTH_MAX = 3;

  private final GeneratedCollections collections;
  private final Chance chance;
  private final Filters filters;
  private final Documents documents;

  Selections(
      GeneratedCollections collections, Chance chance, Filters filters, Documents documents) {
    this.collections = collections;
    this.chance = chance;
    this.filters = filters;
    this.documents = documents;
  }

  /** Returns {@code Name(arguments) {selection}}. */
  String query(Type type) {
    return type.name() + body(type, 0, true);
  }

  private String body(Type type, int depth, boolean isRoot) {
    if (chance.oneIn(7) && !type.isMaterialized()) {
      return grouped(type, depth, true);
    }
    return ungrouped(type, depth, isRoot);
  }

  /** Returns the filter, the arguments {@code more} and the selection of a mutation. */
  String change(Type type, String more) {
    List<String> aliases = new ArrayList<>();
    String selection = selection(type, 0, aliases);
    String filter = filter(type, aliases);
    return "(filter: "
        + (isNarrowing(selection) ? filters.simple(type) : filter)
        + more
        + ") "
        + selection;
  }

  /**
   * Returns whether a selection may leave out related documents. The reference then ignores them in
   * filters, orders, keys and aggregates, too.
   */
  private static boolean isNarrowing(String selection) {
    return NARROWING.matcher(selection).find();
  }

  private String ungrouped(Type type, int depth, boolean isRoot) {
    List<String> arguments = new ArrayList<>();
    if (isRoot && !type.isView() && chance.oneIn(10)) {
      arguments.add("docID: " + docIds(type));
    }
    // Deleted documents have no index entries, and the reference then returns them at any position.
    if (isRoot && !type.isView() && !collections.isIndexed() && chance.oneIn(10)) {
      arguments.add("showDeleted: true");
    }
    List<String> aliases = new ArrayList<>();
    String selection = selection(type, depth, aliases);
    boolean isNarrowing = isNarrowing(selection);
    if (chance.oneIn(2)) {
      String filter = isRoot ? filter(type, aliases) : filters.ofRelated(type);
      arguments.add("filter: " + (isNarrowing ? filters.simple(type) : filter));
    }
    // The reference ignores an order below the root if an index supports it.
    if (chance.oneIn(3) && !isNarrowing && (isRoot || !collections.isIndexed())) {
      arguments.add("order: " + order(type, aliases));
    }
    paged(arguments);
    return arguments(arguments) + " " + selection;
  }

  /**
   * Returns a filter. In {@code _or} and {@code _not} the reference tests an alias separately from
   * other conditions.
   */
  private String filter(Type type, List<String> aliases) {
    if (aliases.isEmpty() || !chance.oneIn(5)) {
      return filters.of(type);
    }
    String asked = "{_alias: {" + chance.pick(aliases) + ": {" + filters.onValue(Kind.INT) + "}}}";
    return switch (chance.below(6)) {
      case 0 -> "{_not: " + asked + "}";
      case 1 -> "{_or: [" + asked + "]}";
      case 2 -> "{_and: [" + asked + ", " + filters.simple(type) + "]}";
      default -> asked;
    };
  }

  /**
   * Adds a limit and an offset. Without a limit, the reference takes nothing of groups and arrays.
   */
  private void paged(List<String> arguments) {
    if (chance.oneIn(3)) {
      arguments.add("limit: " + chance.between(1, 3));
      if (chance.oneIn(2)) {
        arguments.add("offset: " + chance.below(3));
      }
    }
  }

  private String docIds(Type type) {
    String one = "\"" + documents.any(type, chance) + "\"";
    return chance.oneIn(2) ? one : "[" + one + ", \"" + documents.any(type, chance) + "\"]";
  }

  private String order(Type type, List<String> aliases) {
    List<String> parts = new ArrayList<>();
    for (int n = 1; n > 0; n--) { // the reference ignores the second key
      String way = chance.oneIn(2) ? "ASC" : "DESC";
      List<Link> single = type.links().stream().filter(it -> !it.isMany()).toList();
      if (!single.isEmpty() && !collections.isIndexed() && chance.oneIn(4)) {
        Link link = chance.pick(single);
        Field field = sortable(collections.named(link.target()));
        parts.add("{" + link.name() + ": {" + field.name() + ": " + way + "}}");
      } else if (!aliases.isEmpty() && chance.oneIn(4)) {
        parts.add("{_alias: {" + chance.pick(aliases) + ": " + way + "}}");
      } else if (chance.oneIn(6) && !type.isView()) {
        parts.add("{_docID: " + way + "}");
      } else {
        parts.add("{" + sortable(type).name() + ": " + way + "}");
      }
    }
    return parts.size() == 1 && chance.oneIn(2)
        ? parts.getFirst()
        : "[" + String.join(", ", parts) + "]";
  }

  private Field sortable(Type type) {
    return chance.pick(
        type.fields().stream()
            .filter(it -> !it.kind().isList() && it.kind() != Kind.JSON)
            .toList());
  }

  private String selection(Type type, int depth, List<String> aliases) {
    List<String> parts = new ArrayList<>();
    for (Field field : chance.some(type.fields(), 4)) {
      parts.add(
          chance.oneIn(8) && !type.isMaterialized()
              ? "x" + parts.size() + ": " + field.name()
              : field.name());
    }
    if (chance.oneIn(3) && !type.isView()) {
      parts.add("_docID");
    }
    if (chance.oneIn(8) && !type.isView()) {
      parts.add("_deleted");
    }
    if (chance.oneIn(10) && depth == 0 && !type.isView() && collections.hasEqualCommits()) {
      parts.add("_version {cid height}");
    }
    if (chance.oneIn(12)) {
      parts.add("__typename");
    }
    if (depth < DEPTH_MAX && !type.links().isEmpty() && chance.oneIn(2)) {
      Link link = chance.pick(type.links());
      Type target = collections.named(link.target());
      parts.add(
          link.name()
              + (type.isView() // the reference computes nothing there and ignores arguments
                  ? " {" + chance.pick(target.fields()).name() + " key}"
                  : link.isMany() ? body(target, depth + 1, false) : single(target, depth + 1)));
      if (!link.isMany()
          && !type.isView()
          && (link.isPrimary() || (chance.oneIn(3) && !isNarrowing(parts.getLast())))
          && chance.oneIn(2)) {
        parts.add(link.name() + "_id");
      }
    }
    if (chance.oneIn(4) && parts.stream().noneMatch(it -> it.contains("groupBy:"))) {
      String alias = "n" + aliases.size();
      String aggregate = aggregate(type);
      if (!aggregate.isEmpty()) {
        if (!aggregate.startsWith("_avg")) { // the reference does not test averages
          aliases.add(alias);
        }
        parts.add(alias + ": " + aggregate);
      }
    }
    for (int i = chance.oneIn(4) ? chance.between(1, 2) : 0; i > 0; i--) {
      String similarity = similarity(type, depth == 0);
      if (!similarity.isEmpty()) {
        aliases.add("s" + i);
        parts.add("s" + i + ": " + similarity);
      }
    }
    if (chance.oneIn(10)) {
      return "{... on " + type.name() + " {" + String.join(" ", parts) + "}}";
    }
    return "{" + String.join(" ", parts) + "}";
  }

  private String single(Type type, int depth) {
    // With an index the reference finds unrelated documents here.
    boolean isFiltered = !collections.isIndexed() && chance.oneIn(4);
    String arguments = isFiltered ? "(filter: " + filters.ofRelated(type) + ")" : "";
    return arguments + " " + selection(type, depth, new ArrayList<>());
  }

  /**
   * Returns a similarity, empty if the type has no vectors. Below the root all vectors have one
   * length, because the reference may meet others depending on what it joins before filtering.
   */
  private String similarity(Type type, boolean isRoot) {
    boolean isAnyLength = isRoot && chance.oneIn(4);
    List<Field> vectors =
        type.fields().stream()
            .filter(it -> isAnyLength ? it.kind().isComparable() : it.kind().isVector())
            .toList();
    if (vectors.isEmpty()) {
      return "";
    }
    String vector =
        isAnyLength
            ? chance.pick(List.of("[1]", "[]", "null", "[\"a\"]", "[1, 2]"))
            : chance.pick(List.of("[1, 2]", "[-1, 3]", "[0, 0]"));
    return "_similarity(" + chance.pick(vectors).name() + ": {vector: " + vector + "})";
  }

  /**
   * Returns an aggregate over a relation to many documents or over an array; empty if the type has
   * neither.
   */
  private String aggregate(Type type) {
    if (type.isMaterialized()) {
      return "";
    }
    List<Link> many = type.manyLinks();
    List<Field> arrays =
        type.fields().stream()
            .filter(it -> it.kind().isList() && it.kind() != Kind.FLOATS32_SET)
            .toList();
    if (!many.isEmpty() && (arrays.isEmpty() || chance.oneIn(2))) {
      Link link = chance.pick(many);
      return aggregateOf(link.name(), collections.named(link.target()));
    }
    List<Field> numbers = arrays.stream().filter(it -> it.kind().isNumbers()).toList();
    if (!numbers.isEmpty() && chance.oneIn(2)) {
      Field field = chance.pick(numbers);
      return named() + "(" + field.name() + ": " + ofArray(field) + ")";
    }
    return arrays.isEmpty() ? "" : countOf(chance.pick(arrays));
  }

  private String countOf(Field field) {
    return "_count(" + field.name() + ": " + ofArray(field) + ")";
  }

  private String ofArray(Field field) {
    List<String> parts = new ArrayList<>();
    String filter = filters.onValue(field.kind().element());
    if (chance.oneIn(2) && !filter.contains("_ne:")) { // the reference's averages lose these
      parts.add("filter: {" + filter + "}");
    }
    paged(parts);
    return "{" + String.join(", ", parts) + "}";
  }

  private String named() {
    return chance.pick(List.of("_count", "_sum", "_avg", "_min", "_max"));
  }

  /** Returns an aggregate over documents: those of a relation, a group or a whole collection. */
  String aggregateOf(String source, Type type) {
    String name = named();
    List<Field> numbers = type.numbers();
    if (numbers.isEmpty()) {
      name = "_count";
    }
    List<String> parts = new ArrayList<>();
    if (!name.equals("_count")) {
      // The reference's minimum and maximum start again after a document without a value.
      boolean isExtreme = name.equals("_min") || name.equals("_max");
      parts.add("field: " + (isExtreme ? "key" : chance.pick(numbers).name()));
    }
    String filter = filters.simple(type);
    boolean isLost = name.equals("_avg") && filter.contains("_ne:"); // by the reference
    if (chance.oneIn(3) && !isLost) {
      parts.add("filter: " + filter);
    }
    if (!name.equals("_count") && chance.oneIn(5)) {
      parts.add("order: " + order(type, List.of()));
    }
    paged(parts);
    return name + "(" + source + ": {" + String.join(", ", parts) + "})";
  }

  /**
   * Returns the members of a group. The reference collects under null what the filter of nested
   * groups excludes.
   */
  private String members(Type type, int depth) {
    return chance.oneIn(5) ? grouped(type, depth, false) : ungrouped(type, depth, false);
  }

  private String grouped(Type type, int depth, boolean isFiltered) {
    List<String> keys =
        chance.some(type.fields(), 2).stream().map(Field::name).collect(Collectors.toList());
    List<Link> single = type.links().stream().filter(it -> it.isPrimary()).toList();
    List<String> sortable = List.copyOf(keys); // the reference cannot sort groups by relations
    if (depth == 0 && !single.isEmpty() && chance.oneIn(5)) {
      keys.add(chance.pick(single).name() + "_id");
    }
    List<String> parts = new ArrayList<>(keys);
    List<String> aliases = new ArrayList<>();
    if (chance.oneIn(2)) {
      parts.add("_group" + members(type, depth + 2));
    }
    boolean isNarrowing = isNarrowing(parts.getLast());
    if (chance.oneIn(2) && !isNarrowing) {
      aliases.add("g0");
      parts.add("g0: " + aggregateOf("_group", type));
    }
    List<String> arguments = new ArrayList<>();
    arguments.add("groupBy: [" + String.join(", ", keys) + "]");
    boolean isAlone =
        parts.size() == keys.size(); // otherwise the reference adds excluded documents
    if (((isFiltered && !type.isView()) || isAlone)
        && chance.oneIn(
            2)) { // the reference groups documents that a filter on related documents excludes
      arguments.add("filter: " + filters.simple(type));
    }
    if (chance.oneIn(3)
        && !isNarrowing) { // under an order, the reference ignores limits of members
      arguments.add(
          "order: "
              + (!aliases.isEmpty() && chance.oneIn(2)
                  ? "{_alias: {g0: DESC}}"
                  : "{" + chance.pick(sortable) + ": ASC}"));
    }
    paged(arguments);
    return arguments(arguments) + " {" + String.join(" ", parts) + "}";
  }

  private static String arguments(List<String> arguments) {
    return arguments.isEmpty() ? "" : "(" + String.join(", ", arguments) + ")";
  }
}
