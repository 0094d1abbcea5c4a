package io.defradb.connect.sink;

import io.defradb.connect.sink.write.IngestClient.StoredPosition;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides on which hub a sink task writes, and where its partitions begin there. A hub applies
 * again all records after its own position, some of which it may have received from another hub.
 * That is harmless once it has caught up. If another hub was interrupted while doing so, its older
 * values can win, so the records since the beginning of its takeover are applied once more.
 */
final class HubTakeover {
  private HubTakeover() {}

  /** Returns the hub that was written last: one in a takeover, or else the one that is ahead. */
  static HubPositions choose(List<HubPositions> hubs) {
    Comparator<HubPositions> order =
        Comparator.<HubPositions>comparingInt(hub -> hub.takeovers().size())
            .thenComparingLong(
                hub -> hub.stored().values().stream().mapToLong(each -> each.offset() + 1).sum());
    return hubs.stream()
        .reduce((best, next) -> order.compare(next, best) > 0 ? next : best)
        .orElseThrow();
  }

  /**
   * Prepares the position of a partition on the chosen hub.
   *
   * @param isComplete whether {@code others} are all other hubs
   * @throws DefraException UNAVAILABLE if the hub has not received the position yet
   */
  static void begin(
      TopicPartition partition, HubPositions chosen, List<HubPositions> others, boolean isComplete)
      throws InterruptedException {
    StoredPosition own = chosen.stored().get(partition);
    if (own == null) {
      if (others.stream().anyMatch(other -> other.offset(partition) >= 0)) {
        throw new DefraException(
            ErrorCode.UNAVAILABLE,
            "the hub lacks records that another hub has, and has no position yet",
            "URL",
            chosen.hub(),
            "Partition",
            partition);
      }
      return;
    }
    List<HubPositions> interrupted =
        others.stream().filter(other -> other.takeovers().containsKey(partition)).toList();
    if (isComplete
        && interrupted.isEmpty()
        && others.stream().allMatch(other -> other.offset(partition) <= own.offset())) {
      return;
    }
    long from = own.offset();
    for (HubPositions other : interrupted) {
      from = Math.min(from, other.takeovers().getOrDefault(partition, from));
    }
    chosen.move(
        HubPositions.Move.TAKEOVER,
        new StoredPosition(partition, own.clusterId(), own.topicId(), from, ""));
    for (HubPositions other : interrupted) {
      other.move(HubPositions.Move.SETTLE, Objects.requireNonNull(other.stored().get(partition)));
    }
  }
}
