package io.defradb.mqtt.mapping;

import io.defradb.db.DocumentWriter;
import io.defradb.db.ingest.IngestOperation;
import io.defradb.db.ingest.SourceRow;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.fleet.mqtt.TopicRule;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What one rule makes of a message, or of an item of its array. */
public sealed interface Reading {
  TopicRule rule();

  /** Returns the fields whose paths the payload lacks. */
  default Set<String> missing() {
    return Set.of();
  }

  /** The rule ignores the message, or it has no value that the rule wants. */
  record Empty(TopicRule rule, Set<String> missing) implements Reading {}

  /** The message does not fit the rule, or the rule does not fit its type. */
  record Unfit(TopicRule rule, String reason) implements Reading {}

  /**
   * The values of a document.
   *
   * @param values the fields outside the key
   * @param isRepeatable whether another delivery of the message would have the same key
   * @param times the times that the payload states
   */
  record Values(
      TopicRule rule,
      Map<String, Value> key,
      Map<String, Value> values,
      boolean isRepeatable,
      Set<String> missing,
      List<Instant> times)
      implements Reading {
    /**
     * Returns the write of the key with some of the values.
     *
     * @param isUpdating whether an existing document gets the time of receipt
     */
    public IngestOperation operation(Map<String, Value> written, boolean isUpdating) {
      return new IngestOperation(
          IngestOperation.Kind.UPSERT,
          rule.collection(),
          0,
          new IngestOperation.ByKey(json(key), false),
          json(written),
          null,
          Map.of(),
          DocumentWriter.EncryptionChoice.NONE,
          SourceRow.keeping(isUpdating || rule.time().isEmpty() ? Set.of() : Set.of(rule.time())));
    }
  }

  /** Returns values as a JSON object. */
  static Bytes json(Map<String, Value> values) {
    var json = new JsonWriter().beginObject();
    values.forEach((name, value) -> json.name(name).value(value));
    return Bytes.wrap(json.endObject().toBytes());
  }
}
