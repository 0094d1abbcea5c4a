package io.defradb.replication.service;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Configures how a node exchanges commits with its peers.
 *
 * @param topics {@code null} = no gossip: only replicators and bitswap work
 * @param retryIntervals backoff before pending documents are retried; the last interval repeats
 */
public record ReplicationSettings(
    @Nullable Topics topics, List<Duration> retryIntervals, PeerPolicy policy) {
  public ReplicationSettings {
    retryIntervals = List.copyOf(retryIntervals);
  }

  /**
   * Configures the topics on which nodes announce commits to subscribers.
   *
   * @param subnet name of the group of nodes that announce commits to each other; empty = no group
   * @param documentsMax maximum number of subscribed documents with a topic of their own
   * @param isAutomatic whether the node also subscribes to the documents changed last on it
   */
  public record Topics(String subnet, int documentsMax, boolean isAutomatic) {
    public static final Topics DEFAULT = new Topics("", 100, false);
  }
}
