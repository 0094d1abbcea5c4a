package io.defradb.connect.iceberg.table;

import io.defradb.connect.consumer.ErasedReturn;
import io.defradb.connect.consumer.FormerFeeds;
import io.defradb.connect.consumer.SnapshotCoverage;
import io.defradb.connect.iceberg.column.Columns;
import io.defradb.connect.iceberg.event.Change;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.io.CloseableIterable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits one batch: adds the new rows, and deletes the rows that they replace by position. Changes
 * before the table's offsets are skipped. A writer that has lost its partitions can therefore only
 * commit what their new owner would commit, and needs no fencing.
 */
final class Upsert {
  private static final Logger LOG = LoggerFactory.getLogger(Upsert.class);

  private final Commits commits;
  private final String topic;
  private final Batch batch;
  private final FeedRule feedRule;
  private final UnmarkedSnapshots unmarked;
  private final TableCounters counters;
  private final KeySearch search;
  private final NewRows newRows = new NewRows();

  /** The result of a step. */
  enum Outcome {
    COMMITTED,
    /** Another writer has committed all changes. */
    SKIPPED,
    /** The table was prepared, as for an erasure, and the batch is still to be committed. */
    PREPARING
  }

  Upsert(
      Commits commits,
      String topic,
      Batch batch,
      KeyCache cache,
      FeedRule feedRule,
      UnmarkedSnapshots unmarked,
      TableCounters counters) {
    this.counters = counters;
    this.commits = commits;
    this.topic = topic;
    this.batch = batch;
    this.feedRule = feedRule;
    this.unmarked = unmarked;
    Set<String> docIds = batch.changes().stream().map(Change::docId).collect(Collectors.toSet());
    this.search = new KeySearch(cache, commits.live().name(), docIds);
  }

  Outcome step() throws IOException {
    return commits.retry(version -> {
      try {
        return attempt(version);
      } catch (ConflictException | UnusableTableException e) {
        throw e;
      } catch (RuntimeException e) {
        if (DocumentLists.forgetMissing(version)) {
          return Outcome.PREPARING;
        }
        throw e;
      }
    });
  }

  private Outcome attempt(TableVersion version) throws IOException {
    Position before = version.position();
    requireNoGap(version);
    Position advanced = before.advancedTo(topic, batch);
    boolean isRead =
        batch.ends().entrySet().stream()
            .allMatch(end -> end.getValue() <= before.next(end.getKey()));
    if (isRead && (!batch.isForced() || !addsKnowledge(before, advanced))) {
      return Outcome.SKIPPED;
    }
    var files = new ParquetFiles(version);
    search.evictOthers(version);
    Set<String> erased = search.in(files, before.erased());
    Set<String> erasing = new HashSet<>();
    List<Change.Write> writes = new ArrayList<>();
    // Only its marker shows a feed that has no documents.
    List<Change.Write> withMarkers = new ArrayList<>();
    List<SnapshotCoverage> sweeps = before.sweeps();
    for (Change change : batch.changes()) {
      if (change.offset() >= before.next(change.partition()) && !erased.contains(change.docId())) {
        if (change instanceof Change.Write write) {
          writes.add(write);
          withMarkers.add(write);
        } else if (change instanceof Change.SnapshotEnd end) {
          sweeps = end.coverage().addTo(sweeps);
          withMarkers.add(end.asEvent());
        } else {
          erasing.add(change.docId());
        }
      }
    }
    Position after = feedRule.advance(advanced, withMarkers).withSweeps(sweeps);
    if (before.spans().isEmpty()) { // The rows may be older than the first span.
      after =
          after.withSpansReaching(
              version.files().values().stream()
                  .mapToLong(task -> files.greatestSeq(task.file()))
                  .max()
                  .orElse(0));
    }
    List<Change.Write> accepted = accepted(version, after, writes);
    if (!erasing.isEmpty()) {
      if (eraseFromOneFile(version, erasing)) {
        return Outcome.PREPARING;
      }
      after = after.withErased(files.writeErased(erasing));
      accepted.removeIf(write -> erasing.contains(write.docId()));
    }
    Map<String, Change.Write> latest = new EventOrder(version, search, after).latest(accepted);
    List<Change.Write> deletes =
        latest.values().stream().filter(it -> it.document() == null && it.hasFeed()).toList();
    after = after.withDeleted(DeletedDocuments.add(version, deletes));
    RowDelta delta = version.table().newRowDelta();
    newRows.write(version, latest.values()).forEach(delta::addRows);
    boolean isFeedReplaced = after.pastFeeds().contains(before.feed());
    if (!isFeedReplaced) {
      unmarked.check(version, search, latest.values());
    }
    for (FileScanTask task : version.files().values()) {
      BitSet replaced =
          isFeedReplaced ? rowsOfFeeds(files, task, formerFeeds(before, after)) : new BitSet();
      search
          .in(files, task.file())
          .forEach((position, docId) -> {
            if (latest.containsKey(docId)) {
              replaced.set(position);
            }
          });
      files.delete(task, replaced, delta);
    }
    version.commit(delta, after);
    reportReturns(version, erased);
    counters
        .staleEvents()
        .addAndGet(accepted.stream().filter(it -> !latest.containsKey(it.docId())).count());
    return Outcome.COMMITTED;
  }

  /** Warns of the erased documents that the batch would have brought back. */
  private void reportReturns(TableVersion version, Set<String> erased) {
    List<Change> ignored =
        batch.changes().stream()
            .filter(it ->
                erased.contains(it.docId())
                    && it instanceof Change.Write write
                    && write.document() != null)
            .toList();
    if (!ignored.isEmpty()) {
      counters.staleEvents().addAndGet(ignored.size());
      LOG.warn(ErasedReturn.warning("the table " + version.table().name(), ignored.get(0).docId()));
    }
  }

  /** Returns whether a batch without records tells the table something about its topic. */
  private static boolean addsKnowledge(Position before, Position after) {
    return !Objects.equals(before.topicId(), after.topicId())
        || !before.readMillis().equals(after.readMillis());
  }

  private void requireNoGap(TableVersion version) {
    CurrentStateTable.requireTopic(version, topic);
    String id = version.position().topicId();
    if (id != null && batch.topicId() != null && !id.equals(batch.topicId())) {
      throw version.unusable("has the offsets of another topic of that name: restart the writer");
    }
    CurrentStateTable.requireOffsets(version, batch.starts());
  }

  /** Returns the changes of the feeds that count. Throws if the operator must decide on a feed. */
  private List<Change.Write> accepted(
      TableVersion version, Position after, List<Change.Write> writes) throws IOException {
    Set<String> former = formerFeeds(version.position(), after);
    if (!feedRule.isDecided(after) && !former.isEmpty() && hasRowsOfFeeds(version, former)) {
      throw FeedRule.undecided(version, String.join(" or ", former), after.feed());
    }
    List<Change.Write> accepted = new ArrayList<>();
    for (Change.Write write : writes) {
      FormerFeeds.Verdict verdict = feedRule.judge(after, write);
      if (verdict == FormerFeeds.Verdict.APPLIED) {
        accepted.add(write);
      } else if (verdict == FormerFeeds.Verdict.UNDECIDED) {
        throw write.millis() < after.feedSince()
            ? FeedRule.undecided(version, write.feed(), after.feed())
            : FeedRule.undecided(version, after.feed(), write.feed());
      }
    }
    return accepted;
  }

  /** Returns the feeds that a new feed ends; empty if the feed stays. */
  private static Set<String> formerFeeds(Position before, Position after) {
    Set<String> feeds = new TreeSet<>();
    if (!before.feed().equals(after.feed())) {
      feeds.addAll(before.feedWithSuccessors());
      feeds.remove(after.feed());
    }
    return feeds;
  }

  private static boolean hasRowsOfFeeds(TableVersion version, Set<String> feeds)
      throws IOException {
    var files = new ParquetFiles(version);
    for (FileScanTask task : version.files().values()) {
      BitSet rows = rowsOfFeeds(files, task, feeds);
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

  private static BitSet rowsOfFeeds(ParquetFiles files, FileScanTask task, Set<String> feeds)
      throws IOException {
    var rows = new BitSet();
    try (CloseableIterable<String> values = files.column(task.file(), Columns.FEED)) {
      int position = 0;
      for (String value : values) {
        rows.set(position++, feeds.contains(value));
      }
    }
    return rows;
  }
}
