package io.defradb.streams.events;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.consumer.SnapshotMarker;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka Streams processor that copies the connector's headers into a change event, because
 * aggregations cannot read headers. It also turns tombstones into delete events, because compaction
 * may have removed the events before them.
 */
final class EventHeadersProcessor
    extends ContextualFixedKeyProcessor<JsonNode, JsonNode, JsonNode> {
  /** The name of the header and of the member. */
  static final String CLAIM = "defradb.claim";

  /** The header and member of events whose topic can have the feeds of several hubs. */
  static final String GROUP = "defradb.group";

  /** The header and member with the position as of which a snapshot has read a document. */
  static final String AS_OF = "defradb.asOf";

  /** The document of the last record, if that was a delete event; otherwise empty. */
  private String lastDeleted = "";

  @Override
  public void process(FixedKeyRecord<JsonNode, JsonNode> record) {
    if (record.headers().lastHeader("defradb.docID") != null) { // only beside another key
      throw new IllegalArgumentException("the source connector must not have message.key.columns");
    }
    if (Erasures.isMarked(record.headers())) {
      context().forward(record.withValue(erasure(record)));
      return;
    }
    JsonNode value = record.value() == null ? deletion(record) : record.value();
    lastDeleted = record.value() == null ? "" : deletedDocId(record.value());
    if (!(value instanceof ObjectNode event)) {
      context().forward(record);
      return;
    }
    ObjectNode copy = JsonNodeFactory.instance.objectNode();
    copy.setAll(event);
    for (String name : List.of(CLAIM, GROUP, AS_OF)) {
      header(record, name).ifPresent(text -> copy.put(name, text));
    }
    context().forward(record.withValue(copy));
  }

  /** Returns whether other feeds stay valid beside that of a record, as those of hubs do. */
  static boolean isPartial(Headers headers) {
    return headers.lastHeader(GROUP) != null || headers.lastHeader("defradb.partial") != null;
  }

  private static Optional<String> header(FixedKeyRecord<?, ?> record, String name) {
    return Optional.ofNullable(record.headers().lastHeader(name))
        .map(it -> it.value() == null ? "" : new String(it.value(), StandardCharsets.UTF_8));
  }

  private static String deletedDocId(JsonNode value) {
    JsonNode event = ChangeEvent.payload(value);
    return event.path("op").asText().equals("d") ? event.path("source").path("docID").asText() : "";
  }

  /**
   * Returns null for the marker of a snapshot, and for an older topic's tombstone that follows its
   * event. Such a tombstone names no feed, so only the event shows whether the delete is old.
   */
  private @Nullable JsonNode deletion(FixedKeyRecord<JsonNode, JsonNode> record) {
    String feed = header(record, "defradb.feedId").orElse("");
    if (SnapshotMarker.of(record.headers(), record.timestamp()) != null
        || (feed.isEmpty() && keyDocId(record).equals(lastDeleted))) {
      return null;
    }
    return ChangeEvent.delete(
        keyDocId(record),
        feed,
        Long.parseLong(header(record, "defradb.seq").orElse("0")),
        record.timestamp());
  }

  private static JsonNode erasure(FixedKeyRecord<JsonNode, JsonNode> record) {
    String docId =
        record.value() == null ? keyDocId(record) : ChangeEvent.parse(record.value()).docId();
    return ChangeEvent.delete(docId, "", 0, 0).put(Erasures.HEADER, true);
  }

  private static String keyDocId(FixedKeyRecord<JsonNode, JsonNode> record) {
    String docId = record.key() == null ? "" : ChangeEvent.docId(record.key());
    if (docId.isEmpty()) {
      throw new IllegalArgumentException("the key of a tombstone has no field docID");
    }
    return docId;
  }
}
