package io.defradb.http.endpoint.ingest;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Walks the members of one small JSON object, and rejects a name that would replace a value. */
final class MemberNames {
  private final JsonParser json;
  private final List<String> seen = new ArrayList<>();

  MemberNames(JsonParser json) {
    this.json = json;
  }

  /** Moves to the value of the next member, and returns its name; {@code null} at the end. */
  @Nullable String next() throws IOException {
    if (json.nextToken() != JsonToken.FIELD_NAME) {
      return null;
    }
    String name = json.currentName();
    if (seen.contains(name)) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "field occurs twice", "Name", name);
    }
    seen.add(name);
    json.nextToken();
    return name;
  }
}
