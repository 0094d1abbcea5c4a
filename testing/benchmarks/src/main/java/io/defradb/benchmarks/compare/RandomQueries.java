package io.defradb.benchmarks.compare;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Generates random read requests for differential testing of two nodes: collection queries,
 * aggregates, commit history, explain plans and invalid requests.
 */
final class RandomQueries {
  /** An order through a relation inside a group; the reference explains it with other names. */
  private static final Pattern MEMBERS_BY_RELATION =
      Pattern.compile("_group.*order: \\[?\\{[op][0-9]");

  private final GeneratedCollections collections;
  private final Chance chance;
  private final Filters filters;
  private final Selections selections;
  private final Documents documents;
  private final RestRequestGenerator bodies;
  private final Commits commits;
  private final Variables variables;

  RandomQueries(
      GeneratedCollections collections, Chance chance, Filters filters, Documents documents) {
    this.collections = collections;
    this.chance = chance;
    this.filters = filters;
    this.documents = documents;
    bodies = new RestRequestGenerator(chance, documents);
    selections = new Selections(collections, chance, filters, documents);
    commits = new Commits(chance, documents);
    variables = new Variables(chance, filters, documents);
  }

  GeneratedRequest next() {
    Type type = chance.pick(collections.types());
    return switch (chance.below(28)) {
      case 0, 1 -> GeneratedRequest.read("{" + selections.aggregateOf(type.name(), type) + "}");
      case 2, 3, 4 -> explained(type, selections.query(type));
      case 5, 6 ->
          collections.hasEqualCommits()
              ? GeneratedRequest.read("{" + commits.of(type) + "}")
              : document(type);
      case 7 -> twoAtOnce(type);
      case 8 -> variables.of(type);
      case 9 -> withFragment(type);
      case 10, 11 -> faulty(type);
      case 12 -> document(type);
      case 13, 14 -> bodies.of(type);
      case 15 -> introspection(type);
      default -> GeneratedRequest.read("{" + selections.query(type) + "}");
    };
  }

  private GeneratedRequest explained(Type type, String asked) {
    String kind =
        type.isView() // the reference returns more about groups than this node
            ? "(type: simple)"
            : chance.pick(List.of("", "(type: simple)", "(type: execute)", "(type: debug)"));
    boolean isMisnamed = MEMBERS_BY_RELATION.matcher(asked).find();
    return GeneratedRequest.read(
        (isMisnamed ? "" : "query @explain" + kind + " ") + "{" + asked + "}");
  }

  /**
   * Returns a selection without braces. With braces it is a query, or a subscription if only its
   * filter has an effect.
   */
  String selection(Type type) {
    return "{" + selections.query(type) + "}";
  }

  private GeneratedRequest twoAtOnce(Type type) {
    Type other = chance.pick(collections.types());
    return GeneratedRequest.read(
        "{r0: " + selections.query(type) + " r1: " + selections.query(other) + "}");
  }

  private GeneratedRequest withFragment(Type type) {
    String fields =
        String.join(" ", chance.some(type.fields(), 3).stream().map(Field::name).toList());
    String on = chance.oneIn(8) ? chance.pick(collections.types()).name() : type.name();
    String inner = chance.pick(List.of("", "...G", "... on " + on + " {_docID}", "...G ...G"));
    String last = inner.startsWith("...G") || chance.oneIn(12) ? " fragment G on " + on : "";
    return GeneratedRequest.read(
        "{"
            + type.name()
            + "(filter: "
            + filters.of(type)
            + ") {...F key}} fragment F on "
            + type.name()
            + " {_docID "
            + fields
            + " "
            + inner
            + "}"
            + (last.isEmpty() ? "" : last + " {key k: key}"));
  }

  /** Returns an introspection query for one of the types generated for a collection. */
  private GeneratedRequest introspection(Type type) {
    String shape = "name kind ofType {name kind ofType {name kind ofType {name}}}";
    String name = type.name() + chance.pick(List.of("", "", "x"));
    String made =
        chance.pick(TypeNamePatterns.NAMES).formatted(name, chance.pick(type.fields()).name());
    return GeneratedRequest.read(
        "{__type(name: \""
            + made
            + "\") {name kind fields {name type {"
            + shape
            + "} args {name defaultValue type {"
            + shape
            + "}}} inputFields {name defaultValue type {"
            + shape
            + "}} enumValues {name} interfaces {name} possibleTypes {name}}}");
  }

  /** The reference returns defaults where null was written. */
  private GeneratedRequest document(Type type) {
    if (type.fields().stream().anyMatch(it -> it.directives().contains("@default"))) {
      return GeneratedRequest.read("{" + type.name() + " {key}}");
    }
    String path = "/collections/" + type.name() + "/" + documents.any(type, chance);
    return new GeneratedRequest(
        "GET", path + (chance.oneIn(4) ? "?show_deleted=true" : ""), "", false);
  }

  /**
   * Reads an earlier state of a document. It comes last, because the reference writes while it
   * reads.
   */
  GeneratedRequest timeTravel(Type type) {
    String fields =
        String.join(" ", chance.some(type.fields(), 4).stream().map(Field::name).toList());
    String docId = chance.oneIn(3) ? ", docID: \"" + documents.any(type, chance) + "\"" : "";
    return GeneratedRequest.write(
        "{"
            + type.name()
            + "(cid: \""
            + documents.anyCommit(type, chance)
            + "\""
            + docId
            + ") {_docID "
            + fields
            + "}}");
  }

  private GeneratedRequest faulty(Type type) {
    String request = RequestCorrupter.in("{" + selections.query(type) + "}", chance);
    return GeneratedRequest.read(chance.oneIn(3) ? RequestCorrupter.in(request, chance) : request);
  }
}
