package io.defradb.streams.events;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.consumer.EventOperation;
import java.util.Arrays;
import java.util.List;

/**
 * A document's create, update, delete or snapshot event, which the Kafka Streams examples parse
 * from the source connector's Debezium-style envelope.
 *
 * @param docId from the event itself, because the record's key may be another field's value
 * @param op {@code c}, {@code u}, {@code d}, or {@code r} for a document of a snapshot
 * @param seq the position in the node's log as of which the event shows the document
 * @param feedId the feed that {@code seq} belongs to; changes if a node starts with a new store
 * @param millis time at which the connector wrote it
 * @param schemaVersion the collection version of {@code after}
 * @param after the document; JSON null after a delete
 * @param leftOut fields of {@code after} that are null only because the event was too large
 */
public record ChangeEvent(
    String docId,
    String op,
    long seq,
    String feedId,
    long millis,
    String schemaVersion,
    JsonNode after,
    List<String> leftOut) {
  /** The field of a document that lists the values which its last event has left out. */
  public static final String OMITTED = "__omitted";

  private static final String AFTER = "after.";

  public boolean isDelete() {
    return op.equals("d");
  }

  /** Returns the envelope of a delete without values. */
  static ObjectNode delete(String docId, String feedId, long seq, long millis) {
    ObjectNode event = JsonNodeFactory.instance.objectNode().put("op", "d").put("ts_ms", millis);
    event.putObject("source").put("docID", docId).put("feedId", feedId).put("seq", seq);
    return event;
  }

  /**
   * Returns the document. Omitted values are listed in {@link #OMITTED}, and taken from {@code
   * before} if present there.
   */
  public JsonNode document(JsonNode before) {
    if (leftOut.isEmpty() || !(after instanceof ObjectNode sent)) {
      return after;
    }
    ObjectNode whole = JsonNodeFactory.instance.objectNode();
    whole.setAll(sent);
    for (String field : leftOut) {
      if (before.has(field)) {
        whole.set(field, before.get(field));
      }
    }
    leftOut.forEach(whole.putArray(OMITTED)::add);
    return whole;
  }

  /**
   * Parses an envelope, with or without the {@code payload} member that a converter with schemas
   * adds.
   *
   * @throws IllegalArgumentException if it is not an envelope
   */
  public static ChangeEvent parse(JsonNode value) {
    JsonNode envelope = payload(value);
    JsonNode source = envelope.path("source");
    if (!envelope.has("op") || !source.has("seq") || !source.has("docID")) {
      throw new IllegalArgumentException(
          "no change event: the source connector needs output.format=envelope");
    }
    return new ChangeEvent(
        source.path("docID").asText(),
        EventOperation.of(envelope.path("op").asText(), source.path("snapshot").asText()),
        value.path(EventHeadersProcessor.AS_OF).asLong(source.path("seq").asLong()),
        source.path("feedId").asText(),
        envelope.path("ts_ms").asLong(),
        source.path("schemaVersion").asText(),
        envelope.path("after"),
        leftOut(value.path(EventHeadersProcessor.CLAIM).asText("")));
  }

  /** Parses the names of omitted fields, such as {@code after.photo,before.photo}. */
  private static List<String> leftOut(String claim) {
    return Arrays.stream(claim.split(",", -1))
        .filter(name -> name.startsWith(AFTER))
        .map(name -> name.substring(AFTER.length()))
        .toList();
  }

  /** Returns the DocID from a commit's key, with or without {@code payload}. */
  public static String docId(JsonNode key) {
    return payload(key).path("docID").asText();
  }

  /** Returns the data without the schema that a converter may add. */
  public static JsonNode payload(JsonNode value) {
    return value.has("payload") && value.has("schema") ? value.get("payload") : value;
  }
}
