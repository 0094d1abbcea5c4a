package io.defradb.replication.job.announce;

import io.defradb.db.Database;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.PubSub;
import io.defradb.replication.protocol.docsync.PeerHeads;
import io.defradb.replication.protocol.topic.CommitTopics;
import io.defradb.schedule.Scheduler;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Pushes the changes that subscribing peers have missed, as a fallback for peers without set
 * reconciliation (the head exchange). These are this node's changes that were made while a
 * subscriber was disconnected, or that were announced to it but not merged. The progress of each
 * subscriber is stored, so it continues after a restart of either node. Thread-safe and
 * non-blocking.
 */
public final class SubscriberCatchUp implements PubSub.NewPeerListener, ConnectionListener {
  private final Services services;

  /** The connected subscribers. Used on the host's event loop only. */
  private final Map<PeerId, CatchUpTask> tasks = new HashMap<>();

  /**
   * The services shared by the tasks of all subscribers.
   *
   * @param hasHeadExchange returns whether a connected peer supports the head exchange
   */
  public record Services(
      Host host,
      Database database,
      CommitTopics topics,
      PeerHeads heads,
      ConnectedSubscribers subscribers,
      Predicate<PeerId> hasHeadExchange,
      Scheduler scheduler) {}

  /** Creates the service. Register it with the host and the topics. */
  public SubscriberCatchUp(Services services) {
    this.services = services;
  }

  @Override
  public void arrived(PeerId peer, Set<String> subscribed) {
    stop(peer);
    var task = new CatchUpTask(peer, services);
    tasks.put(peer, task);
    task.start();
  }

  @Override
  public void disconnected(Connection connection) {
    PeerId peer = connection.remotePeer();
    if (!services.host.isConnected(peer)) {
      stop(peer);
    }
  }

  private void stop(PeerId peer) {
    CatchUpTask task = tasks.remove(peer);
    if (task != null) {
      task.stop();
    }
  }
}
