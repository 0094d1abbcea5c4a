package io.defradb.cli.load;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a file in which a whole column was corrected or added, so that no row equals its
 * document. Most of its first rows then equal documents in all other columns.
 */
final class CorrectedColumn {
  private static final int ROWS_MAX = 100;

  private final List<String> fields;

  /** For each field, maps the hash of a row's other values to whether a document has them. */
  private final List<Map<Long, Boolean>> others = new ArrayList<>();

  private int rows;

  CorrectedColumn(List<String> fields) {
    this.fields = fields;
    fields.forEach(field -> others.add(new HashMap<>()));
  }

  void addRow(Function<String, Value> values) {
    if (rows < ROWS_MAX) {
      rows++;
      long[] hashes = hashesOfOthers(values);
      for (int i = 0; i < hashes.length; i++) {
        others.get(i).put(hashes[i], false);
      }
    }
  }

  void addDocument(Function<String, Value> values) {
    long[] hashes = hashesOfOthers(values);
    for (int i = 0; i < hashes.length; i++) {
      others.get(i).replace(hashes[i], true);
    }
  }

  private long[] hashesOfOthers(Function<String, Value> values) {
    long[] hashes =
        fields.stream().mapToLong(it -> Digest.of(List.of(it), values).high()).toArray();
    long all = Arrays.stream(hashes).sum();
    return Arrays.stream(hashes).map(hash -> all - hash).toArray();
  }

  /** Returns the corrected field; {@code null} = none. Rows with another time are new events. */
  @Nullable String find(Target target) {
    for (int i = 0; i < fields.size(); i++) {
      int found = Collections.frequency(others.get(i).values(), true);
      boolean isTime =
          Objects.requireNonNull(target.field(fields.get(i))).kind() == FieldKind.DATE_TIME;
      if (found > 1 && 2 * found > rows && !isTime) {
        return fields.get(i);
      }
    }
    return null;
  }
}
