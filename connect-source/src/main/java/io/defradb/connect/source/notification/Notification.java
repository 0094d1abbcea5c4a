package io.defradb.connect.source.notification;

import java.util.Map;

/**
 * A Debezium-style status message from the Kafka source connector to its operators, such as the
 * start of a snapshot.
 *
 * @param id ID of the subject: the signal's, or a generated one
 * @param aggregateType the subject, such as {@code Initial Snapshot}
 * @param type the event, such as {@code STARTED}
 * @param data further details, named as in Debezium
 * @param timestamp milliseconds since 1970
 */
public record Notification(
    String id, String aggregateType, String type, Map<String, String> data, long timestamp) {
  public static final String INITIAL_SNAPSHOT = "Initial Snapshot";
  public static final String INCREMENTAL_SNAPSHOT = "Incremental Snapshot";

  public Notification {
    data = Map.copyOf(data);
  }
}
