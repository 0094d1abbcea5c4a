package io.defradb.connect.source.snapshot;

import io.defradb.client.Change;
import io.defradb.client.SnapshotStream;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.EventMapper;
import io.defradb.connect.source.record.SnapshotMarkers;
import io.defradb.error.DefraException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Sends the erasures, and optionally the deletes, that a partition would skip because its offset
 * was reset or altered and it takes no snapshot. Only the last record has a sealed offset, so that
 * a restart sends the erasures again. For one thread at a time.
 */
public final class RemovalReplay implements PartitionRead {
  private final SnapshotLines lines;
  private final EventMapper mapper;
  private final SourceOffset.Streaming end;
  private final SourceOffset.Streaming unsealed;
  private final long deletedAfter;
  private @Nullable SnapshotStream<Struct> stream;
  private @Nullable Change<Struct> ahead;
  private @Nullable SnapshotMarkers withdrawing;
  private boolean isEnded;

  /**
   * Creates a replay.
   *
   * @param withdrawing creates the marker that first withdraws the end of the last snapshot; {@code
   *     null} = it stays
   */
  public RemovalReplay(
      SnapshotLines lines,
      EventMapper mapper,
      SourceOffset.Streaming end,
      boolean hasDeletes,
      @Nullable SnapshotMarkers withdrawing) {
    this.withdrawing = withdrawing;
    this.lines = lines;
    this.mapper = mapper;
    this.end = end;
    this.unsealed = end.with(end.lineage().unsealed());
    this.deletedAfter = hasDeletes ? 0 : SnapshotLines.ERASURES_ONLY;
  }

  @Override
  public List<SourceRecord> poll(int max, long bytesMax) throws InterruptedException {
    SnapshotMarkers markers = withdrawing;
    if (markers != null) {
      withdrawing = null;
      return markers.end(
          sourcePartition(), new SourceOffset.Mark(end.lineage().sweptAt(), false), unsealed);
    }
    List<SourceRecord> records = new ArrayList<>();
    try {
      SnapshotStream<Struct> running = stream;
      if (running == null) {
        running = lines.open(end, "", deletedAfter);
        stream = running;
        ahead = nextRemoval();
      }
      long bytes = 0;
      for (Change<Struct> line = ahead;
          line != null && records.size() < max && bytes < bytesMax;
          line = ahead) {
        ahead = nextRemoval();
        bytes += lines.takeBytes();
        boolean isLast = ahead == null;
        mapper.read(
            sourcePartition(),
            line,
            isLast ? "last" : "true",
            running.seq(),
            unsealed,
            isLast ? end : unsealed,
            records);
      }
    } catch (DefraException e) {
      close();
      throw e;
    }
    isEnded = ahead == null;
    if (isEnded) {
      close();
    }
    return records;
  }

  private @Nullable Change<Struct> nextRemoval() {
    Change<Struct> line = lines.next(docId -> true);
    return line != null && line.op() == Change.Op.DELETE ? line : null;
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
    return end;
  }

  @Override
  public SourceOffset.@Nullable Mark mark() {
    return null;
  }

  @Override
  public void close() {
    SnapshotStream<Struct> running = stream;
    stream = null;
    if (running != null) {
      running.close();
    }
  }
}
