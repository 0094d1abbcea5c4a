package io.defradb.connect.sink.mapping;

import io.defradb.connect.origin.ContentDigest;
import io.defradb.connect.origin.RecordOrigin;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the records that the source has made from the very collection to which the sink would
 * write them. Each such write would cause another record. For one thread.
 */
record OwnRecords(CollectionCatalog catalog, CollectionNames names, MappingWarnings warnings) {
  private static final ContentDigest DIGEST = new ContentDigest(OwnRecords::fields);

  /**
   * Returns whether the header shows a record to be the source's own, in any format. A record that
   * an application has changed and written to another topic is not, although it has the header.
   */
  boolean isOwnByHeader(SinkRecord record) {
    RecordOrigin origin = RecordOrigin.parse(SourceHeaders.text(record, RecordOrigin.HEADER));
    if (origin == null
        || !catalog.hasChange(origin.feedId(), SourceHeaders.asOf(record, origin.seq()))) {
      return false;
    }
    CollectionNames.Target target = names.of(record);
    if (target == null || !target.collection().equals(origin.collection())) {
      return false;
    }
    if (origin.topic().equals(record.originalTopic())) {
      return true;
    }
    if (origin.digest().isEmpty()) {
      return false;
    }
    Object key = JsonTexts.structured(record.key());
    return origin.digest().equals(DIGEST.of(key, JsonTexts.structured(record.value())));
  }

  /** Returns whether an envelope names the node's feed and the collection. */
  boolean isOwnByEnvelope(SinkRecord record, Change change, String collection) {
    Change.Origin origin = change.origin();
    return origin != null
        && origin.collection().equals(collection)
        && catalog.hasChange(origin.feedId(), SourceHeaders.asOf(record, origin.seq()));
  }

  /** Warns of a record that is written although it is derived from an event of its collection. */
  void warnIfDerived(SinkRecord record, String collection) {
    RecordOrigin origin = RecordOrigin.parse(SourceHeaders.text(record, RecordOrigin.HEADER));
    if (origin != null
        && origin.collection().equals(collection)
        && catalog.hasChange(origin.feedId(), SourceHeaders.asOf(record, origin.seq()))) {
      warnings.derived(record.originalTopic(), collection);
    }
  }

  private static @Nullable Map<String, ?> fields(Object value) {
    RecordFields given = RecordFields.of(value);
    if (given == null) {
      return null;
    }
    Map<String, @Nullable Object> fields = new HashMap<>();
    given.entries().forEach((name, entry) -> fields.put(name, entry.value()));
    return fields;
  }
}
