package io.defradb.connect.source.record;

import io.defradb.connect.source.settings.LogicalTyping;
import io.defradb.document.DocumentJson;
import io.defradb.document.FieldKind;
import io.defradb.document.LogicalType;
import io.defradb.document.Value;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/** Converts the rows of one collection version to the logical types of their fields. Immutable. */
final class TypedRows {
  private final EventSchemas schemas;
  private final Map<String, Column> columns;

  private record Column(LogicalType type, LogicalSchema logical) {}

  private TypedRows(EventSchemas schemas, Map<String, Column> columns) {
    this.schemas = schemas;
    this.columns = columns;
  }

  /** Prepares the conversion. A masked field stays a string. */
  static TypedRows of(EventSchemas plain, Map<String, LogicalType> types, LogicalTyping typing) {
    Map<String, Column> columns = new HashMap<>();
    Map<String, Schema> fields = new HashMap<>();
    types.forEach((name, type) -> {
      EventSchemas.Column column = plain.columns().get(name);
      if (column == null || column.mask() != null || !type.suits(column.kind())) {
        return;
      }
      boolean isList = column.kind().element() != null;
      boolean isOptional = !isList || column.kind().hasNillableElements();
      var logical = LogicalSchema.of(type, typing.usesConnectTimeTypes(), isList, isOptional);
      columns.put(name, new Column(type, logical));
      fields.put(
          name,
          isList ? SchemaBuilder.array(logical.schema()).optional().build() : logical.schema());
    });
    return new TypedRows(plain.with(fields), columns);
  }

  EventSchemas schemas() {
    return schemas;
  }

  /**
   * Converts a row.
   *
   * @param mismatches receives each field whose value does not fit its type, and is left null
   */
  @Nullable Struct convert(@Nullable Struct row, BiConsumer<String, LogicalType> mismatches) {
    if (row == null) {
      return null;
    }
    var typed = new Struct(schemas.row());
    for (Field field : schemas.row().fields()) {
      Object value = row.get(field.name());
      Column column = columns.get(field.name());
      if (column == null || value == null) {
        typed.put(field, value);
      } else if (column.type().accepts(stored(column.type(), value))) {
        typed.put(field, converted(column.logical(), value));
      } else {
        mismatches.accept(field.name(), column.type());
      }
    }
    return typed;
  }

  private static Value stored(LogicalType type, @Nullable Object value) {
    if (value instanceof List<?> items) {
      return new Value.Items(items.stream().map(item -> stored(type, item)).toList());
    }
    if (value instanceof String text) {
      return type.base() == LogicalType.Base.HSTORE
          ? DocumentJson.parseValue(FieldKind.JSON, text.getBytes(StandardCharsets.UTF_8))
          : new Value.Text(text);
    }
    return value instanceof Long number ? new Value.Int(number) : Value.NULL;
  }

  private static Object converted(LogicalSchema logical, Object value) {
    return value instanceof List<?> items
        ? items.stream().map(item -> item == null ? null : logical.convert().apply(item)).toList()
        : logical.convert().apply(value);
  }
}
