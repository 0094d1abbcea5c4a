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
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a file in which whole columns were corrected or added, so that no row equals its
 * document. Most of its first rows then equal documents in all other columns, or in one that could
 * identify them. Rows with another time are new events.
 */
final class CorrectedColumn {
  private static final int ROWS_MAX = 100;

  private final List<String> fields;
  private final List<FieldKind> kinds;

  /** For each field, maps the hash of a row's other values to whether a document has them. */
  private final List<Map<Long, Boolean>> others = new ArrayList<>();

  /** For each field, maps the hash of a row's value and times to whether a document has them. */
  private final List<Map<Long, Boolean>> own = new ArrayList<>();

  private int rows;

  CorrectedColumn(Target target, List<String> fields) {
    this.fields = fields;
    this.kinds =
        fields.stream().map(it -> Objects.requireNonNull(target.field(it)).kind()).toList();
    fields.forEach(field -> others.add(new HashMap<>()));
    fields.forEach(field -> own.add(new HashMap<>()));
  }

  void addRow(Function<String, Value> values) {
    if (rows < ROWS_MAX) {
      rows++;
      mark(values, (hashes, hash) -> hashes.put(hash, false));
    }
  }

  void addDocument(Function<String, Value> values) {
    mark(values, (hashes, hash) -> hashes.replace(hash, true));
  }

  private void mark(Function<String, Value> values, ObjLongConsumer<Map<Long, Boolean>> action) {
    long[] hashes =
        fields.stream().mapToLong(it -> Digest.of(List.of(it), values).high()).toArray();
    long all = Arrays.stream(hashes).sum();
    long times =
        IntStream.range(0, hashes.length).filter(this::isTime).mapToLong(i -> hashes[i]).sum();
    for (int i = 0; i < hashes.length; i++) {
      action.accept(others.get(i), all - hashes[i]);
      action.accept(own.get(i), times + hashes[i]);
    }
  }

  /** Describes the documents that the file seems to correct; {@code null} = none. */
  @Nullable String find() {
    for (int i = 0; i < fields.size(); i++) {
      if (areMostFound(others.get(i)) && !isTime(i)) {
        return "documents that differ from the rows only in " + fields.get(i);
      }
    }
    for (int i = 0; i < fields.size(); i++) {
      // Numbers after the first column are usually amounts, which are equal by chance.
      boolean canIdentify =
          i == 0 || isTime(i) || kinds.get(i) == FieldKind.STRING || kinds.get(i) == FieldKind.ID;
      if (canIdentify && areMostFound(own.get(i))) {
        return "documents with the same " + fields.get(i) + " as the rows";
      }
    }
    return null;
  }

  /** Equal hashes count once, so a column with few distinct values never suffices. */
  private boolean areMostFound(Map<Long, Boolean> hashes) {
    int found = Collections.frequency(hashes.values(), true);
    return found > 1 && 2 * found > rows;
  }

  private boolean isTime(int field) {
    return kinds.get(field) == FieldKind.DATE_TIME;
  }
}
