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
  private final FeedRule feedRule;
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

  Upsert(Commits commits, String topic, Batch batch, KeyCache cache, FeedRule feedRule) {
    this.commits = commits;
    this.topic = topic;
    this.batch = batch;
    this.feedRule = feedRule;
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
    Position after = feedRule.advance(before.advancedTo(topic, batch.ends()), writes);
    if (!feedRule.isDecided(after)) {
      requireOneFeed(version, after, writes);
    }
    if (!erasing.isEmpty()) {
      if (eraseFromOneFile(version, erasing)) {
        return Outcome.ERASING;
      }
      after = after.withErased(files.writeErased(erasing));
    }
    Map<String, Change.Write> latest = new LinkedHashMap<>();
    for (Change.Write write : writes) {
      if (feedRule.accepts(after, write) && !erasing.contains(write.docId())) {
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

  /** Throws if the table or the batch has documents of another feed than the newest. */
  private void requireOneFeed(TableVersion version, Position after, List<Change.Write> writes)
      throws IOException {
    String former = version.position().feed();
    if (!former.isEmpty() && !former.equals(after.feed()) && hasRowsOfFeed(version, former)) {
      throw undecided(version, former, after.feed());
    }
    for (Change.Write write : writes) {
      if (write.document() != null
          && !feedRule.accepts(after, write)
          && !after.pastFeeds().contains(write.feed())) {
        throw undecided(version, write.feed(), after.feed());
      }
    }
  }

  private static UnusableTableException undecided(
      TableVersion version, String former, String next) {
    return version.unusable(
        ("has documents of the feed %s, but its topic continues with the feed %s: the node was"
                + " replaced, purged or copied back, or has crashed with its machine. No row was"
                + " removed. To keep the rows, set iceberg.tables.keep-former-feeds=true. To remove"
                + " them, only if the node has every document that the table should have, add %2$s to"
                + " iceberg.tables.replacing-feeds. Sources of several nodes need defradb.groups")
            .formatted(former, next));
  }

  private static boolean hasRowsOfFeed(TableVersion version, String feed) throws IOException {
    var files = new ParquetFiles(version);
    for (FileScanTask task : version.files().values()) {
      BitSet rows = rowsOfFeed(files, task, feed);
      rows.andNot(files.deletedPositions(task));
      if (!rows.isEmpty()) {
        return true;
      }
    }
    return false;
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
