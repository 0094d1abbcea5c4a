package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.document.DocumentJson;
import io.defradb.document.FieldKind;
import io.defradb.document.LogicalType;
import io.defradb.document.LogicalType.Base;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/** Chooses the logical types that the sink declares for the fields of a record. Immutable. */
record TypeDeclarations(SinkSettings settings) {
  /** The types that a field has without a declaration. A user can still narrow such a field. */
  private static final Set<LogicalType> IMPLIED =
      Set.of(
          LogicalType.of(Base.BIGINT),
          LogicalType.of(Base.TEXT),
          LogicalType.of(Base.JSON),
          LogicalType.of(Base.TIMESTAMPTZ, LogicalType.FRACTION_DIGITS_MAX));

  /** Returns the types of the record's fields that have no declaration yet. */
  Map<String, LogicalType> missing(CollectionSchema shape, RecordFields fields) {
    Map<String, LogicalType> types = new HashMap<>();
    fields
        .entries()
        .forEach((name, entry) -> {
          LogicalType type =
              shape.logicalTypes().containsKey(name) ? null : type(shape, name, entry);
          if (type != null && !IMPLIED.contains(type)) {
            types.put(name, type);
          }
        });
    return types;
  }

  /**
   * Returns wider types for the fields whose values do not fit their declarations. A wider column
   * alone changes nothing, so that a narrow declaration by a user stays.
   */
  Map<String, LogicalType> widened(
      CollectionSchema shape, RecordFields fields, Operation operation) {
    Map<String, LogicalType> types = new HashMap<>();
    if (!settings.isEvolving()) {
      return types;
    }
    fields
        .entries()
        .forEach((name, entry) -> {
          LogicalType declared = shape.logicalTypes().get(name);
          LogicalType column = declared == null ? null : type(shape, name, entry);
          if (declared == null || column == null || declared.union(column).equals(declared)) {
            return;
          }
          JsonNode key = operation.key();
          JsonNode json =
              key != null && key.has(name) ? key.get(name) : operation.document().get(name);
          if (json != null
              && !declared.accepts(
                  DocumentJson.parseValue(
                      shape.require(name), json.toString().getBytes(StandardCharsets.UTF_8)))) {
            types.put(name, declared.union(column));
          }
        });
    return types;
  }

  private @Nullable LogicalType type(
      CollectionSchema shape, String name, RecordFields.Entry entry) {
    FieldKind kind = shape.kinds().get(name);
    if (kind == null
        || shape.counters().contains(name)
        || settings.incrementFields().contains(name)
        || name.equals(CollectionSchema.GENERATION)) {
      return null;
    }
    LogicalType type = LogicalTypes.of(entry.schema());
    Schema schema = entry.schema();
    boolean isList = schema != null && schema.type() == Schema.Type.ARRAY;
    return type != null && type.suits(kind) && isList == (kind.element() != null) ? type : null;
  }
}
