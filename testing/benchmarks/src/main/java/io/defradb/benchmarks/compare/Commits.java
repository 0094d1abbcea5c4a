package io.defradb.benchmarks.compare;

import java.util.ArrayList;
import java.util.List;

/**
 * Generates random GraphQL queries of document history ({@code commits} and {@code latestCommits}),
 * for differential testing of two nodes. They cover all arguments.
 */
final class Commits {
  private static final List<String> KEYS = List.of("height", "fieldName", "docID", "cid");

  private final Chance chance;
  private final Documents documents;

  Commits(Chance chance, Documents documents) {
    this.chance = chance;
    this.documents = documents;
  }

  String of(Type type) {
    List<String> arguments = new ArrayList<>();
    boolean isLatest = chance.oneIn(4);
    boolean isByCid = !isLatest && chance.oneIn(4);
    if (isByCid) {
      arguments.add("cid: \"" + documents.anyCommit(type, chance) + "\"");
    }
    if (!isByCid || chance.oneIn(4)) {
      arguments.add("docID: \"" + documents.any(type, chance) + "\"");
    }
    if (!isByCid && chance.oneIn(2)) { // with a cid of another field the reference never ends
      arguments.add("fieldName: " + field(type));
    }
    if (isLatest) {
      return "latestCommits(" + String.join(", ", arguments) + ") " + selection();
    }
    if (chance.oneIn(4)) {
      arguments.add("depth: " + chance.between(-1, 3));
    }
    if (chance.oneIn(3)) {
      arguments.add("order: " + order());
    }
    if (chance.oneIn(4)) {
      arguments.add("limit: " + chance.below(4));
    }
    if (chance.oneIn(5)) {
      arguments.add("offset: " + chance.below(3));
    }
    String selection = selection();
    if (chance.oneIn(4)) {
      List<String> keys = chance.some(KEYS, 2);
      arguments.add("groupBy: [" + String.join(", ", keys) + "]");
      selection = grouped(keys);
    }
    return "commits(" + String.join(", ", arguments) + ") " + selection;
  }

  private String field(Type type) {
    return switch (chance.below(8)) {
      case 0 -> "\"\"";
      case 1 -> "null";
      case 2, 3 -> "\"_C\"";
      default -> "\"" + chance.pick(type.fields()).name() + "\"";
    };
  }

  private String order() { // the reference ignores a second key
    return "{"
        + chance.pick(List.of("height", "cid", "docID"))
        + ": "
        + chance.pick(List.of("ASC", "DESC"))
        + "}";
  }

  private String selection() {
    return chance.pick(
        List.of(
            "{cid height docID fieldName delta links {cid name}}",
            "{cid height fieldName _count(field: links)}",
            "{h: height f: fieldName schemaVersionId l: links {n: name}}",
            "{cid signature {type} __typename}"));
  }

  private String grouped(List<String> keys) {
    List<String> parts = new ArrayList<>(keys);
    parts.add(
        chance.pick(
            List.of("_group {cid}", "_group {height links {cid}}", "", "_group {cid height}")));
    if (chance.oneIn(3)) {
      parts.add("n: _count(field: _group)");
    }
    return "{" + String.join(" ", parts) + "}";
  }
}
