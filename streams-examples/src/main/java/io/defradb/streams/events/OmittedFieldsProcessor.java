package io.defradb.streams.events;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka Streams processor that copies into a change event the names of the fields that the source
 * connector omitted because the event was too large. It also copies the hub group. Both come from
 * headers, which aggregations cannot read. For the same reason, it turns both records of an erasure
 * into marked delete events.
 */
final class OmittedFieldsProcessor
    extends ContextualFixedKeyProcessor<JsonNode, JsonNode, JsonNode> {
  /** The name of the header and of the member. */
  static final String CLAIM = "defradb.claim";

  /** The header and member of events whose topic can have the feeds of several hubs. */
  static final String GROUP = "defradb.group";

  @Override
  public void process(FixedKeyRecord<JsonNode, JsonNode> record) {
    if (record.headers().lastHeader("defradb.docID") != null) { // only beside another key
      throw new IllegalArgumentException("the source connector must not have message.key.columns");
    }
    if (Erasures.isMarked(record.headers())) {
      context().forward(record.withValue(erasure(record)));
      return;
    }
    Header claim = record.headers().lastHeader(CLAIM);
    Header group = record.headers().lastHeader(GROUP);
    if ((claim == null && group == null) || !(record.value() instanceof ObjectNode event)) {
      context().forward(record);
      return;
    }
    ObjectNode claimed = JsonNodeFactory.instance.objectNode();
    claimed.setAll(event);
    if (claim != null) {
      claimed.put(CLAIM, new String(claim.value(), StandardCharsets.UTF_8));
    }
    if (group != null) {
      claimed.put(GROUP, true);
    }
    context().forward(record.withValue(claimed));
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
