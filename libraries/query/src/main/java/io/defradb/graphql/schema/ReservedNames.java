package io.defradb.graphql.schema;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.change.VersionUnion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Rejects collection and field names that collide with built-in names of the database's GraphQL
 * API. A field with such a name would hide the built-in one in requests, and a collection would do
 * so for the whole node.
 */
public final class ReservedNames {
  /** The prefix of names that GraphQL reserves. Clients reject a schema with other such names. */
  private static final String OF_GRAPHQL = "__";

  private static final String KEPT = "GraphQL reserves names with two underscores";
  private static final Map<String, String> FIELDS = fields();

  private ReservedNames() {}

  private static Map<String, String> fields() {
    Map<String, String> fields = new HashMap<>();
    for (String name : List.of("_docID", "_deleted", "_version", "_group", "_similarity")) {
      fields.put(name, "every document has a field of this name");
    }
    CollectionTypes.FUNCTIONS.forEach(it -> fields.put(it, "it is an aggregate"));
    for (String name : List.of("_and", "_or", "_not", "_alias")) {
      fields.put(name, "it is an operator of filters");
    }
    fields.put("_C", "commits of documents have this name");
    fields.put("_head", "links between commits have this name");
    return fields;
  }

  /**
   * Checks the names that a change introduces. Existing names stay valid, so that a store with a
   * reserved name can still be changed.
   *
   * @param changes new and replaced versions
   * @param known all versions before the change
   * @throws DefraException INVALID_SCHEMA with the name and the reason
   */
  public static void check(List<CollectionVersion> changes, List<CollectionVersion> known) {
    check(changes, known, false);
  }

  /**
   * Checks the names of versions that another node describes. Names that GraphQL reserves are
   * accepted, because they hide nothing and that node's documents use them; introspection omits
   * them.
   */
  public static void checkDescribed(
      List<CollectionVersion> changes, List<CollectionVersion> known) {
    check(changes, known, true);
  }

  /** Returns whether GraphQL reserves a name. Clients reject a schema with such a name. */
  public static boolean isOfGraphql(String name) {
    return name.startsWith(OF_GRAPHQL);
  }

  private static void check(
      List<CollectionVersion> changes, List<CollectionVersion> known, boolean isDescribed) {
    Map<String, Set<String>> fields = new HashMap<>();
    for (CollectionVersion version : VersionUnion.withDistinctFields(known)) {
      Set<String> names = fields.computeIfAbsent(version.name(), key -> new HashSet<>());
      version.fields().forEach(field -> names.add(field.name()));
    }
    Map<String, CollectionVersion> added = new LinkedHashMap<>();
    for (CollectionVersion version : changes) {
      Set<String> before = fields.getOrDefault(version.name(), Set.of());
      if (!fields.containsKey(version.name()) && !version.isAwaited()) {
        added.merge(version.name(), version, (other, it) -> other.isActive() ? other : it);
      }
      for (CollectionField field : version.fields()) {
        if (!before.contains(field.name()) && !(isDescribed && isOfGraphql(field.name()))) {
          check(version, field);
        }
      }
    }
    if (!added.isEmpty()) {
      Set<String> own = TypeSystem.own().stream().map(TypeDef::name).collect(Collectors.toSet());
      added.keySet().forEach(name -> checkName(name, own, isDescribed));
      checkTypes(List.copyOf(added.values()), known);
    }
    checkDecimalTypes(changes, known);
  }

  /** Reserves the names of the types of decimals, but only on a node that has decimal fields. */
  private static void checkDecimalTypes(
      List<CollectionVersion> changes, List<CollectionVersion> known) {
    var all = new ArrayList<>(changes);
    known.stream().filter(CollectionVersion::isActive).forEach(all::add);
    if (TypeSystem.hasDecimals(all)) {
      for (TypeDef type : OperatorTypes.decimals()) {
        if (all.stream().anyMatch(it -> it.name().equals(type.name()))) {
          throw refused("decimal fields need a type of this name", type.name());
        }
      }
    }
  }

  private static void check(CollectionVersion version, CollectionField field) {
    String name = field.name();
    boolean isOwn =
        name.equals(CollectionTypes.DOC_ID) && field.equals(version.fields().getFirst());
    // A view may return an aggregate under its own name, as in the Go node.
    boolean isShown = version.isView() && CollectionTypes.FUNCTIONS.contains(name);
    String reason = isOfGraphql(name) ? KEPT : FIELDS.get(name);
    if (reason != null && !isOwn && !isShown) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "a field cannot have this name, since " + reason,
          "Name",
          name,
          "Collection",
          version.name());
    }
  }

  private static void checkName(String name, Set<String> own, boolean isDescribed) {
    if (own.contains(name)) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA, "schema type already exists", "Name", name);
    }
    boolean isQuery =
        CollectionTypes.FUNCTIONS.contains(name)
            || RootTypes.query(List.of()).fields().containsKey(name);
    if (isQuery) {
      throw refused("the node has a query of this name", name);
    }
    if (isOfGraphql(name) && !isDescribed) {
      throw refused(KEPT, name);
    }
  }

  /** Checks that generated types, such as filters, have distinct names across collections. */
  private static void checkTypes(List<CollectionVersion> added, List<CollectionVersion> known) {
    Map<String, CollectionVersion> byName = new LinkedHashMap<>();
    known.stream().filter(CollectionVersion::isActive).forEach(it -> byName.put(it.name(), it));
    added.forEach(it -> byName.put(it.name(), it));
    Map<String, CollectionVersion> byId = new HashMap<>();
    byName.values().forEach(it -> byId.put(it.collectionId(), it));

    Map<String, String> owners = new HashMap<>();
    TypeSystem.own().forEach(type -> owners.put(type.name(), ""));
    var members = new Members(byId);
    for (CollectionVersion version : byName.values()) {
      for (TypeDef type : CollectionTypes.of(version, members.of(version).values())) {
        String owner = owners.putIfAbsent(type.name(), version.name());
        if (owner != null && (added.contains(version) || added.contains(byName.get(owner)))) {
          throw refused(
              "the node generates the type " + type.name() + " for another one", version.name());
        }
      }
    }
  }

  private static DefraException refused(String reason, String name) {
    return new DefraException(
        ErrorCode.INVALID_SCHEMA,
        "a collection cannot have this name, since " + reason,
        "Name",
        name);
  }
}
