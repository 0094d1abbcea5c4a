package io.defradb.graphql.schema;

import io.defradb.document.FieldKind;
import io.defradb.schema.CollectionVersion;
import org.jspecify.annotations.Nullable;

/**
 * A field of a collection as the generated GraphQL schema exposes it: a scalar value, a to-one
 * relation or a to-many relation.
 */
public sealed interface Member {
  String name();

  /**
   * A value.
   *
   * @param isRelationKey whether this is {@code <relation>_id}, the docID of a single relation
   * @param isWritable whether mutations can set it
   */
  record Scalar(String name, FieldKind kind, boolean isRelationKey, boolean isWritable)
      implements Member {}

  /**
   * A single related document.
   *
   * @param isPrimary whether this side stores the key and can be written
   */
  record One(String name, CollectionVersion target, boolean isPrimary) implements Member {}

  /** A list of related documents. */
  record Many(String name, CollectionVersion target) implements Member {}

  /** Returns the target of a relation; null for a value. */
  default @Nullable CollectionVersion related() {
    return switch (this) {
      case One one -> one.target();
      case Many many -> many.target();
      case Scalar _ -> null;
    };
  }
}
