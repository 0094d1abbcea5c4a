package io.defradb.node.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The types, views and documents that a node must have, and the comparison with that node. */
final class SchemaModel {

  /** A collection. Every document has a unique number in the field {@code k}. */
  static final class Type {
    final String name;

    /** Whether each scalar field is an Int or a String, by name. */
    final Map<String, Boolean> isInt = new LinkedHashMap<>(Map.of("k", true));

    /** The values of scalar fields and the DocIDs of links, in the order of creation. */
    final Map<String, Map<String, Object>> documents = new LinkedHashMap<>();

    final List<String> versionIds = new ArrayList<>();
    final List<String> indexes = new ArrayList<>();

    Type(String name) {
      this.name = name;
    }
  }

  /** A relation, whose key {@code host} stores. */
  static final class Link {
    final Type host;
    final String field;
    final Type target;

    /** The argument of {@code @relation}; empty for none. */
    final String relation;

    /** The field of the target that leads back; empty for none. */
    String back = "";

    boolean isBackSingle;

    Link(Type host, String field, Type target, String relation) {
      this.host = host;
      this.field = field;
      this.target = target;
      this.relation = relation;
    }

    /** Returns the DocIDs of the documents that link to this one. */
    List<String> holders(Object targetId) {
      return host.documents.keySet().stream()
          .filter(id -> targetId.equals(host.documents.get(id).get(field)))
          .toList();
    }
  }

  /**
   * A view that has a row for each document of {@code root}.
   *
   * @param link the relation whose document is inside each row; null for none
   */
  record View(String name, String source, Type root, @Nullable Link link) {}

  final List<Type> types = new ArrayList<>();
  final List<Link> links = new ArrayList<>();
  final List<View> views = new ArrayList<>();

  List<Link> linksOf(Type host) {
    return links.stream().filter(link -> link.host.equals(host)).toList();
  }

  void compare(SchemaClient node) throws Exception {
    for (Type type : types) {
      compareDocuments(node, type);
    }
    for (Link link : links) {
      compareLinks(node, link);
    }
    node.send("POST", "/view/refresh", "").accepted();
    for (View view : views) {
      compareRows(node, view);
    }
  }

  private static void compareDocuments(SchemaClient node, Type type) throws Exception {
    for (String field : type.isInt.keySet()) {
      var expected = new ArrayList<String>();
      type.documents.forEach((id, values) -> {
        if (values.get(field) != null) {
          expected.add(id + " " + values.get(field));
        }
      });
      // The filter makes the query use an index if the field has one.
      String query =
          "{%s(filter: {%s: {%s}}) {_docID %2$s}}"
              .formatted(
                  type.name, field, type.isInt.get(field) ? "_ge: 0" : "_in: ['a', 'b', 'c']");
      assertRows(node, query, row -> text(row, "/_docID") + " " + text(row, "/" + field), expected);
    }
  }

  private static void compareLinks(SchemaClient node, Link link) throws Exception {
    String field = link.field;
    var forward = new ArrayList<String>();
    var linked = new ArrayList<String>();
    link.host.documents.forEach((id, values) -> {
      forward.add(id + " " + values.get(field) + " " + linkedNumber(link, values));
      if (linkedNumber(link, values) != null) {
        linked.add(id);
      }
    });
    assertRows(
        node,
        "{%s {_docID %s_id %2$s {k}}}".formatted(link.host.name, field),
        row ->
            text(row, "/_docID")
                + " "
                + text(row, "/" + field + "_id")
                + " "
                + text(row, "/" + field + "/k"),
        forward);
    assertRows(
        node,
        "{%s(filter: {%s: {k: {_ge: 0}}}) {_docID}}".formatted(link.host.name, field),
        row -> text(row, "/_docID"),
        linked);
    if (!link.back.isEmpty()) {
      assertRows(
          node,
          "{%s {_docID %s {_docID}}}".formatted(link.target.name, link.back),
          row ->
              text(row, "/_docID") + new TreeSet<>(row.path(link.back).findValuesAsText("_docID")),
          link.target.documents.keySet().stream()
              .map(id -> id + new TreeSet<>(link.holders(id)))
              .toList());
    }
  }

  private static void compareRows(SchemaClient node, View view) throws Exception {
    Link link = view.link();
    assertRows(
        node,
        "{%s {k %s}}".formatted(view.name(), link == null ? "" : "inside {k}"),
        row -> text(row, "/k") + " " + text(row, "/inside/k"),
        view.root().documents.values().stream()
            .map(values ->
                values.get("k") + " " + (link == null ? null : linkedNumber(link, values)))
            .toList());
  }

  private static @Nullable Object linkedNumber(Link link, Map<String, Object> values) {
    return link.target.documents.getOrDefault(values.get(link.field), Map.of()).get("k");
  }

  private static String text(JsonNode row, String pointer) {
    return row.at(pointer).asText("null");
  }

  private static void assertRows(
      SchemaClient node, String query, Function<JsonNode, String> shown, List<String> expected)
      throws Exception {
    var found = new ArrayList<String>();
    node.rows(query).forEach(row -> found.add(shown.apply(row)));
    assertThat(found).as(query).containsExactlyInAnyOrderElementsOf(expected);
  }
}
