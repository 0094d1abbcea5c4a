package io.defradb.streams.events;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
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

  private static Optional<String> header(FixedKeyRecord<?, ?> record, String name) {
    return Optional.ofNullable(record.headers().lastHeader(name))
        .map(it -> it.value() == null ? "" : new String(it.value(), StandardCharsets.UTF_8));
  }

  /** Returns null for a tombstone that does not name its feed, such as a snapshot's marker. */
  private static @Nullable JsonNode deletion(FixedKeyRecord<JsonNode, JsonNode> record) {
    Optional<String> feed = header(record, "defradb.feedId");
    if (feed.isEmpty() || record.key() == null) {
      return null;
    }
    ObjectNode event =
        JsonNodeFactory.instance.objectNode().put("op", "d").put("ts_ms", record.timestamp());
    event
        .putObject("source")
        .put("docID", ChangeEvent.docId(record.key()))
        .put("feedId", feed.get())
        .put("seq", header(record, "defradb.seq").orElse("0"));
    return event;
  }

  /** Returns null for a tombstone whose key is not the DocID. */
  private static @Nullable JsonNode erasure(FixedKeyRecord<JsonNode, JsonNode> record) {
    String keyed = record.key() == null ? "" : ChangeEvent.docId(record.key());
    String docId = record.value() == null ? keyed : ChangeEvent.parse(record.value()).docId();
    ObjectNode event =
        JsonNodeFactory.instance.objectNode().put("op", "d").put(Erasures.HEADER, true);
    event.putObject("source").put("docID", docId).put("seq", 0);
    return docId.isEmpty() ? null : event;
  }
}
