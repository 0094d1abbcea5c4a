package io.defradb.query.plan;

import io.defradb.db.Catalog;
import io.defradb.document.FieldKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.RelationSides;
import io.defradb.schema.SchemaFieldKind;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a collection's relation fields to the join descriptions that the query planner uses, by
 * looking them up in the catalog. It returns the same object for the same relation, because joins
 * are cached by identity. Not thread-safe.
 */
public final class Relations {
  /** The end of the names of fields that store the key of a relation. */
  public static final String KEY_SUFFIX = "_id";

  private final Catalog catalog;
  private final Map<String, Optional<Relation>> found = new HashMap<>();

  public Relations(Catalog catalog) {
    this.catalog = catalog;
  }

  /**
   * Returns the relation, or throws FIELD_NOT_FOUND if {@code name} is not a relation of {@code
   * from}.
   */
  Relation of(CollectionVersion from, String name) {
    return find(from, name)
        .orElseThrow(() ->
            new DefraException(
                ErrorCode.FIELD_NOT_FOUND, "the given field does not exist", "Name", name));
  }

  /** Returns the relation, or empty if {@code name} is not a relation of {@code from}. */
  public Optional<Relation> find(CollectionVersion from, String name) {
    String key = from.versionId() + "/" + name;
    Optional<Relation> known = found.get(key);
    if (known == null) {
      Optional<CollectionField> field = from.field(name).filter(it -> it.kind().isRelation());
      known = field.flatMap(it -> resolve(from, it));
      found.put(key, known);
    }
    return known;
  }

  private Optional<Relation> resolve(CollectionVersion from, CollectionField field) {
    CollectionVersion target =
        field.kind().target(from.collectionId()).flatMap(catalog::activeById).orElse(null);
    if (target == null) {
      return Optional.empty();
    }
    if (from.isView()) {
      boolean isMany = field.kind().isArray();
      return Optional.of(new Relation(field.name(), target, false, isMany, -1, null, true));
    }
    if (field.isPrimary()) {
      int key = from.indexOf(field.name() + KEY_SUFFIX);
      return key < 0
          ? Optional.empty()
          : Optional.of(new Relation(field.name(), target, true, false, key, null, false));
    }
    return RelationSides.otherSide(from, field, target)
        .map(other -> other.name() + KEY_SUFFIX)
        .filter(keyName -> target.indexOf(keyName) >= 0)
        .map(keyName ->
            new Relation(
                field.name(),
                target,
                false,
                field.kind().isArray(),
                target.indexOf(keyName),
                indexOn(target, keyName),
                false));
  }

  /** Returns an index that starts with the field and has one entry per document. */
  private static @Nullable IndexDescription indexOn(CollectionVersion version, String fieldName) {
    for (IndexDescription index : version.indexes()) {
      if (index.fields().getFirst().name().equals(fieldName)
          && index.fields().stream().allMatch(field -> hasOneValue(version, field.name()))) {
        return index;
      }
    }
    return null;
  }

  /**
   * Returns whether an index has exactly one entry per document for the field. Arrays have one per
   * element and JSON one per leaf, possibly none.
   */
  private static boolean hasOneValue(CollectionVersion version, String fieldName) {
    return version
        .field(fieldName)
        .filter(field -> !field.kind().isArray())
        .filter(field -> !field.kind().equals(new SchemaFieldKind.Scalar(FieldKind.JSON)))
        .isPresent();
  }
}
