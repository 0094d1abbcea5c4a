package io.defradb.fleet.mqtt;

import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Stores the messages of a node's MQTT broker until it is closed. Thread-safe. */
public interface MqttIntake extends AutoCloseable {
  /**
   * The state of the subscription.
   *
   * @param broker empty if the node has no broker
   * @param problem why messages are not stored; empty if there is no such reason
   * @param warnings the signs that messages or values are missing
   * @param counts the messages since the node's start
   * @param kept the rejected messages that the node keeps
   * @param lastMessage {@code null} = none since the node's start
   */
  record Status(
      String broker,
      boolean isConnected,
      String problem,
      List<String> warnings,
      Map<Count, Long> counts,
      long kept,
      @Nullable Instant lastMessage) {
    /** The status of a node without a broker. */
    public static final Status NONE = new Status("", false, "", List.of(), Map.of(), 0, null);
  }

  /** The result of a message. Each message counts once. */
  enum Count {
    /** The message has created or changed a document. */
    STORED,
    /** The node had the message or its values already. */
    REPEATED,
    /**
     * A rule ignores the message, it has no wanted value, or it is a retained copy of a reading.
     */
    IGNORED,
    /** The message does not fit. */
    REJECTED;

    /** Returns the name in statuses and metrics. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A message that does not fit.
   *
   * @param number increases with each rejection
   * @param collection empty if no rule matches the topic
   * @param payload only its beginning if {@code size} is greater
   */
  record Rejection(
      long number,
      Instant time,
      String topic,
      String collection,
      String reason,
      Bytes payload,
      int size) {}

  /** The numbers of kept messages that a retry has stored, and that are still rejected. */
  record Retry(long stored, long rejected) {}

  /**
   * What one rule would make of a message, or of an item of its array.
   *
   * @param document the values as JSON; empty if there is no document
   * @param reason why the message is rejected or ignored, or which paths it lacks; can be empty
   */
  record Preview(String filter, String collection, Count result, String document, String reason) {}

  Status status();

  /** Tells a subscriber without a source that it may have a source now. Does not block. */
  default void noteSource() {}

  /** Returns at most {@code max} kept messages after a number, oldest first. */
  List<Rejection> rejections(long after, int max);

  /** Returns the newest kept message of up to five topics, with a shortened payload. */
  default List<Rejection> samples() {
    return List.of();
  }

  /** Tries the kept messages with the current rules. It replaces no newer value. */
  Retry retry();

  /** Deletes the kept messages up to a number, and returns how many there were. */
  long discard(long upTo);

  @Override
  void close();
}
