package io.defradb.http.endpoint.backup;

import io.defradb.document.JsonWriter;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import java.util.List;

/** Adds the warnings of an export or import to its HTTP response. */
final class WarningResponses {
  private WarningResponses() {}

  /** Returns a response whose body stays empty, like the Go node's, unless the request asks. */
  static Response of(JsonMembers request, List<String> warnings) {
    return request.flag("warnings") && !warnings.isEmpty()
        ? Response.json(add(new JsonWriter().beginObject(), warnings).endObject())
        : new Response.Warned(warnings);
  }

  /** Adds the field {@code warnings} to an open object, unless there are none. */
  static JsonWriter add(JsonWriter object, List<String> warnings) {
    if (!warnings.isEmpty()) {
      object.name("warnings").beginArray();
      warnings.forEach(object::string);
      object.endArray();
    }
    return object;
  }
}
