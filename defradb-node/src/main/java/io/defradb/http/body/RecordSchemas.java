package io.defradb.http.body;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.document.DocId;
import io.defradb.json.JsonTrees;
import io.defradb.json.Required;
import io.defradb.json.SchemaKeywords;
import io.defradb.multiformats.Cid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Derives the schema of a body in the OpenAPI document from its record. */
public final class RecordSchemas {
  private static final String STRING = "{\"type\":\"string\"}";
  private static final String INT32 = "{\"type\":\"integer\"}";
  private static final String INT64 = "{\"type\":\"integer\",\"format\":\"int64\"}";
  private static final String BOOLEAN = "{\"type\":\"boolean\"}";
  private static final Map<Class<?>, String> SIMPLE =
      Map.ofEntries(
          Map.entry(String.class, STRING),
          Map.entry(DocId.class, STRING),
          Map.entry(Cid.class, STRING),
          Map.entry(Instant.class, "{\"type\":\"string\",\"format\":\"date-time\"}"),
          Map.entry(int.class, INT32),
          Map.entry(long.class, INT64),
          Map.entry(Long.class, INT64),
          Map.entry(boolean.class, BOOLEAN),
          Map.entry(Boolean.class, BOOLEAN),
          Map.entry(ObjectNode.class, "{\"type\":\"object\",\"additionalProperties\":true}"),
          Map.entry(JsonNode.class, "{\"oneOf\":[{\"type\":\"object\"}," + STRING + "]}"));

  private RecordSchemas() {}

  /** Returns the JSON Schema text of a record. */
  public static String of(Class<? extends Record> record) {
    return schema(record).toString();
  }

  private static ObjectNode schema(Type type) {
    Class<?> raw = BodyField.classOf(type);
    if (SIMPLE.containsKey(raw)) {
      return parse(SIMPLE.get(raw));
    }
    ObjectNode schema = JsonNodeFactory.instance.objectNode().put("type", "object");
    if (raw.isEnum()) {
      constants(raw).forEach(schema.put("type", "string").putArray("enum")::add);
    } else if (Collection.class.isAssignableFrom(raw)) {
      schema.put("type", "array").set("items", schema(BodyField.contentOf(type)));
    } else if (Map.class.isAssignableFrom(raw)) {
      ObjectNode value = schema(BodyField.contentOf(type));
      Class<?> key = BodyField.classOf(((ParameterizedType) type).getActualTypeArguments()[0]);
      if (key.isEnum()) {
        constants(key).forEach(name -> schema.withObjectProperty("properties").set(name, value));
      } else {
        schema.set("additionalProperties", value);
      }
    } else {
      for (BodyField field : BodyField.of(raw)) {
        schema.withObjectProperty("properties").set(field.name(), schema(field));
        if (field.has(Required.class)) {
          schema.withArrayProperty("required").add(field.name());
        }
      }
    }
    return schema;
  }

  private static ObjectNode schema(BodyField field) {
    ObjectNode schema = schema(field.has(JsonRawValue.class) ? ObjectNode.class : field.type());
    if (field.annotation(JsonInclude.class) instanceof JsonInclude inclusion
        && inclusion.value() == JsonInclude.Include.ALWAYS) {
      schema.put("nullable", true);
    }
    if (field.annotation(JsonPropertyDescription.class) instanceof JsonPropertyDescription text) {
      schema.put("description", text.value());
    }
    if (field.annotation(SchemaKeywords.class) instanceof SchemaKeywords keywords) {
      schema.setAll(parse(keywords.value()));
    }
    return schema;
  }

  private static List<String> constants(Class<?> enumeration) {
    return Stream.of(enumeration.getEnumConstants())
        .map(constant -> ((Enum<?>) constant).name().toLowerCase(Locale.ROOT))
        .toList();
  }

  private static ObjectNode parse(String schema) {
    try {
      return (ObjectNode) JsonTrees.parse(schema.getBytes(StandardCharsets.UTF_8));
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }
}
