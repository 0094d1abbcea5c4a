package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.DefraClient;
import io.defradb.connect.source.metrics.SourceMetrics;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides where each partition of a task resumes. It chooses the hub, translates the stored offsets
 * into that node's feed, and makes a {@link ResumePlan}. For the task's thread.
 */
final class ResumePlanner {
  private final SourceSettings settings;
  private final List<SourcePartition> sourcePartitions;
  private final StoredOffsets offsets;
  private final DeliveryProgress delivery;
  private final SourceMetrics metrics;
  private final @Nullable HubFailover failover;
  private final Consumer<DefraClient> onHubChosen;
  private DefraClient client;
  private ResumePlan.Feed feed = new ResumePlan.Feed("", 0, 0);

  /** The next step of the task. */
  sealed interface Decision {}

  /** The task stores offsets that were translated for another hub, and then plans again. */
  record Switch(Map<SourcePartition, SourceOffset> offsets) implements Decision {}

  /**
   * The task starts to read.
   *
   * @param unstored the first offsets that no event would store
   */
  record Resume(ResumePlan plan, Map<SourcePartition, SourceOffset> unstored) implements Decision {}

  ResumePlanner(
      SourceSettings settings,
      List<SourcePartition> sourcePartitions,
      DefraClient client,
      StoredOffsets offsets,
      DeliveryProgress delivery,
      SourceMetrics metrics,
      @Nullable HubFailover failover,
      Consumer<DefraClient> onHubChosen) {
    this.settings = settings;
    this.sourcePartitions = sourcePartitions;
    this.client = client;
    this.offsets = offsets;
    this.delivery = delivery;
    this.metrics = metrics;
    this.failover = failover;
    this.onHubChosen = onHubChosen;
  }

  /** Returns the feed of the last plan. */
  ResumePlan.Feed feed() {
    return feed;
  }

  /** Returns whether another feed has replaced that of the last plan, so that a new plan helps. */
  boolean isFeedReplaced() throws InterruptedException {
    if (failover != null) {
      return failover.isFeedReplaced();
    }
    try {
      return RestoredFeed.parse(client.changesInfo()).continues(feed.id());
    } catch (DefraException unavailable) {
      return false;
    }
  }

  /**
   * Makes a plan. It can be repeated if the node becomes unavailable.
   *
   * @param isReadAgain whether all data are read again, whatever the stored offsets say
   */
  Decision plan(boolean isReadAgain) throws InterruptedException {
    // Read before the node's feed state, because another task may still advance the offsets.
    Map<SourcePartition, SourceOffset> stored = offsets.read();
    Map<SourcePartition, SourceOffset> latest = failover == null ? stored : failover.latest(stored);
    Map<SourcePartition, SourceOffset> translated =
        failover == null ? translateAtNode(stored) : translateAtHub(failover, latest, stored);
    Map<SourcePartition, SourceOffset> resumed = offsets.of(translated, stored, feed);
    metrics.streaming().connected();
    if (failover != null && !isReadAgain) {
      Map<SourcePartition, SourceOffset> moved = moved(resumed, latest, stored);
      if (!moved.isEmpty()) {
        return new Switch(moved);
      }
    }

    var plan = new ResumePlan(settings, sourcePartitions, resumed, feed, isReadAgain);
    if (!isReadAgain) {
      FeedContinuityCheck.requireSame(client, feed, resumed.values());
    }
    if (isReadAgain || plan.isRestored()) {
      delivery.distrust(resumed.values());
    }
    Map<SourcePartition, SourceOffset> unstored = new LinkedHashMap<>(plan.begun());
    plan.streamed()
        .forEach(
            (partition, offset) -> {
              boolean isOfOtherShards =
                  resumed.containsKey(partition) && !stored.containsKey(partition);
              if (isOfOtherShards) {
                unstored.putIfAbsent(partition, offset);
              }
            });
    return new Resume(plan, unstored);
  }

  /** Returns the offsets in the feed of a single node, which may have been restored. */
  private Map<SourcePartition, SourceOffset> translateAtNode(
      Map<SourcePartition, SourceOffset> stored) throws InterruptedException {
    return RestoredFeed.parse(readFeed(stored))
        .translate(
            stored, delivery.lastSent(sourcePartitions), settings.snapshotMode().isRepeated());
  }

  /** Directs all requests to the chosen hub, and returns the offsets in its feed. */
  private Map<SourcePartition, SourceOffset> translateAtHub(
      HubFailover hubs,
      Map<SourcePartition, SourceOffset> latest,
      Map<SourcePartition, SourceOffset> stored)
      throws InterruptedException {
    HubFailover.Choice choice = hubs.choose(latest);
    client = choice.client();
    onHubChosen.accept(client);
    readFeed(stored);
    if (hubs.isFeedReplaced()) {
      throw new DefraException(ErrorCode.UNAVAILABLE, "the hub has restarted while it was chosen");
    }
    return choice.offsets();
  }

  /** Updates {@link #feed}, and returns the node's whole description of it. */
  private JsonNode readFeed(Map<SourcePartition, SourceOffset> stored) throws InterruptedException {
    long timeSeq = timeSeq(stored);
    JsonNode info = client.changesInfo();
    feed = ResumePlan.Feed.parse(info).withTimeSeq(timeSeq);
    return info;
  }

  /** Returns the resumed offsets that are in this feed, while Connect has those of another feed. */
  private Map<SourcePartition, SourceOffset> moved(
      Map<SourcePartition, SourceOffset> resumed,
      Map<SourcePartition, SourceOffset> latest,
      Map<SourcePartition, SourceOffset> stored) {
    Map<SourcePartition, SourceOffset> moved = new HashMap<>();
    resumed.forEach(
        (partition, offset) -> {
          SourceOffset before = latest.get(partition);
          boolean isStoredInFeed =
              before != null
                  && isOfFeed(before)
                  && isOfFeed(stored.getOrDefault(partition, before));
          if (isOfFeed(offset) && !isStoredInFeed) {
            moved.put(partition, offset);
          }
        });
    return moved;
  }

  private boolean isOfFeed(SourceOffset offset) {
    return offset.feedId().equals(feed.id());
  }

  /** Searches the configured time only while a partition has no offset, as old entries expire. */
  private long timeSeq(Map<SourcePartition, SourceOffset> stored) throws InterruptedException {
    Instant time = settings.start().sinceTime();
    if (time == null) {
      return 0;
    }
    List<String> unread =
        settings.collections().stream()
            .filter(
                name ->
                    stored.keySet().stream().filter(it -> it.collection().equals(name)).count()
                        < settings.shards())
            .toList();
    return unread.isEmpty() ? 0 : new StartTime(client, unread, time).position();
  }
}
