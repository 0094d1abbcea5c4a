package io.defradb.objects.collection;

import io.defradb.document.Value;
import io.defradb.objects.spi.Row;
import java.util.List;

/**
 * An object with the stored values from which it was read.
 *
 * @param sources everything that the object was made of, by which a watch recognizes a change
 */
record Loaded<T>(Row row, T object, List<Row> sources) {
  Value value(String field) {
    return row.values().getOrDefault(field, Value.NULL);
  }
}
