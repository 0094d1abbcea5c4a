package io.defradb.iceberg;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.util.SnapshotUtil;

/**
 * The Kafka offsets up to which a topic's change events have been written to an Iceberg table. It
 * is stored in the summary of the snapshot that contains the rows, so both change together.
 *
 * @param offsets the next offset of each partition of the topic
 * @param feed the feed of the table's changes, empty = none yet
 * @param feedMillis time of the latest of its events; 0 in tables of earlier versions
 * @param pastFeeds earlier feeds of the node, whose remaining events are ignored
 */
record Position(Map<Integer, Long> offsets, String feed, long feedMillis, Set<String> pastFeeds) {
  static final Position START = new Position(Map.of(), "", 0, Set.of());

  /** The property in the summary. */
  static final String PROPERTY = "defradb.position";

  private static final ObjectMapper JSON = new ObjectMapper();

  Position {
    offsets = Map.copyOf(offsets);
    pastFeeds = Set.copyOf(pastFeeds);
  }

  static Position of(Table table) {
    return of(SnapshotUtil.currentAncestors(table));
  }

  /**
   * Returns the position of the newest snapshot that has one. Compactions, for example, create
   * snapshots without a position.
   *
   * @param snapshots newest first
   */
  static Position of(Iterable<Snapshot> snapshots) {
    boolean isEmpty = true;
    for (Snapshot snapshot : snapshots) {
      String text = snapshot.summary().get(PROPERTY);
      if (text != null) {
        return parse(text);
      }
      isEmpty = false;
    }
    if (!isEmpty) {
      throw new TableException(
          "The table has snapshots, but none tells how far its topic was read: its history has"
              + " expired, or somebody else made it",
          null);
    }
    return START;
  }

  private static Position parse(String text) {
    try {
      return JSON.readValue(text, Position.class);
    } catch (JsonProcessingException e) {
      throw new TableException("The table's position cannot be read: " + text, e);
    }
  }

  @Override
  public String toString() {
    try {
      return JSON.writeValueAsString(this);
    } catch (JsonProcessingException e) {
      throw new TableException("The table's position cannot be written", e);
    }
  }
}
