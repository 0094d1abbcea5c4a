package io.defradb.http.endpoint.erasure;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.erasure.ErasureOrder;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonShape;
import io.defradb.json.MemberCheck;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;

/** Reads the body of a request strictly, because an erasure cannot be undone. */
record ErasureBody(JsonNode json) {
  static final JsonShape ORDER =
      JsonShape.of("order").text("collectionID").text("collection").text("time").texts("docIDs");

  /** Throws INVALID_ARGUMENT unless the body is an object with only the members of the shape. */
  static ErasureBody of(JsonNode json, JsonShape shape) {
    MemberCheck.require(json, shape);
    List<String> fields = shape.names();
    if (!json.isObject()
        || !json.properties().stream().allMatch(it -> fields.contains(it.getKey()))) {
      throw invalid("the body must be an object with the fields " + String.join(", ", fields));
    }
    return new ErasureBody(json);
  }

  /** Reads an exported order. */
  static ErasureOrder order(JsonNode json) {
    ErasureBody body = of(json, ORDER);
    try {
      return new ErasureOrder(
          body.text("collectionID"),
          body.text("collection"),
          Instant.parse(body.text("time")),
          body.docIds().stream().map(DocId::new).toList());
    } catch (DateTimeParseException malformed) {
      throw invalid("time must be an instant, such as 2026-01-31T12:00:00Z");
    }
  }

  String text(String field) {
    if (!json.path(field).isTextual()) {
      throw invalid(field + " must be a string");
    }
    return json.get(field).textValue();
  }

  List<String> docIds() {
    List<String> docIds = new ArrayList<>();
    json.path("docIDs").forEach(each -> docIds.add(each.asText()));
    if (!json.path("docIDs").isArray() || docIds.isEmpty()) {
      throw invalid("docIDs must be an array with at least one DocID");
    }
    return docIds;
  }

  static DefraException invalid(String message) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, message);
  }
}
