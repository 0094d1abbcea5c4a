package io.defradb.connect.source.transform;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.io.NumberOutput;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts the JSON payload of an outbox document to a Kafka Connect value without a schema. */
final class JsonPayload {
  private static final Logger LOG = LoggerFactory.getLogger(JsonPayload.class);
  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  private JsonPayload() {}

  /**
   * Returns the payload's value, or its text if that is not one valid JSON value.
   *
   * @param docId the document, for messages
   * @throws DataException if a number would lose digits
   */
  static @Nullable Object expand(String payload, String docId) {
    try {
      return converted(JSON.readValue(payload, Object.class), docId);
    } catch (JsonProcessingException e) {
      LOG.warn("Sending the payload of document {} unchanged: it is not valid JSON", docId);
      return payload;
    }
  }

  private static @Nullable Object converted(@Nullable Object value, String docId) {
    if (value instanceof BigInteger number) {
      return exactDouble(new BigDecimal(number), docId);
    }
    if (value instanceof BigDecimal number) {
      return exactDouble(number, docId);
    }
    if (value instanceof List<?> list) {
      List<@Nullable Object> items = new ArrayList<>(list.size());
      list.forEach(item -> items.add(converted(item, docId)));
      return items;
    }
    if (value instanceof Map<?, ?> map) {
      Map<String, @Nullable Object> members = new LinkedHashMap<>();
      map.forEach((name, item) -> members.put(String.valueOf(name), converted(item, docId)));
      return members;
    }
    return value;
  }

  /** Returns the number as a double, because Connect has no decimals without a schema. */
  private static double exactDouble(BigDecimal number, String docId) {
    double nearest = number.doubleValue();
    if (!Double.isFinite(nearest)
        || new BigDecimal(NumberOutput.toString(nearest, true)).compareTo(number) != 0) {
      throw new DataException(
          "the payload of document "
              + docId
              + " has a number that would lose digits: set collection.expand.json.payload=false"
              + " to send the payload as text");
    }
    return nearest;
  }
}
