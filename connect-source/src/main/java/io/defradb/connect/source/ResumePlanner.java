package io.defradb.connect.source;

import io.defradb.client.NodeClient;
import io.defradb.connect.settings.WorkerFile;
import io.defradb.connect.source.metrics.SourceMetrics;
import io.defradb.connect.source.offset.DerivedFeeds;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.offset.View;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.OutputFormat;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides where each partition of a task resumes. It chooses the hub, translates the stored offsets
 * into that node's feed, and makes a {@link ResumePlan}. For the task's thread.
 */
final class ResumePlanner {
  private static final Logger LOG = LoggerFactory.getLogger(ResumePlanner.class);

  /** The phrases with which a node reports that entries have expired. */
  private static final List<String> EXPIRY_PHRASES =
      List.of("have expired", "retention has removed");

  private final SourceSettings settings;
  private final List<SourcePartition> sourcePartitions;
  private final StoredOffsets offsets;
  private final FirstPositions firstPositions;
  private final FeedInfoReader infos;
  private final DeliveryProgress delivery;
  private final SourceMetrics metrics;
  private final @Nullable HubFailover failover;
  private final Consumer<NodeClient> onHubChosen;
  private NodeClient client;
  private ResumePlan.Feed feed = new ResumePlan.Feed("", 0, 0);
  private ResumePlan.@Nullable Feed firstFeed;
  private DerivedFeeds derivedFeeds = DerivedFeeds.NONE;

  /** The derived ID that replaces a rejected one, if the node still has that feed. */
  private DerivedFeeds afterRejection = DerivedFeeds.NONE;

  /** The next step of the task. */
  sealed interface Decision {}

  /** The task stores offsets that were translated for another hub, and then plans again. */
  record Switch(Map<SourcePartition, SourceOffset> offsets) implements Decision {}

  /**
   * The task starts to read.
   *
   * @param unstored the first offsets that need a heartbeat
   */
  record Resume(ResumePlan plan, Map<SourcePartition, SourceOffset> unstored) implements Decision {}

  ResumePlanner(
      SourceSettings settings,
      List<SourcePartition> sourcePartitions,
      NodeClient client,
      StoredOffsets offsets,
      FirstPositions firstPositions,
      FeedInfoReader infos,
      DeliveryProgress delivery,
      SourceMetrics metrics,
      @Nullable HubFailover failover,
      Consumer<NodeClient> onHubChosen) {
    this.settings = settings;
    this.sourcePartitions = sourcePartitions;
    this.client = client;
    this.offsets = offsets;
    this.firstPositions = firstPositions;
    this.infos = infos;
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
   * Notes that the node has rejected a position in the feed of the last plan. Unless entries have
   * only expired, the node may reuse sequence numbers, and the feed is published under a new ID.
   */
  void noteGone(DefraException gone) {
    if (!isExpiry(gone)) {
      afterRejection = derivedFeeds.next(feed.id());
    }
  }

  /** Returns whether the node has rejected a position only because it has removed old entries. */
  static boolean isExpiry(DefraException gone) {
    return EXPIRY_PHRASES.stream().anyMatch(String.valueOf(gone.getMessage())::contains);
  }

  /** Returns the derived IDs for the next plan; none unless the feed may reuse numbers. */
  DerivedFeeds afterRejection() {
    return afterRejection;
  }

  /**
   * Makes a plan. It can be repeated if the node becomes unavailable.
   *
   * @param isReadAgain whether all data are read again, whatever the stored offsets say
   */
  Decision plan(boolean isReadAgain) throws InterruptedException {
    // Read before the node's feed state, because another task may still advance the offsets.
    Map<SourcePartition, SourceOffset> inConnect = offsets.read();
    Map<SourcePartition, SourceOffset> stored = firstPositions.addTo(inConnect);
    Map<SourcePartition, SourceOffset> latest = failover == null ? stored : failover.latest(stored);
    Map<SourcePartition, SourceOffset> translated =
        failover == null ? translateAtNode(stored) : translateAtHub(failover, latest, stored);
    firstFeed = Objects.requireNonNullElse(firstFeed, feed);
    warnOfLostCollections(stored);
    if (!WorkerFile.sendsExactlyOnce()) {
      translated =
          feed.restored()
              .afterUnstoredOffsets(
                  stored, translated, firstFeed, settings.start().isRepeatedWhenUnsure());
    }
    Map<SourcePartition, SourceOffset> resumed = offsets.of(translated, stored, feed);
    metrics.streaming().connected();
    if (failover != null && !isReadAgain) {
      Map<SourcePartition, SourceOffset> moved = moved(resumed, latest, stored);
      if (!moved.isEmpty()) {
        return new Switch(moved);
      }
    }

    List<CollectionState> states = statesAtAllHubs(resumed);
    derivedFeeds = latestDerivedFeeds(translated.values(), states);
    Set<SourcePartition> published = new HashSet<>(sourcePartitions);
    published.removeIf(
        partition -> states.stream().noneMatch(state -> state.hasPublished(partition)));
    if (!isReadAgain) {
      warnOfReset(published, resumed);
      warnOfOtherPublishers(published, resumed.keySet());
      warnOfUnknownView(resumed.values());
    }
    if (!settings.snapshotMode().isRepeated()
        && ResumePlan.lastRead(resumed.values(), feed, derivedFeeds) > feed.newest()) {
      afterRejection = derivedFeeds.next(feed.id()); // the plan rejects such offsets
    }
    var plan =
        new ResumePlan(
            settings, sourcePartitions, resumed, feed, isReadAgain, derivedFeeds, published);
    if (!isReadAgain) {
      FeedContinuityCheck.requireSame(
          client,
          feed,
          resumed.values().stream()
              .filter(offset -> !ResumePlan.isSuperseded(offset, derivedFeeds))
              .toList());
    }
    derivedFeeds = plan.derivedFeeds();
    afterRejection = DerivedFeeds.NONE;
    if (isReadAgain || plan.isRestored()) {
      delivery.distrust(resumed.values());
    }
    if (isReadAgain) {
      plan.begun().forEach(ResumePlanner::warnOfSkippedChanges);
    }
    Map<SourcePartition, SourceOffset> unstored = new LinkedHashMap<>(plan.begun());
    plan.streamed()
        .forEach((partition, offset) -> {
          boolean isUnknownToConnect =
              resumed.containsKey(partition) && !inConnect.containsKey(partition);
          if (isUnknownToConnect) {
            unstored.putIfAbsent(partition, offset);
          }
        });
    if (settings.heartbeat().isZero()) {
      unstored.keySet().removeIf(firstPositions::keeps);
    }
    unstored.replaceAll((partition, at) ->
        plan.replays().containsKey(partition) ? at.with(at.lineage().unsealed()) : at);
    return new Resume(plan, unstored);
  }

  private static void warnOfSkippedChanges(
      SourcePartition partition, SourceOffset.Streaming start) {
    LOG.warn(
        "The task cannot continue at its offsets, and snapshot.include.collection.list omits {}. It skips the changes up to seq {}, so the topic may lack documents and updates. Send the signal execute-snapshot for that collection",
        partition,
        start.seq());
  }

  /**
   * Warns of a restore while the connector was stopped. Connect cannot list the stored offsets, so
   * no task learns of a collection that the node has lost.
   */
  private void warnOfLostCollections(Map<SourcePartition, SourceOffset> stored) {
    if (!settings.choice().isFixed()
        && Objects.requireNonNull(firstFeed).id().equals(feed.id())
        && stored.values().stream().anyMatch(it -> feed.restored().continues(it.feedId()))) {
      LOG.warn(
          "The node was restored while this task was stopped. If it has lost a collection that is newer than the backup, the copies of that collection keep their rows. defradb-compare names such tables");
    }
  }

  /** Only the offsets show whether the node's files were replaced by an older copy. */
  private void warnOfReset(
      Set<SourcePartition> published, Map<SourcePartition, SourceOffset> resumed) {
    if (published.stream().anyMatch(partition -> !isSealed(resumed.get(partition)))) {
      LOG.warn(
          "The offsets of {} were reset or altered, so it cannot tell whether the node is an older copy. If you have copied the node's files back, stop it and run defradb renew-feed, or consumers ignore its new changes",
          settings.name());
      if (published.stream()
          .anyMatch(it -> !settings.eventFormat().keys().of(it.collection()).isEmpty())) {
        LOG.warn(
            "{} has message.key.columns, so copies keep the former keys of the changes that it has not sent",
            settings.name());
      }
    }
  }

  private void warnOfOtherPublishers(Set<SourcePartition> published, Set<SourcePartition> resumed) {
    for (SourcePartition partition : sourcePartitions) {
      if (feed.stateOf(partition).hasOtherPublisher()
          && !published.contains(partition)
          && !resumed.contains(partition)) {
        LOG.warn(
            "Another connector has written the topic of {}, and a first snapshot has no deletes. If this connector replaces it, reset the offsets after the snapshot, or copies keep deleted documents",
            partition);
      }
    }
  }

  /** Only the offsets show whether the connector's {@link View} has changed. */
  private void warnOfUnknownView(Collection<SourceOffset> resumed) {
    if (settings.format() != OutputFormat.COMMIT
        && resumed.stream().anyMatch(offset -> offset.lineage().view().equals(View.UNKNOWN))) {
      LOG.warn(
          "The offsets of {} are from an earlier release or were altered, so they do not show its former filter and identity. If you have changed those since a collection's last event, reset the offsets, or copies stay out of date. Also reset them if you have moved them back behind a repeated snapshot in a compacted topic, or copies can lose rows",
          settings.name());
    }
  }

  private static boolean isSealed(@Nullable SourceOffset offset) {
    return offset != null && offset.lineage().isSealed();
  }

  /** Returns the collections at this node, and at the other hubs if a partition has no offset. */
  private List<CollectionState> statesAtAllHubs(Map<SourcePartition, SourceOffset> resumed)
      throws InterruptedException {
    List<CollectionState> states = new ArrayList<>(feed.collections().values());
    if (failover != null && !resumed.keySet().containsAll(sourcePartitions)) {
      for (NodeClient other : failover.others()) {
        states.addAll(infos.read(other).collections().values());
      }
    }
    return states;
  }

  private DerivedFeeds latestDerivedFeeds(
      Collection<SourceOffset> stored, List<CollectionState> states) {
    boolean isStillRejected =
        afterRejection.generation(feed.id()) > derivedFeeds.generation(feed.id());
    return Stream.concat(
            stored.stream().map(offset -> offset.lineage().derivedFeeds()),
            states.stream().map(CollectionState::derivedFeeds))
        .reduce(isStillRejected ? afterRejection : derivedFeeds, DerivedFeeds::merge);
  }

  /** Returns the offsets in the feed of a single node, which may have been restored. */
  private Map<SourcePartition, SourceOffset> translateAtNode(
      Map<SourcePartition, SourceOffset> stored) throws InterruptedException {
    readFeed(stored);
    return feed.restored()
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
    Map<SourcePartition, SourceOffset> chosen = new HashMap<>(choice.offsets());
    chosen.replaceAll(
        (partition, at) -> feed.restored().afterSwitch(latest.getOrDefault(partition, at), at));
    return chosen;
  }

  private void readFeed(Map<SourcePartition, SourceOffset> stored) throws InterruptedException {
    long timeSeq = timeSeq(stored);
    feed = infos.read(client).withTimeSeq(timeSeq);
  }

  /** Returns the resumed offsets that are in this feed, while Connect has those of another feed. */
  private Map<SourcePartition, SourceOffset> moved(
      Map<SourcePartition, SourceOffset> resumed,
      Map<SourcePartition, SourceOffset> latest,
      Map<SourcePartition, SourceOffset> stored) {
    Map<SourcePartition, SourceOffset> moved = new HashMap<>();
    resumed.forEach((partition, offset) -> {
      SourceOffset before = latest.get(partition);
      boolean isStoredInFeed =
          before != null && isOfFeed(before) && isOfFeed(stored.getOrDefault(partition, before));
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
            .filter(name ->
                stored.keySet().stream().filter(it -> it.collection().equals(name)).count()
                    < settings.shards())
            .toList();
    return unread.isEmpty() ? 0 : new StartTime(client, unread, time).position();
  }
}
