package io.defradb.cli.rows;

import io.defradb.cli.cell.ExtendedJsonWriter;
import io.defradb.cli.cell.JsonInput;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Names the values of an export that MongoDB will not store as their user probably expects. */
final class MongoDoubts {
  private static final Pattern FINE_TIME = Pattern.compile("\\.\\d{3}0*[1-9]");

  private final Map<String, Long> counts = new LinkedHashMap<>();

  /** Adds a document in extended JSON. */
  void add(Map<String, @Nullable Object> document) {
    document.forEach(this::add);
  }

  private void add(String field, @Nullable Object value) {
    if (value instanceof String text && ExtendedJsonWriter.OBJECT_ID.matcher(text).matches()) {
      count(
          field
              + " has strings that look like ObjectIds, but were not imported as such, and stay strings");
    } else if (JsonInput.get(value, "$date") instanceof String time
        && FINE_TIME.matcher(time).find()) {
      count(
          field
              + " has times that are finer than the milliseconds which MongoDB keeps. They are written as text with all digits");
    } else if (value instanceof Map<?, ?> object) {
      object.entrySet().stream()
          .filter(it -> !String.valueOf(it.getKey()).startsWith("$"))
          .forEach(it -> add(field, it.getValue()));
    } else {
      JsonInput.items(value).forEach(item -> add(field, item));
    }
  }

  private void count(String finding) {
    counts.merge(finding, 1L, Long::sum);
  }

  void report(Notes notes) {
    counts.forEach((finding, count) -> notes.print("Warning: " + finding + " (" + count + ")."));
  }
}
