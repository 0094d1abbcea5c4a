package io.defradb.connect.sink;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.hubs.Hub;
import io.defradb.connect.sink.write.IngestClient.StoredPosition;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The positions of a sink on one hub, as they were read at one moment.
 *
 * @param takeovers by partition, the offset after which the hub may have written records that
 *     another hub has written too. Older values can then win until the hub has caught up
 */
record HubPositions(
    Hub hub,
    String sink,
    String feedId,
    Map<TopicPartition, StoredPosition> stored,
    Map<TopicPartition, Long> takeovers) {
  /** The changes of a position that a node supports. */
  enum Move {
    START,
    COPY,
    TAKEOVER,
    SETTLE
  }

  static HubPositions read(Hub hub, String sink) throws InterruptedException {
    JsonNode response = hub.probes().ingestPositions(sink);
    Map<TopicPartition, StoredPosition> stored = new HashMap<>();
    Map<TopicPartition, Long> takeovers = new HashMap<>();
    for (JsonNode each : response.path("positions")) {
      StoredPosition position = HttpIngestClient.position(each);
      stored.put(position.partition(), position);
      if (each.has("takeover")) {
        takeovers.put(position.partition(), each.path("takeover").asLong());
      }
    }
    return new HubPositions(hub, sink, response.path("feedId").asText(), stored, takeovers);
  }

  /** Returns the last stored offset; -1 = none. */
  long offset(TopicPartition partition) {
    StoredPosition position = stored.get(partition);
    return position == null ? -1 : position.offset();
  }

  /** Changes a position on the hub. This record keeps its values. */
  void move(Move move, StoredPosition position) throws InterruptedException {
    ObjectNode body =
        JsonNodeFactory.instance
            .objectNode()
            .put("move", move.name().toLowerCase(Locale.ROOT))
            .put("feedId", feedId)
            .put("sink", sink)
            .put("clusterId", position.clusterId())
            .put("topic", position.partition().topic())
            .put("topicId", position.topicId())
            .put("partition", position.partition().partition())
            .put("offset", position.offset())
            .put("digest", position.digest());
    hub.probes().call("PUT", "/ingest/positions", body.toString().getBytes(StandardCharsets.UTF_8));
  }
}
