package io.defradb.db.write;

import io.defradb.crdt.CrdtType;
import io.defradb.db.keys.StoredFields;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Converts the field values of a document create or update to their stored form: replaces a
 * relation with its foreign key, checks sizes and logical types, and adds defaults to new
 * documents.
 */
final class FieldInput {
  private FieldInput() {}

  record Written(CollectionField field, int number, FieldKind kind, CrdtType crdt, Value value) {}

  /** Returns the fields by stored name, in the given order. */
  static Map<String, Written> resolve(
      CollectionVersion version, Map<String, Value> given, boolean isCreate) {
    Map<String, Written> written = new LinkedHashMap<>();
    given.forEach((name, value) -> {
      Written field = resolve(version, name, value);
      Written other = written.put(field.field().name(), field);
      if (other != null && !other.value().equals(value)) {
        throw new DefraException(
            ErrorCode.INVALID_VALUE,
            "a relation and its key are given with different values; give only one of them",
            "Field",
            field.field().name());
      }
    });
    if (isCreate) {
      for (CollectionField field : version.fields()) {
        Value initial = field.defaultValue();
        if (initial != null && !written.containsKey(field.name())) {
          written.put(field.name(), resolve(version, field.name(), initial));
        }
      }
    }
    return written;
  }

  /** Returns whether a new document needs no default, and its values have their stored names. */
  static boolean isComplete(CollectionVersion version, Map<String, Value> given) {
    int stored = 0;
    for (int i = 0; i < version.fields().size(); i++) {
      CollectionField field = version.fields().get(i);
      if (given.containsKey(field.name())) {
        stored += StoredFields.isStored(field) ? 1 : 0;
      } else if (field.defaultValue() != null) {
        return false;
      }
    }
    return stored == given.size();
  }

  static Map<String, Value> values(Map<String, Written> fields) {
    Map<String, Value> values = new LinkedHashMap<>();
    fields.forEach((name, field) -> values.put(name, field.value()));
    return values;
  }

  private static Written resolve(CollectionVersion version, String name, Value value) {
    for (int i = 0; i < version.fields().size(); i++) {
      CollectionField field = version.fields().get(i);
      if (!field.name().equals(name)) {
        continue;
      }
      if (field.kind() instanceof SchemaFieldKind.Scalar scalar && field.isInSchema()) {
        check(version, field, value);
        return new Written(field, version.fieldNumber(i), scalar.kind(), field.crdt(), value);
      }
      boolean isPrimary = field.isPrimary() && !field.kind().isArray();
      if (!isPrimary) {
        throw new DefraException(
            ErrorCode.INVALID_VALUE, "cannot set relation from secondary side", "Name", name);
      }
      return resolve(version, name + "_id", value);
    }
    throw new DefraException(
        ErrorCode.FIELD_NOT_FOUND, "the given field does not exist", "Name", name);
  }

  /** Rejects NaN and infinite numbers in values that were computed, such as embeddings. */
  private static void checkFinite(CollectionField field, Value value) {
    try {
      requireFinite(value);
    } catch (DefraException rejected) {
      throw rejected.with("Field", field.name());
    }
  }

  private static void requireFinite(Value value) {
    switch (value) {
      case Value.Float64(double real) -> ValueConverter.requireFinite(real);
      case Value.Float32(float real) -> ValueConverter.requireFinite(real);
      case Value.Items(var items) -> items.forEach(FieldInput::requireFinite);
      case Value.Fields(var fields) -> fields.values().forEach(FieldInput::requireFinite);
      case Value.Null _, Value.Bool _, Value.Int _, Value.Text _ -> {}
    }
  }

  /** Returns whether a write of a value would pass the checks of its field. */
  static boolean fits(CollectionVersion version, CollectionField field, Value value) {
    try {
      check(version, field, value);
      return true;
    } catch (DefraException unfit) {
      return false;
    }
  }

  private static void check(CollectionVersion version, CollectionField field, Value value) {
    checkSize(field, value);
    checkFinite(field, value);
    version.identity().logicalTypes().requireFit(field.name(), value);
  }

  private static void checkSize(CollectionField field, Value value) {
    if (field.sizeRequired() > 0
        && value instanceof Value.Items(var items)
        && items.size() != field.sizeRequired()) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "array size mismatch",
          "Actual",
          items.size(),
          "Expected",
          field.sizeRequired());
    }
  }
}
