package io.defradb.replication.job.provider;

import io.defradb.libp2p.host.Host;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Discovers nodes that subscribe to the same pub/sub topics through the DHT, and connects to them.
 * Each announces itself in the DHT as a provider of the topic's name, and searches for the others.
 * For one thread at a time.
 */
public final class TopicPeers {
  /** Maximum number of topics searched by one call. */
  private static final int TOPICS_MAX = 8;

  private static final int PEERS_MAX = 6;
  private static final Duration REPEAT = Duration.ofHours(1);

  private final Supplier<Set<String>> topics;
  private final BlockProviders providers;
  private final Host host;

  /** The time of the last search, by topic. */
  private final Map<String, Long> searched = new ConcurrentHashMap<>();

  /** Creates the service. {@code topics} returns the topics to which this node subscribes. */
  public TopicPeers(Supplier<Set<String>> topics, BlockProviders providers, Host host) {
    this.topics = topics;
    this.providers = providers;
    this.host = host;
  }

  /** Searches for subscribers of the topics that are due. Call it periodically. */
  public void search() {
    Set<String> current = topics.get();
    searched.keySet().retainAll(current);
    if (host.connections().isEmpty()) {
      return;
    }
    long now = host.loop().nanoTime();
    List<String> due =
        current.stream().filter(topic -> isDue(topic, now)).limit(TOPICS_MAX).toList();
    for (String topic : due) {
      searched.put(topic, now);
      Cid key = Cid.of(Cid.RAW, Bytes.utf8(topic).unsafeArray());
      var _ =
          providers
              .provide(key)
              .whenComplete((informed, failure) -> {
                if (failure != null || informed == 0) {
                  searched.remove(topic); // the next call tries again
                }
              })
              .thenCompose(informed -> providers.providers(key, PEERS_MAX))
              .thenAccept(found -> found.forEach(host::connect));
    }
  }

  private boolean isDue(String topic, long now) {
    Long last = searched.get(topic);
    return last == null || now - last >= REPEAT.toNanos();
  }
}
