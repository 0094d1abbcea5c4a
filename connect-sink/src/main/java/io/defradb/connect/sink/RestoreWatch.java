package io.defradb.connect.sink;

import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.connect.sink.write.IngestClient;
import io.defradb.connect.sink.write.KnownPosition;
import io.defradb.error.DefraException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the node was restored from a backup, and so lacks records that were delivered. On a
 * quiet topic no batch shows this. For the task's thread.
 */
final class RestoreWatch {
  static final Duration PAUSE = Duration.ofSeconds(5);
  private static final Logger LOG = LoggerFactory.getLogger(RestoreWatch.class);

  private final SinkSettings settings;
  private final IngestClient route;

  /** The feed of the node to which each partition was last delivered. */
  private final Map<TopicPartition, String> feedIds = new HashMap<>();

  private long dueNanos = System.nanoTime() + PAUSE.toNanos();

  RestoreWatch(SinkSettings settings, IngestClient route) {
    this.settings = settings;
    this.route = route;
  }

  void opened(TopicPartition partition, String feedId) {
    feedIds.put(partition, feedId);
  }

  void closed(Collection<TopicPartition> partitions) {
    feedIds.keySet().removeAll(partitions);
  }

  /**
   * Returns the partitions that can continue on a node with a new feed. Asks the node after each
   * pause.
   */
  Set<TopicPartition> changed() {
    if (feedIds.isEmpty() || System.nanoTime() - dueNanos < 0) {
      return Set.of();
    }
    try {
      return changedOn(route.positions(settings.sink()));
    } catch (DefraException unavailable) {
      LOG.debug("The node does not return its positions", unavailable);
      return Set.of();
    } catch (InterruptedException e) {
      throw interrupted(e);
    } finally {
      dueNanos = System.nanoTime() + PAUSE.toNanos();
    }
  }

  private Set<TopicPartition> changedOn(IngestClient.Positions now) throws InterruptedException {
    Set<TopicPartition> changed = new HashSet<>(feedIds.keySet());
    changed.removeIf(partition -> now.feedId().equals(feedIds.get(partition)));
    if (!changed.isEmpty()) {
      Set<String> origins = route.restoredFrom().keySet();
      changed.removeIf(partition ->
          !origins.contains(feedIds.get(partition))
              && now.stored().stream().noneMatch(stored -> stored.partition().equals(partition)));
    }
    return changed;
  }

  /** Begins a partition again if the backup is older than its first record. */
  KnownPosition resumed(TopicPartition partition, KnownPosition known) {
    String before = feedIds.getOrDefault(partition, known.feedId());
    return known.deliveredFrom().isEmpty()
            && !before.equals(known.feedId())
            && restoredFrom().contains(before)
        ? KnownPosition.from(known.identity(), known.feedId(), 0)
        : known;
  }

  private Set<String> restoredFrom() {
    try {
      return route.restoredFrom().keySet();
    } catch (DefraException e) {
      throw StartedSink.unreachable(e);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static ConnectException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new ConnectException("interrupted", e);
  }
}
