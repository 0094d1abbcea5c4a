package io.defradb.connect.source.snapshot;

import io.defradb.client.Change;
import io.defradb.client.Change.Op;
import io.defradb.client.DefraClient;
import io.defradb.client.SnapshotQuery;
import io.defradb.client.SnapshotStream;
import io.defradb.connect.source.offset.SnapshotParts;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.EventMapper;
import io.defradb.connect.source.record.RowReader;
import io.defradb.connect.source.settings.ChangeFilter;
import io.defradb.connect.source.stream.Backoff;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Reads the existing documents of one Kafka Connect source partition (a shard of a collection) as a
 * resumable snapshot. If the partition was read before, it first reports those that were deleted
 * since. After an interruption it resumes after the last existing document that was read, as a new
 * part at a later position; the offset of every record contains this position. For one thread.
 */
public final class PartitionSnapshot implements AutoCloseable {
  private final DefraClient client;
  private final EventMapper mapper;
  private final MeasuredRows rows;
  private final ChangeFilter filter;
  private final SourcePartition sourcePartition;
  private final SourceOffset.Snapshotting from;
  private final String feedId;
  private SnapshotParts parts;
  private String lastDocId;
  private @Nullable SnapshotStream<Struct> stream;
  private @Nullable Change<Struct> ahead;
  private boolean isBegun;

  /** The collection's ID; empty until it is found, because the collection may be missing. */
  private String collectionId = "";

  private boolean isEnded;

  /**
   * @param from where the snapshot begins or resumes; its feed must still be the node's current one
   */
  public PartitionSnapshot(
      DefraClient client,
      EventMapper mapper,
      RowReader rows,
      ChangeFilter filter,
      SourcePartition sourcePartition,
      SourceOffset.Snapshotting from) {
    this.client = client;
    this.mapper = mapper;
    this.rows = new MeasuredRows(rows);
    this.filter = filter;
    this.sourcePartition = sourcePartition;
    this.from = from;
    this.feedId = from.feedId();
    this.parts = from.parts();
    this.lastDocId = from.lastDocId();
    this.isBegun = !lastDocId.isEmpty();
  }

  SourcePartition sourcePartition() {
    return sourcePartition;
  }

  boolean isEnded() {
    return isEnded;
  }

  /** Returns where the partition's stream begins, after the snapshot has ended. */
  SourceOffset.Streaming end() {
    return from.end(parts);
  }

  /**
   * Returns at most {@code max} records, and the tombstone of the last one; fewer if their
   * documents have about {@code bytesMax} bytes, but at least one.
   *
   * @throws DefraException of category RETRY: call again
   */
  List<SourceRecord> poll(int max, long bytesMax) throws InterruptedException {
    List<SourceRecord> records = new ArrayList<>();
    try {
      SnapshotStream<Struct> running = open();
      long bytes = 0;
      while (records.size() < max && bytes < bytesMax && !isEnded) {
        Change<Struct> line = ahead;
        ahead = line == null ? null : next(running);
        bytes += rows.takeBytes();
        if (line == null) {
          finish();
        } else {
          report(line, records);
        }
      }
    } catch (DefraException e) {
      close();
      if (records.isEmpty() || !Backoff.isRetryable(e)) {
        throw e;
      }
    }
    return records;
  }

  private void report(Change<Struct> line, List<SourceRecord> records) {
    boolean isLast = ahead == null;
    String place = isLast ? "last" : isBegun ? "true" : "first";
    String read = line.op() == Op.DELETE ? lastDocId : line.docId();
    mapper.read(
        sourcePartition, feedId, line, place, at(lastDocId), isLast ? end() : at(read), records);
    lastDocId = read; // set last, so that a line that cannot be converted yet is read again
    isBegun = true;
    if (isLast) {
      finish();
    }
  }

  private SourceOffset at(String docId) {
    return from.readTo(parts, docId);
  }

  private void finish() {
    isEnded = true;
    close();
  }

  private SnapshotStream<Struct> open() throws InterruptedException {
    SnapshotStream<Struct> running = stream;
    if (running != null) {
      return running;
    }
    if (collectionId.isEmpty()) {
      collectionId =
          client
              .collection(sourcePartition.collection())
              .path("version")
              .path("CollectionID")
              .asText();
    }
    var query =
        new SnapshotQuery(
            List.of(sourcePartition.collection()),
            sourcePartition.shard(),
            sourcePartition.shards(),
            collectionId,
            lastDocId,
            0,
            from.readTo(parts, lastDocId).deletesLeftAfter(),
            filter.matching());
    SnapshotStream<Struct> opened = client.snapshot(query, rows);
    if (!feedId.equals(opened.feedId())) {
      opened.close();
      throw new DefraException(
          ErrorCode.FEED_GONE,
          "the node's feed has changed since the snapshot began",
          "FeedID",
          opened.feedId());
    }
    stream = opened;
    parts = parts.resumed(lastDocId, opened.seq());
    ahead = next(opened);
    return opened;
  }

  private @Nullable Change<Struct> next(SnapshotStream<Struct> from) {
    Change<Struct> line = from.next();
    while (line != null && !isIncluded(line)) {
      line = from.next();
    }
    return line;
  }

  private boolean isIncluded(Change<Struct> line) {
    if (line.isErased()) {
      return true;
    }
    boolean isSkipped = line.op() == Op.DELETE && filter.skippedOps().contains("d");
    return !isSkipped
        && !from.parts().isSentBefore(line.docId())
        && filter.hasDocument(line.docId());
  }

  @Override
  public void close() {
    SnapshotStream<Struct> running = stream;
    stream = null;
    ahead = null;
    if (running != null) {
      running.close();
    }
  }
}
