package io.defradb.iceberg;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * A DefraDB change event that was parsed from a Kafka record, to be applied to an Iceberg table.
 *
 * @param feed the feed that {@code seq} belongs to; changes if the node starts with a new store
 * @param isOfHub whether other feeds of the topic stay valid, as those of hubs, groups and evicting
 *     nodes do
 * @param millis time at which the connector wrote it
 * @param version of the collection, which determines {@code schema}
 * @param schema of {@code document}, a struct as Connect's JsonConverter writes it
 * @param document after the change, null = deleted
 */
record Change(
    String docId,
    String feed,
    boolean isOfHub,
    long seq,
    long millis,
    String cid,
    String version,
    JsonNode schema,
    @Nullable JsonNode document,
    boolean isErasure) {

  /** Parses a record. Returns null for an ordinary tombstone, which follows its delete event. */
  static @Nullable Change of(ConsumerRecord<byte[], byte[]> record, ObjectMapper json) {
    if (record.headers().lastHeader("defradb.docID") != null) { // only beside another key
      throw unreadable(record, null);
    }
    boolean isErasure = record.headers().lastHeader("defradb.erased") != null;
    if (record.value() == null) { // compaction may have removed the delete event of an erasure
      String docId = isErasure ? keyDocId(record, json) : "";
      return docId.isEmpty()
          ? null
          : new Change(docId, "", false, 0, 0, "", "", json.missingNode(), null, true);
    }
    JsonNode message;
    try {
      message = json.readTree(record.value());
    } catch (IOException e) {
      throw unreadable(record, e);
    }
    JsonNode event = message.path("payload");
    JsonNode source = event.path("source");
    JsonNode schema = after(message.path("schema"));
    if (!event.has("op") || schema.isMissingNode()) {
      throw unreadable(record, null);
    }
    JsonNode after = event.path("after");
    return new Change(
        source.path("docID").asText(),
        source.path("feedId").asText(),
        record.headers().lastHeader("defradb.group") != null
            || record.headers().lastHeader("defradb.partial") != null,
        source.path("seq").asLong(),
        event.path("ts_ms").asLong(),
        source.path("cid").asText(),
        source.path("schemaVersion").asText(),
        schema,
        after.isObject() ? after : null,
        isErasure);
  }

  /** Returns the same change with an equal schema, which many changes can share in memory. */
  Change withSchema(JsonNode equal) {
    return new Change(docId, feed, isOfHub, seq, millis, cid, version, equal, document, isErasure);
  }

  /** Returns a value of the document; missing if the document is deleted. */
  JsonNode field(String name) {
    return document == null ? MissingNode.getInstance() : document.path(name);
  }

  /** Returns the DocID in the key of a tombstone; empty if the key is another field. */
  private static String keyDocId(ConsumerRecord<byte[], byte[]> record, ObjectMapper json) {
    try {
      JsonNode key = record.key() == null ? json.missingNode() : json.readTree(record.key());
      return (key.has("payload") ? key.path("payload") : key).path("docID").asText();
    } catch (IOException notJson) {
      return "";
    }
  }

  private static JsonNode after(JsonNode schema) {
    for (JsonNode field : schema.path("fields")) {
      if (field.path("field").asText().equals("after")) {
        return field;
      }
    }
    return schema.path("after");
  }

  private static TableException unreadable(
      ConsumerRecord<byte[], byte[]> record, @Nullable Throwable cause) {
    return new TableException(
        String.format(
            "%s-%d at offset %d is not a change event with its schema: the source connector needs"
                + " output.format=envelope and value.converter.schemas.enable=true, and no message.key.columns",
            record.topic(), record.partition(), record.offset()),
        cause);
  }
}
