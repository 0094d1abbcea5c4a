package io.defradb.v019.explain;

import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.query.filter.ValueOrder;
import io.defradb.query.filter.ValueTest;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import io.defradb.schema.IndexDescription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Imitates the Go implementation's scan of a secondary index, only so that GraphQL {@code @explain}
 * output reports the same counts. It reads the entries that the first conditions select, in the
 * order of their values. The engine's entries are not in that order, so they are sorted here.
 */
final class IndexReader {
  private final ExplainContext context;
  private final CollectionVersion collection;
  private final IndexDescription index;
  private final List<IndexCondition> conditions;
  private final List<FieldKind> kinds = new ArrayList<>();

  /**
   * Creates a reader.
   *
   * @param conditions one per field of the index; empty to read all entries
   */
  IndexReader(
      ExplainContext context,
      CollectionVersion collection,
      IndexDescription index,
      List<IndexCondition> conditions) {
    this.context = context;
    this.collection = collection;
    this.index = index;
    this.conditions = conditions;
    for (IndexDescription.IndexedField field : index.fields()) {
      FieldKind kind = IndexCondition.kind(collection, field.name());
      kinds.add(kind.element() == null ? kind : kind.element());
    }
  }

  /** An index entry with one key per field of the index. */
  record Entry(List<Key> keys, DocId docId) {}

  /**
   * The key of one field.
   *
   * @param path path of a leaf inside JSON; empty for other fields
   */
  record Key(Value path, Value value) {}

  /**
   * Returns the documents whose entries meet the conditions. Entries are read one by one, as the
   * stream is.
   *
   * @param onEntry runs for every entry
   */
  Stream<DocId> read(boolean isBackwards, Runnable onEntry) {
    List<ValueTest> tests = new ArrayList<>();
    conditions.forEach(it -> tests.add(it.test()));
    if (conditions.size() > 1 || !conditions.isEmpty() && conditions.getFirst().isRange()) {
      tests.set(0, ValueTest.EVERYTHING); // the position of an entry decides the first condition
    }
    boolean isManyEntries = conditions.stream().anyMatch(IndexCondition::isManyEntries);
    Set<DocId> seen = new HashSet<>();
    return selected(isBackwards).stream()
        .peek(entry -> onEntry.run())
        .filter(entry -> isMatching(tests, entry))
        .map(Entry::docId)
        .filter(docId -> !isManyEntries || seen.add(docId));
  }

  private static boolean isMatching(List<ValueTest> tests, Entry entry) {
    for (int i = 0; i < tests.size(); i++) {
      if (!tests.get(i).matches(entry.keys().get(i).value())) {
        return false;
      }
    }
    return true;
  }

  private List<Entry> selected(boolean isBackwards) {
    List<Entry> entries = context.entries(this);
    if (isBackwards && listed().isEmpty()) {
      entries = entries.reversed();
    }
    List<Entry> selected = new ArrayList<>();
    for (List<IndexCondition> range : ranges()) {
      entries.stream()
          .filter(entry -> isSelected(entry, range))
          .limit(isWholeKey(range) ? 1 : Long.MAX_VALUE)
          .forEach(selected::add);
    }
    return selected;
  }

  /** Returns the values that the first condition lists; empty if it is not a list. */
  private List<Value> listed() {
    return !conditions.isEmpty()
            && conditions.getFirst().operator().equals("_in")
            && conditions.getFirst().operand() instanceof Value.Items items
        ? items.values()
        : List.of();
  }

  /** Returns the conditions that select entries: all, or those for each listed value. */
  private List<List<IndexCondition>> ranges() {
    if (listed().isEmpty()) {
      return List.of(conditions);
    }
    List<List<IndexCondition>> ranges = new ArrayList<>();
    for (Value value : listed()) {
      List<IndexCondition> equal = new ArrayList<>(conditions);
      equal.set(0, conditions.getFirst().equalTo(value));
      ranges.add(isWholeKey(equal) ? equal : equal.subList(0, 1));
    }
    return ranges;
  }

  /** Returns whether at most one entry can meet the conditions. */
  private boolean isWholeKey(List<IndexCondition> range) {
    return index.isUnique()
        && range.size() == index.fields().size()
        && range.stream().allMatch(it -> it.isEqual() && !it.operand().isNull());
  }

  /**
   * Returns whether an entry has the values of the leading equality conditions, and the JSON path
   * of the condition after these. A first condition on a range also limits the value.
   */
  private boolean isSelected(Entry entry, List<IndexCondition> selecting) {
    for (int i = 0; i < selecting.size(); i++) {
      IndexCondition condition = selecting.get(i);
      Key key = entry.keys().get(i);
      Key wanted = new Key(ExplainJsonBuilder.texts(condition.path()), condition.operand());
      if (!condition.isEqual()) {
        boolean isRange = i == 0 && condition.isRange();
        return (condition.path().isEmpty() && !isRange || key.path().equals(wanted.path()))
            && (!isRange || isInRange(condition.operator(), compare(0, key, wanted)));
      }
      if (compare(i, key, wanted) != 0) {
        return false;
      }
    }
    return true;
  }

  private boolean isInRange(String operator, int order) {
    int risen = index.fields().getFirst().isDescending() ? -order : order;
    return switch (operator) {
      case "_gt" -> risen > 0;
      case "_ge" -> risen >= 0;
      case "_lt" -> risen < 0;
      default -> risen <= 0;
    };
  }

  /** Returns the entries of all documents that can be selected, in index order. */
  List<Entry> entries() {
    // Without the declaration, entries have the values of decimals instead of their sort keys.
    CollectionVersion plain = collection.withIdentity(DocumentIdentity.NONE);
    List<Entry> entries = new ArrayList<>();
    try (DocumentCursor documents = documents()) {
      for (StoredDocument it = documents.next(); it != null; it = documents.next()) {
        Map<String, Bytes> values = new HashMap<>();
        for (IndexDescription.IndexedField field : index.fields()) {
          values.put(field.name(), it.cbor(collection.indexOf(field.name())));
        }
        for (List<Bytes> keys : DocumentIndexes.entries(plain, index, values)) {
          context.reserve(2);
          entries.add(new Entry(keys(keys), it.docId()));
        }
      }
    }
    entries.sort(this::compare);
    return entries;
  }

  private DocumentCursor documents() {
    DocumentReader reader = context.reader();
    // A document with several entries would be found several times.
    boolean isFoundByValue =
        conditions.stream().noneMatch(IndexCondition::isManyEntries)
            && !conditions.isEmpty()
            && conditions.getFirst().isFoundByValue();
    return isFoundByValue
        ? reader.byIndex(collection, index, List.of(conditions.getFirst().operand()))
        : reader.scan(collection, null, false);
  }

  private List<Key> keys(List<Bytes> stored) {
    List<Key> keys = new ArrayList<>();
    for (int i = 0; i < stored.size(); i++) {
      Value value = ValueCbor.decode(kinds.get(i), stored.get(i));
      if (kinds.get(i) == FieldKind.JSON && value instanceof Value.Items leaf) {
        int last = leaf.values().size() - 1; // follows the path
        keys.add(new Key(new Value.Items(leaf.values().subList(0, last)), leaf.values().get(last)));
      } else {
        keys.add(new Key(ExplainJsonBuilder.texts(List.of()), value));
      }
    }
    return keys;
  }

  private int compare(Entry a, Entry b) {
    for (int i = 0; i < a.keys().size(); i++) {
      int order = compare(i, a.keys().get(i), b.keys().get(i));
      if (order != 0) {
        return order;
      }
    }
    return a.docId().compareTo(b.docId());
  }

  private int compare(int field, Key a, Key b) {
    boolean isDescending = index.fields().get(field).isDescending();
    int order = ValueOrder.PLAIN.compare(a.path(), b.path());
    if (order == 0 && kinds.get(field) == FieldKind.JSON) {
      order = Integer.compare(rank(a.value(), isDescending), rank(b.value(), isDescending));
    }
    if (order != 0) {
      return order;
    }
    int byValue = ValueOrder.of(kinds.get(field)).compare(a.value(), b.value());
    return isDescending ? -byValue : byValue;
  }

  /** Returns the rank of a JSON value's type. Unset values come last in descending order. */
  private static int rank(Value value, boolean isDescending) {
    return switch (value.type()) {
      case NULL -> isDescending ? 9 : 0;
      case INT, FLOAT64, FLOAT32 -> 1;
      case TEXT -> 2;
      default -> 3;
    };
  }
}
