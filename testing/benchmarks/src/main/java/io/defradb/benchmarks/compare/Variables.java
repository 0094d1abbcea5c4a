package io.defradb.benchmarks.compare;

import java.util.ArrayList;
import java.util.List;

/**
 * Generates random GraphQL requests with variables of correct and wrong types, with and without
 * defaults, for differential testing of two nodes.
 */
final class Variables {
  private static final List<String> VALUES =
      List.of(
          "1",
          "\"a\"",
          "true",
          "null",
          "1.5",
          "[]",
          "[1]",
          "[null]",
          "{\"b\": 1}",
          "1000000",
          "\"1\"",
          "{}",
          "[\"a\", \"b\"]",
          "-1");

  /** An argument with the variable type that it requires, and some wrong types. */
  private record Place(String argument, List<String> kinds, List<String> values) {}

  private final Chance chance;
  private final Filters filters;
  private final Documents documents;

  Variables(Chance chance, Filters filters, Documents documents) {
    this.chance = chance;
    this.filters = filters;
    this.documents = documents;
  }

  GeneratedRequest of(Type type) {
    List<String> declared = new ArrayList<>();
    List<String> given = new ArrayList<>();
    List<String> arguments = new ArrayList<>();
    for (Place place : chance.some(places(type), 3)) {
      String name = "v" + declared.size();
      String argument = place.argument().substring(0, place.argument().indexOf(':'));
      if (arguments.stream().anyMatch(it -> it.startsWith(argument + ":"))) {
        continue;
      }
      String kind = place.kinds().get(chance.oneIn(6) ? chance.below(place.kinds().size()) : 0);
      String standard = chance.oneIn(6) ? " = " + chance.pick(List.of("1", "\"a\"", "null")) : "";
      declared.add("$" + name + ": " + kind + standard);
      arguments.add(place.argument().replace("%s", "$" + name));
      if (!chance.oneIn(8)) {
        given.add("\"" + name + "\": " + chance.pick(chance.oneIn(5) ? VALUES : place.values()));
      }
    }
    String query =
        "query Q("
            + String.join(", ", declared)
            + ") {"
            + type.name()
            + "("
            + String.join(", ", arguments)
            + ") {key}}";
    String body =
        "{\"query\": " + Json.text(query) + ", \"variables\": {" + String.join(", ", given) + "}}";
    return new GeneratedRequest("POST", "/graphql", body, false);
  }

  private List<Place> places(Type type) {
    String docId = "\"" + documents.any(type, chance) + "\"";
    Field field = chance.pick(type.fields().stream().filter(it -> !it.kind().isList()).toList());
    String kind = field.kind() == Kind.FLOAT ? "Float64" : field.kind().sdl();
    List<String> samples =
        field.kind() == Kind.JSON ? List.of("{\"a\": 1}", "3") : field.kind().samples();
    String filter = type.name() + "FilterArg";
    return List.of(
        new Place("limit: %s", List.of("Int", "Int!", "String", "Float"), List.of("1", "2", "0")),
        new Place("offset: %s", List.of("Int", "Int!", "Boolean"), List.of("1", "2", "0")),
        new Place(
            "docID: %s",
            List.of("[String!]", "[String]", "String"), List.of(docId, "[" + docId + "]")),
        new Place(
            "showDeleted: %s", List.of("Boolean", "Boolean!", "Int"), List.of("true", "false")),
        new Place(
            "order: %s",
            List.of("[" + type.name() + "OrderArg]", type.name() + "OrderArg", "String"),
            List.of(
                "{\"key\": \"DESC\"}",
                "[{\"key\": \"ASC\"}]",
                "[{\"key\": 1}]",
                "{\"nope\": \"ASC\"}")),
        new Place(
            "filter: %s",
            List.of(filter, filter + "!", "[" + filter + "]"),
            List.of(
                "{\"key\": {\"_gt\": 2}}",
                "{\"key\": {\"_in\": [1, 2, \"3\"]}}",
                "{\"_or\": [{\"key\": {\"_eq\": 1}}, {\"key\": {\"_eq\": null}}]}",
                "{\"nope\": {\"_eq\": 1}}",
                "{\"key\": {\"_nope\": 1}}",
                "{\"key\": 5}")),
        new Place(
            "filter: {" + field.name() + ": {" + chance.pick(List.of("_eq", "_ne")) + ": %s}}",
            List.of(kind, kind + "!", "String", "Int"),
            samples),
        new Place(
            "filter: {" + field.name() + ": {_in: %s}}",
            List.of("[" + kind + "]", "[" + kind + "!]", kind),
            samples.stream().map(it -> "[" + it + ", null]").toList()),
        new Place(
            "filter: {_and: [%s, " + filters.simple(type) + "]}",
            List.of(filter + "!", filter),
            List.of("{\"key\": {\"_lt\": 5}}", "{}")),
        new Place(
            "groupBy: %s",
            List.of("[" + type.name() + "Field!]"), List.of("[\"key\"]", "\"key\"")));
  }
}
