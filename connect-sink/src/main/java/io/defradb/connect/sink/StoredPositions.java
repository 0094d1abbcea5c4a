package io.defradb.connect.sink;

import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.connect.sink.settings.SinkSettings.NodeChange;
import io.defradb.connect.sink.write.IngestClient;
import io.defradb.connect.sink.write.IngestClient.StoredPosition;
import io.defradb.connect.sink.write.KnownPosition;
import io.defradb.connect.sink.write.TopicIdentity;
import io.defradb.error.DefraException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the Kafka offsets that the DefraDB node has stored for the sink connector, and checks that
 * they belong to the current cluster and topics.
 */
final class StoredPositions {
  private final SinkSettings settings;
  private final IngestClient route;
  private final TopicIdentities identities;

  StoredPositions(SinkSettings settings, IngestClient route, TopicIdentities identities) {
    this.settings = settings;
    this.route = route;
    this.identities = identities;
  }

  /**
   * Returns a position for each of {@code partitions}.
   *
   * @throws org.apache.kafka.connect.errors.RetriableException if the node or the cluster does not
   *     respond
   * @throws ConnectException if a position belongs to another cluster or topic
   */
  Map<TopicPartition, KnownPosition> of(Collection<TopicPartition> partitions) {
    Map<TopicPartition, StoredPosition> stored = new HashMap<>();
    try {
      IngestClient.Positions answer = route.begin(settings.sink(), partitions);
      for (StoredPosition position : answer.stored()) {
        stored.put(position.partition(), position);
      }
      Map<String, TopicIdentity> topics = new HashMap<>();
      Map<TopicPartition, KnownPosition> known = new HashMap<>();
      for (TopicPartition assigned : partitions) {
        TopicIdentity topic = topics.computeIfAbsent(assigned.topic(), identities::of);
        known.put(
            assigned,
            known(stored.get(assigned), topic, answer.feedId()).among(assigned, answer.stored()));
      }
      return known;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConnectException("interrupted", e);
    } catch (DefraException e) {
      throw StartedSink.unreachable(e);
    }
  }

  private KnownPosition known(
      @Nullable StoredPosition position, TopicIdentity identity, String feedId)
      throws InterruptedException {
    if (position == null) {
      return settings.nodeChange() == NodeChange.REPLAY
          ? KnownPosition.from(identity, feedId, 0)
          : KnownPosition.none(identity, feedId);
    }
    if (!isOf(position, identity)) {
      return adopted(position, identity, feedId);
    }
    boolean isProven = !position.topicId().isEmpty() && !identity.topicId().isEmpty();
    return KnownPosition.stored(
        identity, feedId, position.offset(), isProven ? "" : position.digest());
  }

  /**
   * Handles a position of another cluster or topic. It is rejected with a message that shows both,
   * or deleted if the settings allow it.
   */
  private KnownPosition adopted(StoredPosition position, TopicIdentity identity, String feedId)
      throws InterruptedException {
    if (!settings.isPositionAdopted()) {
      throw new ConnectException(
          "The node's position for "
              + position.partition()
              + " is of cluster '"
              + position.clusterId()
              + "', topic id '"
              + position.topicId()
              + "', but the records are of cluster '"
              + identity.clusterId()
              + "', topic id '"
              + identity.topicId()
              + "'. To read the topic from its beginning, set"
              + " defradb.position.adopt=true.");
    }
    route.forget(settings.sink(), position.partition());
    return KnownPosition.from(identity, feedId, 0);
  }

  /** Returns false if the position is known to be of another cluster or topic. */
  static boolean isOf(StoredPosition position, TopicIdentity identity) {
    return agrees(position.clusterId(), identity.clusterId())
        && agrees(position.topicId(), identity.topicId());
  }

  private static boolean agrees(String stored, String given) {
    return stored.isEmpty() || given.isEmpty() || stored.equals(given);
  }
}
