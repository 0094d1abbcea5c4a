package io.defradb.db.index;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Extracts from a document field the values that get secondary index entries: a scalar itself, the
 * sort key of a decimal, each distinct list element, or each JSON leaf with its path. Lists inside
 * JSON contribute their own scalars, but not those of nested lists and objects. An unset JSON field
 * has no entry.
 */
final class IndexedValues {
  /** Path element for any position in a list. */
  private static final String ELEMENT = "\u0000";

  private IndexedValues() {}

  static Set<Bytes> of(FieldKind kind, Bytes cbor) {
    if (kind == FieldKind.DECIMAL) {
      return Set.of(searched(kind, ValueCbor.decode(kind, cbor)));
    }
    FieldKind element = kind.element();
    if (kind != FieldKind.JSON && element == null) {
      return Set.of(cbor);
    }
    Set<Bytes> values = new LinkedHashSet<>();
    if (kind == FieldKind.JSON) {
      if (!cbor.equals(ValueCbor.NULL)) {
        leaves(ValueCbor.decode(kind, cbor), new ArrayList<>(), values);
      }
    } else if (element != null && ValueCbor.decode(kind, cbor) instanceof Value.Items items) {
      items.values().forEach(item -> values.add(Bytes.wrap(ValueCbor.encode(element, item))));
    } else {
      values.add(cbor);
    }
    return values;
  }

  /** Returns the form that a stored value shares with all equal values. */
  static Bytes normal(FieldKind kind, Bytes cbor) {
    return EqualValues.hasSeveralForms(kind)
        ? Bytes.wrap(ValueCbor.encode(kind, EqualValues.normal(kind, ValueCbor.decode(kind, cbor))))
        : cbor;
  }

  /**
   * Returns whether JSON contains a leaf twice at one path. All elements of a list have the same
   * path.
   */
  static boolean isRepeating(Bytes json) {
    List<Bytes> all = new ArrayList<>();
    leaves(
        EqualValues.normal(FieldKind.JSON, ValueCbor.decode(FieldKind.JSON, json)),
        new ArrayList<>(),
        all);
    return Set.copyOf(all).size() < all.size();
  }

  /** Encodes a value to search for. */
  static Bytes searched(FieldKind kind, Value value) {
    FieldKind element = kind.element();
    Value indexed = EqualValues.key(kind, value);
    if (kind == FieldKind.JSON) {
      return leaf(List.of(), indexed);
    }
    return Bytes.wrap(ValueCbor.encode(element == null ? kind : element, indexed));
  }

  private static void leaves(Value value, List<String> path, Collection<Bytes> values) {
    switch (value) {
      case Value.Fields(var fields) ->
          fields.forEach((name, member) -> {
            path.add(name);
            leaves(member, path, values);
            path.removeLast();
          });
      case Value.Items(var items) -> {
        path.add(ELEMENT);
        for (Value item : items) {
          if (!(item instanceof Value.Items) && !(item instanceof Value.Fields)) {
            values.add(leaf(path, item));
          }
        }
        path.removeLast();
      }
      default -> values.add(leaf(path, value));
    }
  }

  private static Bytes leaf(List<String> path, Value value) {
    List<Value> parts = new ArrayList<>();
    path.forEach(name -> parts.add(new Value.Text(name)));
    parts.add(value);
    return Bytes.wrap(ValueCbor.encode(FieldKind.JSON, new Value.Items(parts)));
  }
}
