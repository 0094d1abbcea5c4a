package io.defradb.db.order;

import io.defradb.db.Catalog;
import io.defradb.db.StoredDocument;
import io.defradb.db.ValueRange;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.RecordView;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The fields by which an order sorts a collection. Its {@link #id} consists of all that its entries
 * depend on, so an order stays valid across any change of indexes or schema versions.
 */
final class OrderDefinition implements Order {
  private record Field(String name, int position, int number, FieldKind kind) {}

  private final int collection;
  private final String collectionId;
  private final List<Field> fields = new ArrayList<>();
  private final String id;
  private final boolean hasDeleted;

  OrderDefinition(Catalog catalog, CollectionVersion version, List<Integer> positions) {
    this(catalog, version, positions, false);
  }

  /** {@code hasDeleted}: whether deleted documents are listed too, with their last values. */
  OrderDefinition(
      Catalog catalog, CollectionVersion version, List<Integer> positions, boolean hasDeleted) {
    this.hasDeleted = hasDeleted;
    this.collectionId = version.collectionId();
    this.collection = catalog.shortId(collectionId);
    var text = new StringBuilder(hasDeleted ? "stored " : "").append(collection);
    for (int position : positions) {
      CollectionField declared = version.fields().get(position);
      var field =
          new Field(
              declared.name(),
              position,
              version.fieldNumber(position),
              version.valueKind(declared));
      fields.add(field);
      text.append(' ').append(field.number).append(':').append(field.kind.sdl());
    }
    this.id = text.toString();
  }

  /** Returns by ID the orders of all declared indexes, and the other orders that are in use. */
  static Map<String, OrderDefinition> wanted(Catalog catalog, Predicate<String> isUsed) {
    Map<String, OrderDefinition> wanted = new TreeMap<>();
    for (CollectionVersion version : catalog.active()) {
      for (List<Integer> positions :
          version.isView() ? List.<List<Integer>>of() : ValueRange.ordersOf(version)) {
        var definition = new OrderDefinition(catalog, version, positions);
        if (isUsed.test(definition.id)
            || version.indexes().stream()
                .anyMatch(index -> ValueRange.fieldsOf(version, index).equals(positions))) {
          wanted.put(definition.id, definition);
        }
      }
      for (int field : LogOrder.partitionFields(version)) {
        var definition = new OrderDefinition(catalog, version, List.of(field), true);
        if (isUsed.test(definition.id)) {
          wanted.put(definition.id, definition);
        }
      }
    }
    return wanted;
  }

  @Override
  public String id() {
    return id;
  }

  /** Returns the short ID of the collection. */
  int collection() {
    return collection;
  }

  boolean hasDeleted() {
    return hasDeleted;
  }

  /** Encodes a value of the first field. */
  byte[] first(Value value) {
    return Entries.component(kind(0), value);
  }

  FieldKind kind(int component) {
    return fields.get(component).kind;
  }

  /**
   * Returns the key of the document that a log entry may have changed in this collection, or {@code
   * null}. A peer's schema version can be unknown.
   */
  byte @Nullable [] changedKey(LogEntry entry, Catalog catalog) {
    DocId docId = entry.docId();
    if (docId == null || !entry.kind().isDocumentCommit()) {
      return null;
    }
    CollectionVersion version = catalog.byVersionId(entry.schemaVersionId()).orElse(null);
    return version == null || version.collectionId().equals(collectionId)
        ? DocumentKey.of(collection, docId)
        : null;
  }

  /** Returns the entry of a stored document, or {@code null} if it is not listed. */
  byte @Nullable [] entry(byte[] key, byte @Nullable [] record) {
    if (record == null || (!hasDeleted && RecordView.isDeleted(record))) {
      return null;
    }
    var view = new RecordView(record);
    return Entries.of(
        components(field -> ValueCbor.decode(field.kind, view.value(field.number))), key, false);
  }

  /** Returns the removal of the entry that a document had with these values. */
  byte[] removal(byte[] key, Map<String, Bytes> values) {
    return Entries.of(
        components(
            field -> ValueCbor.decode(field.kind, values.getOrDefault(field.name, ValueCbor.NULL))),
        key,
        true);
  }

  /** Returns whether a document still has the values of its entry. */
  boolean isCurrent(byte[] entry, StoredDocument document) {
    return Entries.startsWith(entry, components(field -> document.value(field.position)));
  }

  private byte[] components(Function<Field, Value> values) {
    byte[] components = Entries.EMPTY;
    for (Field field : fields) {
      Value value = values.apply(field);
      if (!ValueRange.isSortable(field.kind, value)) {
        return Entries.UNSORTABLE;
      }
      components = Entries.concat(components, Entries.component(field.kind, value));
    }
    return components;
  }

  /** Returns the length of an entry's first components. The DocID is the last component. */
  int length(byte[] entry, int components) {
    if (components > fields.size()) {
      return entry.length - 1;
    }
    int end = 0;
    for (int i = 0; i < components; i++) {
      end = Entries.end(kind(i), entry, end);
    }
    return end;
  }
}
