package io.defradb.schema;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the two fields that form a relation between collections. The primary side stores the key.
 * The secondary side is optional and stores nothing.
 */
public final class RelationSides {

  private RelationSides() {}

  /** Returns the name of the field that has the key of a relation field. */
  public static String keyName(String fieldName) {
    return fieldName + "_id";
  }

  /** Returns the name of a relation between two types that has no {@code @relation}. */
  public static String defaultName(String oneType, String otherType) {
    String a = oneType.toLowerCase(Locale.ROOT);
    String b = otherType.toLowerCase(Locale.ROOT);
    return a.compareTo(b) < 0 ? a + "_" + b : b + "_" + a;
  }

  /** Returns whether a field of {@code from} is a relation to {@code to}. */
  public static boolean leadsTo(
      CollectionVersion from, CollectionField field, CollectionVersion to) {
    return field.kind().target(from.collectionId()).filter(to.collectionId()::equals).isPresent();
  }

  /** Returns the field of {@code target} that leads back to a relation field of {@code host}. */
  public static Optional<CollectionField> otherSide(
      CollectionVersion host, CollectionField field, CollectionVersion target) {
    String relationName = field.relationName();
    for (CollectionField other : target.fields()) {
      if (relationName != null
          && relationName.equals(other.relationName())
          && other.isPrimary() != field.isPrimary()
          && leadsTo(target, other, host)) {
        return Optional.of(other);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns whether a field stores the key of a relation whose other side is a single document.
   *
   * @param activeById finds the active version of a collection
   */
  public static boolean isOneToOne(
      CollectionVersion host,
      CollectionField field,
      Function<String, Optional<CollectionVersion>> activeById) {
    return field.isPrimary()
        && field
            .kind()
            .target(host.collectionId())
            .flatMap(activeById)
            .flatMap(target -> otherSide(host, field, target))
            .filter(other -> !other.kind().isArray())
            .isPresent();
  }
}
