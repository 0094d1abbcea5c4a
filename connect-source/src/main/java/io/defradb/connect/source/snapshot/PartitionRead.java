package io.defradb.connect.source.snapshot;

import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** Produces the records that precede the stream of a source partition. For one thread at a time. */
public interface PartitionRead extends AutoCloseable {
  SourcePartition sourcePartition();

  /**
   * Returns at most {@code max} records, and the tombstone of the last one; fewer if their
   * documents have about {@code bytesMax} bytes.
   *
   * @throws io.defradb.error.DefraException of category RETRY: call again
   */
  List<SourceRecord> poll(int max, long bytesMax) throws InterruptedException;

  boolean isEnded();

  /** Returns where the partition's stream begins, after the last record. */
  SourceOffset.Streaming end();

  /** Returns the marker that was sent, and needs an end; {@code null} = none. */
  SourceOffset.@Nullable Mark mark();

  @Override
  void close();
}
