package io.defradb.connect.source.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * Turns the changes of one collection in one transaction into events. If fields are the key, an
 * update that changes the key becomes a delete and a create, as in Debezium. For one thread.
 */
public final class KeyChanges {
  private final VersionSchemas schemas;
  private final List<List<DocumentChange>> events = new ArrayList<>();

  /** The change that has first written each key, by the values of the key. */
  private final Map<List<@Nullable Object>, Integer> writers = new HashMap<>();

  private final Set<String> documents = new HashSet<>();

  KeyChanges(VersionSchemas schemas) {
    this.schemas = schemas;
  }

  /** Adds a change that causes no event. */
  public void skip() {
    events.add(List.of());
  }

  /** Adds the next change of a document. */
  public void add(DocumentChange change) {
    if (schemas.eventFormat().keys().of(change.last().collection()).isEmpty()
        || change.last().isErased()) {
      events.add(List.of(change));
      return;
    }
    List<DocumentChange> own = new ArrayList<>(2);
    events.add(own);
    EventSchemas types = schemas.of(change.last().schemaVersionId());
    boolean isFirst = documents.add(change.last().docId());
    List<@Nullable Object> before = values(types, RowReader.as(types, change.first().before()));
    List<@Nullable Object> after = values(types, change.last().after());
    boolean isDelete = change.op().equals("d");
    boolean isMoved = change.op().equals("u") && !before.equals(after);
    if (isDelete || isMoved) {
      // Another document may have taken the key earlier, as in a swap. The delete must precede it.
      Integer taker = isFirst ? writers.get(before) : null;
      (taker == null ? own : events.get(taker)).add(0, change.as("d"));
    }
    if (!isDelete) {
      own.add(isMoved ? change.as("c") : change);
      writers.putIfAbsent(after, events.size() - 1);
    }
  }

  /** Returns the events to send in the place of a change, after all changes were added. */
  public List<DocumentChange> at(int index) {
    return events.get(index);
  }

  private static List<@Nullable Object> values(EventSchemas types, @Nullable Struct row) {
    List<@Nullable Object> values = new ArrayList<>();
    for (String field : types.keyFields()) {
      Object value = row == null ? null : row.get(field);
      values.add(value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value);
    }
    return values;
  }
}
