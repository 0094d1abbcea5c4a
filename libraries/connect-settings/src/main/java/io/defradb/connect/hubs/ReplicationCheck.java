package io.defradb.connect.hubs;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.NodeRefusal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Checks that hubs are different nodes, and that each has a replicator to each of the others. */
public final class ReplicationCheck {
  private ReplicationCheck() {}

  /** Returns the first fault between any two hubs; {@code null} = none. */
  public static @Nullable String fault(List<Hub> hubs, Collection<String> collections)
      throws InterruptedException {
    List<JsonNode> replicas = new ArrayList<>();
    for (Hub hub : hubs) {
      try {
        replicas.add(hub.probes().call("GET", "/changes/replicas", null));
      } catch (NodeRefusal e) {
        if (e.code().category().isRetryable() || e.status() >= 500) {
          throw e;
        }
        return hub + " does not list its replicas: " + e.getMessage();
      }
    }
    for (int from = 0; from < hubs.size(); from++) {
      for (int to = 0; to < hubs.size(); to++) {
        String fault =
            from == to
                ? null
                : fault(
                    hubs.get(from),
                    hubs.get(to),
                    replicas
                        .get(from)
                        .path("replicas")
                        .path(replicas.get(to).path("peerId").asText()),
                    collections);
        if (fault != null) {
          return fault;
        }
      }
    }
    return null;
  }

  private static @Nullable String fault(
      Hub from, Hub to, JsonNode pushed, Collection<String> collections) {
    if (from.feedId().equals(to.feedId())) {
      return from + " and " + to + " are the same node, or copies of one store";
    }
    Set<String> missing = new TreeSet<>(collections);
    pushed.forEach(name -> missing.remove(name.asText()));
    if (pushed.isArray() && missing.isEmpty()) {
      return null;
    }
    return from
        + " does not replicate "
        + (missing.isEmpty() ? "anything" : String.join(", ", missing))
        + " to "
        + to
        + ". Put the hubs into one group of a fleet, or give each a replicator to the other,"
        + " without a filter";
  }
}
