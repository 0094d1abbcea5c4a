package io.defradb.objects.collection;

import io.defradb.document.DocIds;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.objects.Conflict;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Reads the conflicts of a collection from the change feed, and delivers them as objects. */
final class ConflictWatch<T> extends FeedWatch {
  private static final int REPORTED_HEADS_MAX = 1024;

  private final DocumentStore store;
  private final ClassMapping<T> mapping;
  private final Consumer<? super Conflict<T>> listener;
  private final Queue<Object> unread = new ArrayDeque<>();

  /** CIDs that were reported with a delete, and whose own entries may still follow. */
  private final Queue<Object> reportedHeads = new ArrayDeque<>();

  ConflictWatch(
      DocumentStore store,
      ClassMapping<T> mapping,
      Consumer<? super Conflict<T>> listener,
      Consumer<? super RuntimeException> onFailure) {
    super(mapping.name(), () -> store.changes(mapping.name(), true), onFailure);
    this.store = store;
    this.mapping = mapping;
    this.listener = listener;
  }

  @Override
  void step() throws InterruptedException {
    try {
      if (unread.isEmpty()) {
        unread.addAll(nextEntries());
      } else {
        deliver((Map<?, ?>) unread.element());
        unread.remove();
      }
    } catch (DefraException failure) {
      switch (failure.code()) {
        case FEED_GONE -> skipEntries();
        case INVALID_VALUE -> unread.poll();
        default -> throw failure;
      }
      report(failure);
    }
  }

  private void deliver(Map<?, ?> entry) {
    String docId = String.valueOf(entry.get("docID"));
    if ("delete".equals(entry.get("op"))) {
      deliverDeleted(docId);
    } else if (entry.get("conflicts") instanceof List<?> conflicts && !conflicts.isEmpty()) {
      if (entry.get("after") instanceof Map<?, ?> after && entry.get("deleted") == null) {
        deliver(new Row(docId, Row.of(after, mapping.kinds()).values()), conflicts, false);
      } else if (!reportedHeads.contains(entry.get("cid"))) {
        lastValues(docId).forEach(last -> deliver(last, conflicts, true));
      }
    }
  }

  /**
   * Reports the updates that a peer's delete did not know of. The feed has no conflict for them,
   * but they remain heads of the document.
   */
  private void deliverDeleted(String docId) {
    Map<?, ?> data =
        store.query(
            "query($id: ID!) { latestCommits(docID: $id) { cid links { name } } }",
            Map.of("id", docId));
    Set<String> fields = new TreeSet<>();
    for (Map<?, ?> head : objects(data, "latestCommits")) {
      objects(head, "links").forEach(link -> fields.add(String.valueOf(link.get("name"))));
      reportedHeads.add(String.valueOf(head.get("cid")));
      if (reportedHeads.size() > REPORTED_HEADS_MAX) {
        reportedHeads.remove();
      }
    }
    fields.retainAll(mapping.kinds().keySet());
    if (!fields.isEmpty()) {
      for (Row last : lastValues(docId)) {
        call(
            listener,
            new Conflict<>(mapping.decode(last), mapping.decode(last), List.copyOf(fields), true));
      }
    }
  }

  private static List<Map<?, ?>> objects(Map<?, ?> parent, String name) {
    return parent.get(name) instanceof List<?> list
        ? list.stream().<Map<?, ?>>map(Map.class::cast).toList()
        : List.of();
  }

  private List<Row> lastValues(String docId) {
    return Row.select(
        store,
        mapping.name(),
        mapping.kinds(),
        Map.of(),
        "showDeleted: true docID: \"" + DocIds.parse(docId) + "\"");
  }

  private void deliver(Row kept, List<?> conflicts, boolean isDeleted) {
    Map<String, Value> losers = new TreeMap<>(); // of several conflicts of a field, the last counts
    for (Object next : conflicts) {
      var conflict = (Map<?, ?>) next;
      String field = String.valueOf(conflict.get("field"));
      FieldKind kind = mapping.kinds().get(field);
      if (kind != null && conflict.get("lost") instanceof Map<?, ?> side) {
        losers.put(field, ValueConverter.ROUNDING.field(field, kind.asStored(), side.get("value")));
      }
    }
    if (!isDeleted) {
      losers.entrySet().removeAll(kept.values().entrySet());
    }
    if (!losers.isEmpty()) {
      Map<String, Value> lost = new HashMap<>(kept.values());
      lost.putAll(losers);
      call(
          listener,
          new Conflict<>(
              mapping.decode(kept),
              mapping.decode(new Row(kept.docId(), lost)),
              List.copyOf(losers.keySet()),
              isDeleted));
    }
  }
}
