package io.defradb.connect.source.transform;

import io.defradb.connect.source.topic.UsedTopics;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Validates the Kafka topic names that a Connect transform takes from a document's field in order
 * to route its record. A name that Kafka rejects would end the task after each restart. A
 * DataException affects only one record, which {@code errors.tolerance} can skip. For one thread.
 */
final class DocumentTopics {
  /**
   * The setting for this check. A transform cannot know those after it, such as Kafka's
   * RegexRouter.
   */
  static final String CHECK = "route.topic.check";

  static final String CHECK_MEANING =
      "Whether a document fails if Kafka rejects its topic. Set false if a later transform"
          + " renames it.";

  private final boolean isChecking;
  private final UsedTopics used = new UsedTopics();

  /**
   * @param isChecking value of {@link #CHECK}
   */
  DocumentTopics(boolean isChecking) {
    this.isChecking = isChecking;
  }

  /**
   * Returns a field's value as text for a topic's name.
   *
   * @param docId the document, for error messages
   */
  static String text(Object value, String field, String docId) {
    if (value instanceof CharSequence || value instanceof Number || value instanceof Boolean) {
      return value.toString();
    }
    throw new DataException(
        "the field " + field + " of document " + docId + " names its topic, but is not a string");
  }

  /**
   * Returns {@code topic}, or throws DataException if Kafka rejects the name. Records on the way to
   * a sink are not checked, because nothing is sent to their topic.
   */
  String checked(ConnectRecord<?> record, String topic, String field, String docId) {
    String fault = isChecking && record instanceof SourceRecord ? used.fault(topic) : null;
    if (fault != null) {
      throw new DataException(
          "the topic that the field "
              + field
              + " of document "
              + docId
              + " names "
              + fault
              + "; "
              + CHECK
              + "=false leaves it to later transforms");
    }
    return topic;
  }

  /**
   * Returns the DocID of an event: from its key, or from its source if a transform has changed the
   * key.
   */
  static @Nullable String docId(@Nullable Object key, RecordValueAccessor envelope) {
    Object docId =
        RecordValueAccessor.isSome(key) ? RecordValueAccessor.of(key).get("docID") : null;
    Object source = docId == null ? envelope.get("source") : null;
    if (RecordValueAccessor.isSome(source)) {
      docId = RecordValueAccessor.of(source).get("docID");
    }
    return docId == null ? null : docId.toString();
  }
}
