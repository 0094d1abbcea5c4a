package io.defradb.embedded;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.api.PublicApi;
import io.defradb.json.PlainJson;
import io.defradb.multiformats.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The response to a GraphQL request: its data, or the errors. */
@PublicApi
public final class GraphqlResponse {
  private static final byte[] FAILURE = "{\"errors\"".getBytes(StandardCharsets.US_ASCII);

  private final Bytes json;
  private final BitSet floats;
  private volatile boolean isInspected;

  /**
   * Creates a response.
   *
   * @param floats the offsets of the floats in {@code json}
   */
  GraphqlResponse(byte[] json, BitSet floats) {
    this.json = Bytes.wrap(json);
    this.floats = floats;
  }

  /**
   * Returns the whole response as JSON: an object with {@code data} and, if any, {@code errors}.
   */
  public String json() {
    isInspected = true;
    return json.toUtf8();
  }

  /**
   * Returns the data by the names in the request; empty if the request failed. Objects are maps. A
   * value of type {@code Int} is a {@link Long}, a float is a {@link Double}. Inside a {@code JSON}
   * field, integers are {@code Long}.
   */
  public Map<String, @Nullable Object> data() {
    JsonNode data = JavaValues.parse(json.unsafeArray(), floats).path("data");
    return data.isObject() ? PlainJson.object(data) : Map.of();
  }

  /** Returns the messages of the errors; empty if the request succeeded. */
  public List<String> errors() {
    isInspected = true;
    var messages = new ArrayList<String>();
    JavaValues.parse(json.unsafeArray())
        .path("errors")
        .forEach(error -> messages.add(error.path("message").asText()));
    return messages;
  }

  boolean isFailure() {
    return json.length() > FAILURE.length
        && Arrays.equals(json.unsafeArray(), 0, FAILURE.length, FAILURE, 0, FAILURE.length);
  }

  /** Returns whether the program has called a method that shows the errors. */
  boolean isInspected() {
    return isInspected;
  }

  /** Returns {@link #json()}. */
  @Override
  public String toString() {
    return json();
  }
}
