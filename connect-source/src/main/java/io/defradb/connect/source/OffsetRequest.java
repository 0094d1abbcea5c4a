package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.connect.settings.NodeConnectionConfig;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.HubGroups;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.error.DefraException;
import java.net.URI;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * Validates an operator's request to alter the source connector's offsets in Kafka Connect. Offsets
 * at which no task could resume are rejected with a reason.
 */
final class OffsetRequest {
  private static final List<String> ORDER =
      List.copyOf(new SourcePartition("", "", 0, 1, "any").toPartition().keySet());

  private OffsetRequest() {}

  /**
   * Checks offsets. A null offset is a reset and always valid, also for a partition of earlier
   * settings: Connect resets all stored partitions or none.
   */
  static void check(Map<String, String> given, Map<Map<String, ?>, Map<String, ?>> offsets) {
    Map<Map<String, ?>, Map<String, ?>> requested = new LinkedHashMap<>(offsets);
    requested.values().removeIf(Objects::isNull);
    if (requested.isEmpty()) {
      return;
    }
    requested.keySet().forEach(OffsetRequest::requireOrder);
    try {
      Map<String, Map<String, String>> groups = HubGroups.of(given);
      Map<String, List<JsonNode>> feeds = new HashMap<>();
      for (Map.Entry<Map<String, ?>, Map<String, ?>> entry : requested.entrySet()) {
        String name = Objects.toString(entry.getKey().get("group"), HubGroups.UNNAMED);
        Map<String, String> group = groups.get(name);
        if (group == null) {
          throw new ConnectException(
              "The partition "
                  + entry.getKey()
                  + " is rejected: this connector reads no such group");
        }
        SourceSettings settings = SourceSettings.of(group);
        List<JsonNode> known = feeds.get(name);
        if (known == null) {
          known = feeds(settings);
          feeds.put(name, known);
        }
        Object feedId = entry.getValue().get(SourceOffset.FEED_ID);
        JsonNode feed =
            known.stream()
                .filter(each -> each.path("feedId").asText().equals(feedId))
                .findFirst()
                .orElse(known.get(0));
        check(settings, feed, entry.getKey(), entry.getValue());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConnectException("interrupted", e);
    } catch (DefraException e) {
      throw new ConnectException("The offsets cannot be checked: " + e.getMessage(), e);
    }
  }

  /** Returns the feeds of the hubs that respond. Throws if none does. */
  private static List<JsonNode> feeds(SourceSettings settings) throws InterruptedException {
    NodeConnectionConfig node = settings.node();
    List<JsonNode> feeds = new ArrayList<>();
    for (URI hub : node.urls()) {
      try {
        feeds.add(node.to(hub, node.requestTimeout()).client(Clock.systemUTC()).changesInfo());
      } catch (DefraException e) {
        if (feeds.isEmpty() && hub.equals(node.urls().get(node.urls().size() - 1))) {
          throw e;
        }
      }
    }
    return feeds;
  }

  /**
   * Rejects another order of members, because the offset would be stored beside the one that tasks
   * read.
   */
  private static void requireOrder(Map<String, ?> partition) {
    List<String> order =
        partition.containsKey("group") ? ORDER : ORDER.subList(0, ORDER.size() - 1);
    if (partition.keySet().equals(Set.copyOf(order))
        && !List.copyOf(partition.keySet()).equals(order)) {
      throw new ConnectException(
          "The partition "
              + partition
              + " is rejected: Connect compares partitions as text, so write its fields in the"
              + " order "
              + String.join(", ", order));
    }
  }

  private static void check(
      SourceSettings settings, JsonNode feed, Map<String, ?> partition, Map<String, ?> requested) {
    SourcePartition sourcePartition;
    SourceOffset offset;
    try {
      sourcePartition = SourcePartition.parse(partition);
      offset = Objects.requireNonNull(SourceOffset.parse(requested));
    } catch (IllegalArgumentException e) {
      throw new ConnectException(
          "The offset " + requested + " of " + partition + " is rejected: " + e.getMessage(), e);
    }
    if (!sourcePartition.source().equals(settings.topicPrefix())
        || sourcePartition.shards() != settings.shards()) {
      throw new ConnectException(
          "The partition "
              + partition
              + " is rejected: this connector is source "
              + settings.topicPrefix()
              + " with defradb.shards="
              + settings.shards());
    }
    if (!settings.choice().has(sourcePartition.collection())) {
      throw new ConnectException(
          "The partition " + partition + " is rejected: this connector reads no such collection");
    }
    String feedId = feed.path("feedId").asText();
    if (!offset.feedId().equals(feedId)) {
      throw new ConnectException(
          "The offset " + requested + " is rejected: the node's feed is " + feedId);
    }
    long newest = feed.path("newestSeq").asLong();
    if (offset instanceof SourceOffset.Streaming streaming && streaming.seq() > newest) {
      throw new ConnectException(
          "The offset " + requested + " is rejected: the feed ends at seq " + newest);
    }
    long oldest = feed.path("oldestSeq").asLong();
    if (offset instanceof SourceOffset.Streaming streaming && streaming.seq() + 1 < oldest) {
      throw new ConnectException(
          "The offset " + requested + " is rejected: the feed begins at seq " + oldest);
    }
  }
}
