package io.defradb.schema;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A request to create a secondary index on a collection, from a GraphQL schema (SDL) or the HTTP
 * API.
 *
 * @param name name of the index; empty to generate one
 */
public record IndexRequest(
    String name, List<IndexDescription.IndexedField> fields, boolean isUnique) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

  public IndexRequest {
    fields = List.copyOf(fields);
  }

  /** Returns whether an index can have this name. */
  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /**
   * Returns the description of this index on {@code collection}. An index on a relation uses the
   * relation's key.
   *
   * @param id number of the index in the collection
   * @throws DefraException INVALID_INDEX for invalid names and fields
   */
  public IndexDescription describe(CollectionVersion collection, int id) {
    if (collection.isView()) {
      throw new DefraException(
          ErrorCode.INVALID_INDEX,
          "a view cannot have an index: index the collection that it reads",
          "View",
          collection.name());
    }
    if (!name.isEmpty() && !isName(name)) {
      // The Go node prints "!" in place of every invalid name.
      throw new DefraException(ErrorCode.INVALID_INDEX, "index with invalid name", "Name", "!");
    }
    if (fields.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_INDEX, "index missing fields");
    }
    if (fields.stream().anyMatch(field -> field.name().isEmpty())) {
      throw new DefraException(ErrorCode.INVALID_INDEX, "index field missing name");
    }
    List<IndexDescription.IndexedField> stored = storedFields(collection);
    return new IndexDescription(nameOn(collection, stored), id, stored, isUnique);
  }

  private List<IndexDescription.IndexedField> storedFields(CollectionVersion collection) {
    var stored = new ArrayList<IndexDescription.IndexedField>(fields.size());
    for (IndexDescription.IndexedField field : fields) {
      SchemaField found =
          collection
              .schema()
              .field(field.name())
              .orElseThrow(() -> notStored(collection, field.name()));
      stored.add(
          found.kind().isRelation()
              ? new IndexDescription.IndexedField(field.name() + "_id", field.isDescending())
              : field);
    }
    return stored;
  }

  private static DefraException notStored(CollectionVersion collection, String fieldName) {
    var missing =
        new DefraException(
            ErrorCode.INVALID_INDEX,
            "creating an index on a non-existing property",
            "Field",
            fieldName);
    return collection.indexOf(fieldName) < 0
        ? missing
        : missing
            .with("Place", collection.name() + "." + fieldName)
            .with("Remedy", "this side of the relation stores nothing, index the other side");
  }

  private String nameOn(CollectionVersion collection, List<IndexDescription.IndexedField> stored) {
    if (!name.isEmpty()) {
      if (isTaken(collection, name)) {
        throw new DefraException(
            ErrorCode.INVALID_INDEX, "index with name already exists", "Name", name);
      }
      return name;
    }
    String base = generatedName(collection, stored);
    String candidate = base;
    for (int count = 2; isTaken(collection, candidate); count++) {
      candidate = base + "_" + count;
    }
    return candidate;
  }

  /** Returns the name of an index; empty if it has the form of a generated name. */
  public static String givenName(CollectionVersion collection, IndexDescription index) {
    String generated = Pattern.quote(generatedName(collection, index.fields())) + "(_\\d+)?";
    return index.name().matches(generated) ? "" : index.name();
  }

  private static String generatedName(
      CollectionVersion collection, List<IndexDescription.IndexedField> stored) {
    return collection.name() + "_" + stored.getFirst().name() + "_ASC";
  }

  private static boolean isTaken(CollectionVersion collection, String name) {
    return collection.indexes().stream().anyMatch(index -> index.name().equals(name));
  }
}
