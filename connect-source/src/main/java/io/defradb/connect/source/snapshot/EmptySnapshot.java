package io.defradb.connect.source.snapshot;

import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.SnapshotMarkers;
import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * The repeated snapshot of a collection that was dropped, which has only its markers.
 *
 * @param from a position after the drop
 * @param end the same position with the collection's new revision
 */
public record EmptySnapshot(
    SnapshotMarkers markers,
    SourcePartition sourcePartition,
    SourceOffset.Streaming from,
    SourceOffset.Streaming end)
    implements PartitionRead {
  @Override
  public List<SourceRecord> poll(int max, long bytesMax) {
    return List.of(markers.begin(sourcePartition, mark(), from));
  }

  @Override
  public boolean isEnded() {
    return true;
  }

  @Override
  public SourceOffset.Mark mark() {
    return new SourceOffset.Mark(from.seq(), true);
  }

  @Override
  public void close() {}
}
