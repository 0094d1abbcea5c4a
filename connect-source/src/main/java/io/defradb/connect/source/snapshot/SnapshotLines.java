package io.defradb.connect.source.snapshot;

import io.defradb.client.Change;
import io.defradb.client.NodeClient;
import io.defradb.client.SnapshotQuery;
import io.defradb.client.SnapshotStream;
import io.defradb.connect.source.offset.Lineage;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.RowReader;
import io.defradb.connect.source.record.ValueLosses;
import io.defradb.connect.source.settings.ChangeFilter;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests the lines of a partition's snapshot from the node: erasures, documents outside the
 * connector's view, deletes, and then the existing documents. For one thread at a time.
 */
public final class SnapshotLines {
  /** The {@code deletedAfter} that selects erasures, but no deletes. */
  public static final long ERASURES_ONLY = Long.MAX_VALUE - 1;

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotLines.class);
  private static final int SORTED_MAX = 10_000;
  private static final long SORTED_BYTES_MAX = 16 << 20;

  private final NodeClient client;
  private final MeasuredRows rows;
  private final ValueLosses losses;
  private final SourceSettings settings;
  private final SourcePartition sourcePartition;

  /** The collection's ID; empty until it is found, because the collection may be missing. */
  private String collectionId = "";

  private final Deque<Change<Struct>> ahead = new ArrayDeque<>();
  private boolean hasWarned;
  private Supplier<@Nullable Change<Struct>> current = () -> null;

  public SnapshotLines(
      NodeClient client, RowReader rows, SourceSettings settings, SourcePartition sourcePartition) {
    this.client = client;
    this.rows = new MeasuredRows(rows);
    this.losses = rows.losses();
    this.settings = settings;
    this.sourcePartition = sourcePartition;
  }

  SourcePartition sourcePartition() {
    return sourcePartition;
  }

  /**
   * Opens the lines after a document.
   *
   * @throws DefraException FEED_GONE if the node no longer has the feed up to {@code reached}
   */
  SnapshotStream<Struct> open(SourceOffset reached, String lastDocId, long deletedAfter)
      throws InterruptedException {
    String collection = sourcePartition.collection();
    if (collectionId.isEmpty()) {
      collectionId = client.collection(collection).path("version").path("CollectionID").asText();
    }
    var query =
        new SnapshotQuery(
            List.of(collection),
            sourcePartition.shard(),
            sourcePartition.shards(),
            collectionId,
            lastDocId,
            0,
            deletedAfter,
            settings.start().narrow(settings.filter().matching(), collection),
            deletedAfter < ERASURES_ONLY ? settings.filter().matchingOf(collection) : "");
    SnapshotStream<Struct> opened = client.snapshot(query, rows);
    if (!reached.feedId().equals(opened.feedId()) || opened.seq() < reached.lastSeq()) {
      opened.close();
      throw new DefraException(
          ErrorCode.FEED_GONE,
          "the node's feed has changed since the snapshot began",
          "FeedID",
          opened.feedId());
    }
    current = new MovedDocuments(settings).current(opened, rows);
    ahead.clear();
    return opened;
  }

  /**
   * Puts the documents of an outbox in the order in which they were written, if they fit in memory.
   * Returns whether they are now in that order, instead of the order of their DocIDs.
   */
  boolean sortOutbox() {
    if (!settings.omissions().hasOutbox()) {
      return false;
    }
    List<Change<Struct>> lines = new ArrayList<>();
    for (Change<Struct> line = current.get(); line != null; line = current.get()) {
      lines.add(line);
      if (lines.size() > SORTED_MAX || rows.bytes() > SORTED_BYTES_MAX) {
        ahead.addAll(lines);
        return false;
      }
    }
    lines.sort(Comparator.comparingLong(it -> it.op() == Change.Op.DELETE ? 0 : it.seq()));
    ahead.addAll(lines);
    current = () -> null;
    return true;
  }

  private @Nullable Change<Struct> read() {
    return ahead.isEmpty() ? current.get() : ahead.remove();
  }

  /** Returns the next line that the settings and {@code isWanted} select; {@code null} = none. */
  @Nullable Change<Struct> next(Predicate<String> isWanted) {
    Change<Struct> line = read();
    while (line != null && !isSelected(line, isWanted)) {
      line = read();
    }
    return line;
  }

  private boolean isSelected(Change<Struct> line, Predicate<String> isWanted) {
    if (line.isErased()) { // without its key, an erasure reaches only the topic of conflicts
      return settings.eventFormat().keys().of(line.collection()).isEmpty()
          || settings.hasConflictEvents();
    }
    if (line.hasLeftFilter() && !settings.eventFormat().keys().of(line.collection()).isEmpty()) {
      warnOfUnknownKeys();
      return false;
    }
    ChangeFilter filter = settings.filter();
    boolean isSkipped = line.op() == Change.Op.DELETE && filter.skippedOps().contains("d");
    return !isSkipped && isWanted.test(line.docId()) && filter.hasDocument(line.docId());
  }

  private void warnOfUnknownKeys() {
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn(
          "Documents of {} may have left the filter, or may no longer be read. With message.key.columns their keys are unknown, so their records stay. Send the collection to a new topic",
          sourcePartition);
    }
  }

  /** Returns the number of bytes of the documents that were read since the last call. */
  long takeBytes() {
    return rows.takeBytes();
  }

  /** Returns a lineage that accounts for the values which the lines so far have lost. */
  Lineage withLosses(Lineage lineage) {
    return losses.isEmpty()
        ? lineage
        : losses.applyTo(settings.topic(sourcePartition.collection()), lineage);
  }
}
