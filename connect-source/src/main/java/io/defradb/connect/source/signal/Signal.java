package io.defradb.connect.source.signal;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.source.filter.CollectionFilters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Debezium-style command that an operator sends to a running Kafka source connector, such as
 * starting or stopping an incremental snapshot. Its JSON form is {@code
 * {"id":…,"type":…,"data":{…}}}.
 *
 * @param collections collections that it concerns; empty = all
 * @param message text of a log signal
 * @param conditions filters by collection, of which a document of the snapshot must match one
 * @param documents documents to send again
 */
public record Signal(
    String id,
    Type type,
    List<String> collections,
    String message,
    Map<String, List<JsonNode>> conditions,
    NamedDocuments documents) {
  private static final Logger LOG = LoggerFactory.getLogger(Signal.class);

  /** The supported signals, with their names. */
  public enum Type {
    EXECUTE_SNAPSHOT("execute-snapshot"),
    STOP_SNAPSHOT("stop-snapshot"),
    PAUSE_SNAPSHOT("pause-snapshot"),
    RESUME_SNAPSHOT("resume-snapshot"),
    LOG("log"),
    RESEND_DOCUMENTS(NamedDocuments.SIGNAL_TYPE);

    private final String word;

    Type(String word) {
      this.word = word;
    }
  }

  public Signal {
    collections = List.copyOf(collections);
  }

  /**
   * Parses a signal. Returns empty for an invalid one, which is logged: a mistake must not stop the
   * source.
   */
  static Optional<Signal> parse(String text) {
    JsonNode json = CollectionFilters.object(text).orElse(null);
    if (json == null) {
      LOG.warn("Ignoring a signal that is not valid JSON: {}", text);
      return Optional.empty();
    }
    JsonNode data = json.path("data");
    for (Type type : Type.values()) {
      if (type.word.equals(json.path("type").asText())) {
        Map<String, List<JsonNode>> conditions = conditions(data);
        if (conditions == null) {
          LOG.warn(
              "Ignoring a signal whose additional-conditions are not objects with a data-collection and a filter in JSON: {}",
              text);
          return Optional.empty();
        }
        if (data.path("type").asText().equalsIgnoreCase("blocking")) {
          LOG.info("Running a blocking snapshot as an incremental one: {}", text);
        }
        JsonNode names = data.path("data-collections");
        List<String> collections = new ArrayList<>();
        names.forEach(name -> collections.add(name.asText()));
        if (names.isTextual()) { // one name without a list, which must not mean all
          collections.add(names.asText());
        }
        return Optional.of(
            new Signal(
                json.path("id").asText(),
                type,
                collections,
                data.path("message").asText(),
                conditions,
                NamedDocuments.parse(data)));
      }
    }
    LOG.warn("Ignoring a signal of unknown type: {}", text);
    return Optional.empty();
  }

  /** Returns {@code null} for invalid conditions, whose sender does not expect all documents. */
  private static @Nullable Map<String, List<JsonNode>> conditions(JsonNode data) {
    JsonNode given = data.path("additional-conditions");
    if (!data.path("additional-condition").asText("").isBlank()
        || data.path("additional-condition").isContainerNode()
        || (data.hasNonNull("additional-conditions") && !given.isArray())) {
      return null;
    }
    Map<String, List<JsonNode>> conditions = new HashMap<>();
    for (JsonNode condition : given) {
      JsonNode filter = condition.path("filter");
      JsonNode parsed =
          filter.isObject() ? filter : CollectionFilters.object(filter.asText()).orElse(null);
      if (parsed == null || !condition.path("data-collection").isTextual()) {
        return null;
      }
      conditions
          .computeIfAbsent(condition.get("data-collection").asText(), any -> new ArrayList<>())
          .add(parsed);
    }
    return conditions;
  }
}
