package io.defradb.connect.sink.mapping;

import io.defradb.connect.sink.settings.FieldNames;
import io.defradb.connect.sink.settings.SinkSettings;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Gives the fields of a record's key or value their names in the collection. Immutable. */
final class Renaming {
  private final Map<String, String> names;
  private final List<String> paths;
  private final boolean isAdjusting;

  Renaming(SinkSettings settings) {
    this.names = settings.renamedFields();
    this.paths = names.keySet().stream().filter(name -> name.contains(".")).toList();
    this.isAdjusting = settings.areNamesAdjusted();
  }

  /**
   * Copies nested values that the settings name, and renames the fields.
   *
   * @param isWritten whether the field of a new name is written
   * @throws UnmappableRecordException if a value of a written field would be lost
   */
  @Nullable RecordFields apply(@Nullable RecordFields fields, Predicate<String> isWritten) {
    if (fields == null) {
      return null;
    }
    RecordFields all = paths.isEmpty() ? fields : withNestedValues(fields);
    return RecordFields.renamed(
        all, isAdjusting ? adjustedNames(all, isWritten) : names, isWritten);
  }

  private RecordFields withNestedValues(RecordFields fields) {
    Map<String, RecordFields.Entry> entries = new LinkedHashMap<>(fields.entries());
    paths.forEach(path -> entries.computeIfAbsent(path, any -> nested(fields, path)));
    return new RecordFields(entries);
  }

  /** Returns a null value below a null, and {@code null} if the record lacks the path. */
  private static RecordFields.@Nullable Entry nested(RecordFields fields, String path) {
    int dot = path.indexOf('.');
    if (dot < 0) {
      return fields.get(path);
    }
    RecordFields.Entry parent = fields.get(path.substring(0, dot));
    if (parent != null && parent.value() == null) {
      return new RecordFields.Entry(null, null);
    }
    RecordFields children =
        parent == null ? null : RecordFields.of(JsonTexts.structured(parent.value()));
    return children == null ? null : nested(children, path.substring(dot + 1));
  }

  /** Unlike an explicit renaming, an adjustment never merges two fields, even if one is null. */
  private Map<String, String> adjustedNames(RecordFields fields, Predicate<String> isWritten) {
    Map<String, String> all = new HashMap<>(names);
    Map<String, String> origins = new HashMap<>();
    for (String name : fields.entries().keySet()) {
      String adjusted = FieldNames.adjust(name);
      String chosen = names.getOrDefault(name, adjusted);
      if (!chosen.equals(adjusted)) {
        continue;
      }
      if (!adjusted.equals(name)) {
        all.put(name, adjusted);
      }
      String other = origins.put(adjusted, name);
      if (other != null && isWritten.test(adjusted)) {
        throw new UnmappableRecordException(
            "two fields of the record are adjusted to one name: rename one with field.rename",
            Map.of("Fields", other + " and " + name, "Name", adjusted));
      }
    }
    return all;
  }
}
