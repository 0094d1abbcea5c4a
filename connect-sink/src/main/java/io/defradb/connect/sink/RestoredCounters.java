package io.defradb.connect.sink;

import io.defradb.connect.sink.mapping.Operation;
import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.connect.sink.write.IngestClient;
import io.defradb.connect.sink.write.IngestClient.StoredPosition;
import io.defradb.connect.sink.write.KnownPosition;
import io.defradb.error.DefraException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the task before it repeats increments that a restored node has lost, because a peer may
 * send the original commits back, too. A position names the feed in which it was stored, so a task
 * that starts after the restore notices it as well. A copy of the node's files keeps its feed, and
 * shows only in that the consumer group has passed increments which the node lacks. For the task's
 * thread.
 */
final class RestoredCounters {
  private static final Logger LOG = LoggerFactory.getLogger(RestoredCounters.class);
  private static final int LISTED_MAX = 100;

  private final SinkSettings settings;
  private final IngestClient route;

  /** The last offset of each partition that the node had before it changed under this task. */
  private final Map<TopicPartition, Long> delivered = new HashMap<>();

  /** The offset at which the consumer group has resumed each partition. */
  private final Map<TopicPartition, Long> resumedAt = new HashMap<>();

  /** The node's positions after which no increment must precede {@link #resumedAt}. */
  private final Map<TopicPartition, KnownPosition> watched = new HashMap<>();

  RestoredCounters(SinkSettings settings, IngestClient route) {
    this.settings = settings;
    this.route = route;
  }

  void nodeChanged(TopicPartition partition, long lastOffset) {
    delivered.put(partition, lastOffset);
  }

  void close(Collection<TopicPartition> partitions) {
    delivered.keySet().removeAll(partitions);
    resumedAt.keySet().removeAll(partitions);
    watched.keySet().removeAll(partitions);
  }

  /**
   * Notes the next offset of a delivery or a commit. A partition's first one precedes the seek to
   * the node's position.
   */
  void consumerIsAt(TopicPartition partition, long offset) {
    resumedAt.putIfAbsent(partition, offset);
  }

  /** Notes that all records before an offset were examined, after the seek. */
  void examinedUpTo(TopicPartition partition, long offset) {
    if (offset >= resumedAt.getOrDefault(partition, 0L)) {
      watched.remove(partition);
    }
  }

  boolean isWatched(TopicPartition partition) {
    return watched.containsKey(partition);
  }

  /** Returns whether a commit would erase the evidence that the node may lack increments. */
  boolean isExamining() {
    return watched.entrySet().stream()
        .anyMatch(it -> it.getValue().offset() + 1 < resumedAt.getOrDefault(it.getKey(), 0L));
  }

  /**
   * Checks a record that is about to be written. The offset of an increment is committed only when
   * the node has stored it.
   *
   * @throws org.apache.kafka.connect.errors.RetriableException if the node does not respond
   * @throws ConnectException if the node has lost the record's increments, and they could count
   *     twice
   */
  void check(TopicPartition partition, long offset, Operation operation) {
    KnownPosition known = watched.get(partition);
    if (known != null
        && !operation.increments().isEmpty()
        && offset > known.offset()
        && offset < resumedAt.getOrDefault(partition, 0L)) {
      run(() -> requireNoPeers(storedOffsets(), known.feedId()));
      watched.remove(partition);
    }
  }

  private Map<TopicPartition, Long> storedOffsets() throws InterruptedException {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    route
        .positions(settings.sink())
        .stored()
        .forEach(it -> offsets.put(it.partition(), it.offset()));
    return offsets;
  }

  /**
   * Checks the positions from which partitions are about to be delivered.
   *
   * @throws org.apache.kafka.connect.errors.RetriableException if the node does not respond
   * @throws ConnectException if increments could count twice
   */
  void check(Map<TopicPartition, KnownPosition> opened) {
    if (!settings.node().hasHubs() && opened.keySet().stream().anyMatch(this::hasIncrements)) {
      run(() -> checkCounting(opened));
    }
    delivered.keySet().removeAll(opened.keySet());
  }

  private interface NodeCheck {
    void run() throws InterruptedException;
  }

  private static void run(NodeCheck check) {
    try {
      check.run();
    } catch (DefraException e) {
      throw StartedSink.unreachable(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConnectException("interrupted", e);
    }
  }

  private boolean hasIncrements(TopicPartition partition) {
    return !settings.forTopic(partition.topic()).incrementFields().isEmpty();
  }

  private void checkCounting(Map<TopicPartition, KnownPosition> opened)
      throws InterruptedException {
    Map<TopicPartition, String> countedIn = new HashMap<>();
    Map<TopicPartition, Long> offsets = new HashMap<>();
    opened.forEach((partition, known) -> offsets.put(partition, known.offset()));
    for (StoredPosition position : route.positions(settings.sink()).stored()) {
      offsets.put(position.partition(), position.offset());
      countedIn.put(position.partition(), position.countedIn());
    }
    boolean isRestored = !route.restoredFrom().isEmpty();
    for (Map.Entry<TopicPartition, KnownPosition> entry : opened.entrySet()) {
      TopicPartition partition = entry.getKey();
      KnownPosition known = entry.getValue();
      watched.remove(partition);
      if (!hasIncrements(partition) || known.feedId().equals(settings.acceptedRestore())) {
        continue;
      }
      String feedId = countedIn.getOrDefault(partition, "");
      boolean isRepeatable = settings.forTopic(partition.topic()).areIncrementsIdempotent();
      boolean isNewlyAssigned = !delivered.containsKey(partition);
      if (isNewlyAssigned && known.isStored() && !isRepeatable && !settings.isPositionAdopted()) {
        watched.put(partition, known);
      }
      boolean mayBeFirstStart =
          countedIn.isEmpty() || countedIn.values().stream().anyMatch(id -> isOtherFeed(id, known));
      boolean hasLost = isBehind(partition, known, isRestored, mayBeFirstStart);
      // The position decides even if increments are idempotent now, because the lost ones were not.
      if (isOtherFeed(feedId, known) || (hasLost && !isRepeatable)) {
        requireNoPeers(offsets, known.feedId());
      } else if (isRestored && feedId.isEmpty() && !isRepeatable) {
        LOG.warn(
            "The node was restored, and the position of {} does not show whether that was before or"
                + " after its last record. Lost increments count twice if a peer sends them back"
                + " too. crdt.increment.idempotent=true prevents this for later records",
            partition);
      }
    }
  }

  private static boolean isOtherFeed(String countedIn, KnownPosition known) {
    return !countedIn.isEmpty() && !countedIn.equals(known.feedId());
  }

  /**
   * Returns whether records are about to be applied again, as far as this task can know.
   *
   * @param mayBeFirstStart whether this may be the sink's first start since the restore
   */
  private boolean isBehind(
      TopicPartition partition, KnownPosition known, boolean isRestored, boolean mayBeFirstStart) {
    boolean hasLostRecords = delivered.getOrDefault(partition, -1L) > known.offset();
    if (known.isStored()) {
      return hasLostRecords;
    }
    boolean isReplayed = known.deliveredFrom().isPresent();
    return isRestored
        && isReplayed
        && (hasLostRecords || (mayBeFirstStart && !settings.isPositionAdopted()));
  }

  /**
   * Stops the task if the node may have peers. The error lists the partitions of all tasks, because
   * the setting that it names releases them all.
   *
   * @param offsets the last offset that the node has of each partition
   */
  private void requireNoPeers(Map<TopicPartition, Long> offsets, String feedId)
      throws InterruptedException {
    if (route.mayHavePeers()) {
      String next =
          offsets.keySet().stream()
              .filter(this::hasIncrements)
              .sorted(
                  Comparator.comparing(TopicPartition::topic)
                      .thenComparingInt(TopicPartition::partition))
              .limit(LISTED_MAX)
              .map(partition -> partition + " at " + (offsets.getOrDefault(partition, -1L) + 1))
              .collect(Collectors.joining(", "));
      throw new ConnectException(
          "The node was restored. If a peer sends the lost increments back, applying their records"
              + " again counts them twice. The sink would continue "
              + next
              + "; GET /api/v0/ingest/positions lists all positions, and a partition without one"
              + " begins again. First stop this connector, and set the offset of every partition"
              + " whose increments the peers have to the first record that they lack. Only then set"
              + " crdt.increment.accepted.restore="
              + feedId
              + ", which resumes all partitions. crdt.increment.idempotent=true avoids this stop"
              + " after later restores.");
    }
  }
}
