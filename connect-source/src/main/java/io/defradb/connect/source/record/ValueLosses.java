package io.defradb.connect.source.record;

import io.defradb.connect.source.offset.Lineage;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.document.FieldKind;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Remembers the topics whose events lose a part of a value, so that their documents never count as
 * delivered. Unlike the omissions of the settings, these losses depend on fields and values. Safe
 * for use by many threads.
 */
public final class ValueLosses {
  static final String TIMES = "time.precision.mode=connect for a DateTime field";
  private static final String LISTS =
      "ProtobufConverter for a list field, whose null arrives empty";

  private final Map<String, String> causes = new ConcurrentHashMap<>();

  void note(String topic, String cause) {
    causes.putIfAbsent(topic, cause);
  }

  /** Notes the loss of a collection whose times are sent as milliseconds, if it has times. */
  public void noteTimes(String topic, CollectionDescription collection) {
    if (collection.fields().values().stream()
        .anyMatch(kind -> kind == FieldKind.DATE_TIME || kind.element() == FieldKind.DATE_TIME)) {
      note(topic, TIMES);
    }
  }

  /** Notes the loss of a collection whose null lists are sent as empty ones, if it has lists. */
  public void noteLists(String topic, Stream<FieldKind> fields) {
    if (fields.anyMatch(kind -> kind.element() != null)) {
      note(topic, LISTS);
    }
  }

  /** Returns what has lost values in a topic; empty if nothing has. */
  public String of(String topic) {
    return causes.getOrDefault(topic, "");
  }

  /** Returns the lineage for the next records of a topic, which must have been parsed already. */
  public Lineage applyTo(String topic, Lineage lineage) {
    return causes.containsKey(topic) ? lineage.withCompleteAfter(SourceOffset.INCOMPLETE) : lineage;
  }

  public boolean isEmpty() {
    return causes.isEmpty();
  }
}
