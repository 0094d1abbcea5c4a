package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.column.Columns;
import io.defradb.connect.iceberg.event.Change;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.util.ContentFileUtil;

/**
 * Commits one batch: adds the new rows, and deletes the rows that they replace by position. Changes
 * before the table's offsets are skipped. A writer that has lost its partitions can therefore only
 * commit what their new owner would commit, and needs no fencing.
 */
final class Upsert {
  private final Commits commits;
  private final String topic;
  private final Batch batch;
  private final KeySearch search;
  private final NewRows newRows = new NewRows();

  /** The result of a step. */
  enum Outcome {
    COMMITTED,
    /** Another writer has committed all changes. */
    SKIPPED,
    /** A file was rewritten without erased documents, and the batch is still to be committed. */
    ERASING
  }

  Upsert(Commits commits, String topic, Batch batch, KeyCache cache) {
    this.commits = commits;
    this.topic = topic;
    this.batch = batch;
    Set<String> docIds = batch.changes().stream().map(Change::docId).collect(Collectors.toSet());
    this.search = new KeySearch(cache, commits.live().name(), docIds);
  }

  Outcome step() throws IOException {
    return commits.retry(this::attempt);
  }

  private Outcome attempt(TableVersion version) throws IOException {
    Position before = version.position();
    requireNoGap(version);
    if (batch.ends().entrySet().stream()
        .allMatch(end -> end.getValue() <= before.next(end.getKey()))) {
      return Outcome.SKIPPED;
    }
    var files = new ParquetFiles(version);
    search.evictOthers(version);
    Set<String> erased = search.in(files, before.erased());
    Set<String> erasing = new HashSet<>();
    List<Change.Write> writes = new ArrayList<>();
    for (Change change : batch.changes()) {
      if (change.offset() >= before.next(change.partition()) && !erased.contains(change.docId())) {
        if (change instanceof Change.Write write) {
          writes.add(write);
        } else {
          erasing.add(change.docId());
        }
      }
    }
    Position after = before.advancedTo(topic, batch.ends()).withFeedOf(writes);
    if (!erasing.isEmpty()) {
      if (eraseFromOneFile(version, erasing)) {
        return Outcome.ERASING;
      }
      after = after.withErased(files.writeErased(erasing));
    }
    Map<String, Change.Write> latest = new LinkedHashMap<>();
    for (Change.Write write : writes) {
      if (after.accepts(write) && !erasing.contains(write.docId())) {
        latest.put(write.docId(), write);
      }
    }
    RowDelta delta = version.table().newRowDelta();
    newRows.write(version, latest.values()).forEach(delta::addRows);
    boolean isFeedReplaced = after.pastFeeds().contains(before.feed());
    for (FileScanTask task : version.files().values()) {
      BitSet replaced = isFeedReplaced ? rowsOfFeed(files, task, before.feed()) : new BitSet();
      search
          .in(files, task.file())
          .forEach(
              (position, docId) -> {
                if (latest.containsKey(docId)) {
                  replaced.set(position);
                }
              });
      delete(files, task, replaced, delta);
    }
    version.commit(delta, after);
    return Outcome.COMMITTED;
  }

  private void requireNoGap(TableVersion version) {
    CurrentStateTable.requireTopic(version, topic);
    batch
        .starts()
        .forEach(
            (partition, start) -> {
              if (version.position().next(partition) < start) {
                throw version.unusable(
                    "was rolled back or replaced: restart the writer, which continues at the table's offsets");
              }
            });
  }

  private boolean eraseFromOneFile(TableVersion version, Set<String> erasing) throws IOException {
    var files = new ParquetFiles(version);
    for (FileScanTask task : version.files().values()) {
      if (search.in(files, task.file()).values().stream().anyMatch(erasing::contains)) {
        if (!new Rewrite(version, List.of(task), erasing).commit(commits)) {
          throw new ConflictException(version.table().name(), null);
        }
        return true;
      }
    }
    return false;
  }

  private static BitSet rowsOfFeed(ParquetFiles files, FileScanTask task, String feed)
      throws IOException {
    var rows = new BitSet();
    try (CloseableIterable<String> feeds = files.column(task.file(), Columns.FEED)) {
      int position = 0;
      for (String value : feeds) {
        rows.set(position++, value.equals(feed));
      }
    }
    return rows;
  }

  /** Deletes rows of a data file. One delete file replaces the earlier one, so readers open one. */
  private static void delete(ParquetFiles files, FileScanTask task, BitSet rows, RowDelta delta)
      throws IOException {
    if (rows.isEmpty()) {
      return;
    }
    BitSet earlier = files.deletedPositions(task);
    rows.or(earlier);
    if (rows.equals(earlier)) {
      return;
    }
    task.deletes().stream().filter(ContentFileUtil::isFileScoped).forEach(delta::removeDeletes);
    if (rows.cardinality() == task.file().recordCount()) {
      delta.removeRows(task.file());
    } else {
      delta.addDeletes(files.writeDeletes(task.file(), rows));
    }
  }
}
