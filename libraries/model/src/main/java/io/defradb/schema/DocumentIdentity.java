package io.defradb.schema;

import io.defradb.api.PublicApi;
import io.defradb.document.DecimalStrings;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Declares when two creations are the same document, when two strings are the same number, and
 * which logical types fields have. It belongs to all versions of a collection and is not part of
 * their IDs.
 *
 * @param key the stored fields from which a DocID is derived; empty if it is derived from all
 *     values
 * @param generated the fields that get a random UUID if a new document has no value for them
 * @param decimals the String fields whose values are compared and added as numbers
 * @param logicalTypes the types that limit the values of fields
 */
@PublicApi
public record DocumentIdentity(
    List<String> key, List<String> generated, List<String> decimals, LogicalTypes logicalTypes) {
  public static final DocumentIdentity NONE =
      new DocumentIdentity(List.of(), List.of(), List.of(), LogicalTypes.NONE);

  /** The Int field that counts how often a deleted key was created again. */
  public static final String GENERATION = "generation";

  public DocumentIdentity {
    key = List.copyOf(key);
    generated = generated.stream().distinct().toList();
    decimals = decimals.stream().distinct().sorted().toList();
  }

  public boolean hasKey() {
    return !key.isEmpty();
  }

  /** Returns whether these fields are the declared key, in any order. */
  public boolean isKey(Collection<String> fields) {
    return hasKey() && fields.size() == key.size() && fields.containsAll(key);
  }

  /** Returns whether a field can be part of a key, whose values need a single representation. */
  public static boolean canBeKey(CollectionField field) {
    return field.isStored()
        && !field.crdt().isCounter()
        && !field.name().equals(GENERATION)
        && field.kind() instanceof SchemaFieldKind.Scalar scalar
        && switch (scalar.kind()) {
          case ID, BOOLEAN, INT, STRING, DATE_TIME -> true;
          default -> false;
        };
  }

  /**
   * Returns these declarations together with further ones.
   *
   * @throws DefraException INVALID_SCHEMA if both have a key and the keys differ
   */
  public DocumentIdentity and(DocumentIdentity more, String type) {
    if (hasKey() && more.hasKey() && !isKey(more.key)) {
      throw invalid("the key of a type cannot be changed: keep it, or drop the collection", type)
          .with("Key", String.join(",", key))
          .with("Proposed", String.join(",", more.key));
    }
    return new DocumentIdentity(
        hasKey() ? key : more.key,
        Stream.concat(generated.stream(), more.generated.stream()).toList(),
        Stream.concat(decimals.stream(), more.decimals.stream()).toList(),
        logicalTypes.and(more.logicalTypes));
  }

  /**
   * Returns new declarations with each relation replaced by the field that stores its link.
   *
   * @throws DefraException INVALID_SCHEMA if the type lacks a field
   */
  public DocumentIdentity resolve(CollectionVersion type) {
    generated.forEach(name -> require(type, name));
    decimals.forEach(name -> require(type, name));
    logicalTypes.byField().keySet().forEach(name -> require(type, name));
    return new DocumentIdentity(
        key.stream()
            .map(name -> require(type, name).isPrimary() ? RelationSides.keyName(name) : name)
            .toList(),
        generated,
        decimals,
        logicalTypes);
  }

  /** Throws INVALID_SCHEMA unless a version can be active with these declarations. */
  public void check(CollectionVersion type) {
    if (type.isView() && (hasKey() || !generated.isEmpty())) {
      throw invalid(
          "@key and @generated have no effect in a view: use them in the collection that it reads",
          type.name());
    }
    if (Set.copyOf(key).size() < key.size()) {
      throw invalid("a key names a field twice", type.name());
    }
    for (String name : key) {
      if (!canBeKey(require(type, name))) {
        throw invalid(
            "a key field must be a String, Int, Boolean, DateTime, ID or the primary side of a"
                + " relation; it cannot be a counter or have the name generation",
            type.name() + "." + name);
      }
    }
    for (String name : generated) {
      if (type.field(name).filter(field -> !canBeGenerated(field)).isPresent()) {
        throw invalid(
            "a generated field must be a String without a default", type.name() + "." + name);
      }
    }
    decimals.forEach(name -> type.field(name).ifPresent(field -> checkDecimal(type, field)));
    logicalTypes.check(type);
  }

  private void checkDecimal(CollectionVersion type, CollectionField field) {
    String place = type.name() + "." + field.name();
    if (!field.kind().equals(new SchemaFieldKind.Scalar(FieldKind.STRING))
        || generated.contains(field.name())) {
      throw invalid("a decimal field must be a String that is not generated", place);
    }
    if (key.contains(field.name())) {
      throw invalid(
          "a key field cannot be decimal, because 1.5 and 1.50 would get different DocIDs: use @index(unique: true) instead of @key",
          place);
    }
    if (field.defaultValue() instanceof Value.Text text
        && DecimalStrings.parse(text.value()) == null) {
      throw invalid("the default of a decimal field must be a number", place);
    }
  }

  private static boolean canBeGenerated(CollectionField field) {
    return field.kind().equals(new SchemaFieldKind.Scalar(FieldKind.STRING))
        && field.defaultValue() == null;
  }

  private static CollectionField require(CollectionVersion type, String name) {
    return type.field(name)
        .orElseThrow(() ->
            invalid(
                "@key, @generated, @decimal or @logical names a field that this version of the type does not have",
                type.name() + "." + name));
  }

  private static DefraException invalid(String text, String place) {
    return new DefraException(ErrorCode.INVALID_SCHEMA, text, "Place", place);
  }
}
