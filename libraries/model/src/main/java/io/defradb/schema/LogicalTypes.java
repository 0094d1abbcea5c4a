package io.defradb.schema;

import io.defradb.api.PublicApi;
import io.defradb.document.LogicalType;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The logical types of a collection's fields. A type can only be widened, so that declarations
 * combine to the same result in any order, and stored values keep fitting.
 *
 * @param byField sorted by name
 */
@PublicApi
public record LogicalTypes(Map<String, LogicalType> byField) {
  public static final LogicalTypes NONE = new LogicalTypes(Map.of());

  public LogicalTypes {
    byField = Collections.unmodifiableMap(new TreeMap<>(byField));
  }

  /** Returns these types together with further ones, each wide enough for both. */
  LogicalTypes and(LogicalTypes more) {
    Map<String, LogicalType> all = new TreeMap<>(byField);
    more.byField.forEach((field, type) -> all.merge(field, type, LogicalType::union));
    return new LogicalTypes(all);
  }

  /** Throws INVALID_SCHEMA if one of the proposed types would reject values of its predecessor. */
  public void requireWidenedBy(LogicalTypes proposed, String collection) {
    proposed.byField.forEach((field, type) -> {
      LogicalType former = byField.getOrDefault(field, type);
      if (!former.union(type).equals(type)) {
        throw invalid("a logical type can only be widened", collection, field)
            .with("Type", former)
            .with("Proposed", type);
      }
    });
  }

  /** Throws INVALID_VALUE unless a value fits the type of its field. */
  public void requireFit(String field, Value value) {
    LogicalType type = byField.get(field);
    if (type != null && !type.accepts(value)) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "the value does not fit the logical type of its field: correct it, or widen the type with extend type",
          "Field",
          field,
          "Type",
          type);
    }
  }

  /** Throws INVALID_SCHEMA unless a version can be active with these types. */
  void check(CollectionVersion version) {
    for (CollectionField field : version.fields()) {
      LogicalType type = byField.get(field.name());
      if (type == null) {
        continue;
      }
      if (version.isView() || field.crdt().isCounter()) {
        throw invalid(
            "@logical has no effect in a view or on a counter", version.name(), field.name());
      }
      if (!(field.kind() instanceof SchemaFieldKind.Scalar scalar && type.suits(scalar.kind()))) {
        throw invalid(
            "the logical type " + type + " needs a field of the kind " + type.kind().sdl(),
            version.name(),
            field.name());
      }
      if (field.defaultValue() != null && !type.accepts(field.defaultValue())) {
        throw invalid(
            "the default does not fit the logical type " + type, version.name(), field.name());
      }
    }
  }

  private static DefraException invalid(String text, String collection, String field) {
    return new DefraException(ErrorCode.INVALID_SCHEMA, text, "Place", collection + "." + field);
  }
}
