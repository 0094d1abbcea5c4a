package io.defradb.connect.iceberg.table;

import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadata.MetadataLogEntry;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the snapshot whose position describes the current rows. Snapshots of other programs, such
 * as compactions, have none. The ancestors of the current snapshot come first, also those in
 * earlier metadata files, because only they show a rollback. The {@link PositionCopy} comes last.
 */
final class PositionSearch {
  private static final Logger LOG = LoggerFactory.getLogger(PositionSearch.class);

  private PositionSearch() {}

  /** Returns the snapshot, which may have expired, or null if the table has no snapshots. */
  static @Nullable Snapshot run(Table table, TableMetadata metadata) {
    Snapshot oldest = metadata.currentSnapshot();
    if (oldest == null) {
      return null;
    }
    Snapshot copy = PositionCopy.in(metadata);
    Deque<MetadataLogEntry> earlier = new ArrayDeque<>(metadata.previousFiles());
    for (TableMetadata known = metadata; known != null; known = readLast(table, earlier)) {
      if (known.snapshot(oldest.snapshotId()) != null) {
        for (Snapshot snapshot : SnapshotUtil.ancestorsOf(oldest.snapshotId(), known::snapshot)) {
          if (snapshot.summary().containsKey(Position.PROPERTY)) {
            return snapshot;
          }
          oldest = snapshot;
        }
        // PyIceberg removes the ID of an expired parent, so its absence alone proves nothing.
        if (copy != null
            && oldest.parentId() == null
            && known.snapshot(copy.snapshotId()) != null) {
          copy = null; // The table was replaced.
        }
      }
    }
    if (copy == null || copy.sequenceNumber() >= oldest.sequenceNumber()) {
      throw new UnusableTableException(
          table.name(),
          "has snapshots, but none says how far its topic was read: another program has filled,"
              + " replaced or rolled back the table, or expired that snapshot. Write the table again");
    }
    LOG.warn(
        "Another program has expired the last snapshot that was written to the table {}. The task"
            + " continues at its offsets. If that program has also rolled back or replaced the table,"
            + " write the table again",
        table.name());
    return copy;
  }

  /** Removes and reads the last of some metadata files that still exists; null if none does. */
  private static @Nullable TableMetadata readLast(Table table, Deque<MetadataLogEntry> files) {
    while (!files.isEmpty()) {
      InputFile file = table.io().newInputFile(files.removeLast().file());
      if (file.exists()) {
        return TableMetadataParser.read(file);
      }
    }
    return null;
  }
}
