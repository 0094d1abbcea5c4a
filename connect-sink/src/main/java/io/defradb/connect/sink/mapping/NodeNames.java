package io.defradb.connect.sink.mapping;

import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Validates the collection and field names that the Kafka sink derives from records against
 * DefraDB's naming rules and reserved GraphQL names. A reserved name would hide one of the node's
 * own names in queries.
 */
public final class NodeNames {
  /** The prefix of names that GraphQL reserves; Debezium's transforms add such fields. */
  private static final String RESERVED = "__";

  private static final Pattern NAME = Pattern.compile("(?!__)[_A-Za-z][_0-9A-Za-z]*");
  private static final Set<String> AGGREGATES = Set.of("_avg", "_count", "_max", "_min", "_sum");

  /** Fields that every document has in queries, and keywords of filters. */
  private static final Set<String> FIELDS =
      Set.of(
          "_C",
          "_alias",
          "_and",
          "_deleted",
          "_docID",
          "_group",
          "_head",
          "_not",
          "_or",
          "_similarity",
          "_version");

  private static final Set<String> QUERIES =
      Set.of("_commits", "_latestCommits", "commits", "latestCommits");

  private NodeNames() {}

  static boolean isReserved(String field) {
    return field.startsWith(RESERVED);
  }

  /** Returns the replacement for a reserved name: {@code op} for {@code __op}. */
  static String unreserved(String field) {
    return field.substring(RESERVED.length());
  }

  /** Returns the reserved name that {@link #unreserved} converts to {@code field}. */
  static String reserved(String field) {
    return RESERVED + field;
  }

  /** Returns whether a field can have this name. */
  static boolean isField(String name) {
    return !FIELDS.contains(name) && !AGGREGATES.contains(name) && NAME.matcher(name).matches();
  }

  /** Rejects a record whose field would get an invalid name. */
  static void requireField(String name) {
    require("field", name, FIELDS, "rename it (field.rename) or omit it (field.exclude.list)");
  }

  /** Rejects a record or a setting whose collection would get an invalid name. */
  public static void requireCollection(String name) {
    require("collection", name, QUERIES, "choose another with collection.name.format");
  }

  private static void require(String what, String name, Set<String> taken, String help) {
    if (taken.contains(name) || AGGREGATES.contains(name)) {
      throw new UnmappableRecordException(
          "the node reserves a name: " + help, Map.of("Of", what, "Name", name));
    }
    if (!NAME.matcher(name).matches()) {
      throw new UnmappableRecordException(
          "a name cannot be used in a schema: " + help, Map.of("Of", what, "Name", name));
    }
  }
}
