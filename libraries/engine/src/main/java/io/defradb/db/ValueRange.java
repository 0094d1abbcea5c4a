package io.defradb.db;

import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.SchemaFieldKind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A range of a collection's documents in the order of some fields, and then of their DocIDs. All
 * its values must be {@linkplain #isSortable sortable}.
 *
 * @param fields the result of {@link #fieldsOf} for an index; empty for the order of DocIDs alone
 * @param equal the required values of the first fields
 * @param next the bounds of the first field without a required value
 * @param docIds the bounds of the DocIDs, which can be any strings
 */
public record ValueRange(
    CollectionVersion collection,
    List<Integer> fields,
    List<Value> equal,
    Bounds next,
    Bounds docIds,
    boolean isDeletedShown) {
  private static final int FIELDS_MAX = 8;

  /** One end of a range. The null value is less than all others. */
  public record Bound(Value value, boolean isInclusive) {}

  /** Both ends of a range; {@code null} = unbounded. */
  public record Bounds(@Nullable Bound low, @Nullable Bound high) {
    public static final Bounds NONE = new Bounds(null, null);

    public boolean isBounded() {
      return low != null || high != null;
    }
  }

  public ValueRange {
    fields = List.copyOf(fields);
    equal = List.copyOf(equal);
  }

  /** Returns whether the range is narrower than the collection in the first part of its order. */
  public boolean isRestricted() {
    return fields.isEmpty() ? docIds.isBounded() : !equal.isEmpty() || next.isBounded();
  }

  /**
   * Returns the positions in the collection of an index's fields, up to its first list or JSON
   * field.
   */
  public static List<Integer> fieldsOf(CollectionVersion collection, IndexDescription index) {
    List<Integer> fields = new ArrayList<>();
    for (IndexDescription.IndexedField field : index.fields()) {
      int position = collection.indexOf(field.name());
      if (position < 0
          || fields.size() == FIELDS_MAX
          || !(collection.fields().get(position).kind() instanceof SchemaFieldKind.Scalar scalar)
          || scalar.kind().isArray()
          || scalar.kind() == FieldKind.JSON) {
        break;
      }
      fields.add(position);
    }
    return fields;
  }

  /** Returns whether a value has an exact position among the values of a kind. */
  public static boolean isSortable(FieldKind kind, Value value) {
    return value.isNull()
        || switch (kind) {
          case BOOLEAN -> value instanceof Value.Bool;
          case INT -> value instanceof Value.Int;
          case FLOAT64 -> value instanceof Value.Float64 || isIntegerBelow(1L << 53, value);
          case FLOAT32 -> value instanceof Value.Float32 || isIntegerBelow(1L << 24, value);
          case ID, STRING, BLOB, DECIMAL ->
              value instanceof Value.Text text && isUnicode(text.value());
          case DATE_TIME -> value instanceof Value.Text text && isTime(text.value());
          default -> false;
        };
  }

  private static boolean isIntegerBelow(long end, Value value) {
    return value instanceof Value.Int number && -end < number.value() && number.value() < end;
  }

  private static boolean isUnicode(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return StandardCharsets.UTF_8.newEncoder().canEncode(text);
      }
    }
    return true;
  }

  private static boolean isTime(String text) {
    try {
      DateTimes.instant(text);
      return true;
    } catch (DefraException notATime) {
      return false;
    }
  }
}
