package io.defradb.cli.cell;

import io.defradb.document.FieldKind;
import io.defradb.document.NumberLiteral;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Collects the MongoDB types of one document that its stored values do not show. They are stored in
 * the document, for {@link ExtendedJsonWriter}; see {@code docs/formats/mongo-types.md}.
 */
public final class MongoTypes {
  /** The field that stores the types. */
  public static final Field FIELD = new Field("_mongoTypes", FieldKind.JSON, null);

  /** The field that identifies a document in MongoDB. */
  public static final String ID = "_id";

  static final String NULL = "null";
  static final String STRING = "string";

  private static final Pattern INTEGER = Pattern.compile("-?\\d+");

  private final Map<String, Object> types = new HashMap<>();

  /** Adds the value that a row of a JSON file has for a field. */
  public void add(Field field, @Nullable Object cell) {
    Object written = cell instanceof ExtendedJson extended ? extended.written() : cell;
    Object type = written == null ? NULL : typeOf(written, usualTypes(field));
    if (type != null) {
      types.put(field.name(), type);
    }
  }

  /** Returns the value for {@link #FIELD}. */
  public Value value() {
    return ValueConverter.EXACT.value(FieldKind.JSON, types);
  }

  /** Returns a row's types together with the stored types of the fields that the row lacks. */
  public static Value merge(Value ofRow, Value stored, Set<String> rowFields) {
    if (!(ofRow instanceof Value.Fields given) || !(stored instanceof Value.Fields old)) {
      return ofRow;
    }
    var merged = new TreeMap<>(old.values());
    merged.keySet().removeAll(rowFields);
    merged.putAll(given.values());
    return new Value.Fields(merged);
  }

  /** Returns the type of an {@code _id}. MongoDB compares all its numbers by value. */
  public static String typeOfId(Value id, Value types) {
    if (types instanceof Value.Fields entries
        && entries.values().get(ID) instanceof Value.Text type) {
      return type.value().startsWith("$number") ? "number" : type.value();
    }
    if (id instanceof Value.Text text) {
      return ExtendedJsonWriter.OBJECT_ID.matcher(text.value()).matches() ? "$oid" : STRING;
    }
    return "number";
  }

  /** Returns the types that a field's values have in an export unless another one is stored. */
  private static Set<String> usualTypes(Field field) {
    if (field.name().equals(ID) && field.kind() == FieldKind.STRING) {
      return Set.of("$oid");
    }
    return switch (Objects.requireNonNullElse(field.kind().element(), field.kind())) {
      case FLOAT64, FLOAT32 -> Set.of("$numberDouble");
      case DECIMAL -> Set.of("$numberDecimal");
      case DATE_TIME -> Set.of("$date");
      case BLOB -> Set.of("$binary");
      case INT, JSON -> Set.of(STRING, "$numberInt");
      default -> Set.of(STRING);
    };
  }

  private static @Nullable Object typeOf(@Nullable Object value, Set<String> usual) {
    String name =
        switch (value) {
          case String _ -> STRING;
          case NumberLiteral number ->
              INTEGER.matcher(number.text()).matches() ? "$numberInt" : "$numberDouble";
          case null, default -> ExtendedJson.wrapperOf(value);
        };
    if (!name.isEmpty()) {
      return usual.contains(name) ? null : name;
    }
    if (value instanceof Map<?, ?> object) {
      Map<Object, @Nullable Object> fields = new HashMap<>();
      object.forEach((key, field) -> fields.put(key, typeOf(field, usual)));
      fields.values().removeIf(Objects::isNull);
      return fields.isEmpty() ? null : fields;
    }
    List<@Nullable Object> items = new ArrayList<>();
    JsonInput.items(value).forEach(item -> items.add(typeOf(item, usual)));
    if (items.stream().allMatch(Objects::isNull)) {
      return null;
    }
    return items.stream().distinct().count() == 1 ? items.subList(0, 1) : items;
  }
}
