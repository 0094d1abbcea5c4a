package io.defradb.streams.events;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.consumer.FieldEncodings;
import io.defradb.connect.consumer.SnapshotMarker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;

/**
 * Adds a {@link Notice} to the events of a partition for each marker of a snapshot, each change of
 * the feed, and each new encoding. After a restart it repeats the feed and the encodings.
 */
final class NoticeProcessor extends ContextualFixedKeyProcessor<JsonNode, JsonNode, JsonNode> {
  private final Set<Map.Entry<String, String>> knownEncodings = new HashSet<>();
  private String lastFeed = "";

  @Override
  public void process(FixedKeyRecord<JsonNode, JsonNode> record) {
    SnapshotMarker marker = SnapshotMarker.of(record.headers(), record.timestamp());
    if (marker != null) {
      // Only its markers show a feed that has no documents.
      String feed = newFeed(record, marker.snapshot().feed());
      var notice = new Notice(feed, record.timestamp(), Map.of(), marker);
      context().forward(record.withValue(notice.toJson()));
      return;
    }
    JsonNode value = record.value();
    ChangeEvent event = value == null ? null : ChangeEvent.parse(value);
    if (value != null && event != null && !event.isDelete()) {
      String newFeed = newFeed(record, event.feedId());
      Map<String, String> encodings = newEncodings(value);
      if (!newFeed.isEmpty() || !encodings.isEmpty()) {
        var notice = new Notice(newFeed, event.millis(), encodings, null);
        context().forward(record.withValue(notice.toJson()));
      }
    }
    context().forward(record);
  }

  /** Returns the feed of a record; empty if it is partial, or that of the record before. */
  private String newFeed(FixedKeyRecord<?, ?> record, String feedId) {
    String feed = EventHeadersProcessor.isPartial(record.headers()) ? "" : feedId;
    String added = feed.equals(lastFeed) ? "" : feed;
    lastFeed = feed;
    return added;
  }

  private Map<String, String> newEncodings(JsonNode value) {
    Map<String, String> added = new HashMap<>();
    FieldEncodings.of(FieldEncodings.documentSchema(value))
        .forEach((field, encoding) -> {
          if (knownEncodings.add(Map.entry(field, encoding))) {
            added.put(field, encoding);
          }
        });
    return added;
  }
}
