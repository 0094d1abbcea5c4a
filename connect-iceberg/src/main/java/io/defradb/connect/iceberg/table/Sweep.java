package io.defradb.connect.iceberg.table;

import io.defradb.connect.consumer.SnapshotCoverage;
import io.defradb.connect.consumer.TopicEnds;
import io.defradb.connect.iceberg.column.Columns;
import io.defradb.connect.iceberg.event.ChangeEvents;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the rows that a complete snapshot lacks. The source ends a snapshot after Kafka has all
 * of its events, but in one partition only. So a sweep waits until the table has every record that
 * the topic had when this writer learned of the end. Rows that the snapshot has not renewed are
 * then missing from it. Not thread-safe.
 */
final class Sweep {
  private static final Logger LOG = LoggerFactory.getLogger(Sweep.class);

  private final TableOptions options;
  private final TableCounters counters;
  private final Map<SnapshotCoverage, Map<Integer, Long>> ends = new HashMap<>();

  Sweep(TableOptions options, TableCounters counters) {
    this.options = options;
    this.counters = counters;
  }

  /** Does the sweeps that are ready, and returns whether another one waits for records. */
  boolean run(Commits commits, TopicEnds topic) throws IOException {
    Position position = commits.latest().position();
    ends.keySet().retainAll(position.sweeps());
    boolean isWaiting = false;
    for (SnapshotCoverage snapshot : position.sweeps()) {
      String reason = blockingReason(position, snapshot, topic);
      if (!reason.isEmpty()) {
        commits.update(current -> without(current, snapshot));
        LOG.warn(
            "The table {} keeps the rows that the snapshot {} lacks, because {}",
            commits.live().name(),
            snapshot.id(),
            reason);
      } else if (topic.isRead(
          ends.computeIfAbsent(snapshot, any -> topic.ends()), position::next)) {
        long removed = commits.retry(version -> attempt(version, snapshot));
        counters.sweptRows().addAndGet(removed);
        LOG.info(
            "Removed {} rows that the snapshot {} lacks from the table {}",
            removed,
            snapshot.id(),
            commits.live().name());
      } else {
        isWaiting = true;
      }
    }
    return isWaiting;
  }

  private String blockingReason(Position position, SnapshotCoverage snapshot, TopicEnds topic) {
    String reason = options.sweeps().blockingReason(snapshot);
    if (!reason.isEmpty()) {
      return reason;
    }
    FeedSpan span = position.spans().get(snapshot.feed());
    return (span != null && span.mayLack(snapshot))
            || topic.beginnings().entrySet().stream()
                .anyMatch(first -> first.getValue() > position.next(first.getKey()))
        ? "the table may lack records of that snapshot. A new snapshot or defradb-compare --repair"
            + " removes the rows"
        : "";
  }

  private long attempt(TableVersion version, SnapshotCoverage snapshot) throws IOException {
    if (!version.position().sweeps().contains(snapshot)) {
      return 0;
    }

    Predicate<String> isSwept = sweptFeeds(version.position(), snapshot);
    Set<String> endedFeeds = new TreeSet<>();
    var files = new ParquetFiles(version);
    Map<FileScanTask, BitSet> missing = new HashMap<>();
    long covered = 0;

    for (FileScanTask task : version.files().values()) {
      BitSet deleted = files.deletedPositions(task);
      var positions = new BitSet();
      try (CloseableIterable<Record> rows =
          files.rows(task.file(), Columns.DOC_ID, Columns.FEED, Columns.SEQ)) {
        int position = 0;
        for (Record row : rows) {
          if (!deleted.get(position)
              && snapshot.covers(String.valueOf(row.getField(Columns.DOC_ID)))) {
            covered++;
            String feed = String.valueOf(row.getField(Columns.FEED));
            if (feed.equals(snapshot.feed())) {
              positions.set(
                  position, snapshot.lacks(feed, (Long) row.getField(Columns.SEQ), Set.of()));
            } else if (!options.feeds().keepsRows()
                && hasEnded(version.position(), feed, snapshot)) {
              positions.set(position, isSwept.test(feed));
              endedFeeds.add(feed);
            }
          }
          position++;
        }
      }
      missing.put(task, positions);
    }
    endedFeeds.removeIf(isSwept);
    reportKeptFeeds(version, snapshot, endedFeeds);
    long count = missing.values().stream().mapToLong(BitSet::cardinality).sum();
    requirePermission(version, snapshot, count, covered);
    RowDelta delta = version.table().newRowDelta();
    for (Map.Entry<FileScanTask, BitSet> file : missing.entrySet()) {
      files.delete(file.getKey(), file.getValue(), delta);
    }
    version.commit(delta, without(version.position(), snapshot).afterSweep(snapshot));
    return count;
  }

  /** Selects the feeds that a snapshot continues, or all if the operator has named its feed. */
  private Predicate<String> sweptFeeds(Position position, SnapshotCoverage snapshot) {
    boolean replacesAll =
        options.feeds().replacingFeeds().contains(snapshot.feed())
            && isSoleFeed(position, snapshot);
    return feed -> replacesAll || snapshot.continues().contains(feed);
  }

  /** Returns false if the topic has returned to a feed after a snapshot. */
  private static boolean hasEnded(Position position, String feed, SnapshotCoverage snapshot) {
    FeedSpan span = position.spans().get(feed);
    return span == null || span.lastMillis() <= snapshot.millis();
  }

  /**
   * Returns whether the snapshot's feed was the only current feed. A feed that began later does not
   * count, so that the result is the same with and without a backlog.
   */
  private static boolean isSoleFeed(Position position, SnapshotCoverage snapshot) {
    return snapshot.sole()
        && position.spans().entrySet().stream()
            .filter(span -> span.getValue().firstMillis() <= snapshot.millis())
            .map(Map.Entry::getKey)
            .allMatch(feed -> feed.equals(snapshot.feed()) || hasEnded(position, feed, snapshot));
  }

  /**
   * Asks or warns about the rows of feeds that a snapshot does not continue. The {@link FeedRule}
   * has not asked about them if those feeds were partial.
   */
  private void reportKeptFeeds(TableVersion version, SnapshotCoverage snapshot, Set<String> feeds) {
    if (feeds.isEmpty()) {
      return;
    }
    if (isSoleFeed(version.position(), snapshot)) {
      throw FeedRule.undecided(version, String.join(" or ", feeds), snapshot.feed());
    }
    if (version.table().schema().findField(ChangeEvents.GROUP) != null) {
      return; // The other groups have feeds of their own.
    }
    LOG.warn(
        "The table {} keeps its rows of the feeds {}, which the snapshot {} does not continue."
            + " That is normal with several hubs or groups. If their node has lost these documents, run defradb-compare --repair --lost-feeds ID",
        version.table().name(),
        feeds,
        snapshot.id());
  }

  private void requirePermission(
      TableVersion version, SnapshotCoverage snapshot, long count, long covered) {
    String id = snapshot.sweepId(Objects.requireNonNull(version.position().topic()));
    if (!options.sweeps().permits(id, count, covered)) {
      throw version.unusable(
          ("has %d of %d rows that a complete snapshot of its node lacks. No row was removed,"
                  + " because the table may be their only copy. To remove them, add %s to"
                  + " iceberg.tables.confirmed-sweeps. To keep them, set"
                  + " iceberg.tables.max-sweep-percent=0")
              .formatted(count, covered, id));
    }
  }

  private static Position without(Position position, SnapshotCoverage snapshot) {
    List<SnapshotCoverage> rest = new ArrayList<>(position.sweeps());
    rest.remove(snapshot);
    return position.withSweeps(rest);
  }
}
