package io.defradb.streams.events;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;

/**
 * A Kafka Streams processor that copies into a change event the names of the fields that the source
 * connector omitted because the event was too large. They come from a header, which aggregations
 * cannot read.
 */
final class OmittedFieldsProcessor
    extends ContextualFixedKeyProcessor<JsonNode, JsonNode, JsonNode> {
  /** The name of the header and of the member. */
  static final String CLAIM = "defradb.claim";

  @Override
  public void process(FixedKeyRecord<JsonNode, JsonNode> record) {
    Header claim = record.headers().lastHeader(CLAIM);
    if (claim == null || !(record.value() instanceof ObjectNode event)) {
      context().forward(record);
      return;
    }
    ObjectNode claimed = JsonNodeFactory.instance.objectNode();
    claimed.setAll(event);
    claimed.put(CLAIM, new String(claim.value(), StandardCharsets.UTF_8));
    context().forward(record.withValue(claimed));
  }
}
