package io.defradb.cli.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import io.defradb.v019.json.JsonErrorExplainer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Checks the syntax of JSON that a user passed to a CLI command, and returns a message that
 * describes the error.
 */
final class JsonSyntaxCheck {
  private JsonSyntaxCheck() {}

  /** Returns the error of a text; {@code null} if it is one JSON value. */
  static @Nullable String find(String text) {
    try (JsonParser parser = new JsonFactory().createParser(text)) {
      boolean isOne = parser.nextToken() != null;
      parser.skipChildren();
      if (isOne && parser.nextToken() == null) {
        return null;
      }
    } catch (IOException broken) {
      return JsonErrorExplainer.explain(JsonBody.utf8(text), broken);
    }
    return JsonErrorExplainer.explain(JsonBody.utf8(text));
  }

  /** Returns the error as a stream parser words it, which differs for truncated texts. */
  static @Nullable String findInStream(String text) {
    String fault = find(text);
    if (!JsonErrorExplainer.CUT_SHORT.equals(fault)) {
      return fault;
    }
    return text.isBlank() ? "EOF" : "unexpected EOF";
  }
}
