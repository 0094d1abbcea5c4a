package io.defradb.fleet.service;

import io.defradb.logging.Loggers;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;

/** Logs the beginning and the end of each outage that outlasts a restart. Thread-safe. */
final class HubOutageLog {
  private static final Logger LOG = Loggers.get("fleet");
  private static final int POLLS_BEFORE_WARNING = 6;

  /** The number of consecutive polls in which each subject was unreachable. */
  private final Map<String, Integer> polls = new HashMap<>();

  /** {@code unreachable} has the names of other hubs on a hub, and "all" on a device. */
  synchronized void poll(Set<String> unreachable) {
    polls.forEach((hub, count) -> {
      if (count >= POLLS_BEFORE_WARNING && !unreachable.contains(hub)) {
        LOG.atInfo().addKeyValue("Hub", hub).log("The outage of a hub has ended");
      }
    });
    polls.keySet().retainAll(unreachable);
    for (String hub : unreachable) {
      if (polls.merge(hub, 1, Integer::sum) == POLLS_BEFORE_WARNING) {
        LOG.atWarn()
            .addKeyValue("Hub", hub)
            .log("A hub is unreachable, so the changes for it wait on this node");
      }
    }
  }
}
