package io.defradb.connect.sink;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/**
 * Asks the broker once per minute where partitions begin, without blocking the task. A consumer
 * skips deleted records silently, and an idle partition has no later record that shows the gap. For
 * one thread.
 */
final class TopicBeginnings {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final Admin admin;
  private final Map<TopicPartition, KafkaFuture<Long>> requested = new HashMap<>();
  private long dueNanos = System.nanoTime();

  TopicBeginnings(Admin admin) {
    this.admin = admin;
  }

  /** Passes on the responses that have arrived, and sends the next request if that is due. */
  void poll(Collection<TopicPartition> partitions, BiConsumer<TopicPartition, Long> receiver) {
    for (TopicPartition partition : Map.copyOf(requested).keySet()) {
      KafkaFuture<Long> response = requested.get(partition);
      if (response != null && response.isDone()) {
        requested.remove(partition);
        if (!response.isCompletedExceptionally()) { // The next request repeats a failed one.
          receiver.accept(partition, response.toCompletionStage().toCompletableFuture().join());
        }
      }
    }
    if (requested.isEmpty() && !partitions.isEmpty() && System.nanoTime() - dueNanos >= 0) {
      dueNanos = System.nanoTime() + INTERVAL.toNanos();
      Map<TopicPartition, OffsetSpec> request = new HashMap<>();
      partitions.forEach(partition -> request.put(partition, OffsetSpec.earliest()));
      var result = admin.listOffsets(request);
      partitions.forEach(
          it -> requested.put(it, result.partitionResult(it).thenApply(found -> found.offset())));
    }
  }
}
