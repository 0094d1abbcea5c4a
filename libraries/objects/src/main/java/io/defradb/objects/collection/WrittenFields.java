package io.defradb.objects.collection;

import io.defradb.document.Value;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.spi.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Reduces rows to the fields that their writers have set, so that the class supplies its defaults
 * for the others. Only the commits tell a written null from a field that was never set.
 */
record WrittenFields(Requests requests, ClassMapping<?> mapping) {
  private record Cell(Row row, String field) {}

  List<Row> of(List<Row> stored) {
    if (mapping.absent().clearable().isEmpty() && mapping.absent().aliases().isEmpty()) {
      return stored;
    }
    List<Row> rows =
        stored.stream().map(row -> new Row(row.docId(), new HashMap<>(row.values()))).toList();
    removeUnset(rows);
    mapping.absent().aliases().forEach((alias, field) -> chooseName(rows, alias, field));
    return rows;
  }

  private void removeUnset(List<Row> rows) {
    List<Cell> nulls =
        rows.stream()
            .flatMap(row ->
                mapping.absent().clearable().stream()
                    .filter(field -> Value.NULL.equals(row.values().get(field)))
                    .map(field -> new Cell(row, field)))
            .toList();
    List<List<Map<?, ?>>> heads =
        requests.select(
            nulls.stream()
                .map(cell ->
                    "latestCommits(docID: %s, fieldName: \"%s\") { height }"
                        .formatted(Requests.quoted(cell.row.docId()), cell.field))
                .toList());
    for (int i = 0; i < nulls.size(); i++) {
      if (heads.get(i).isEmpty()) {
        nulls.get(i).row.values().remove(nulls.get(i).field);
      }
    }
  }

  /**
   * Leaves the former name of a property, which all versions write, unless a later commit has only
   * the current name.
   */
  private void chooseName(List<Row> rows, String alias, String field) {
    List<Row> different = new ArrayList<>();
    for (Row row : rows) {
      Value current = row.values().get(field);
      Value former = row.values().get(alias);
      if (current != null && former != null) {
        if (current.equals(former)) {
          row.values().remove(alias);
        } else {
          different.add(row);
        }
      }
    }
    List<List<Map<?, ?>>> histories =
        requests.select(
            different.stream()
                .map(row ->
                    "commits(docID: %s, fieldName: \"_C\") { height links { name } }"
                        .formatted(Requests.quoted(row.docId())))
                .toList());
    for (int i = 0; i < different.size(); i++) {
      different
          .get(i)
          .values()
          .remove(
              lastWrite(histories.get(i), names -> names.contains(alias))
                      > lastWrite(
                          histories.get(i),
                          names -> names.contains(field) && !names.contains(alias))
                  ? field
                  : alias);
    }
  }

  private static long lastWrite(List<Map<?, ?>> commits, Predicate<List<String>> ofFields) {
    return commits.stream()
        .filter(commit ->
            ofFields.test(
                Requests.objects(commit, "links").stream()
                    .map(link -> String.valueOf(link.get("name")))
                    .toList()))
        .mapToLong(commit -> Long.parseLong(String.valueOf(commit.get("height"))))
        .max()
        .orElse(0);
  }
}
