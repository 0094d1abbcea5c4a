package io.defradb.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonType.ObjectOf;
import io.defradb.json.JsonType.Simple;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Validates parsed JSON input, such as an HTTP request body, against the expected types of its
 * members, and returns typed access to those members. The first value of a wrong type, in the order
 * of the text, is an error.
 *
 * @param wording words the errors
 * @param code the code of the errors
 */
public record JsonDecoder(JsonWording wording, ErrorCode code) {

  /** Returns the members of an object of this shape; none for null. */
  public JsonMembers read(JsonNode value, JsonShape shape) {
    check(value, new ObjectOf(shape, false), null);
    return new JsonMembers(value.isObject() ? value : JsonNodeFactory.instance.objectNode());
  }

  /**
   * Checks a value with its elements and members.
   *
   * @param place where the value is; null if it is the outermost one
   */
  public void check(JsonNode value, JsonType type, @Nullable JsonPlace place) {
    if (value.isNull() || value.isMissingNode()) {
      return;
    }
    JsonType wanted = type == Simple.ANY && value.isNumber() ? Simple.NUMBER : type;
    if (!wanted.fits(value)) {
      throw new DefraException(code, wording.wrongType(value, wanted, place));
    }
    if (type instanceof ObjectOf object) {
      for (Map.Entry<String, JsonNode> given : value.properties()) {
        Map.Entry<String, JsonType> known = object.shape().member(given.getKey());
        if (known != null) {
          check(given.getValue(), known.getValue(), new JsonPlace(place, object, known.getKey()));
        }
      }
      return;
    }
    JsonType inner = type.parts();
    if (inner != null) {
      for (JsonNode each : value) {
        check(each, inner, place);
      }
    }
  }
}
