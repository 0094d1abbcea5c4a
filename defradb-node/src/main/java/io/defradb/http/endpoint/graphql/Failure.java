package io.defradb.http.endpoint.graphql;

import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.execution.ErrorResponse;
import java.util.List;

/**
 * The errors of a GraphQL request that has no result.
 *
 * @param isInvalid whether the request was rejected before its execution began
 */
record Failure(List<String> messages, ErrorCode code, boolean isInvalid) {
  static Failure of(DefraException failure) {
    return new Failure(List.of(failure.getMessage()), failure.code(), false);
  }

  static Failure invalid(List<String> messages) {
    return new Failure(messages, ErrorCode.INVALID_REQUEST, true);
  }

  /** Returns the response in a format. Only the Go node's has no codes. */
  JsonWriter json(ResponseFormat format) {
    var json = new JsonWriter();
    if (format == ResponseFormat.PLAIN) {
      ErrorResponse.write(messages, json);
      return json;
    }
    writeErrors(json.beginObject());
    if (!isInvalid && format != ResponseFormat.LINES) {
      json.name("data").nullValue();
    }
    return json.endObject();
  }

  /** Writes the field {@code errors}, with codes. */
  void writeErrors(JsonWriter json) {
    json.name("errors").beginArray();
    for (String message : messages) {
      json.beginObject().name("message").string(message);
      json.name("extensions").beginObject().name("code").string(code.name()).endObject();
      json.endObject();
    }
    json.endArray();
  }
}
