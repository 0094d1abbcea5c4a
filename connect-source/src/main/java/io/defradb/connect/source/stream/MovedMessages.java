package io.defradb.connect.source.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.client.Change;
import io.defradb.connect.hubs.Hub;
import io.defradb.connect.hubs.HubGroup;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the outbox messages that the devices of a moved site bring to their new group, and that the
 * former group publishes. A group counts as the former one only if each of its hubs had the commit
 * earlier. So two groups never leave a message to each other, whatever their clocks show. For one
 * thread.
 */
final class MovedMessages {
  private static final Logger LOG = LoggerFactory.getLogger(MovedMessages.class);
  private static final int COMMITS_MAX = 10_000;
  private static final Duration SILENT_PAUSE = Duration.ofMinutes(1);

  private final List<HubGroup> groups;
  private final Map<HubGroup, Long> failedNanos = new HashMap<>();

  MovedMessages(SourceSettings settings) {
    this.groups =
        settings.omissions().hasOutbox()
            ? settings.otherGroups().stream().map(HubGroup::new).toList()
            : List.of();
  }

  /** Returns the CIDs of the creations that another group has received before. */
  Set<String> find(List<? extends Change<?>> entries) {
    Set<String> moved = new HashSet<>();
    for (HubGroup group : groups) {
      Long failed = failedNanos.get(group);
      if (failed != null && System.nanoTime() - failed < SILENT_PAUSE.toNanos()) {
        continue;
      }
      List<Change<?>> candidates = new ArrayList<>(entries);
      candidates.removeIf(it -> it.op() != Change.Op.CREATE || it.peer() == null);
      try {
        for (Hub hub : group.all()) {
          candidates = receivedEarlier(hub, candidates);
        }
        candidates.forEach(it -> moved.add(it.cid()));
      } catch (DefraException e) {
        failedNanos.put(group, System.nanoTime());
        LOG.debug("Sending outbox messages without asking {}", group.all(), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new DefraException(ErrorCode.UNAVAILABLE, "the task was interrupted", e);
      }
    }
    return moved;
  }

  private static List<Change<?>> receivedEarlier(Hub hub, List<Change<?>> creations)
      throws InterruptedException {
    List<Change<?>> earlier = new ArrayList<>();
    for (int from = 0; from < creations.size(); from += COMMITS_MAX) {
      List<Change<?>> part =
          creations.subList(from, Math.min(creations.size(), from + COMMITS_MAX));
      ObjectNode body = JsonNodeFactory.instance.objectNode();
      part.stream().map(Change::cid).forEachOrdered(body.putArray("cids")::add);
      JsonNode times =
          hub.probes()
              .call("POST", "/changes/locate", body.toString().getBytes(StandardCharsets.UTF_8))
              .path("times");
      for (int i = 0; i < part.size(); i++) {
        Instant here = part.get(i).time();
        String there = times.path(i).asText();
        if (here != null && !there.isEmpty() && Instant.parse(there).isBefore(here)) {
          earlier.add(part.get(i));
        }
      }
    }
    return earlier;
  }
}
