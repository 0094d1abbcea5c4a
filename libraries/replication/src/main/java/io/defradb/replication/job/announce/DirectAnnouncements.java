package io.defradb.replication.job.announce;

import io.defradb.db.CommitReader;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.Standing;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.topic.CommitTopics;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Informs subscribers of new commits by pushes instead of gossip, if only readers may learn of
 * them. The pusher checks the rights of each recipient. Commits of other nodes are passed on, too,
 * because gossip forwards nothing then. Thread-safe and non-blocking.
 *
 * @param workers read the store
 */
record DirectAnnouncements(
    Database database,
    CommitTopics topics,
    PeerId self,
    ConnectedSubscribers subscribers,
    Executor workers) {
  /**
   * A log entry with the ID of its collection.
   *
   * @param isGossiped whether gossip may carry it among the peers that have every collection
   */
  record Change(String collectionId, LogEntry entry, boolean isGossiped) {
    /** Returns the DocID, or the collection ID for a commit of the collection itself. */
    String chain() {
      DocId docId = entry.docId();
      return docId == null ? collectionId : docId.text();
    }

    /** Returns the IDs by which a peer can subscribe to this change. */
    Stream<String> ids() {
      return Stream.of(collectionId, chain());
    }

    boolean isSubscribed(Function<String, Set<PeerId>> subscribers) {
      return ids().anyMatch(id -> !subscribers.apply(id).isEmpty());
    }
  }

  /** Completes when the pushes are scheduled. */
  CompletionStage<Void> announce(List<Change> changes) {
    return topics
        .subscribers(changes.stream().flatMap(Change::ids).toList())
        .thenCompose(found ->
            changes.stream().allMatch(it -> recipients(it, found).isEmpty())
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(() -> push(changes, found), workers));
  }

  private void push(List<Change> changes, Function<String, Set<PeerId>> found) {
    try (Transaction transaction = database.beginSynced()) {
      for (Change change : changes) {
        Set<PeerId> peers = recipients(change, found);
        transaction
            .catalog()
            .activeById(change.collectionId)
            .ifPresent(
                it -> peers.removeIf(peer -> subscribers.rules().refusal(peer, it).isPresent()));
        if (!peers.isEmpty()) {
          log(transaction.commits(), change)
              .ifPresent(log -> peers.forEach(peer -> call(peer, log)));
        }
      }
    }
  }

  /** Returns the subscribers that gossip does not inform. */
  private Set<PeerId> recipients(Change change, Function<String, Set<PeerId>> found) {
    Set<PeerId> peers = new HashSet<>(found.apply(change.collectionId));
    peers.addAll(found.apply(change.chain()));
    Predicate<PeerId> isFull = peer -> subscribers.rules().standing(peer) == Standing.FULL;
    boolean isGossiped = change.isGossiped;
    if (!peers.isEmpty() && change.entry.origin() instanceof Origin.Remote remote) {
      PeerId sender = PeerId.parse(remote.peerId());
      peers.remove(sender);
      isGossiped &= isFull.test(sender);
    }
    if (isGossiped) {
      peers.removeIf(isFull);
    }
    return peers;
  }

  private void call(PeerId peer, PushLog log) {
    var _ = subscribers.call(peer, log); // it pushes the state that the peer may obtain
  }

  private Optional<PushLog> log(CommitReader commits, Change change) {
    DocId docId = change.entry.docId();
    return CommitAnnouncer.commitsOf(change.entry).stream()
        .findFirst()
        .flatMap(cid -> PushLog.read(commits::raw, docId, cid, change.collectionId, self));
  }
}
