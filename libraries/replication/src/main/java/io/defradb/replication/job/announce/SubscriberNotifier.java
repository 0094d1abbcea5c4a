package io.defradb.replication.job.announce;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.topic.CommitTopics;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Pushes a commit directly by gRPC to connected subscribing peers that did not receive it by
 * gossip. This applies to commits held back by the throttle, long histories, which slow peers would
 * traverse for minutes, and dropped messages. The Go node queues 32 messages and drops further
 * ones. They request the parts of each commit that they receive, so they are called about commits
 * whose parts they do not request, and at once about commits that cannot be watched. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // calls are best effort
final class SubscriberNotifier {
  /** Time within which a peer requests the parts of an announced commit. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  /** Maximum number of watched commits, to limit memory. */
  private static final int WATCHED_MAX = 8192;

  private final CommitTopics topics;
  private final ConnectedSubscribers connectedSubscribers;
  private final EventLoop loop;
  private final AtomicInteger watched = new AtomicInteger();

  SubscriberNotifier(
      CommitTopics topics, ConnectedSubscribers connectedSubscribers, EventLoop loop) {
    this.topics = topics;
    this.connectedSubscribers = connectedSubscribers;
    this.loop = loop;
  }

  /**
   * Ensures that the subscribers receive a commit. Call it before the commit is published.
   *
   * @param isAnnounced whether it is published
   * @param isOpenToAll whether everyone may read it; slow peers are not called about protected ones
   */
  void notifySubscribers(PushLog log, boolean isAnnounced, boolean isOpenToAll) {
    topics
        .subscribersOf(log)
        .thenAccept(peers -> {
          for (PeerId peer : peers) {
            if (connectedSubscribers.fetchesOnlyMissing(peer)) {
              if (!isAnnounced) {
                connectedSubscribers.call(peer, log);
              }
            } else if (isOpenToAll) {
              notifySlowPeer(peer, log, isAnnounced);
            }
          }
        });
  }

  private void notifySlowPeer(PeerId peer, PushLog log, boolean isAnnounced) {
    Set<Cid> parts = log.parts();
    if (!isAnnounced || log.isLong() || parts.isEmpty() || watched.get() >= WATCHED_MAX) {
      connectedSubscribers.call(peer, log);
      return;
    }
    watched.incrementAndGet();
    CompletableFuture<Void> requested = connectedSubscribers.awaitRequested(peer, parts);
    loop.schedule(
        REQUEST_TIMEOUT,
        () -> {
          watched.decrementAndGet();
          if (requested.complete(null)) {
            connectedSubscribers.call(peer, log);
          }
        });
  }
}
