package io.defradb.objects.collection;

import io.defradb.document.DocIds;
import io.defradb.document.FieldKind;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Sends the GraphQL requests that read many documents or commits, in parts of a bounded size. */
record Requests(DocumentStore store) {
  private static final int PART_SIZE = 200;

  static <E> List<List<E>> parts(Collection<E> items) {
    List<E> all = List.copyOf(items);
    return IntStream.iterate(0, i -> i < all.size(), i -> i + PART_SIZE)
        .mapToObj(i -> all.subList(i, Math.min(all.size(), i + PART_SIZE)))
        .toList();
  }

  /** Returns a DocID as a literal. */
  static String quoted(String docId) {
    return "\"" + DocIds.parse(docId) + "\"";
  }

  static List<Map<?, ?>> objects(Map<?, ?> parent, String name) {
    return parent.get(name) instanceof List<?> list
        ? list.stream().<Map<?, ?>>map(Map.class::cast).toList()
        : List.of();
  }

  /** Returns the result of each selection. */
  List<List<Map<?, ?>>> select(List<String> selections) {
    List<List<Map<?, ?>>> results = new ArrayList<>();
    for (List<String> part : parts(selections)) {
      Map<?, ?> data =
          store.query(
              IntStream.range(0, part.size())
                  .mapToObj(i -> "r" + i + ": " + part.get(i))
                  .collect(Collectors.joining(" ", "{", "}")),
              Map.of());
      IntStream.range(0, part.size()).forEach(i -> results.add(objects(data, "r" + i)));
    }
    return results;
  }

  /** Returns those of some documents that exist. */
  List<Row> byDocIds(String collection, Map<String, FieldKind> fields, Collection<String> docIds) {
    return parts(docIds).stream()
        .flatMap(part ->
            Row.select(
                store,
                collection,
                fields,
                Map.of(),
                "docID: " + part.stream().map(Requests::quoted).toList())
                .stream())
        .toList();
  }
}
