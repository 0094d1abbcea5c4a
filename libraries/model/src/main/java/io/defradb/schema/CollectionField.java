package io.defradb.schema;

import io.defradb.api.PublicApi;
import io.defradb.crdt.CrdtType;
import io.defradb.document.Value;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one field of a document collection on this node: name, data type, CRDT type,
 * relation and default value. It combines the shared schema with the node's own additions.
 *
 * @param name name in requests; {@code <relation>_id} for the key of a relation
 * @param kind resolved kind: {@code Scalar}, {@code CollectionRef} or {@code SelfRef}
 * @param crdt the merge rule; NONE for fields without a value of their own (list sides and
 *     secondary sides)
 * @param relationName name of the relation, for relation fields and their keys
 * @param isPrimary for a relation field: whether this side stores the foreign key {@code <name>_id}
 * @param isInSchema false for local fields: secondary sides and list sides
 * @param isPatched whether a patch added the field; descriptions then have null for kind and
 *     relation name
 * @param defaultValue value of new documents that do not set the field; null for none
 * @param sizeRequired exact length of a list; 0 for any
 * @param isPairable whether a single field that leads back becomes the other side of this relation
 *     when it is added later, even if that field does not name the relation
 * @param deprecation why clients should no longer use the field; null if it is not deprecated
 */
@PublicApi
public record CollectionField(
    String name,
    SchemaFieldKind kind,
    CrdtType crdt,
    @Nullable String relationName,
    boolean isPrimary,
    boolean isInSchema,
    boolean isPatched,
    @Nullable Value defaultValue,
    int sizeRequired,
    boolean isPairable,
    @Nullable String deprecation) {
  /** The reason of {@code @deprecated} without an argument, as GraphQL specifies it. */
  public static final String DEFAULT_DEPRECATION = "No longer supported";

  /** Creates a field that is not pairable. */
  public CollectionField(
      String name,
      SchemaFieldKind kind,
      CrdtType crdt,
      @Nullable String relationName,
      boolean isPrimary,
      boolean isInSchema,
      boolean isPatched,
      @Nullable Value defaultValue,
      int sizeRequired) {
    this(
        name,
        kind,
        crdt,
        relationName,
        isPrimary,
        isInSchema,
        isPatched,
        defaultValue,
        sizeRequired,
        false,
        null);
  }

  /** Returns whether documents of this collection store a value for the field. */
  public boolean isStored() {
    return isInSchema && !kind.isRelation() && !name.equals("_docID");
  }

  /** Returns a copy that is part of the named relation, which descriptions then show. */
  public CollectionField inRelation(String newRelationName) {
    return new CollectionField(
        name,
        kind,
        crdt,
        newRelationName,
        isPrimary,
        isInSchema,
        false,
        defaultValue,
        sizeRequired,
        isPairable,
        deprecation);
  }

  /** Returns a pairable copy of a relation, with the given target. */
  public CollectionField pairable(SchemaFieldKind target) {
    return new CollectionField(
        name,
        target,
        crdt,
        relationName,
        isPrimary,
        isInSchema,
        isPatched,
        defaultValue,
        sizeRequired,
        true,
        deprecation);
  }

  /** Returns a copy that is deprecated for a reason, or with null not deprecated. */
  public CollectionField withDeprecation(@Nullable String reason) {
    return new CollectionField(
        name,
        kind,
        crdt,
        relationName,
        isPrimary,
        isInSchema,
        isPatched,
        defaultValue,
        sizeRequired,
        isPairable,
        reason);
  }

  /** Returns a copy whose lists must have a length; 0 = any. */
  public CollectionField withSize(int size) {
    return new CollectionField(
        name,
        kind,
        crdt,
        relationName,
        isPrimary,
        isInSchema,
        isPatched,
        defaultValue,
        size,
        isPairable,
        deprecation);
  }

  /** Returns a copy with another kind and default value. */
  public CollectionField with(SchemaFieldKind newKind, @Nullable Value newDefault) {
    return new CollectionField(
        name,
        newKind,
        crdt,
        relationName,
        isPrimary,
        isInSchema,
        isPatched,
        newDefault,
        sizeRequired,
        isPairable,
        deprecation);
  }
}
