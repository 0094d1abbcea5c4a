package io.defradb.connect.sink.mapping;

import io.defradb.connect.sink.settings.RelationKey;
import io.defradb.connect.sink.settings.SinkSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The values with which one record refers to another document.
 *
 * @param values the record's values by the settings that name them; never empty
 */
record ForeignKey(Map<RelationKey, RecordFields.Entry> values) {
  /**
   * Returns the foreign keys of a record that is not a delete.
   *
   * @param key the fields of the record's key, which its value need not repeat
   * @throws UnmappableRecordException if the record changes only a part of a foreign key
   */
  static List<ForeignKey> of(
      SinkSettings settings, RecordFields fields, @Nullable RecordFields key) {
    if (settings.relationKeys().isEmpty()) {
      return List.of();
    }
    Map<String, Map<RelationKey, RecordFields.Entry>> byRelation = new LinkedHashMap<>();
    for (RelationKey part : settings.relationKeys()) {
      String name = part.recordField();
      RecordFields.Entry entry = key != null && key.has(name) ? key.get(name) : fields.get(name);
      if (entry != null) {
        byRelation.computeIfAbsent(part.relation(), any -> new LinkedHashMap<>()).put(part, entry);
      }
    }
    List<ForeignKey> found = new ArrayList<>();
    for (Map<RelationKey, RecordFields.Entry> values : byRelation.values()) {
      var foreignKey = new ForeignKey(values);
      if (foreignKey.isNull() || foreignKey.isComplete(settings)) {
        found.add(foreignKey);
      } else if (key == null
          || !values.keySet().stream().allMatch(it -> key.has(it.recordField()))) {
        throw new UnmappableRecordException(
            "the record has only a part of a foreign key: send all its fields of relation.fields",
            Map.of("Relation", foreignKey.relation().relation()));
      }
    }
    return found;
  }

  /** Returns the setting that describes the relation, preferably one that names its target. */
  RelationKey relation() {
    return values.keySet().stream()
        .filter(part -> !part.target().isEmpty())
        .findFirst()
        .orElse(values.keySet().iterator().next());
  }

  /** Returns whether the record refers to no document. As in SQL, one null is enough. */
  boolean isNull() {
    return values.values().stream().anyMatch(entry -> entry.value() == null);
  }

  /** Returns the values under the names that they have in the related document. */
  RecordFields relatedKey() {
    Map<String, RecordFields.Entry> key = new LinkedHashMap<>();
    values.forEach((part, entry) -> key.put(part.keyField(), entry));
    return new RecordFields(key);
  }

  /** Returns whether the values show the type of every field of the related key. */
  boolean hasTypes(SinkSettings settings) {
    return isComplete(settings)
        && values.values().stream().allMatch(it -> FieldTypes.of(it) != null);
  }

  private boolean isComplete(SinkSettings settings) {
    String name = relation().relation();
    RecordFields key = relatedKey();
    return settings.relationKeys().stream()
        .allMatch(part -> !part.relation().equals(name) || key.has(part.keyField()));
  }
}
