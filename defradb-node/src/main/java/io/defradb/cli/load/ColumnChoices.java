package io.defradb.cli.load;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The flags that say what becomes of the columns. A flag cannot contain a comma, so it names a
 * column without its commas.
 *
 * @param renamed names of fields by column
 * @param types for a new collection: types by field
 * @param key for a new collection: the fields of its key
 */
public record ColumnChoices(
    Set<String> ignored, Map<String, String> renamed, Map<String, String> types, List<String> key) {

  /** Returns whether {@code --ignore} names a column. */
  boolean isIgnored(String column) {
    return ignored.contains(column.replace(",", ""));
  }

  /** Returns the name that a column has after {@code --rename}. */
  public String name(String column) {
    return renamed.getOrDefault(column.replace(",", ""), column);
  }
}
