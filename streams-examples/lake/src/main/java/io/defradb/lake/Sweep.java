package io.defradb.lake;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.consumer.SnapshotCoverage;
import io.defradb.connect.consumer.SweepRule;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the documents that a complete snapshot lacks from the current documents of a collection.
 * It writes one file with a delete for each of them, so their history stays. After a crash, a sweep
 * can be repeated.
 */
final class Sweep {
  private static final Logger LOG = LoggerFactory.getLogger(Sweep.class);

  private Sweep() {}

  /**
   * Sweeps a collection whose files have all records of the snapshot, and returns the number of
   * removed documents.
   *
   * @param offset the offset of the deletes, which is the last one of the first partition
   * @throws LakeException if the rule does not permit that number
   */
  static long run(
      Path collection, SnapshotCoverage snapshot, SweepRule rule, long offset, Connection duck)
      throws IOException, SQLException {
    List<Path> files = Lake.files(collection);
    if (files.isEmpty()) {
      return 0;
    }
    String changes = "(" + Lake.changes(files) + ")";
    Set<String> former = formerFeeds(changes, snapshot, duck);
    Path partition = collection.resolve(Lake.PARTITION + 0);
    Path deletes = partition.resolve(CollectionFiles.ROWS);
    Set<String> otherFeeds = new TreeSet<>();
    long covered = 0;
    long missing = 0;
    try {
      try (BufferedWriter out = Files.newBufferedWriter(deletes);
          Statement statement = duck.createStatement();
          ResultSet rows =
              statement.executeQuery(
                  "SELECT \"_docID\", \"feed id\", __seq, __feed, \"last time\" FROM (%s)"
                      .formatted(Lake.lastRows(changes, "")))) {
        while (rows.next()) {
          if (snapshot.covers(rows.getString(1))) {
            covered++;
            if (snapshot.lacks(rows.getString(2), rows.getLong(3), former)) {
              missing++;
              out.write(delete(rows, snapshot).put("__offset", offset) + "\n");
            } else if (!rows.getString(2).equals(snapshot.feed())) {
              otherFeeds.add(rows.getString(2));
            }
          }
        }
      }
      if (!otherFeeds.isEmpty()) {
        LOG.warn(
            "{} keeps documents of the feeds {}, which the snapshot {} does not continue."
                + " If their node has lost these documents, run defradb-compare --repair --lost-feeds ID",
            collection,
            otherFeeds,
            snapshot.id());
      }
      String id = snapshot.sweepId(collection.getFileName().toString());
      if (!rule.permits(id, missing, covered)) {
        throw new LakeException(
            SweepRule.question(collection.toString(), id, missing, covered), null);
      }
      if (missing > 0) {
        CollectionFiles.write(
            duck,
            "FROM " + new Columns(Change.EVENT_COLUMNS).readFrom(deletes),
            partition.resolve(CollectionFiles.WRITING),
            partition.resolve(CollectionFiles.sweepName()));
      }
      return missing;
    } finally {
      Files.deleteIfExists(deletes);
    }
  }

  /** Returns the delete of a row. Its time follows the row's, whatever the workers' clocks say. */
  private static ObjectNode delete(ResultSet row, SnapshotCoverage snapshot) throws SQLException {
    boolean isSameFeed = row.getString(2).equals(snapshot.feed());
    return JsonNodeFactory.instance
        .objectNode()
        .put(Change.DOC_ID, row.getString(1))
        .put("__op", "d")
        .put("__seq", snapshot.seq())
        .put("__feed", isSameFeed ? row.getString(4) : "/" + snapshot.feed())
        .put("__ts_ms", Math.max(snapshot.millis(), row.getLong(5) + 1));
  }

  /** Returns the feeds that the snapshot continues, unless the topic has returned to them. */
  private static Set<String> formerFeeds(String changes, SnapshotCoverage snapshot, Connection duck)
      throws SQLException {
    Set<String> feeds = new HashSet<>(snapshot.continues());
    try (Statement statement = duck.createStatement();
        ResultSet later =
            statement.executeQuery(
                "SELECT DISTINCT "
                    + Lake.FEED_ID
                    + " FROM "
                    + changes
                    + " WHERE __op <> 'd' AND __ts_ms > "
                    + snapshot.millis())) {
      while (later.next()) {
        feeds.remove(later.getString(1));
      }
    }
    return feeds;
  }
}
