package io.defradb.benchmarks.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Generates random database view definitions over a collection and its related documents, for
 * differential testing of two nodes.
 */
final class Views {
  private final GeneratedCollections collections;
  private final Chance chance;
  private final Filters filters;

  Views(GeneratedCollections collections, Chance chance, Filters filters) {
    this.collections = collections;
    this.chance = chance;
    this.filters = filters;
  }

  /**
   * A view with the requests that create and refresh it.
   *
   * @param types the view first, then the types of the objects in its rows
   */
  record View(GeneratedRequest made, GeneratedRequest refreshed, List<Type> types) {}

  View of(String name) {
    Type source = chance.pick(collections.types());
    List<Type> types = new ArrayList<>();
    List<Link> links = new ArrayList<>();
    List<Field> fields = fields(source);
    String selection = names(fields);
    if (!source.links().isEmpty() && chance.oneIn(2)) {
      Link link = chance.pick(source.links());
      Type inner =
          new Type(name + "i", fields(collections.named(link.target())), List.of(), "", true);
      links.add(new Link(link.name(), inner.name(), link.isMany(), false, ""));
      selection += " " + link.name() + " {" + names(inner.fields()) + "}";
      types.add(inner);
    }
    String materialized = chance.pick(List.of(" @materialized", " @materialized(if: false)"));
    types.addFirst(new Type(name, fields, links, materialized, true));
    String query =
        source.name()
            + (chance.oneIn(3) ? "(filter: " + filters.simple(source) + ")" : "")
            + " {"
            + selection
            + "}";
    String sdl =
        types.getFirst().sdl()
            + types.stream()
                .skip(1)
                .map(it -> it.sdl().replaceFirst("type", "interface"))
                .collect(Collectors.joining());
    return new View(
        new GeneratedRequest(
            "POST",
            "/view",
            "{\"Query\": " + Json.text(query) + ", \"SDL\": " + Json.text(sdl) + "}",
            true),
        new GeneratedRequest("POST", "/view/refresh?name=" + name, "", true),
        types);
  }

  /**
   * Returns all fields of the source, because the reference finds a view's values by their position
   * in it.
   */
  private static List<Field> fields(Type source) {
    return source.fields().stream().map(it -> new Field(it.name(), it.kind(), false, "")).toList();
  }

  private static String names(List<Field> fields) {
    return fields.stream().map(Field::name).collect(Collectors.joining(" "));
  }
}
