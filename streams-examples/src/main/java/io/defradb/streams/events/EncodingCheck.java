package io.defradb.streams.events;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.consumer.FieldEncodings;
import io.defradb.streams.guard.Safeguards;
import io.defradb.streams.guard.StoredValues;
import java.util.HashMap;
import java.util.Map;

/**
 * Rejects an event whose field has another encoding than that field has in the table. Only events
 * with schemas name their encodings.
 */
final class EncodingCheck {
  private static final String KEY = "encodings";

  private final Safeguards.Rows decisions;
  private final StoredValues values;
  private final Map<String, String> encodings;

  /** The stored encoding of each field. */
  record State(Map<String, String> fields) {}

  EncodingCheck(Safeguards.Rows decisions, StoredValues values) {
    this.decisions = decisions;
    this.values = values;
    this.encodings = new HashMap<>(values.get(KEY, State.class, new State(Map.of())).fields());
  }

  /** Learns the encodings of the events for other partitions, so that all partitions agree. */
  void note(Notice notice) {
    notice.encodings().forEach(this::adopt);
  }

  /**
   * Checks the event of a document.
   *
   * @throws IllegalArgumentException if a field does not fit
   */
  void check(String docId, JsonNode value) {
    FieldEncodings.of(FieldEncodings.documentSchema(value))
        .forEach((field, sent) -> {
          if (!adopt(field, sent)) {
            throw new IllegalArgumentException(
                ("The field %s of the document %s arrives in the encoding \"%s\", but the table"
                        + " has \"%s\": a type, a mask or another setting of the source has"
                        + " changed. To convert the table, run with --changed-fields %1$s until a"
                        + " new snapshot of the source has replaced all rows. If the node evicts"
                        + " documents, start another example on a new topic instead")
                    .formatted(field, docId, sent, encodings.get(field)));
          }
        });
  }

  /** Stores an encoding, and returns false instead if the field must keep another one. */
  private boolean adopt(String field, String sent) {
    String stored = encodings.get(field);
    String merged = stored == null ? sent : FieldEncodings.merge(stored, sent);
    if (merged == null && !decisions.changedFields().contains(field)) {
      return false;
    }
    String next = merged == null ? sent : merged;
    if (!next.equals(stored)) {
      encodings.put(field, next);
      values.put(KEY, new State(encodings));
    }
    return true;
  }
}
