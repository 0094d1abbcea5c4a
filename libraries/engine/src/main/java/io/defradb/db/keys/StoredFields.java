package io.defradb.db.keys;

import io.defradb.document.FieldKind;
import io.defradb.document.FieldKinds;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Maps between the fields of a collection's schema and the numbered values in a stored document
 * record, and determines which fields are stored. Records identify them by number, see {@link
 * CollectionVersion#fieldNumber}.
 */
public final class StoredFields {
  private StoredFields() {}

  public static boolean isStored(CollectionField field) {
    return field.isInSchema() && (field.kind() instanceof SchemaFieldKind.Scalar);
  }

  /** Returns the kind of a field's stored value; a relation stores the other document's ID. */
  public static FieldKind kind(CollectionField field) {
    return field.kind() instanceof SchemaFieldKind.Scalar scalar ? scalar.kind() : FieldKind.ID;
  }

  /** Returns the kinds of the fields that documents store. */
  public static FieldKinds kinds(CollectionVersion version) {
    return name ->
        version.field(name).filter(CollectionField::isStored).map(StoredFields::kind).orElse(null);
  }

  /** Returns the number of a field, or -1 if the version stores no such field. */
  public static int number(CollectionVersion version, String name) {
    int place = version.indexOf(name);
    return place < 0 ? place : version.fieldNumber(place);
  }

  /** Returns the value CBOR of every field that is set, by name. */
  public static SortedMap<String, Bytes> values(CollectionVersion version, DocumentRecord record) {
    SortedMap<String, Bytes> values = new TreeMap<>();
    for (Map.Entry<Integer, DocumentRecord.Field> field : record.fields().entrySet()) {
      Bytes value = field.getValue().value();
      int place = version.indexOfNumber(field.getKey());
      if (place >= 0 && !value.equals(ValueCbor.NULL)) {
        values.put(version.fields().get(place).name(), value);
      }
    }
    return values;
  }

  /** Returns whether a field is summed again from all its blocks when one arrives late. */
  public static boolean isFloatCounter(CollectionField field) {
    return field.crdt().isCounter() && kind(field) != FieldKind.INT;
  }
}
