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
import java.util.function.UnaryOperator;

/**
 * Applies the defaults, deprecations and sizes in type extensions. An extension can repeat an
 * existing field to give it a default or a deprecation. These properties hold in all versions that
 * have the field, and are not part of their IDs.
 */
record FieldProperties(SdlTypes types, Catalog catalog) {
  /**
   * Returns the extensions without the existing fields that they only give properties.
   *
   * @throws DefraException INVALID_SCHEMA if such a field is written with another type
   */
  List<CollectionDraft> additions() {
    return types.extensions().stream()
        .map(type ->
            type.withFields(type.fields().stream().filter(it -> isAdded(type, it)).toList()))
        .toList();
  }

  private boolean isAdded(CollectionDraft extension, CollectionDraft.Field field) {
    CollectionVersion host = catalog.activeByName(extension.name()).orElse(null);
    CollectionField existing = host == null ? null : host.field(field.name()).orElse(null);
    if (host == null
        || existing == null
        || (!isMark(extension, field) && field.defaultValue() == null)) {
      return true;
    }
    if (!new RepeatedTypes(catalog).hasKind(host, existing, field.kind())
        || (field.crdt().isCounter() && field.crdt() != existing.crdt())) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA,
          (isMark(extension, field) ? "a field that is deprecated" : "a field that gets a default")
              + " must be written with the type that it has",
          "Place",
          extension.name() + "." + field.name());
    }
    return false;
  }

  private boolean isMark(CollectionDraft extension, CollectionDraft.Field field) {
    return types.marks().contains(extension.name() + "." + field.name());
  }

  /** Stores the properties. Call it after the new fields were added. */
  void store() {
    for (CollectionDraft extension : types.extensions()) {
      change(catalog, extension.name(), field -> declared(field, extension));
    }
  }

  /** Changes the fields of an active version. If one changes, the other versions follow. */
  static void change(Catalog catalog, String type, UnaryOperator<CollectionField> change) {
    CollectionVersion active = catalog.requireByName(type);
    if (active.fields().stream().allMatch(field -> change.apply(field).equals(field))) {
      return;
    }
    List<CollectionVersion> changes = new ArrayList<>();
    for (CollectionVersion version : catalog.versionsOf(active.collectionId())) {
      List<CollectionField> fields = version.fields().stream().map(change).toList();
      if (!fields.equals(version.fields())) {
        changes.add(version.withFields(fields, version.schema()));
      }
    }
    catalog.put(changes);
  }

  private CollectionField declared(CollectionField field, CollectionDraft extension) {
    CollectionField declared = field;
    for (CollectionDraft.Field written : extension.fields()) {
      if (!written.name().equals(field.name())) {
        continue;
      }
      if (written.deprecation() != null || isMark(extension, written)) {
        declared = declared.withDeprecation(written.deprecation());
      }
      if (written.defaultValue() != null) {
        declared = declared.with(field.kind(), written.defaultValue());
      }
      if (written.sizeRequired() > 0) {
        declared = declared.withSize(written.sizeRequired());
      }
    }
    return declared;
  }
}
