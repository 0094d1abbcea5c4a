package io.defradb.db.ingest;

import static io.defradb.db.ingest.SourceEntries.SEPARATOR;

import io.defradb.db.ingest.IngestOperation.Kind;
import io.defradb.db.ingest.SourceEntries.Entry;
import io.defradb.db.local.LocalState;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.List;
import java.util.Objects;

/**
 * Guards truncates against the other partitions of their topic, whose records arrive in any order.
 * A truncate must not delete their later rows, and their earlier rows must not come back after it.
 * An instance serves one batch.
 */
final class TruncateOrder {
  /** The short ID of no collection. A truncate can precede the creation of its collection. */
  private static final int NO_COLLECTION = 0;

  private static final long UNKNOWN_TIME = 0;

  private final SourceEntries entries;
  private final LocalState local;
  private final SourcePartition partition;
  private final boolean isFirstBatch;

  TruncateOrder(SourceEntries entries, LocalState local, SourcePartition partition) {
    this.entries = entries;
    this.local = local;
    this.partition = partition;
    this.isFirstBatch = SourceOffsetStore.find(local, partition).isEmpty();
  }

  /** Throws INVALID_ARGUMENT if an operation could have the wrong effect, and records truncates. */
  void check(IngestOperation operation) {
    Long time = operation.time();
    if (operation.kind() == Kind.TRUNCATE) {
      requireOnlyPartition(operation);
      entries.write(
          entry(operation),
          partition.partition() + SEPARATOR + Objects.requireNonNullElse(time, UNKNOWN_TIME));
    } else if (time != null && operation.kind() != Kind.DELETE) {
      requireNoLaterTruncate(operation, time);
    }
  }

  private void requireOnlyPartition(IngestOperation truncate) {
    for (StoredPosition position : SourceOffsetStore.list(local, partition.sink())) {
      SourcePartition other = position.partition();
      if (other.topic().equals(partition.topic()) && other.partition() != partition.partition()) {
        throw unordered(
            "a truncate could delete later rows of another partition", truncate, other.partition());
      }
    }
  }

  private void requireNoLaterTruncate(IngestOperation operation, long time) {
    Entry entry = entry(operation);
    String last = entries.read(entry);
    if (isFirstBatch) {
      // A concurrent truncate misses this partition's position, and must conflict.
      entries.write(entry, last);
    }
    if (last.isEmpty()) {
      return;
    }
    String[] parts = last.split(SEPARATOR, -1);
    int other = Integer.parseInt(parts[0]);
    long truncatedAt = Long.parseLong(parts[1]);
    if (other != partition.partition() && (truncatedAt == UNKNOWN_TIME || time <= truncatedAt)) {
      throw unordered(
          "the row may be older than a truncate of another partition", operation, other);
    }
  }

  private Entry entry(IngestOperation operation) {
    return new Entry(
        NO_COLLECTION, 't', List.of(partition.sink(), partition.topic(), operation.collection()));
  }

  private static DefraException unordered(String problem, IngestOperation operation, int other) {
    return new DefraException(
        ErrorCode.INVALID_ARGUMENT,
        problem + ": the sink's truncate.enabled needs a topic with one partition",
        "Collection",
        operation.collection(),
        "OtherPartition",
        other);
  }
}
