package io.defradb.connect.sink.mapping;

import io.defradb.connect.sink.settings.FieldList;
import io.defradb.connect.sink.settings.RelationKey;
import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.connect.sink.settings.SinkSettings.KeyMode;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Decides which fields of a Kafka record's value the sink connector writes to the DefraDB document.
 * Immutable.
 */
final class FieldSelection {
  private static final String DOC_ID = "_docID";

  private final FieldList included;
  private final FieldList excluded;
  private final Set<String> relationFields;
  private final Set<String> keyFields;
  private final Map<String, String> renamedFields;

  FieldSelection(SinkSettings settings) {
    this.included = settings.includedFields();
    this.excluded = settings.excludedFields();
    this.renamedFields = settings.renamedFields();
    this.relationFields =
        settings.relationKeys().stream()
            .map(RelationKey::recordField)
            .collect(Collectors.toUnmodifiableSet());
    this.keyFields =
        settings.keyMode() == KeyMode.RECORD_VALUE ? Set.copyOf(settings.keyFields()) : Set.of();
  }

  /** Removes excluded fields, by their names before they are renamed. Key fields stay. */
  Change selected(SinkRecord record, Change change) {
    return new Change(
        selected(record, change.fields()),
        selected(record, change.before()),
        change.documentKey(),
        change.envelope(),
        change.isReplacing());
  }

  private @Nullable RecordFields selected(SinkRecord record, @Nullable RecordFields fields) {
    if (fields == null || Collections.disjoint(fields.entries().keySet(), renamedFields.keySet())) {
      return fields;
    }
    Map<String, RecordFields.Entry> left = new LinkedHashMap<>(fields.entries());
    left.keySet().removeIf(name -> isLeftOut(record, fields, name));
    return new RecordFields(left);
  }

  private boolean isLeftOut(SinkRecord record, RecordFields fields, String name) {
    String renamed = renamedFields.get(name);
    return renamed != null
        && !renamedFields.containsValue(name)
        && isListed(excluded, record, name)
        && (fields.has(renamed)
            || !keyFields.contains(renamed) && !relationFields.contains(renamed));
  }

  /**
   * Returns whether the field's value is written unchanged.
   *
   * @param name the record's name, after {@code field.rename}
   */
  boolean isWritten(SinkRecord record, String name) {
    return (included.isEmpty() || isListed(included, record, name))
        && !isListed(excluded, record, name)
        && !name.equals(DOC_ID);
  }

  boolean isForeignKey(String name) {
    return relationFields.contains(name);
  }

  /**
   * Returns whether a document's field would be written if the record had it.
   *
   * @param name the collection's name, which may lack two underscores of the record's name
   */
  boolean isCleared(SinkRecord record, String name, CollectionSchema shape) {
    String reserved = NodeNames.reserved(name);
    return isWritten(record, name)
        || !shape.has(reserved)
            && isListed(included, record, reserved)
            && isWritten(record, reserved);
  }

  /**
   * Returns whether the field's value is written, or is part of the document's key or of a
   * relation.
   */
  boolean isUsed(SinkRecord record, String name) {
    return isWritten(record, name) || keyFields.contains(name) || relationFields.contains(name);
  }

  /**
   * Returns whether a field is listed, for the topic's own name or the one that transforms gave it.
   */
  private static boolean isListed(FieldList fields, SinkRecord record, String name) {
    return fields.contains(record.topic(), name) || fields.contains(record.originalTopic(), name);
  }
}
