package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.event.Change;
import java.io.IOException;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.FileScanTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if a source sends a first snapshot to a table that already has rows. The source has then
 * lost its offsets at a node that does not know its publication, so it sends neither deletes nor
 * markers. The writer does not stop, because a source that repeats records after a crash looks the
 * same. Not thread-safe.
 */
final class UnmarkedSnapshots {
  private static final Logger LOG = LoggerFactory.getLogger(UnmarkedSnapshots.class);

  private final TableCounters counters;

  /** Whether the snapshot of the preceding batch was reported. */
  private boolean isReported;

  UnmarkedSnapshots(TableCounters counters) {
    this.counters = counters;
  }

  /** Checks the changes that a batch applies to a version of the table. */
  void check(TableVersion version, KeySearch search, Collection<Change.Write> changes)
      throws IOException {
    List<Change.Write> reads = changes.stream().filter(Change.Write::isFirstSnapshot).toList();
    if (reads.isEmpty()) {
      isReported = false;
    } else if (!isReported && (hasNewFeed(version, reads) || hasRow(version, search, reads))) {
      isReported = true;
      counters.unmarkedSnapshots().incrementAndGet();
      LOG.warn(
          "The table {} already has rows, but its source sends a first snapshot, which has no"
              + " deletes. The rows of deleted documents may stay. When the snapshot has ended,"
              + " stop the source, delete its offsets and resume it, so that it repeats the"
              + " snapshot with deletes",
          version.table().name());
    }
  }

  private static boolean hasNewFeed(TableVersion version, List<Change.Write> reads)
      throws IOException {
    Position position = version.position();
    return !version.files().isEmpty()
        && reads.stream()
            .filter(it -> !it.isOfNamedGroup()) // a further group replaces no feed
            .map(Change.Write::feed)
            .anyMatch(feed -> !feed.equals(position.feed()) && !position.spans().containsKey(feed));
  }

  private static boolean hasRow(TableVersion version, KeySearch search, List<Change.Write> reads)
      throws IOException {
    Set<String> docIds = reads.stream().map(Change.Write::docId).collect(Collectors.toSet());
    var files = new ParquetFiles(version);
    for (FileScanTask task : version.files().values()) {
      var rows = new BitSet();
      search.in(files, task.file()).forEach((row, docId) -> rows.set(row, docIds.contains(docId)));
      if (!rows.isEmpty()) {
        rows.andNot(files.deletedPositions(task));
      }
      if (!rows.isEmpty()) {
        return true;
      }
    }
    return false;
  }
}
