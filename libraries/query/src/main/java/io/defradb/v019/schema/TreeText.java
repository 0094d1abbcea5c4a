package io.defradb.v019.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.document.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes the Jackson tree of a schema, collection or index description as compact JSON for HTTP API
 * responses. It also formats JSON Patch operations for error messages.
 */
final class TreeText {
  private TreeText() {}

  /** Returns compact JSON, with the members of the outermost object sorted. */
  static String sorted(JsonNode tree) {
    if (!tree.isObject()) {
      return tree.toString();
    }
    var members = new TreeMap<String, JsonNode>();
    tree.properties().forEach(member -> members.put(member.getKey(), member.getValue()));
    var json = new JsonWriter().beginObject();
    members.forEach((name, value) -> {
      json.name(name);
      write(json, value);
    });
    return new String(json.endObject().toBytes(), StandardCharsets.UTF_8);
  }

  static void write(JsonWriter json, JsonNode tree) {
    switch (tree.getNodeType()) {
      case OBJECT -> {
        json.beginObject();
        for (Map.Entry<String, JsonNode> member : tree.properties()) {
          json.name(member.getKey());
          write(json, member.getValue());
        }
        json.endObject();
      }
      case ARRAY -> {
        json.beginArray();
        tree.forEach(item -> write(json, item));
        json.endArray();
      }
      case STRING -> json.string(tree.textValue());
      case BOOLEAN -> json.bool(tree.booleanValue());
      case NUMBER -> number(json, tree);
      default -> json.nullValue();
    }
  }

  private static void number(JsonWriter json, JsonNode tree) {
    if (tree.isIntegralNumber()) {
      json.number(tree.longValue());
    } else if (tree.isFloat()) {
      json.number(tree.floatValue());
    } else {
      json.number(tree.doubleValue());
    }
  }
}
