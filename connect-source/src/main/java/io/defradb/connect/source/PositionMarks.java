package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.client.NodeClient;
import io.defradb.connect.source.offset.DerivedFeeds;
import io.defradb.connect.source.offset.Lineage;
import io.defradb.connect.source.offset.Revision;
import io.defradb.connect.source.offset.SnapshotParts;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.offset.View;
import io.defradb.connect.source.settings.SourceSettings;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BinaryOperator;

/**
 * Reads and writes a connector's {@link FirstPositions} as marks of nodes. Unlike leases, marks do
 * not expire and delay nothing at the node. They cannot be deleted, so each name begins with a
 * version, and the highest version counts. For one thread.
 *
 * <pre>
 * position:    version collection shard shards feedId completeAfter derivedFeeds view revision(2)
 * its removal: version collection shard shards
 * reset:       version
 * </pre>
 *
 * <p>Of the marks with one name and one {@code seq}, a node keeps the lowest {@code otherSeq}. So
 * {@code seq} is 0, which is valid at every hub, and {@code otherSeq} counts down.
 */
final class PositionMarks {
  private static final long COUNTDOWN_START = 1L << 52;
  private static final int MARKS_PER_REQUEST = 1000;
  private static final Comparator<Entry> AGE =
      Comparator.comparingLong(Entry::version).thenComparingLong(Entry::seq);

  private final SourceSettings settings;
  private final String path;
  private final Map<SourcePartition, Entry> entries = new HashMap<>();
  private long lastVersion;
  private long resetVersion;

  /**
   * The latest mark of a partition.
   *
   * @param facts the words of its name from the feed ID on; empty for a removal
   */
  private record Entry(long version, List<String> facts, long seq) {
    static List<String> factsOf(SourceOffset at) {
      return List.of(
          at.feedId(),
          Long.toString(at.completeAfter()),
          at.lineage().derivedFeeds().toText(),
          at.lineage().view().toText(),
          at.lineage().revision().removals(),
          at.lineage().revision().values());
    }

    SourceOffset toOffset() {
      return new SourceOffset.Streaming(facts.get(0), seq, 0, SnapshotParts.NONE)
          .with(
              Lineage.NONE
                  .withCompleteAfter(Long.parseLong(facts.get(1)))
                  .with(DerivedFeeds.parse(facts.get(2)))
                  .with(View.parse(facts.get(3)))
                  .with(new Revision(facts.get(4), facts.get(5))));
    }
  }

  PositionMarks(SourceSettings settings) {
    this.settings = settings;
    String owner = String.join("\n", settings.name(), settings.topicPrefix(), settings.group());
    this.path =
        "/changes/marks/source-" + UUID.nameUUIDFromBytes(owner.getBytes(StandardCharsets.UTF_8));
  }

  /** Merges the marks of a node into the known ones. */
  void read(NodeClient node) throws InterruptedException {
    for (Map.Entry<String, JsonNode> mark :
        node.call("GET", path, null).path("marks").properties()) {
      List<String> words = List.of(mark.getKey().split(" ", -1));
      long version = Long.parseLong(words.get(0));
      lastVersion = Math.max(lastVersion, version);
      if (words.size() == 1) {
        resetVersion = Math.max(resetVersion, version);
        continue;
      }
      var partition =
          new SourcePartition(
              settings.topicPrefix(),
              words.get(1),
              Integer.parseInt(words.get(2)),
              Integer.parseInt(words.get(3)),
              settings.group());
      long seq = COUNTDOWN_START - mark.getValue().path(0).path("otherSeq").asLong();
      var entry = new Entry(version, words.subList(4, words.size()), seq);
      entries.merge(partition, entry, BinaryOperator.maxBy(AGE));
    }
    entries.values().removeIf(entry -> entry.version() < resetVersion);
  }

  /** Returns the known positions, for any number of shards. */
  Map<SourcePartition, SourceOffset> positions() {
    Map<SourcePartition, SourceOffset> positions = new HashMap<>();
    entries.forEach((partition, entry) -> {
      if (!entry.facts().isEmpty()) {
        positions.put(partition, entry.toOffset());
      }
    });
    return positions;
  }

  /** Sets a position, which reaches a node with {@link #write}. */
  void put(SourcePartition partition, SourceOffset.Streaming at) {
    List<String> facts = Entry.factsOf(at);
    Entry last = entries.get(partition);
    long version =
        last != null && last.facts().equals(facts) && last.seq() <= at.seq()
            ? last.version()
            : nextVersion();
    entries.put(partition, new Entry(version, facts, at.seq()));
  }

  /** Removes a position, and returns whether there was one. */
  boolean remove(SourcePartition partition) {
    Entry last = entries.get(partition);
    if (last == null || last.facts().isEmpty()) {
      return false;
    }
    entries.put(partition, new Entry(nextVersion(), List.of(), 0));
    return true;
  }

  /** Sends the positions and removals of some partitions to a node. */
  void write(NodeClient node, Collection<SourcePartition> partitions) throws InterruptedException {
    List<Map.Entry<String, Long>> marks =
        entries.entrySet().stream()
            .filter(it -> partitions.contains(it.getKey()))
            .map(it -> Map.entry(name(it.getKey(), it.getValue()), it.getValue().seq()))
            .toList();
    for (int from = 0; from < marks.size(); from += MARKS_PER_REQUEST) {
      post(node, marks.subList(from, Math.min(marks.size(), from + MARKS_PER_REQUEST)));
    }
  }

  /** Removes all positions of the connector at a node. */
  void reset(NodeClient node) throws InterruptedException {
    read(node);
    post(node, List.of(Map.entry(Long.toString(nextVersion()), 0L)));
  }

  /** Uses the time, so that a version also exceeds those of a hub that could not be read. */
  private long nextVersion() {
    lastVersion = Math.max(lastVersion + 1, System.currentTimeMillis());
    return lastVersion;
  }

  private static String name(SourcePartition partition, Entry entry) {
    String name =
        entry.version()
            + " "
            + partition.collection()
            + " "
            + partition.shard()
            + " "
            + partition.shards();
    return entry.facts().isEmpty() ? name : name + " " + String.join(" ", entry.facts());
  }

  private void post(NodeClient node, List<Map.Entry<String, Long>> marks)
      throws InterruptedException {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    body.put("feedId", node.changesInfo().path("feedId").asText());
    ObjectNode byName = body.putObject("marks");
    for (Map.Entry<String, Long> mark : marks) {
      byName
          .putObject(mark.getKey())
          .put("seq", 0)
          .put("otherSeq", COUNTDOWN_START - mark.getValue());
    }
    node.call("POST", path, body.toString().getBytes(StandardCharsets.UTF_8));
  }
}
