package io.defradb.graphql.execution;

import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import java.util.List;

/**
 * Writes the JSON response of a failed GraphQL request. It has the form {@code
 * {"errors":[{"message":…}],"data":null}}: a failure has no data at all.
 */
public final class ErrorResponse {
  private ErrorResponse() {}

  public static void write(DefraException failure, JsonWriter json) {
    write(List.of(failure.getMessage()), json);
  }

  /** Empties {@code json} and writes the errors. */
  public static void write(List<String> messages, JsonWriter json) {
    json.reset();
    json.beginObject().name("errors").beginArray();
    messages.forEach(message -> json.beginObject().name("message").string(message).endObject());
    json.endArray().name("data").nullValue().endObject();
  }
}
