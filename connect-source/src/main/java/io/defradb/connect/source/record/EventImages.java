package io.defradb.connect.source.record;

import io.defradb.client.Change;
import io.defradb.connect.source.settings.LogicalTyping;
import io.defradb.document.LogicalType;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A document before and after a change, in the types of its events.
 *
 * @param mismatches the types of the values that were left out because they do not fit, by names
 *     such as {@code after.born}
 */
record EventImages(
    EventSchemas types,
    @Nullable Struct before,
    @Nullable Struct after,
    Map<String, LogicalType> mismatches) {
  private static final Logger LOG = LoggerFactory.getLogger(EventImages.class);

  /** Returns the images. Throws ConnectException for a value that may not be left out. */
  static EventImages of(VersionSchemas schemas, DocumentChange change) {
    Change<Struct> entry = change.last();
    EventSchemas plain = schemas.of(entry.schemaVersionId());
    Struct before = RowReader.as(plain, change.first().before());
    LogicalTyping typing = schemas.eventFormat().logicalTyping();
    if (typing == null) {
      return new EventImages(plain, before, entry.after(), Map.of());
    }
    EventImages images =
        convert(schemas.typed(entry.schemaVersionId(), typing), before, entry.after());
    if (!images.mismatches.isEmpty()) {
      images = convert(schemas.retyped(entry.schemaVersionId(), typing), before, entry.after());
      images.reportMismatches(entry, typing);
    }
    return images;
  }

  private static EventImages convert(
      TypedRows rows, @Nullable Struct before, @Nullable Struct after) {
    Map<String, LogicalType> mismatches = new TreeMap<>();
    return new EventImages(
        rows.schemas(),
        rows.convert(before, (field, type) -> mismatches.put("before." + field, type)),
        rows.convert(after, (field, type) -> mismatches.put("after." + field, type)),
        mismatches);
  }

  private void reportMismatches(Change<?> entry, LogicalTyping typing) {
    if (mismatches.isEmpty()) {
      return;
    }
    String problem =
        "Values of %s in %s (CID %s) do not fit their logical types: %s."
            .formatted(entry.docId(), entry.collection(), entry.cid(), mismatches);
    boolean isInKey =
        types.keyFields().stream()
            .anyMatch(key ->
                mismatches.containsKey("before." + key) || mismatches.containsKey("after." + key));
    if (isInKey || !typing.omitsInvalidValues()) {
      throw new ConnectException(
          problem
              + " Widen the types with extend type"
              + (isInKey
                  ? ", because a key cannot be left out."
                  : ", or set event.converting.failure.handling.mode=warn to send null instead."));
    }
    LOG.warn("{} They are sent as null", problem);
  }
}
