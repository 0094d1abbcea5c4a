package io.defradb.schema;

import io.defradb.api.PublicApi;
import io.defradb.document.FieldKind;
import java.util.Optional;

/**
 * The data type of a field in a collection's schema: a scalar, an array, or a relation to a
 * collection.
 */
@PublicApi
public sealed interface SchemaFieldKind {

  /** A value or an array of values. */
  record Scalar(FieldKind kind) implements SchemaFieldKind {}

  /** A relation to a type by name, not yet resolved. */
  record Named(String name, boolean isArray) implements SchemaFieldKind {}

  /**
   * A relation to another collection.
   *
   * @param root ID of the other collection
   */
  record CollectionRef(String root, boolean isArray) implements SchemaFieldKind {
    @Override
    public Optional<String> target(String host) {
      return Optional.of(root);
    }
  }

  /**
   * A relation to a type that was hashed together with this one.
   *
   * @param relativeId index of the type in that set; empty for this type itself
   */
  record SelfRef(String relativeId, boolean isArray) implements SchemaFieldKind {
    /** The types of a set share a root and differ in the suffix {@code -n}. */
    @Override
    public Optional<String> target(String host) {
      if (relativeId.isEmpty()) {
        return Optional.of(host);
      }
      int dash = host.lastIndexOf('-');
      return Optional.of((dash < 0 ? host : host.substring(0, dash)) + "-" + relativeId);
    }
  }

  /**
   * A number without a kind, as an invalid patch can contain it. It is rejected before anything is
   * stored.
   */
  record Unknown(int number) implements SchemaFieldKind {}

  /**
   * Returns the ID of the related collection; empty if this is not a relation or not resolved.
   *
   * @param host ID of the collection that has the relation
   */
  default Optional<String> target(String host) {
    return Optional.empty();
  }

  /** Returns whether two kinds mean the same in the collection with the ID {@code host}. */
  default boolean isSame(SchemaFieldKind other, String host) {
    return equals(other)
        || (isArray() == other.isArray()
            && target(host).isPresent()
            && target(host).equals(other.target(host)));
  }

  default boolean isRelation() {
    return !(this instanceof Scalar || this instanceof Unknown);
  }

  /** Returns whether this is an array or the many side of a relation. */
  default boolean isArray() {
    if (this instanceof Scalar scalar) {
      return scalar.kind().isArray();
    }
    if (this instanceof Named named) {
      return named.isArray();
    }
    if (this instanceof CollectionRef ref) {
      return ref.isArray();
    }
    return this instanceof SelfRef self && self.isArray();
  }

  /**
   * Returns the kind as in error messages: {@code Int}, {@code [Book]}, {@code Self-1}, a
   * collection ID.
   */
  default String text() {
    if (this instanceof Scalar scalar) {
      return scalar.kind().sdl();
    }
    if (this instanceof Unknown unknown) {
      return Integer.toString(unknown.number());
    }
    String target;
    if (this instanceof Named named) {
      target = named.name();
    } else if (this instanceof CollectionRef ref) {
      target = ref.root();
    } else {
      String relativeId = ((SelfRef) this).relativeId();
      target = relativeId.isEmpty() ? "Self" : "Self-" + relativeId;
    }
    return isArray() ? "[" + target + "]" : target;
  }
}
