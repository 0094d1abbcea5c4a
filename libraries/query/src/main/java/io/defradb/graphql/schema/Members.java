package io.defradb.graphql.schema;

import io.defradb.document.FieldKind;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Classifies a collection's fields as scalars, to-one relations or to-many relations for generating
 * its GraphQL types. It omits {@code _docID}.
 */
final class Members {
  static final String KEY_SUFFIX = "_id";

  private final Map<String, CollectionVersion> byId;

  Members(Map<String, CollectionVersion> byId) {

    this.byId = byId;
  }

  /** Returns the members by name, sorted. */
  Map<String, Member> of(CollectionVersion collection) {
    var members = new TreeMap<String, Member>();
    for (CollectionField field : collection.fields()) {
      if (field.kind().isRelation()) {
        relation(collection, field, members);
      }
    }
    for (CollectionField field : collection.fields()) {
      if (field.kind() instanceof SchemaFieldKind.Scalar
          && !field.name().equals(CollectionTypes.DOC_ID)) {
        members.putIfAbsent(
            field.name(),
            new Member.Scalar(field.name(), collection.valueKind(field), false, true));
      }
    }
    return members;
  }

  private void relation(
      CollectionVersion collection, CollectionField field, Map<String, Member> members) {
    CollectionVersion target = target(collection, field.kind());
    if (target == null) {
      return;
    }
    String name = field.name();
    if (field.kind().isArray()) {
      members.put(name, new Member.Many(name, target));
      return;
    }
    members.put(name, new Member.One(name, target, field.isPrimary()));
    if (!CollectionTypes.isView(collection)) {
      String key = name + KEY_SUFFIX;
      members.put(key, new Member.Scalar(key, FieldKind.ID, true, field.isPrimary()));
    }
  }

  private @Nullable CollectionVersion target(CollectionVersion from, SchemaFieldKind kind) {
    return kind.target(from.collectionId()).map(byId::get).orElse(null);
  }

  static boolean isNumeric(FieldKind kind) {
    FieldKind one = kind.element() == null ? kind : kind.element();
    return one == FieldKind.INT || one == FieldKind.FLOAT64 || one == FieldKind.FLOAT32;
  }
}
