package io.defradb.objects.spi;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A document with the values of some fields. */
public record Row(String docId, Map<String, Value> values) {
  /** Converts a JSON object of a response. Missing fields are null. */
  public static Row of(Map<?, ?> json, Map<String, FieldKind> fields) {
    Map<String, Value> values = new HashMap<>();
    fields.forEach((name, kind) ->
        values.put(name, ValueConverter.ROUNDING.field(name, kind.asStored(), json.get(name))));
    return new Row(String.valueOf(json.get("_docID")), values);
  }

  /** Returns a copy with other values in some fields. */
  public Row with(Map<String, Value> changes) {
    Map<String, Value> all = new HashMap<>(values);
    all.putAll(changes);
    return new Row(docId, all);
  }

  /**
   * Queries the documents of a collection.
   *
   * @param arguments further arguments in GraphQL, without values of users
   */
  public static List<Row> select(
      DocumentStore store,
      String collection,
      Map<String, FieldKind> fields,
      Map<String, ?> filter,
      String arguments) {
    String request =
        "query($filter: %1$sFilterArg) { %1$s(filter: $filter %2$s) { _docID %3$s } }"
            .formatted(collection, arguments, String.join(" ", fields.keySet()));
    var rows =
        (List<?>)
            Objects.requireNonNull(store.query(request, Map.of("filter", filter)).get(collection));
    return rows.stream().map(row -> of((Map<?, ?>) row, fields)).toList();
  }

  /** Returns the GraphQL filter that selects a key. */
  public static Map<String, ?> filterOf(Map<String, Value> key) {
    Map<String, Object> filter = new HashMap<>();
    key.forEach((name, value) ->
        filter.put(name, Collections.singletonMap("_eq", ValueConverter.input(value))));
    return filter;
  }
}
