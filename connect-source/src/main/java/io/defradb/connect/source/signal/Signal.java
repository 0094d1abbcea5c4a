package io.defradb.connect.source.signal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Debezium-style command that an operator sends to a running Kafka source connector, such as
 * starting or stopping an incremental snapshot. Its JSON form is {@code
 * {"id":…,"type":…,"data":{…}}}.
 *
 * @param collections collections that it concerns; empty = all
 * @param message text of a log signal
 */
public record Signal(String id, Type type, List<String> collections, String message) {
  private static final Logger LOG = LoggerFactory.getLogger(Signal.class);
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The supported signals, with their names. */
  public enum Type {
    EXECUTE_SNAPSHOT("execute-snapshot"),
    STOP_SNAPSHOT("stop-snapshot"),
    PAUSE_SNAPSHOT("pause-snapshot"),
    RESUME_SNAPSHOT("resume-snapshot"),
    LOG("log");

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
    JsonNode json;
    try {
      json = JSON.readTree(text);
    } catch (IOException e) {
      LOG.warn("Ignoring a signal that is not valid JSON: {}", text);
      return Optional.empty();
    }
    JsonNode data = json.path("data");
    for (Type type : Type.values()) {
      if (type.word.equals(json.path("type").asText())) {
        if (isOfSomeDocuments(data)) {
          LOG.warn("Ignoring a signal with conditions, which are not supported: {}", text);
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
            new Signal(json.path("id").asText(), type, collections, data.path("message").asText()));
      }
    }
    LOG.warn("Ignoring a signal of unknown type: {}", text);
    return Optional.empty();
  }

  /**
   * Returns whether a signal requests only some documents. It is rejected, because its sender does
   * not expect all of them.
   */
  private static boolean isOfSomeDocuments(JsonNode data) {
    return !data.path("additional-conditions").isEmpty()
        || !data.path("additional-condition").asText().isBlank();
  }
}
