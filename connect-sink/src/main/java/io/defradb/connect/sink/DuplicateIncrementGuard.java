package io.defradb.connect.sink;

import io.defradb.connect.sink.mapping.Operation;
import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.connect.sink.write.IngestClient;
import io.defradb.connect.sink.write.IngestClient.StoredPosition;
import io.defradb.connect.sink.write.KnownPosition;
import io.defradb.error.DefraException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Prevents double counting by rejecting Kafka records whose counter increments another sink
 * connector has already applied to the same collection. The node stores positions by sink name, so
 * a connector that was deleted and created again under another name starts with the first record.
 * For one thread.
 */
final class DuplicateIncrementGuard {
  /** A sink that may have written counters of a collection. */
  private record Writer(String sink, String collection, Set<String> counters) {}

  private final SinkSettings settings;
  private final IngestClient route;
  private final Map<TopicPartition, Map<String, StoredPosition>> others = new HashMap<>();
  private final Map<Writer, Boolean> counted = new HashMap<>();

  DuplicateIncrementGuard(SinkSettings settings, IngestClient route) {
    this.settings = settings;
    this.route = route;
  }

  /**
   * Reads the positions of other sinks for partitions in which this one has stored nothing.
   *
   * @throws org.apache.kafka.connect.errors.RetriableException if the node does not respond
   */
  void open(Map<TopicPartition, KnownPosition> opened) {
    close(opened.keySet());
    boolean isCounting =
        opened.keySet().stream()
                .anyMatch(it -> !settings.forTopic(it.topic()).incrementFields().isEmpty())
            && !settings.isPositionAdopted();
    if (!isCounting || opened.values().stream().allMatch(KnownPosition::isStored)) {
      return;
    }
    query(() -> {
      route.positionsBySink().forEach((sink, stored) -> add(sink, stored, opened));
      return true;
    });
  }

  private void add(
      String sink, List<StoredPosition> stored, Map<TopicPartition, KnownPosition> opened) {
    for (StoredPosition position : stored) {
      KnownPosition known = opened.get(position.partition());
      if (known != null
          && !known.isStored()
          && !sink.equals(settings.sink())
          && StoredPositions.isOf(position, known.identity())) {
        others.computeIfAbsent(position.partition(), key -> new HashMap<>()).put(sink, position);
      }
    }
  }

  void close(Collection<TopicPartition> partitions) {
    others.keySet().removeAll(partitions);
  }

  /**
   * Rejects an increment that was already counted.
   *
   * @throws ConnectException if another sink has counted the record, or may have
   */
  void check(TopicPartition partition, long offset, Operation operation) {
    if (operation.increments().isEmpty()) {
      return;
    }
    for (Map.Entry<String, StoredPosition> other :
        others.getOrDefault(partition, Map.of()).entrySet()) {
      long last = other.getValue().offset();
      var writer =
          new Writer(
              other.getKey(),
              operation.collection(),
              settings.forTopic(partition.topic()).incrementFields());
      if (offset <= last && counted.computeIfAbsent(writer, this::isPossiblyApplied)) {
        throw new ConnectException(
            "The sink "
                + writer.sink()
                + " may have counted the records of "
                + partition
                + " up to offset "
                + last
                + " in "
                + writer.collection()
                + ", and this sink would count them again. To continue after them, stop this"
                + " connector and set its offset to "
                + (last + 1)
                + "; to count them a second time, set defradb.position.adopt=true.");
      }
    }
  }

  private boolean isPossiblyApplied(Writer writer) {
    Set<String> counters = new HashSet<>(writer.counters());
    return query(() -> route.mayHaveWritten(writer.sink(), writer.collection(), counters));
  }

  private interface NodeQuery {
    boolean query() throws InterruptedException;
  }

  private static boolean query(NodeQuery nodeQuery) {
    try {
      return nodeQuery.query();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConnectException("interrupted", e);
    } catch (DefraException e) {
      throw StartedSink.unreachable(e);
    }
  }
}
