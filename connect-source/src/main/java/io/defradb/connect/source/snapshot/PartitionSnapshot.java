package io.defradb.connect.source.snapshot;

import io.defradb.client.Change;
import io.defradb.client.Change.Op;
import io.defradb.client.SnapshotStream;
import io.defradb.connect.source.offset.SnapshotParts;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.EventMapper;
import io.defradb.connect.source.record.SnapshotMarkers;
import io.defradb.connect.source.stream.RequestFailures;
import io.defradb.error.DefraException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Reads the existing documents of one Kafka Connect source partition (a shard of a collection) as a
 * resumable snapshot. It first reports the erased documents and, if the partition was read before,
 * those that were deleted since. After an interruption it resumes after the last existing document
 * that was read, as a new part at a later position; the offset of every record contains this
 * position. For one thread.
 */
public final class PartitionSnapshot implements PartitionRead {
  private final SnapshotLines lines;
  private final EventMapper mapper;
  private final @Nullable SnapshotMarkers markers;
  private final boolean canBeComplete;
  private final SourceOffset.Snapshotting from;
  private SourceOffset.@Nullable Mark mark;
  private SnapshotParts parts;
  private String lastDocId;
  private @Nullable SnapshotStream<Struct> stream;
  private @Nullable Change<Struct> ahead;
  private boolean isBegun;
  private boolean isEnded;

  /** Whether no DocID describes the progress, so that one batch must have all documents. */
  private boolean isSorted;

  /**
   * @param markers {@code null} if the snapshot is not marked
   * @param canBeComplete whether neither the settings nor the node omit documents
   * @param from where the snapshot begins or resumes; its feed must still be the node's current one
   */
  public PartitionSnapshot(
      SnapshotLines lines,
      EventMapper mapper,
      @Nullable SnapshotMarkers markers,
      boolean canBeComplete,
      SourceOffset.Snapshotting from) {
    this.lines = lines;
    this.mapper = mapper;
    this.markers = markers;
    this.canBeComplete = canBeComplete;
    this.from = from;
    SourceOffset.Mark sent = from.mark();
    this.mark = markers == null || sent == null ? null : sent.completeIf(canBeComplete);
    this.parts = from.parts();
    this.lastDocId = from.lastDocId();
    this.isBegun = !lastDocId.isEmpty();
  }

  @Override
  public SourcePartition sourcePartition() {
    return lines.sourcePartition();
  }

  @Override
  public boolean isEnded() {
    return isEnded;
  }

  @Override
  public SourceOffset.Streaming end() {
    return at(lastDocId).end(parts);
  }

  @Override
  public SourceOffset.@Nullable Mark mark() {
    return mark;
  }

  @Override
  public List<SourceRecord> poll(int max, long bytesMax) throws InterruptedException {
    List<SourceRecord> records = new ArrayList<>();
    try {
      SnapshotStream<Struct> running = open(records);
      long bytes = 0;
      while ((isSorted || (records.size() < max && bytes < bytesMax)) && !isEnded) {
        Change<Struct> line = ahead;
        ahead = line == null ? null : next();
        bytes += lines.takeBytes();
        if (line == null) {
          finish();
        } else {
          report(line, running.seq(), records);
        }
      }
    } catch (DefraException e) {
      close();
      if (records.isEmpty() || !RequestFailures.isRetryable(e)) {
        throw e;
      }
    }
    return records;
  }

  private void report(Change<Struct> line, long asOf, List<SourceRecord> records) {
    boolean isLast = ahead == null;
    String place = isLast ? "last" : isBegun ? "true" : "first";
    String read = isSorted || line.op() == Op.DELETE ? lastDocId : line.docId();
    SourceOffset after = isLast && mark == null ? end() : at(read); // otherwise the marker ends it
    mapper.read(sourcePartition(), line, place, asOf, at(lastDocId), after, records);
    lastDocId = read; // set last, so that a line that cannot be converted yet is read again
    isBegun = true;
    if (isLast) {
      finish();
    }
  }

  private SourceOffset.Snapshotting at(String docId) {
    return new SourceOffset.Snapshotting(
        from.feedId(), parts, docId, from.deletedAfter(), mark, lines.withLosses(from.lineage()));
  }

  private void finish() {
    isEnded = true;
    close();
  }

  /** Returns the open stream, and adds the first marker if it is due. */
  private SnapshotStream<Struct> open(List<SourceRecord> records) throws InterruptedException {
    SnapshotStream<Struct> running = stream;
    if (running != null) {
      return running;
    }
    SourceOffset.Snapshotting reached = at(lastDocId);
    long deletedAfter = reached.deletesLeftAfter();
    if (lastDocId.isEmpty()) { // the topic may be older than the offsets and the node's memory
      deletedAfter = Math.min(deletedAfter, SnapshotLines.ERASURES_ONLY);
    }
    SnapshotStream<Struct> opened = lines.open(reached, lastDocId, deletedAfter);
    stream = opened;
    parts = parts.resumed(lastDocId, opened.seq());
    if (markers != null && mark == null) {
      boolean isWhole = lastDocId.isEmpty() && parts.former().isEmpty();
      var begun = new SourceOffset.Mark(opened.seq(), canBeComplete && isWhole);
      mark = begun;
      records.add(markers.begin(sourcePartition(), begun, at(lastDocId)));
    }
    isSorted = lastDocId.isEmpty() && lines.sortOutbox();
    ahead = next();
    return opened;
  }

  private @Nullable Change<Struct> next() {
    return lines.next(docId -> !from.parts().isSentBefore(docId));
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
