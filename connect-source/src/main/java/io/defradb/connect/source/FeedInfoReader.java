package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.NodeClient;
import io.defradb.connect.source.settings.SourceSettings;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads the node's description of its feed and of a task's collections. It remembers which
 * collections evict, because a restored node may have forgotten that. For the task's thread.
 */
final class FeedInfoReader {
  private final SourceSettings settings;
  private final Set<String> evicting = new HashSet<>();

  FeedInfoReader(SourceSettings settings) {
    this.settings = settings;
  }

  ResumePlan.Feed read(NodeClient client) throws InterruptedException {
    return read(client, settings.collections());
  }

  ResumePlan.Feed read(NodeClient client, List<String> names) throws InterruptedException {
    JsonNode info =
        client.call(
            "GET",
            "/changes/info?connector="
                + NodeClient.encode(settings.name())
                + (names.isEmpty()
                    ? ""
                    : "&collections=" + NodeClient.encode(String.join(",", names))),
            null);
    Map<String, CollectionState> collections = new HashMap<>();
    for (Map.Entry<String, JsonNode> described : info.path("collections").properties()) {
      String name = described.getKey();
      CollectionState state =
          CollectionState.parse(described.getValue(), settings, name, evicting.contains(name));
      collections.put(name, state);
      if (state.evicts()) {
        evicting.add(name);
      }
    }
    return new ResumePlan.Feed(
        info.path("feedId").asText(),
        info.path("newestSeq").asLong(),
        info.path("oldestImageSeq").asLong(),
        info.path("oldestSeq").asLong() > 1 || info.has("restoredFrom"),
        0,
        RestoredFeed.parse(info),
        collections);
  }
}
