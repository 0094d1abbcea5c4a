package io.defradb.connect.source;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.NodeClient;
import io.defradb.connect.hubs.Hub;
import io.defradb.connect.hubs.HubGroup;
import io.defradb.connect.settings.OutageLog;
import io.defradb.connect.source.settings.CollectionSelector;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.SnapshotMode;
import io.defradb.connect.source.settings.Views;
import io.defradb.error.DefraException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the DefraDB node for the collections that match the Kafka source connector's regular
 * expressions, and reports when that set changes. It runs on its own thread until it is closed.
 */
final class CollectionWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CollectionWatch.class);
  private static final Duration STOP_WAIT = Duration.ofSeconds(5);

  /** The time for which tasks keep a dropped collection, so that they can report the drop. */
  private static final Duration DROP_GRACE = Duration.ofSeconds(45);

  private final List<NodeClient> clients;
  private final SourceSettings settings;
  private final CollectionSelector choice;
  private final Duration every;
  private final Runnable onChange;
  private final AtomicLong failures = new AtomicLong();
  private final Thread thread;
  private final Map<String, Long> missingSince = new HashMap<>();
  private final Set<String> reportedViews = ConcurrentHashMap.newKeySet();
  private List<String> known = List.of();
  private volatile boolean hasReadDrops;

  /**
   * @param onChange called on the watch's thread
   */
  CollectionWatch(SourceSettings settings, Runnable onChange) {
    this.clients =
        settings.node().hasHubs() || !settings.otherGroups().isEmpty()
            ? new HubGroup(settings.node()).all().stream().map(Hub::probes).toList()
            : List.of(settings.node().client(Clock.systemUTC()));
    this.settings = settings;
    this.choice = settings.choice();
    this.every = settings.discovery();
    this.onChange = onChange;
    this.thread = new Thread(this::run, "defradb-collections-" + settings.name());
    thread.setDaemon(true);
  }

  /** Returns the current collections, sorted; the previous ones while the node is unavailable. */
  List<String> refresh() throws InterruptedException {
    List<String> names = new ArrayList<>();
    try {
      for (JsonNode collection : get("/collections")) {
        String name = collection.path("schema").path("Name").asText();
        if (!Views.isView(collection)) {
          names.add(name);
        } else if (choice.has(name) && reportedViews.add(name)) {
          LOG.warn(Views.explain(name));
        }
      }
      if (!hasReadDrops) {
        readDrops();
        hasReadDrops = true;
      }
    } catch (DefraException e) {
      long failed = failures.incrementAndGet();
      if (OutageLog.isDue(failed)) {
        LOG.warn("Request for collections failed ({} times in a row): {}", failed, e.getMessage());
      }
      return known();
    }
    failures.set(0);
    return update(names, System.nanoTime());
  }

  /** Lets the tasks report the drops that have happened while the connector was stopped. */
  private void readDrops() throws InterruptedException {
    String path = "/changes/info?connector=" + NodeClient.encode(settings.name());
    for (JsonNode dropped : get(path).path("dropped")) {
      String name = dropped.asText();
      if (!choice.has(name)) {
        continue;
      }
      if (settings.snapshotMode() == SnapshotMode.ALWAYS) { // its snapshot would wait for the type
        LOG.warn(
            "The collection {} was dropped while the connector was stopped. Its documents stay in the topic until the connector runs with snapshot.mode=initial",
            name);
      } else {
        LOG.warn(
            "The collection {} was dropped while the connector was stopped. If the offsets were reset meanwhile, its documents stay in the topic: drop its tables",
            name);
        noteMissing(name, System.nanoTime());
      }
    }
  }

  private synchronized void noteMissing(String name, long now) {
    missingSince.putIfAbsent(name, now);
  }

  /** Returns the selected collections, given those that the node has at a time in nanoseconds. */
  synchronized List<String> update(List<String> present, long now) {
    SortedSet<String> names = new TreeSet<>(present);
    known.forEach(name -> noteMissing(name, now));
    missingSince.keySet().removeAll(names);
    missingSince.values().removeIf(since -> now - since > DROP_GRACE.toNanos());
    names.addAll(missingSince.keySet());
    known = choice.of(List.copyOf(names));
    return known;
  }

  /** Returns the response of the first hub that responds. */
  private JsonNode get(String path) throws InterruptedException {
    for (NodeClient client : clients.subList(0, clients.size() - 1)) {
      try {
        return client.call("GET", path, null);
      } catch (DefraException e) {
        LOG.debug("Requesting the collections from the next hub: {}", e.getMessage());
      }
    }
    return clients.get(clients.size() - 1).call("GET", path, null);
  }

  /** Returns whether a hub has ever listed its collections. */
  boolean hasResponse() {
    return hasReadDrops;
  }

  private synchronized List<String> known() {
    return known;
  }

  void start() {
    thread.start();
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(every.toMillis());
        List<String> before = known();
        boolean hadResponse = hasResponse();
        List<String> now = refresh();
        if (!now.equals(before) || hadResponse != hasResponse()) {
          LOG.info("The collections to read changed to {}, from {}", now, before);
          onChange.run();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join(STOP_WAIT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
