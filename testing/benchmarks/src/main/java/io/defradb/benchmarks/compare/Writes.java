package io.defradb.benchmarks.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates random writes for differential testing of two nodes, as GraphQL mutations and as
 * requests to the HTTP document endpoints.
 */
final class Writes {
  /** The choice that deletes documents; smaller ones do not. */
  private static final int DELETE = 6;

  private final GeneratedCollections collections;
  private final Chance chance;
  private final Selections selections;
  private final Documents documents;

  Writes(
      GeneratedCollections collections, Chance chance, Selections selections, Documents documents) {
    this.collections = collections;
    this.chance = chance;
    this.selections = selections;
    this.documents = documents;
  }

  GeneratedRequest create(Type type, int key) {
    String one = values(type, key, true);
    String input = chance.oneIn(4) ? "[" + one + ", " + values(type, key + 1000, true) + "]" : one;
    return GeneratedRequest.write(
        "mutation {create_"
            + type.name()
            + "(input: "
            + input
            + ") {_docID "
            + fields(type)
            + "}}");
  }

  /**
   * Returns a change for the time of a subscription. It deletes nothing, because the reference
   * sends no further events after a delete.
   */
  GeneratedRequest whileListening(Type type, int key) {
    return chance.oneIn(2) ? create(type, key) : change(type, key, chance.below(DELETE));
  }

  GeneratedRequest change(Type type, int key) {
    return change(type, key, chance.below(DELETE + 2));
  }

  private GeneratedRequest change(Type type, int key, int choice) {
    String name = type.name();
    String response = " {_docID " + fields(type) + "}}";
    String docId = "\"" + documents.any(type, chance) + "\"";
    return switch (choice) {
      case 0, 1, 2 ->
          GeneratedRequest.write(
              "mutation {update_"
                  + name
                  + "(docID: "
                  + docId
                  + ", input: "
                  + values(type, key, false)
                  + ")"
                  + response);
      case 3, 4 ->
          GeneratedRequest.write(
              "mutation {update_"
                  + name
                  + selections.change(type, ", input: " + values(type, key, false))
                  + "}");
      case 5 ->
          GeneratedRequest.write(
              "mutation {upsert_"
                  + name
                  + selections.change(
                      type,
                      ", create: "
                          + values(type, key, true)
                          + ", update: "
                          + values(type, key, false))
                  + "}");
      case DELETE ->
          GeneratedRequest.write("mutation {delete_" + name + "(docID: " + docId + ")" + response);
      default ->
          new GeneratedRequest(
              "PATCH",
              "/collections/" + name + "/" + documents.any(type, chance),
              "{\"key\": " + key + "}",
              true);
    };
  }

  private String fields(Type type) {
    return type.fields().stream().map(Field::name).collect(Collectors.joining(" "));
  }

  private String values(Type type, int key, boolean isWhole) {
    List<String> members = new ArrayList<>();
    if (isWhole) {
      members.add("key: " + key);
    }
    for (Field field : type.fields()) {
      if (field.name().equals("key") || chance.oneIn(isWhole ? 5 : 2)) {
        continue;
      }
      String value = chance.oneIn(8) ? "null" : chance.pick(field.kind().samples());
      // The elements of such a list would give the two nodes different DocIDs. Updates set them.
      boolean isLeftEmpty = isWhole && field.kind().isList() && !field.kind().sdl().endsWith("!]");
      members.add(field.name() + ": " + (isLeftEmpty ? "[]" : value));
    }
    for (Link link : type.links()) {
      if (link.isPrimary() && chance.oneIn(isWhole ? 2 : 6)) {
        String id = documents.any(collections.named(link.target()), chance);
        String value = chance.oneIn(8) ? "null" : "\"" + id + "\"";
        members.add(link.name() + (chance.oneIn(2) ? "_id" : "") + ": " + value);
      }
    }
    return members.stream().collect(Collectors.joining(", ", "{", "}"));
  }

  /** Returns several mutations in one request. */
  GeneratedRequest several(int key) {
    return GeneratedRequest.write(
        IntStream.range(0, 2)
            .mapToObj(it -> {
              Type type = chance.pick(collections.types());
              return "m"
                  + it
                  + ": create_"
                  + type.name()
                  + "(input: "
                  + values(type, key + it, true)
                  + ") {_docID}";
            })
            .collect(Collectors.joining(" ", "mutation {", "}")));
  }
}
