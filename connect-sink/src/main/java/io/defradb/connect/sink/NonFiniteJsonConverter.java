package io.defradb.connect.sink;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.api.PublicApi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.storage.Converter;
import org.jspecify.annotations.Nullable;

/**
 * Converts records like Kafka's {@link JsonConverter}, with its settings, but keeps NaN and
 * infinite floats. Kafka's converter writes them as strings, and reads these strings as 0.
 */
@PublicApi
public final class NonFiniteJsonConverter implements Converter {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final JsonConverter converter = new JsonConverter();

  @Override
  public ConfigDef config() {
    return converter.config();
  }

  @Override
  public void configure(Map<String, ?> settings, boolean isKey) {
    converter.configure(settings, isKey);
  }

  @Override
  public byte[] fromConnectData(String topic, Schema schema, Object value) {
    return converter.fromConnectData(topic, schema, value);
  }

  @Override
  public SchemaAndValue toConnectData(String topic, byte @Nullable [] bytes) {
    SchemaAndValue read = converter.toConnectData(topic, bytes);
    if (bytes == null || read.schema() == null || !mayHaveNonFinite(bytes)) {
      return read;
    }
    try {
      JsonNode payload = JSON.readTree(bytes).path("payload");
      return new SchemaAndValue(read.schema(), restored(read.value(), payload));
    } catch (IOException | NumberFormatException e) {
      throw new DataException("the floats of a record cannot be read", e);
    }
  }

  private static boolean mayHaveNonFinite(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    return text.contains("NaN\"") || text.contains("Infinity\"");
  }

  /** Returns a converted value with the floats that its JSON has as strings. */
  private static @Nullable Object restored(@Nullable Object value, JsonNode json) {
    if (value instanceof Double && json.isTextual()) {
      return Double.valueOf(json.textValue());
    }
    if (value instanceof Float && json.isTextual()) {
      return Float.valueOf(json.textValue());
    }
    if (value instanceof Struct struct) {
      for (Field field : struct.schema().fields()) {
        Object item = struct.getWithoutDefault(field.name());
        if (item != null) {
          struct.put(field, restored(item, json.path(field.name())));
        }
      }
    } else if (value instanceof List<?> list) {
      List<@Nullable Object> items = new ArrayList<>();
      list.forEach(item -> items.add(restored(item, json.path(items.size()))));
      return items;
    } else if (value instanceof Map<?, ?> map) {
      Map<Object, @Nullable Object> items = new LinkedHashMap<>();
      map.forEach((key, item) -> items.put(key, restored(item, json.path(String.valueOf(key)))));
      return items;
    }
    return value;
  }
}
