package io.defradb.db;

import io.defradb.document.DateTimes;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.SchemaFieldKind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A range of a collection's documents in the order of some fields, and then of their DocIDs. All
 * its values must be {@linkplain #isSortable sortable}.
 *
 * @param fields an element of {@link #ordersOf}; empty for the order of DocIDs alone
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

  /** Returns the active documents that have some values in the first fields of an order. */
  public static ValueRange of(
      CollectionVersion collection, List<Integer> fields, List<Value> equal) {
    return new ValueRange(collection, fields, equal, Bounds.NONE, Bounds.NONE, false);
  }

  /** Returns whether the range is narrower than the collection in the first part of its order. */
  public boolean isRestricted() {
    return fields.isEmpty() ? docIds.isBounded() : !equal.isEmpty() || next.isBounded();
  }

  /** Returns the DocID of a range that consists of one active document at most, or {@code null}. */
  public @Nullable DocId onlyDocId() {
    Bound low = docIds.low();
    return !isDeletedShown
            && low != null
            && low.equals(docIds.high())
            && low.value() instanceof Value.Text text
        ? new DocId(text.value())
        : null;
  }

  /**
   * Returns whether the range requires a value for each field of the key, and has no other fields.
   */
  public boolean isWholeKey() {
    return equal.size() == fields.size()
        && !equal.contains(Value.NULL)
        && collection
            .identity()
            .isKey(fields.stream().map(it -> collection.fields().get(it).name()).toList());
  }

  /** Returns whether the range consists of the documents that link to one document. */
  public boolean isOneLink() {
    return fields.size() == 1
        && equal.size() == 1
        && !equal.getFirst().isNull()
        && isLink(collection.fields().get(fields.getFirst()));
  }

  /**
   * Returns the required values by the names of their fields, with times in their canonical form.
   */
  public Map<String, Value> equalByName() {
    Map<String, Value> values = new HashMap<>();
    for (int i = 0; i < equal.size(); i++) {
      CollectionField field = collection.fields().get(fields.get(i));
      values.put(
          field.name(),
          collection.valueKind(field) == FieldKind.DATE_TIME
                  && equal.get(i) instanceof Value.Text time
              ? new Value.Text(DateTimes.canonical(time.value()))
              : equal.get(i));
    }
    return values;
  }

  /** Returns whether the field is the key of a relation, which contains the DocID of the target. */
  public static boolean isLink(CollectionField field) {
    return field.relationName() != null && field.name().endsWith("_id");
  }

  /**
   * Returns the fields of each order that a collection can have: for its links, indexes and key.
   */
  public static List<List<Integer>> ordersOf(CollectionVersion collection) {
    Set<List<Integer>> orders = new LinkedHashSet<>();
    for (CollectionField field : collection.fields()) {
      if (isLink(field) && field.isStored()) {
        orders.add(fieldsOf(collection, List.of(field.name())));
      }
    }
    collection.indexes().forEach(index -> orders.add(fieldsOf(collection, index)));
    orders.add(fieldsOf(collection, collection.identity().key()));
    orders.remove(List.<Integer>of());
    return List.copyOf(orders);
  }

  /**
   * Returns the positions in the collection of an index's fields, up to its first list or JSON
   * field.
   */
  public static List<Integer> fieldsOf(CollectionVersion collection, IndexDescription index) {
    return fieldsOf(
        collection, index.fields().stream().map(IndexDescription.IndexedField::name).toList());
  }

  private static List<Integer> fieldsOf(CollectionVersion collection, List<String> names) {
    List<Integer> fields = new ArrayList<>();
    for (String name : names) {
      int position = collection.indexOf(name);
      if (position < 0
          || fields.size() == FIELDS_MAX
          || collection.isSecret(name)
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
