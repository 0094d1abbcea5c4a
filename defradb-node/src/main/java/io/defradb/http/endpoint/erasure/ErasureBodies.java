package io.defradb.http.endpoint.erasure;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.erasure.ErasureOrder;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.HttpCall;
import io.defradb.http.body.RecordShapes;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType;
import io.defradb.json.MemberCheck;
import io.defradb.json.Required;
import io.defradb.json.Selector;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Declares the bodies of requests, and reads them strictly, because an erasure cannot be undone.
 */
final class ErasureBodies {
  record ByIds(@Required String collection, @JsonProperty("docIDs") List<String> docIds) {}

  record Selection(
      @Required String collection,
      @JsonProperty("docIDs") @Nullable List<String> docIds,
      @Selector @Nullable JsonNode filter) {}

  /** An exported order. */
  record Order(
      @JsonProperty("collectionID") String collectionId,
      String collection,
      String time,
      @JsonProperty("docIDs") List<String> docIds) {
    static Order of(ErasureOrder order) {
      return new Order(
          order.collectionId(),
          order.collection(),
          order.time().toString(),
          order.docIds().stream().map(DocId::text).toList());
    }

    ErasureOrder toOrder() {
      try {
        return new ErasureOrder(
            collectionId,
            collection,
            Instant.parse(time),
            docIds.stream().map(DocId::new).toList());
      } catch (DateTimeParseException malformed) {
        throw invalid("time must be an instant, such as 2026-01-31T12:00:00Z");
      }
    }
  }

  private ErasureBodies() {}

  /**
   * Reads a body. Throws INVALID_ARGUMENT unless its names have the declared case, all its strings
   * are given, and it selects documents in exactly one way.
   */
  static <T extends Record> T read(HttpCall call, Class<T> record) {
    JsonNode json = call.bodyJson();
    JsonShape shape = RecordShapes.of(record);
    MemberCheck.require(json, shape);
    List<String> fields = shape.names();
    if (!json.isObject()
        || !json.properties().stream().allMatch(it -> fields.contains(it.getKey()))) {
      throw invalid("the body must be an object with the fields " + String.join(", ", fields));
    }
    for (String field : fields) {
      if (Map.entry(field, JsonType.Simple.TEXT).equals(shape.member(field))
          && !json.path(field).isTextual()) {
        throw invalid(field + " must be a string");
      }
    }
    if (fields.contains("filter") && json.has("filter") == json.has("docIDs")) {
      throw invalid("select the documents either by docIDs or by a filter");
    }
    if (!json.has("filter") && (!json.path("docIDs").isArray() || json.path("docIDs").isEmpty())) {
      throw invalid("docIDs must be an array with at least one DocID");
    }
    return call.bodyJson(record);
  }

  private static DefraException invalid(String message) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, message);
  }
}
