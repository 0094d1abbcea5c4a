package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.column.Columns;
import io.defradb.connect.iceberg.event.Change;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects the changes of a batch that are newer than the table's state of their documents. A source
 * can repeat events, and the events of a document are in several partitions after the topic has got
 * more of them. Rows and deletes are read only if the position cannot rule out a newer state.
 */
final class EventOrder {
  private static final Logger LOG = LoggerFactory.getLogger(EventOrder.class);

  private final TableVersion version;
  private final ParquetFiles files;
  private final KeySearch search;
  private final Position before;
  private final Position after;

  /** The event that has written or deleted a row. */
  private record State(String feed, long seq) {
    static State of(Record row) {
      return new State(
          String.valueOf(row.getField(Columns.FEED)), (Long) row.getField(Columns.SEQ));
    }
  }

  /** Creates the order for the batch that leads to the position {@code after}. */
  EventOrder(TableVersion version, KeySearch search, Position after) {
    this.version = version;
    this.files = new ParquetFiles(version);
    this.search = search;
    this.before = version.position();
    this.after = after;
  }

  /** Returns the change to apply for each document. {@code writes} are in the order of reading. */
  Map<String, Change.Write> latest(List<Change.Write> writes) throws IOException {
    Map<String, List<State>> stored = read(writes.stream().filter(this::mayBeOlder).toList());
    Map<String, Change.Write> latest = new LinkedHashMap<>();
    boolean isCountedAgain = false;
    for (Change.Write write : writes) {
      Change.Write other = latest.get(write.docId());
      List<State> states =
          other == null
              ? stored.getOrDefault(write.docId(), List.of())
              : List.of(new State(other.feed(), other.seq()));
      if (!before.isSwept(write)
          && (other == null || !precedes(write, other))
          && states.stream().noneMatch(state -> isOlder(write, state))) {
        latest.put(write.docId(), write);
        isCountedAgain |=
            states.stream().anyMatch(it -> it.feed.equals(write.feed()) && it.seq > write.seq());
      }
    }
    if (isCountedAgain) {
      LOG.warn(
          "A snapshot for the table {} has lower sequence numbers than its rows, so its node was"
              + " copied back. The table may keep lost documents and ignore new changes of them."
              + " Stop the node, run defradb renew-feed, and take a new snapshot",
          version.table().name());
    }
    return latest;
  }

  /** Orders two changes of a batch. Unlike a row, a change has its time and its partition. */
  private static boolean precedes(Change.Write write, Change.Write other) {
    return write.hasFeed()
        && write.partition() != other.partition()
        && write.millis() < other.millis();
  }

  private boolean isOlder(Change.Write write, State state) {
    if (!write.hasFeed()) {
      return false;
    }
    if (state.feed.equals(write.feed())) {
      FeedSpan span = before.spans().get(state.feed);
      return write.isOlderThan(state.seq, span == null ? before.feedMillis() : span.lastMillis());
    }
    FeedSpan span = after.spans().get(state.feed);
    return span != null && span.follows(write);
  }

  private boolean mayBeOlder(Change.Write write) {
    FeedSpan own = before.spans().get(write.feed());
    return write.hasFeed() && (own == null || write.seq() < own.seq() || hasLaterFeed(write));
  }

  private boolean hasLaterFeed(Change.Write write) {
    return after.spans().values().stream().anyMatch(span -> span.follows(write));
  }

  /** Returns the row of each document that may be newer than its change, or else its deletes. */
  private Map<String, List<State>> read(List<Change.Write> doubtful) throws IOException {
    Map<String, Long> oldest = new HashMap<>();
    doubtful.forEach(it -> oldest.merge(it.docId(), hasLaterFeed(it) ? -1 : it.seq(), Math::min));
    Map<String, List<State>> states = new HashMap<>();
    if (oldest.isEmpty()) {
      return states;
    }
    for (Position.Deleted file : before.deleted()) {
      if (mayBeNewer(search.in(files, file).values(), oldest, file.seq())) {
        try (CloseableIterable<Record> rows =
            files.list(file.location(), DeletedDocuments.COLUMNS)) {
          for (Record row : rows) {
            String docId = String.valueOf(row.getField(Columns.DOC_ID));
            if (oldest.containsKey(docId)) {
              states.computeIfAbsent(docId, any -> new ArrayList<>()).add(State.of(row));
            }
          }
        }
      }
    }
    for (FileScanTask task : version.files().values()) {
      Map<Integer, String> found = search.in(files, task.file());
      if (found.values().stream().anyMatch(states::containsKey)
          || mayBeNewer(found.values(), oldest, files.greatestSeq(task.file()))) {
        readRows(task, found, states);
      }
    }
    return states;
  }

  private static boolean mayBeNewer(Collection<String> docIds, Map<String, Long> oldest, long seq) {
    return docIds.stream().anyMatch(docId -> oldest.getOrDefault(docId, Long.MAX_VALUE) < seq);
  }

  private void readRows(
      FileScanTask task, Map<Integer, String> found, Map<String, List<State>> states)
      throws IOException {
    BitSet deleted = files.deletedPositions(task);
    try (CloseableIterable<Record> rows = files.rows(task.file(), Columns.FEED, Columns.SEQ)) {
      int position = 0;
      for (Record row : rows) {
        String docId = found.get(position);
        if (docId != null && !deleted.get(position)) {
          states.put(docId, List.of(State.of(row)));
        }
        position++;
      }
    }
  }
}
