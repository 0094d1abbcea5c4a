package io.defradb.http.websocket;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonTrees;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A message of a client. Its payload stays unparsed, because an event loop must not build the tree
 * of a large request, and no number may change.
 *
 * @param id names an operation; empty = none
 * @param payload a JSON object; empty = none
 */
@SuppressWarnings("ArrayRecordComponent") // passed on, never compared
record ClientMessage(String type, String id, byte[] payload) {
  private static final JsonFactory PARSERS = new JsonFactory();
  private static final int ID_CHARACTERS_MAX = 256;

  /** The largest payload of a message that is not a request. */
  private static final int CONTROL_BYTES_MAX = 16 * 1024;

  /** Returns the message, or {@code null} if it does not have the form that its type needs. */
  static @Nullable ClientMessage parse(byte[] json) {
    try (JsonParser parser = PARSERS.createParser(json)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return null;
      }
      ClientMessage message = readFields(parser, json);
      return parser.nextToken() == null && message.isValid() ? message : null;
    } catch (IOException notJson) {
      return null;
    }
  }

  private static ClientMessage readFields(JsonParser parser, byte[] json) throws IOException {
    String type = "";
    String id = "";
    byte[] payload = {};
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      JsonToken value = parser.nextToken();
      if (name.equals("type") && value == JsonToken.VALUE_STRING) {
        type = parser.getText();
      } else if (name.equals("id") && value == JsonToken.VALUE_STRING) {
        id = parser.getText();
      } else if (name.equals("payload") && value != JsonToken.VALUE_NULL) {
        int begin = (int) parser.currentTokenLocation().getByteOffset();
        if (value != JsonToken.START_OBJECT || begin < 0) {
          throw new JsonParseException(parser, "the payload is not an object in UTF-8");
        }
        int last = (int) parser.skipChildren().currentTokenLocation().getByteOffset();
        payload = Arrays.copyOfRange(json, begin, last + 1);
      } else {
        parser.skipChildren();
      }
    }
    return new ClientMessage(type, id, payload);
  }

  private boolean isValid() {
    boolean hasId = !id.isEmpty() && id.length() <= ID_CHARACTERS_MAX;
    return switch (type) {
      case "connection_init", "ping", "pong" -> payload.length <= CONTROL_BYTES_MAX;
      case "subscribe" -> hasId && payload.length > 0;
      case "complete" -> hasId;
      default -> false;
    };
  }

  /**
   * Returns {@code authorization} or {@code headers.authorization} of the payload, in any case;
   * {@code null} = none.
   *
   * @throws IOException if it could not be the value of a header
   */
  @Nullable String authorization() throws IOException {
    if (payload.length == 0) {
      return null;
    }
    var fields = new JsonMembers(JsonTrees.parse(payload));
    JsonMembers holder =
        fields.isSet("authorization") ? fields : new JsonMembers(fields.get("headers"));
    if (!holder.isSet("authorization")) {
      return null;
    }
    JsonNode value = holder.get("authorization");
    if (!value.isTextual() || !value.textValue().chars().allMatch(c -> c >= ' ' && c <= '~')) {
      throw new IOException("authorization must be a string of printable ASCII characters");
    }
    return value.textValue().strip();
  }
}
