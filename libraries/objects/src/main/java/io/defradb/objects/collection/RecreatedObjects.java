package io.defradb.objects.collection;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.mapping.MappedField;
import io.defradb.objects.mapping.TypeText;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Relates deleted documents to the objects that have their IDs now. The database moves only the
 * links that it has when an ID is created again, so links from peers can name a deleted document.
 */
record RecreatedObjects(DocumentStore store, ClassMapping<?> mapping) {
  /** Returns the current document for each of some DocIDs whose ID has one. */
  Map<String, Row> successors(Collection<String> docIds, Map<String, FieldKind> fields) {
    Map<String, Row> successors = new HashMap<>();
    for (Row row : keys(docIds, Map.of(), true)) {
      if (row.values().values().stream().noneMatch(Value::isNull)) {
        store
            .find(mapping.name(), row.values(), fields)
            .ifPresent(it -> successors.put(row.docId(), it));
      }
    }
    return successors;
  }

  /** Returns the current DocID for each of some documents, and for their deleted predecessors. */
  Map<String, String> withPredecessors(Collection<String> docIds) {
    Map<String, String> current = new HashMap<>();
    for (List<Row> part : Requests.parts(recreated(docIds))) {
      Map<Map<String, Value>, String> byKey = new HashMap<>();
      part.forEach(row -> byKey.put(row.values(), row.docId()));
      Map<String, ?> filter = Map.of("_or", byKey.keySet().stream().map(Row::filterOf).toList());
      for (Row row : Row.select(store, mapping.name(), idFields(), filter, "showDeleted: true")) {
        current.put(row.docId(), byKey.getOrDefault(row.values(), row.docId()));
      }
    }
    docIds.forEach(docId -> current.put(docId, docId));
    return current;
  }

  private List<Row> recreated(Collection<String> docIds) {
    boolean canRecreate =
        !docIds.isEmpty()
            && store
                .describe(mapping.name())
                .filter(it -> it.kinds().get(TypeText.GENERATION) == FieldKind.INT)
                .isPresent();
    return canRecreate
        ? keys(docIds, Map.of(TypeText.GENERATION, Map.of("_gt", 0)), false)
        : List.of();
  }

  private List<Row> keys(Collection<String> docIds, Map<String, ?> filter, boolean isDeletedShown) {
    return Requests.parts(docIds).stream()
        .map(part ->
            "showDeleted: "
                + isDeletedShown
                + " docID: "
                + part.stream().map(Requests::quoted).toList())
        .flatMap(
            arguments -> Row.select(store, mapping.name(), idFields(), filter, arguments).stream())
        .toList();
  }

  Map<String, FieldKind> idFields() {
    return mapping.ids().stream().collect(Collectors.toMap(MappedField::name, MappedField::kind));
  }
}
