package io.defradb.ddl;

import io.defradb.db.Catalog;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.sdl.SdlTypes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.draft.CollectionDraft;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies {@code @deprecated} of type extensions, to new and to existing fields. A deprecation
 * holds in all versions that have the field, and is not part of their IDs.
 */
record Deprecations(SdlTypes types, Catalog catalog) {
  /**
   * Returns the extensions without the existing fields that they only deprecate.
   *
   * @throws DefraException INVALID_SCHEMA if such a field is written with another type
   */
  List<CollectionDraft> additions() {
    return types.extensions().stream()
        .map(
            type ->
                type.withFields(type.fields().stream().filter(it -> isAdded(type, it)).toList()))
        .toList();
  }

  private boolean isAdded(CollectionDraft extension, CollectionDraft.Field field) {
    CollectionVersion host = catalog.activeByName(extension.name()).orElse(null);
    CollectionField existing = host == null ? null : host.field(field.name()).orElse(null);
    if (host == null || existing == null || !isMark(extension, field)) {
      return true;
    }
    if (!new RepeatedTypes(catalog).hasKind(host, existing, field.kind())) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          "a field that is deprecated must be written with the type that it has",
          "Place",
          extension.name() + "." + field.name());
    }
    return false;
  }

  private boolean isMark(CollectionDraft extension, CollectionDraft.Field field) {
    return types.marks().contains(extension.name() + "." + field.name());
  }

  /** Stores the deprecations. Call it after the new fields were added. */
  void store() {
    List<CollectionVersion> changes = new ArrayList<>();
    for (CollectionDraft extension : types.extensions()) {
      String collectionId = catalog.requireByName(extension.name()).collectionId();
      for (CollectionVersion version : catalog.all()) {
        if (version.collectionId().equals(collectionId)) {
          List<CollectionField> fields =
              version.fields().stream().map(field -> marked(field, extension)).toList();
          if (!fields.equals(version.fields())) {
            changes.add(version.withFields(fields, version.schema()));
          }
        }
      }
    }
    if (!changes.isEmpty()) {
      catalog.put(changes);
    }
  }

  private CollectionField marked(CollectionField field, CollectionDraft extension) {
    for (CollectionDraft.Field written : extension.fields()) {
      if (written.name().equals(field.name())
          && (written.deprecation() != null || isMark(extension, written))) {
        return field.withDeprecation(written.deprecation());
      }
    }
    return field;
  }
}
