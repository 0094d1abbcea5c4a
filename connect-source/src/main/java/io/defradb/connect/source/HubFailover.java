package io.defradb.connect.source;

import io.defradb.client.NodeClient;
import io.defradb.connect.hubs.CollectionScopes;
import io.defradb.connect.hubs.Hub;
import io.defradb.connect.hubs.HubGroup;
import io.defradb.connect.hubs.LogComparison;
import io.defradb.connect.hubs.Mark;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the hub that a source task reads, and translates the task's offsets to it. The task with
 * the first shard also maintains the marks for that on all hubs. For the task's thread.
 */
final class HubFailover implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HubFailover.class);
  private static final Duration RELEASE_INTERVAL = Duration.ofMinutes(1);

  /** A hub, and the offsets in its feed as far as they can be translated. */
  record Choice(NodeClient client, Map<SourcePartition, SourceOffset> offsets) {}

  private final HubGroup hubs;
  private final List<SourcePartition> sourcePartitions;
  private final Map<Map<String, ?>, Map<String, ?>> sent = new HashMap<>();

  /** The feeds that the task has left with changes which the next hub may lack. */
  private final Set<String> uncompared = new HashSet<>();

  private @Nullable Hub current;
  private String feedId = "";
  private long releaseAt = System.nanoTime();

  HubFailover(
      SourceSettings settings, List<Integer> shards, List<SourcePartition> sourcePartitions) {
    this.hubs = new HubGroup(settings.node());
    this.sourcePartitions = List.copyOf(sourcePartitions);
    hubs.start(settings.readerName(shards));
    if (shards.contains(0)) {
      var scopes = new CollectionScopes(settings.collections());
      hubs.startPairs(
          settings.readerName(shards),
          scopes.names(),
          (hub, other) -> new LogComparison(hub, other, scopes)::step);
    }
  }

  /** Remembers the last offset of each partition, which Connect may not have stored yet. */
  void sent(List<SourceRecord> records) {
    records.forEach(record -> sent.put(record.sourcePartition(), record.sourceOffset()));
  }

  /** Returns the stored offsets, replaced by later ones that were sent. */
  Map<SourcePartition, SourceOffset> latest(Map<SourcePartition, SourceOffset> stored) {
    Map<SourcePartition, SourceOffset> latest = new HashMap<>(stored);
    for (SourcePartition partition : sourcePartitions) {
      SourceOffset offset = SourceOffset.parse(sent.get(partition.toPartition()));
      if (offset != null) {
        latest.put(partition, offset);
      }
    }
    return latest;
  }

  /**
   * Returns whether the hub is lost or has a new feed, so that the task must choose again.
   *
   * @throws ConnectException if the hubs do not replicate to each other
   */
  boolean isDue() {
    String fault = hubs.fault();
    if (fault != null) {
      throw new ConnectException(fault);
    }
    for (Hub other : hubs.responding()) {
      if (uncompared.remove(other.feedId())) {
        LOG.info("The hub {} has returned with its changes, so no repair is needed", other);
      }
    }
    Hub hub = current;
    return hub != null && (hubs.isReplaceable(hub) || !hub.feedId().equals(feedId));
  }

  /** Probes the hub now, and returns whether it has lost the feed that the task reads. */
  boolean isFeedReplaced() throws InterruptedException {
    Hub hub = current;
    return hub != null && (!hub.probe() || !hub.feedId().equals(feedId));
  }

  /**
   * Chooses a hub that can continue at the offsets, preferably the one that they belong to. If all
   * hubs respond and none can, the result has offsets of another feed.
   *
   * @throws DefraException UNAVAILABLE if only a hub that does not respond could continue
   */
  Choice choose(Map<SourcePartition, SourceOffset> offsets) throws InterruptedException {
    Hub former = current;
    current = null;
    Map<SourcePartition, SourceOffset> needed = new HashMap<>(offsets);
    if (sourcePartitions.stream().anyMatch(offsets::containsKey)) {
      needed
          .keySet()
          .retainAll(sourcePartitions); // the others belong to other tasks, or are obsolete
    }
    List<Hub> candidates = new ArrayList<>(hubs.requireResponding());
    Map<String, Long> counts =
        needed.values().stream()
            .collect(Collectors.groupingBy(SourceOffset::feedId, Collectors.counting()));
    candidates.sort(Comparator.comparingLong(hub -> -counts.getOrDefault(hub.feedId(), 0L)));
    for (Hub hub : candidates) {
      String feed = hub.feedId();
      Map<SourcePartition, SourceOffset> translated = translate(offsets, hub, feed);
      if (translated.entrySet().stream()
          .allMatch(each ->
              !needed.containsKey(each.getKey()) || each.getValue().feedId().equals(feed))) {
        if (!hub.equals(former)) {
          LOG.info("Reading the hub {}", hub);
        }
        return chosen(hub, feed, translated);
      }
    }
    if (candidates.size() < hubs.all().size()) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE,
          "no responding hub has the feed of the offsets, and no other hub was compared with it."
              + " If these hubs are gone, remove them from defradb.url: "
              + hubs.all().stream().filter(hub -> !candidates.contains(hub)).toList());
    }
    return chosen(candidates.get(0), candidates.get(0).feedId(), offsets);
  }

  private Choice chosen(Hub hub, String feed, Map<SourcePartition, SourceOffset> offsets) {
    current = hub;
    releaseAt = System.nanoTime();
    feedId = feed;
    return new Choice(hub.client(), offsets);
  }

  private Map<SourcePartition, SourceOffset> translate(
      Map<SourcePartition, SourceOffset> offsets, Hub hub, String feed)
      throws InterruptedException {
    Map<String, Map<String, List<Mark>>> marksByFeed = new HashMap<>();
    for (SourceOffset offset : offsets.values()) {
      if (!offset.feedId().equals(feed) && !marksByFeed.containsKey(offset.feedId())) {
        marksByFeed.put(offset.feedId(), hub.marks(offset.feedId()));
      }
    }
    Map<SourcePartition, SourceOffset> translated = new HashMap<>(offsets);
    translated.replaceAll((partition, offset) -> {
      Map<String, List<Mark>> marks = marksByFeed.getOrDefault(offset.feedId(), Map.of());
      List<Mark> history = marks.getOrDefault(partition.collection(), List.of());
      if (marks.isEmpty()) {
        return offset;
      }
      warnOfUncompared(offset, history, hub);
      return offset.translated(feed, seq -> Mark.translate(history, seq));
    });
    return translated;
  }

  private void warnOfUncompared(SourceOffset offset, List<Mark> history, Hub hub) {
    SourceOffset.Seen last = offset instanceof SourceOffset.Streaming at ? at.seen() : null;
    if (last != null
        && history.stream().allMatch(mark -> mark.otherSeq() < last.seq())
        && uncompared.add(offset.feedId())) {
      LOG.warn(
          "The topics have changes that the hub {} may lack. A restart of the former hub needs no action. If its store is lost, run defradb-compare --repair --lost-feeds {}",
          hub,
          offset.publishedFeedId());
    }
  }

  /** Returns the clients of the hubs that respond. */
  List<NodeClient> responding() {
    return hubs.responding().stream().map(Hub::probes).toList();
  }

  /** Returns {@link #responding} after each hub was probed. Throws UNAVAILABLE if it is empty. */
  List<NodeClient> requireResponding() throws InterruptedException {
    return hubs.requireResponding().stream().map(Hub::probes).toList();
  }

  /** Returns the clients of the other hubs that respond. */
  List<NodeClient> others() {
    return hubs.responding().stream().filter(hub -> !hub.equals(current)).map(Hub::probes).toList();
  }

  /**
   * Removes the task's lease from hubs that it has left, where it would look like a stuck reader.
   * Erasures there also stop waiting for the connector.
   */
  void releaseOthers(String consumer, String connector) throws InterruptedException {
    if (System.nanoTime() - releaseAt < 0) {
      return;
    }
    releaseAt = System.nanoTime() + RELEASE_INTERVAL.toNanos();
    for (NodeClient other : others()) {
      other.releaseChanges(consumer);
      other.releaseChanges(connector);
    }
  }

  @Override
  public void close() {
    hubs.close();
  }
}
