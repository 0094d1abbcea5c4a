package io.defradb.streams.events;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.connect.consumer.SnapshotMarker;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A fact from one partition of the topic that concerns the rows in all partitions of a {@link
 * DocumentTable}. It travels with the events, ahead of the event that it is about.
 *
 * @param feed the feed with which the partition continues; empty = no other feed, or a partial one
 * @param millis time at which the connector wrote the event
 * @param encodings the encodings that are new in the partition, by field
 */
record Notice(
    String feed, long millis, Map<String, String> encodings, @Nullable SnapshotMarker marker) {
  /** The key of all notices, and the only field of their values. */
  static final String KEY = "defradb.notice";

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Returns the notice in a value, or null if the value is an event. */
  static @Nullable Notice of(JsonNode value) {
    return value.has(KEY) ? JSON.convertValue(value.get(KEY), Notice.class) : null;
  }

  JsonNode toJson() {
    return JSON.valueToTree(Map.of(KEY, this));
  }
}
