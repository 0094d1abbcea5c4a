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
    return this instanceof Scalar(FieldKind kind) && kind.isArray(); // relations override this
  }

  /**
   * Returns the kind as in error messages: {@code Int}, {@code [Book]}, {@code Self-1}, a
   * collection ID.
   */
  default String text() {
    String target =
        switch (this) {
          case Scalar(FieldKind kind) -> kind.sdl();
          case Unknown(int number) -> Integer.toString(number);
          case Named named -> named.name();
          case CollectionRef ref -> ref.root();
          case SelfRef(String relativeId, _) ->
              relativeId.isEmpty() ? "Self" : "Self-" + relativeId;
        };
    return isRelation() && isArray() ? "[" + target + "]" : target;
  }
}
