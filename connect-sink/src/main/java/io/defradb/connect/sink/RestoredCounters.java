package io.defradb.connect.sink;

import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.connect.sink.write.IngestClient;
import io.defradb.connect.sink.write.IngestClient.StoredPosition;
import io.defradb.connect.sink.write.KnownPosition;
import io.defradb.error.DefraException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the task before it repeats increments that a restored node has lost, because a peer may
 * send the original commits back, too. A position names the feed in which it was stored, so a task
 * that starts after the restore notices it as well. For the task's thread.
 */
final class RestoredCounters {
  private static final Logger LOG = LoggerFactory.getLogger(RestoredCounters.class);

  private final SinkSettings settings;
  private final IngestClient route;

  /** The last offset of each partition that the node had before it changed under this task. */
  private final Map<TopicPartition, Long> delivered = new HashMap<>();

  RestoredCounters(SinkSettings settings, IngestClient route) {
    this.settings = settings;
    this.route = route;
  }

  void nodeChanged(TopicPartition partition, long lastOffset) {
    delivered.put(partition, lastOffset);
  }

  void close(Collection<TopicPartition> partitions) {
    delivered.keySet().removeAll(partitions);
  }

  /**
   * Checks the positions from which partitions are about to be delivered.
   *
   * @throws org.apache.kafka.connect.errors.RetriableException if the node does not respond
   * @throws ConnectException if increments could count twice
   */
  void check(Map<TopicPartition, KnownPosition> opened) {
    if (!settings.node().hasHubs() && opened.keySet().stream().anyMatch(this::hasIncrements)) {
      try {
        checkCounting(opened);
      } catch (DefraException e) {
        throw StartedSink.unreachable(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new ConnectException("interrupted", e);
      }
    }
    close(opened.keySet());
  }

  private boolean hasIncrements(TopicPartition partition) {
    return !settings.forTopic(partition.topic()).incrementFields().isEmpty();
  }

  private void checkCounting(Map<TopicPartition, KnownPosition> opened)
      throws InterruptedException {
    Map<TopicPartition, String> countedIn = new HashMap<>();
    for (StoredPosition position : route.positions(settings.sink()).stored()) {
      countedIn.put(position.partition(), position.countedIn());
    }
    boolean isRestored = !route.restoredFrom().isEmpty();
    for (Map.Entry<TopicPartition, KnownPosition> entry : opened.entrySet()) {
      TopicPartition partition = entry.getKey();
      KnownPosition known = entry.getValue();
      if (!hasIncrements(partition) || known.feedId().equals(settings.acceptedRestore())) {
        continue;
      }
      String feedId = countedIn.getOrDefault(partition, "");
      boolean isRepeatable = settings.forTopic(partition.topic()).areIncrementsIdempotent();
      boolean mayBeFirstStart =
          countedIn.isEmpty() || countedIn.values().stream().anyMatch(id -> isOtherFeed(id, known));
      boolean hasLost = isBehind(partition, known, isRestored, mayBeFirstStart);
      // The position decides even if increments are idempotent now, because the lost ones were not.
      if (isOtherFeed(feedId, known) || (hasLost && !isRepeatable)) {
        requireNoPeers(partition, known);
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

  private void requireNoPeers(TopicPartition partition, KnownPosition known)
      throws InterruptedException {
    if (route.mayHavePeers()) {
      throw new ConnectException(
          "The node was restored, and has the records of "
              + partition
              + " before offset "
              + (known.offset() + 1)
              + ". If a peer sends the increments of later records back, applying these records"
              + " again counts them twice. If the peers have these increments, stop this connector"
              + " and set its offset to the first record that they lack. If no peer has them, set"
              + " crdt.increment.accepted.restore="
              + known.feedId()
              + " to apply the records again. crdt.increment.idempotent=true avoids this stop after"
              + " later restores.");
    }
  }
}
