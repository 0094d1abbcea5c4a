package io.defradb.db.index;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.order.IndexOrders;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Maintains a document's secondary index entries in the transaction that changes it, and finds
 * documents by indexed value. Thread-safe.
 */
public final class DocumentIndexes {
  /** Exists if all index entries of the store have the forms of {@link EqualValues}. */
  public static final LocalValue<Boolean> ARE_NORMAL =
      LocalValue.of(RecordKind.INDEX_FORMS, Codec.EMPTY);

  static final byte[] EMPTY = new byte[0];
  private static final int PRODUCT_MAX = 10_000;

  private final IndexKeys keys;
  private final SystemIndexes hidden;
  private final KeyIndex declaredKeys;
  private final IndexOrders orders;

  public DocumentIndexes(IndexKeys keys) {
    this(keys, OrderLimits.DEFAULT);
  }

  public DocumentIndexes(IndexKeys keys, OrderLimits limits) {
    this.orders = new IndexOrders(limits);
    this.keys = keys;
    this.hidden = new SystemIndexes(keys);
    this.declaredKeys = new KeyIndex(keys);
  }

  public KeyIndex declaredKeys() {
    return declaredKeys;
  }

  /** Returns the built-in indexes of every collection. */
  public SystemIndexes hidden() {
    return hidden;
  }

  /**
   * Replaces the index entries of one document.
   *
   * @param before value CBOR of the fields set before the change; {@code null}: the document did
   *     not exist
   * @param after value CBOR of the fields set after the change; {@code null}: the document no
   *     longer exists
   * @param onViolation receives UNIQUE_VIOLATION; if it returns normally, the entries are written
   *     anyway
   */
  public void update(
      Overlay overlay,
      int collection,
      CollectionVersion version,
      DocId docId,
      @Nullable Map<String, Bytes> before,
      @Nullable Map<String, Bytes> after,
      Consumer<DefraException> onViolation) {
    for (IndexDescription index : version.indexes()) {
      boolean isTouched =
          before == null
              || after == null
              || index.fields().stream()
                  .anyMatch(
                      field -> !value(before, field.name()).equals(value(after, field.name())));
      if (isTouched) {
        Set<List<Bytes>> old = entries(version, index, before);
        Set<List<Bytes>> now = entries(version, index, after);
        old.stream()
            .filter(entry -> !now.contains(entry))
            .forEach(entry ->
                overlay.delete(
                    ColumnFamilies.INDEX, keys.entry(collection, index.id(), entry, docId)));
        if (after != null && index.isUnique() && isRepeating(version, index, after)) {
          onViolation.accept(violation(version, index, docId, after));
        }
        for (List<Bytes> entry : now) {
          if (after != null && !old.contains(entry)) {
            add(overlay, collection, version, index, docId, entry, after, onViolation);
          }
        }
      }
    }
  }

  /** Returns the indexes of a collection over times, floats or JSON. */
  public static List<IndexDescription> withSeveralForms(CollectionVersion version) {
    return version.indexes().stream()
        .filter(index ->
            index.fields().stream()
                .anyMatch(it -> EqualValues.hasSeveralForms(kind(version, it.name()))))
        .toList();
  }

  /**
   * Replaces the entries that have a document's values as they were written by those in the form of
   * {@link EqualValues}. Returns whether the document then violates the index.
   */
  public boolean normalize(
      Overlay overlay,
      int collection,
      CollectionVersion version,
      IndexDescription index,
      DocId docId,
      Map<String, Bytes> values) {
    Set<List<Bytes>> written = entries(version, index, values, (kind, cbor) -> cbor);
    Set<List<Bytes>> normal = entries(version, index, values);
    List<DefraException> violations = new ArrayList<>();
    if (!written.equals(normal)) {
      written.forEach(entry ->
          overlay.delete(ColumnFamilies.INDEX, keys.entry(collection, index.id(), entry, docId)));
      normal.forEach(
          entry -> add(overlay, collection, version, index, docId, entry, values, violations::add));
    }
    return !violations.isEmpty();
  }

  /**
   * Removes all entries of a document that leaves the store.
   *
   * @param values value CBOR of its fields; {@code null} if it is deleted
   */
  public void remove(
      Overlay overlay,
      int collection,
      CollectionVersion version,
      DocId docId,
      @Nullable Map<String, Bytes> values) {
    if (values == null) {
      hidden.removeDeleted(overlay, collection, docId);
      return;
    }
    hidden.update(overlay, collection, version, docId, values, Map.of());
    if (version.identity().hasKey()) {
      declaredKeys.update(overlay, collection, version, docId, values, null, violation -> {});
    }
    update(overlay, collection, version, docId, values, null, violation -> {});
  }

  /**
   * Returns whether the document violates a unique index by itself: its JSON contains a leaf twice.
   */
  private static boolean isRepeating(
      CollectionVersion version, IndexDescription index, Map<String, Bytes> values) {
    return index.fields().stream()
        .anyMatch(field ->
            kind(version, field.name()) == FieldKind.JSON
                && IndexedValues.isRepeating(value(values, field.name())));
  }

  void add(
      Overlay overlay,
      int collection,
      CollectionVersion version,
      IndexDescription index,
      DocId docId,
      List<Bytes> entry,
      Map<String, Bytes> values,
      Consumer<DefraException> onViolation) {
    if (index.isUnique() && !entry.contains(ValueCbor.NULL)) {
      // Conflict with concurrent transactions that write the same values.
      byte[] marker = keys.marker(collection, index.id(), entry);
      overlay.noteRead(ColumnFamilies.INDEX, marker);
      if (isTaken(overlay, keys.equal(collection, index.id(), entry), docId)) {
        onViolation.accept(violation(version, index, docId, values));
      }
      overlay.noteWrite(ColumnFamilies.INDEX, marker);
    }
    overlay.put(ColumnFamilies.INDEX, keys.entry(collection, index.id(), entry, docId), EMPTY);
  }

  private static boolean isTaken(Overlay overlay, KeyRange equal, DocId except) {
    try (Cursor taken = overlay.cursor(ColumnFamilies.INDEX, equal)) {
      while (taken.next()) {
        if (!DocumentKey.docId(taken.key()).equals(except)) {
          return true;
        }
      }
      return false;
    }
  }

  /** Returns the name of a unique index that a stored document violates. */
  public Optional<String> violatedIndex(
      Overlay overlay,
      int collection,
      CollectionVersion version,
      DocId docId,
      Map<String, Bytes> values) {
    return version.indexes().stream()
        .filter(IndexDescription::isUnique)
        .filter(index ->
            isRepeating(version, index, values)
                || entries(version, index, values).stream()
                    .anyMatch(entry ->
                        !entry.contains(ValueCbor.NULL)
                            && isTaken(overlay, keys.equal(collection, index.id(), entry), docId)))
        .map(IndexDescription::name)
        .findFirst();
  }

  /**
   * Returns the error for a violated index. It shows no document of a protected collection, because
   * it also reaches callers that may not read it, such as an administrator who adds the index.
   */
  private static DefraException violation(
      CollectionVersion version, IndexDescription index, DocId docId, Map<String, Bytes> values) {
    Map<String, Object> context = new LinkedHashMap<>();
    if (version.policy() != null) {
      context.put("Collection", version.name());
      context.put(
          "Fields",
          index.fields().stream()
              .map(IndexDescription.IndexedField::name)
              .collect(Collectors.joining(",")));
    } else {
      context.put("DocID", docId);
      for (IndexDescription.IndexedField field : index.fields()) {
        FieldKind kind = kind(version, field.name());
        Value value = ValueCbor.decode(kind, value(values, field.name()));
        context.put(field.name(), ShownValue.of(kind, value));
      }
    }
    return new DefraException(
        ErrorCode.UNIQUE_VIOLATION,
        "can not index a doc's field(s) that violates unique index",
        context,
        null);
  }

  /**
   * Returns the combinations of one entry per field. Several list fields result in their product.
   */
  public static Set<List<Bytes>> entries(
      CollectionVersion version, IndexDescription index, @Nullable Map<String, Bytes> values) {
    return values == null ? Set.of() : entries(version, index, values, IndexedValues::normal);
  }

  /** Returns the entries of a document whose values are indexed in the given form. */
  static Set<List<Bytes>> entries(
      CollectionVersion version,
      IndexDescription index,
      Map<String, Bytes> values,
      BiFunction<FieldKind, Bytes, Bytes> form) {
    Function<String, Set<Bytes>> indexed =
        name -> {
          FieldKind kind = kind(version, name);
          return IndexedValues.of(kind, form.apply(kind, value(values, name)));
        };
    if (index.fields().size() == 1) {
      Set<List<Bytes>> entries = new HashSet<>();
      indexed.apply(index.fields().getFirst().name()).forEach(value -> entries.add(List.of(value)));
      requireFew(entries);
      return entries;
    }
    return product(index, indexed);
  }

  private static Set<List<Bytes>> product(
      IndexDescription index, Function<String, Set<Bytes>> indexed) {
    Set<List<Bytes>> entries = Set.of(List.of());
    for (IndexDescription.IndexedField field : index.fields()) {
      Set<Bytes> own = indexed.apply(field.name());
      Set<List<Bytes>> longer = new HashSet<>();
      for (List<Bytes> entry : entries) {
        for (Bytes value : own) {
          List<Bytes> more = new ArrayList<>(entry);
          more.add(value);
          longer.add(more);
        }
      }
      requireFew(longer);
      entries = longer;
    }
    return entries;
  }

  private static void requireFew(Set<List<Bytes>> entries) {
    if (entries.size() > PRODUCT_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "a document has too many index entries", "Max", PRODUCT_MAX);
    }
  }

  /** Returns the entries whose first fields equal {@code values}; one document can have several. */
  public KeyRange equal(
      int collection, CollectionVersion version, IndexDescription index, List<Value> values) {
    List<Bytes> components = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      components.add(
          IndexedValues.searched(kind(version, index.fields().get(i).name()), values.get(i)));
    }
    return keys.equal(collection, index.id(), components);
  }

  /** Returns the sorted entries of the indexes, which serve ranges and sorts. */
  public IndexOrders orders() {
    return orders;
  }

  IndexKeys keys() {
    return keys;
  }

  private static Bytes value(Map<String, Bytes> values, String field) {
    return values.getOrDefault(field, ValueCbor.NULL);
  }

  static FieldKind kind(CollectionVersion version, String field) {
    return version.field(field).map(version::valueKind).orElse(FieldKind.ID);
  }
}
