package io.defradb.streams.events;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/**
 * Creates the Kafka {@code Serde} for Jackson JSON trees that the Kafka Streams examples use.
 * Integers keep all 64 bits and decimals all their digits.
 */
public final class JsonSerde {
  private static final int PLACES_MAX = 400;

  private JsonSerde() {}

  /** Returns the mapper that reads and writes them. */
  public static ObjectMapper mapper() {
    return JsonMapper.builder()
        .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
        .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
        .build();
  }

  /**
   * Returns a value as plain text, for example for a key: 100 and not 1E+2. Numbers with an extreme
   * exponent keep it, because a few bytes could expand to a billion digits.
   */
  public static String text(JsonNode value) {
    boolean isShort =
        value.isBigDecimal() && Math.abs((long) value.decimalValue().scale()) <= PLACES_MAX;
    return isShort ? value.decimalValue().toPlainString() : value.asText();
  }

  public static Serde<JsonNode> create() {
    ObjectMapper json = mapper();
    return Serdes.serdeFrom(
        (topic, node) -> {
          try {
            return node == null ? null : json.writeValueAsBytes(node);
          } catch (JsonProcessingException e) {
            throw new SerializationException("a value cannot be written as JSON", e);
          }
        },
        (topic, bytes) -> {
          try {
            return bytes == null ? null : json.readTree(bytes);
          } catch (IOException e) {
            throw new SerializationException("a record of topic " + topic + " is not JSON", e);
          }
        });
  }
}
