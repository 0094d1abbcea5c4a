package io.defradb.node.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.schema.SchemaClient.Result;
import io.defradb.node.schema.SchemaModel.Link;
import io.defradb.node.schema.SchemaModel.Type;
import io.defradb.node.schema.SchemaModel.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Takes random steps that change the schema or the documents of a node, and applies them to a
 * model. The model decides which steps the node must accept and which it must reject.
 */
final class SchemaHistory {

  private static final int TYPES_MAX = 4;

  private final SchemaModel model = new SchemaModel();
  private final SchemaClient node;
  private final Random random;
  private int counter;

  SchemaHistory(SchemaClient node, long seed) {
    this.node = node;
    this.random = new Random(seed);
  }

  /** Takes one step and some writes, then compares all data. */
  void step() throws Exception {
    switch (model.types.isEmpty() ? 0 : random.nextInt(16)) {
      case 0, 1, 2 -> addType();
      case 3, 4 -> addScalar(any(model.types));
      case 5, 6 -> addLink(any(model.types), any(model.types));
      case 7, 8 -> addOtherSide();
      case 9 -> changeIndexes(any(model.types));
      case 10, 11 -> addView(any(model.types));
      case 12, 13 -> drop();
      case 14 -> visitOtherVersion(any(model.types));
      default -> node.restart();
    }
    for (int i = 0; i < 3 && !model.types.isEmpty(); i++) {
      write(any(model.types));
    }
    model.compare(node);
  }

  private void addType() throws Exception {
    String name = "T" + random.nextInt(TYPES_MAX);
    if (model.types.stream().anyMatch(it -> it.name.equals(name))) {
      assertThat(node.add("type " + name + " {other: Int}").rejected()).contains(name);
      return;
    }
    var type = new Type(name);
    model.types.add(type);
    Map<Type, String> fields = new LinkedHashMap<>(Map.of(type, "k: Int"));
    for (int count = random.nextInt(3); count > 0; count--) {
      Type other = any(model.types);
      boolean isHost = random.nextInt(3) > 0;
      declare(isHost ? newLink(type, other) : newLink(other, type), fields);
    }
    add(fields, type);
  }

  private void addLink(Type host, Type target) throws Exception {
    Link link = newLink(host, target);
    if (link.relation.isEmpty() && random.nextBoolean()) {
      node.patch(host.name, link.field, target.name).accepted();
    } else {
      Map<Type, String> fields = new LinkedHashMap<>();
      declare(link, fields);
      add(fields, null);
    }
  }

  /** Creates a relation. Only the first one between two types can be without a name. */
  private Link newLink(Type host, Type target) {
    boolean isFirst =
        model.links.stream()
            .noneMatch(it ->
                (it.host.equals(host) && it.target.equals(target))
                    || (it.host.equals(target) && it.target.equals(host)));
    counter++;
    var link =
        new Link(
            host, "to" + counter, target, isFirst && random.nextInt(3) > 0 ? "" : "r" + counter);
    model.links.add(link);
    return link;
  }

  /** Adds the SDL of a relation, with or without its other side, to the fields of the types. */
  private void declare(Link link, Map<Type, String> fields) {
    if (random.nextBoolean()) {
      link.back = "from" + ++counter;
      link.isBackSingle = random.nextInt(3) == 0;
      fields.merge(link.target, " " + back(link) + directive(link.relation), String::concat);
    }
    String primary = link.isBackSingle || random.nextBoolean() ? " @primary" : "";
    fields.merge(
        link.host,
        " " + link.field + ": " + link.target.name + primary + directive(link.relation),
        String::concat);
  }

  private void add(Map<Type, String> fields, @Nullable Type added) throws Exception {
    var definitions = new ArrayList<String>();
    fields.forEach((type, text) ->
        definitions.add(
            "%stype %s {%s}".formatted(type.equals(added) ? "" : "extend ", type.name, text)));
    Collections.shuffle(definitions, random);
    node.add(String.join(" ", definitions)).accepted();
  }

  private static String back(Link link) {
    return link.back + ": " + (link.isBackSingle ? link.host.name : "[" + link.host.name + "]");
  }

  private static String directive(String relation) {
    return relation.isEmpty() ? "" : " @relation(name: '" + relation + "')";
  }

  private void addOtherSide() throws Exception {
    List<Link> open = model.links.stream().filter(it -> it.back.isEmpty()).toList();
    if (open.isEmpty()) {
      return;
    }
    Link link = any(open);
    link.back = "from" + ++counter;
    link.isBackSingle = random.nextInt(3) == 0;
    boolean isNamed = !link.relation.isEmpty() || link.isBackSingle || random.nextBoolean();
    String relation = link.relation.isEmpty() ? link.field : link.relation;
    Result result =
        !isNamed && random.nextBoolean()
            ? node.patch(link.target.name, link.back, "[" + link.host.name + "]")
            : node.add(
                "extend type %s {%s%s}"
                    .formatted(link.target.name, back(link), directive(isNamed ? relation : "")));
    boolean isShared =
        link.host.documents.values().stream()
            .map(it -> it.get(link.field))
            .anyMatch(id -> id != null && link.holders(id).size() > 1);
    if (link.isBackSingle && isShared) {
      assertThat(result.rejected()).contains("one-to-one", link.host.name + "." + link.field);
      link.back = "";
      link.isBackSingle = false;
    } else {
      result.accepted();
    }
  }

  /** Adds a field. After a drop, the same names return with other kinds. */
  private void addScalar(Type type) throws Exception {
    String name = "f" + type.isInt.size();
    type.isInt.put(name, random.nextBoolean());
    String kind = type.isInt.get(name) ? "Int" : "String";
    type.versionIds.add(node.versionId(type.name));
    if (random.nextBoolean()) {
      node.patch(type.name, name, kind).accepted();
    } else {
      node.add(
              "extend type %s {%s: %s %s}"
                  .formatted(type.name, name, kind, random.nextBoolean() ? "@index" : ""))
          .accepted();
    }
  }

  private void changeIndexes(Type type) throws Exception {
    String path = "/collections/" + type.name + "/indexes";
    if (!type.indexes.isEmpty() && random.nextInt(3) == 0) {
      node.send("DELETE", path + "/" + type.indexes.remove(0), "").accepted();
      return;
    }
    var fields = new ArrayList<>(type.isInt.keySet());
    model.linksOf(type).forEach(link -> fields.add(link.field));
    String name = "index" + ++counter;
    node.send("POST", path, "{'Name':'%s','Fields':[{'Name':'%s'}]}".formatted(name, any(fields)))
        .accepted();
    type.indexes.add(name);
  }

  private void addView(Type type) throws Exception {
    String name = "V" + ++counter;
    List<Link> links = model.linksOf(type);
    View view = new View(name, type.name, type, links.isEmpty() ? null : any(links));
    if (!model.views.isEmpty() && random.nextBoolean()) {
      View source = any(model.views);
      view = new View(name, source.name(), source.root(), null);
    }
    assertThat(node.addView(view.source() + " {k}", "type " + name + " {k: Boolean}").rejected())
        .contains(name + ".k");
    String head = "type %s @materialized(if: %s)".formatted(name, random.nextInt(3) > 0);
    if (view.link() == null) {
      node.addView(view.source() + " {k}", head + " {k: Int}").accepted();
    } else {
      node.addView(
              "%s {k inside: %s {k}}".formatted(view.source(), view.link().field),
              "%s {k: Int inside: In%s} interface In%2$s {k: Int}".formatted(head, name))
          .accepted();
    }
    model.views.add(view);
  }

  /** Drops some types and views. It must fail, with all names, if the others need one of them. */
  private void drop() throws Exception {
    Set<String> names = new TreeSet<>(Set.of(any(model.types).name));
    model.types.stream().filter(it -> random.nextInt(4) == 0).forEach(it -> names.add(it.name));
    model.views.stream().filter(it -> random.nextBoolean()).forEach(it -> names.add(it.name()));
    var needed = new ArrayList<String>();
    for (Link link : model.links) {
      if (names.contains(link.target.name) && !names.contains(link.host.name)) {
        needed.add(link.host.name + "." + link.field);
      } else if (names.contains(link.host.name)
          && !names.contains(link.target.name)
          && !link.back.isEmpty()) {
        needed.add(link.target.name + "." + link.back);
      }
    }
    model.views.stream()
        .filter(it -> names.contains(it.source()) && !names.contains(it.name()))
        .forEach(it -> needed.add(it.name()));
    Result result = node.drop(String.join(",", names));
    if (needed.isEmpty()) {
      result.accepted();
      model.types.removeIf(it -> names.contains(it.name));
      model.links.removeIf(it -> names.contains(it.host.name));
      model.views.removeIf(it -> names.contains(it.name()));
    } else {
      assertThat(result.rejected()).contains(needed);
    }
  }

  /** Activates an earlier version, deletes a document there, and returns to the current version. */
  private void visitOtherVersion(Type type) throws Exception {
    if (type.versionIds.isEmpty()) {
      return;
    }
    String current = node.versionId(type.name);
    Result result = node.activate(any(type.versionIds));
    if (!result.isAccepted()) {
      assertThat(result.rejected())
          .containsAnyOf("relation missing field", "the query of a view would fail");
      return;
    }
    node.send("POST", "/view/refresh", "").accepted();
    delete(type);
    node.activate(current).accepted();
  }

  private void delete(Type type) throws Exception {
    if (!type.documents.isEmpty()) {
      String id = any(type.documents.keySet());
      node.graphql("mutation {delete_%s(docID: '%s') {k}}".formatted(type.name, id)).accepted();
      type.documents.remove(id);
    }
  }

  private void write(Type type) throws Exception {
    int choice = type.documents.isEmpty() ? 0 : random.nextInt(8);
    if (choice == 7) {
      delete(type);
      return;
    }
    String id = choice < 3 ? "" : any(type.documents.keySet());
    Map<String, Object> values = new LinkedHashMap<>();
    type.isInt.forEach((field, isInt) ->
        values.put(field, isInt ? random.nextInt(5) : any(List.of("a", "b", "c"))));
    values.put("k", ++counter);
    boolean isTaken = false;
    for (Link link : model.linksOf(type)) {
      if (!link.target.documents.isEmpty() && random.nextBoolean()) {
        String target = any(link.target.documents.keySet());
        values.put(link.field, target);
        isTaken |=
            link.isBackSingle && link.holders(target).stream().anyMatch(it -> !it.equals(id));
      }
    }
    var input = new StringBuilder();
    values.forEach((field, value) ->
        input.append(field + ": " + (value instanceof String ? "'" + value + "' " : value + " ")));
    String mutation =
        id.isEmpty()
            ? "create_" + type.name + "("
            : "update_%s(docID: '%s', ".formatted(type.name, id);
    Result result = node.graphql("mutation {%sinput: {%s}) {_docID}}".formatted(mutation, input));
    if (isTaken) {
      assertThat(result.rejected()).contains("already linked");
    } else {
      type.documents
          .computeIfAbsent(result.accepted().findValue("_docID").asText(), it -> new HashMap<>())
          .putAll(values);
    }
  }

  private <T> T any(Collection<T> values) {
    return new ArrayList<>(values).get(random.nextInt(values.size()));
  }
}
