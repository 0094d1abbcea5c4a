package io.defradb.replication.job.announce;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.PubSub;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.topic.CommitTopics;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Pushes recent commits to subscribing peers that have just connected and so missed their
 * announcement by gossip. Two nodes that have just started need a moment to connect, during which
 * gossip reaches no peer. Later subscriptions of a peer receive new commits only. Best effort.
 * Thread-safe.
 *
 * @param workers read the store
 */
public record NewPeerNotifier(
    Database database,
    CommitTopics topics,
    PeerId self,
    ConnectedSubscribers connectedSubscribers,
    Executor workers,
    InstantSource clock)
    implements PubSub.NewPeerListener {
  private static final Logger LOG = Loggers.get("net");

  /** Time within which two nodes that have just started are connected. */
  private static final Duration CONNECT_TIME = Duration.ofSeconds(2);

  private static final int COMMITS_MAX = 512;

  @Override
  public void arrived(PeerId peer, Set<String> subscribed) {
    try {
      workers.execute(() -> pushRecentCommits(peer, subscribed));
    } catch (RejectedExecutionException full) {
      LOG.atDebug().addKeyValue("Peer", peer).log("Too busy to push recent commits to a new peer");
    }
  }

  private void pushRecentCommits(PeerId peer, Set<String> subscribed) {
    Instant since = clock.instant().minus(CONNECT_TIME);
    try (Transaction transaction = database.beginSynced()) {
      long before = Math.max(0, transaction.log().newestSeq() - COMMITS_MAX);
      try (LogReader.Entries entries = transaction.log().after(before)) {
        for (LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
          PushLog log = entry.time().isBefore(since) ? null : log(transaction, entry);
          if (log != null
              && (topics.isInformed(peer, subscribed, log.chain())
                  || topics.isInformed(peer, subscribed, log.collectionId()))) {
            var _ = connectedSubscribers.call(peer, log);
          }
        }
      }
    }
  }

  /** Returns the message, or null for commits of other nodes and of protected collections. */
  private @Nullable PushLog log(Transaction transaction, LogEntry entry) {
    Cid cid = entry.cid();
    CollectionVersion collection =
        transaction.catalog().byVersionId(entry.schemaVersionId()).orElse(null);
    if (cid == null
        || collection == null
        || collection.policy() != null
        || entry.origin() instanceof Origin.Remote) {
      return null;
    }
    return PushLog.read(
            transaction.commits()::raw, entry.docId(), cid, collection.collectionId(), self)
        .orElse(null);
  }
}
