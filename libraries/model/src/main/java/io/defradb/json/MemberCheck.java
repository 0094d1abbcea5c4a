package io.defradb.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonType.ListOf;
import io.defradb.json.JsonType.MapOf;
import io.defradb.json.JsonType.ObjectOf;
import io.defradb.json.JsonType.Simple;
import io.defradb.text.NearestName;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Rejects the mistakes in a user's JSON that its reader would take for an omitted member: unknown
 * and repeated names, null booleans and elements, and empty {@link JsonShape#selecting selectors}.
 * {@link JsonDecoder} checks the types.
 */
public final class MemberCheck {
  private MemberCheck() {}

  /** Checks an object at every depth of its shape. Throws INVALID_ARGUMENT. */
  public static void require(JsonNode object, JsonShape shape) {
    requireMembers(object, shape, "");
  }

  private static void requireMembers(JsonNode object, JsonShape shape, String prefix) {
    if (shape.isOpaque()) {
      return;
    }
    Set<String> seen = new HashSet<>();
    for (Map.Entry<String, JsonNode> given : object.properties()) {
      Map.Entry<String, JsonType> known = shape.member(given.getKey());
      if (known == null) {
        throw invalid(NearestName.unknown("field", prefix, given.getKey(), shape.names()));
      }
      String path = prefix + known.getKey();
      if (!seen.add(known.getKey())) {
        throw invalid("the field " + path + " occurs twice; give it once");
      }
      if (shape.isSelecting(known.getKey()) && isEmpty(given.getValue())) {
        throw invalid("the field " + path + " is empty or null; give a value, or omit the field");
      }
      requireValue(given.getValue(), known.getValue(), path);
    }
  }

  private static void requireValue(JsonNode value, JsonType type, String path) {
    if (type == Simple.FLAG && value.isNull()) {
      throw invalid("the field " + path + " is null; give true or false");
    }
    if (type instanceof ObjectOf object) {
      requireMembers(value, object.shape(), path + ".");
    }
    JsonType parts = type instanceof ListOf || type instanceof MapOf ? type.parts() : null;
    if (parts != null && parts != Simple.RAW) {
      for (JsonNode part : value) {
        if (part.isNull()) {
          throw invalid("the field " + path + " contains null; give a value, or remove the entry");
        }
        requireValue(part, parts, path);
      }
    }
  }

  private static boolean isEmpty(JsonNode value) {
    if (value.isArray()) {
      for (JsonNode element : value) {
        if (isEmpty(element)) {
          return true;
        }
      }
    }
    return value.isNull()
        || (value.isContainerNode() && value.isEmpty())
        || (value.isTextual() && value.textValue().isBlank());
  }

  private static DefraException invalid(String message) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, message);
  }
}
