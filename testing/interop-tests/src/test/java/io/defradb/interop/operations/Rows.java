package io.defradb.interop.operations;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The documents of a collection, or the rows of a table.
 *
 * @param byDocId the values as strings. Nulls are left out, because a table keeps the columns of
 *     fields that the active version lacks
 */
record Rows(Map<String, Map<String, String>> byDocId) {
  /** Throws if a document has two rows. */
  static Rows of(List<Map<String, String>> rows) {
    Map<String, Map<String, String>> byDocId = new TreeMap<>();
    for (Map<String, String> row : rows) {
      Map<String, String> values = new TreeMap<>(row);
      values.values().removeIf("null"::equals);
      if (byDocId.put(requireNonNull(values.remove("_docID")), values) != null) {
        throw new IllegalStateException("A document has two rows: " + row);
      }
    }
    return new Rows(byDocId);
  }

  /** Returns the DocIDs that only these rows have. */
  Set<String> absentFrom(Rows other) {
    Set<String> docIds = new TreeSet<>(byDocId.keySet());
    docIds.removeAll(other.byDocId.keySet());
    return docIds;
  }

  /** Describes how these rows differ from the node's, apart from the surplus rows that may stay. */
  List<String> differencesFrom(Rows node, Set<String> mayStay) {
    Set<String> docIds = absentFrom(node);
    docIds.removeAll(mayStay);
    docIds.addAll(node.byDocId.keySet());
    return docIds.stream()
        .filter(it -> !Objects.equals(byDocId.get(it), node.byDocId.get(it)))
        .map(it ->
            "%s is %s in the table, and %s at the node"
                .formatted(it, byDocId.get(it), node.byDocId.get(it)))
        .toList();
  }
}
