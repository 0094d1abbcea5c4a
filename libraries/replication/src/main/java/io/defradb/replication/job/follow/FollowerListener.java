package io.defradb.replication.job.follow;

import io.defradb.embedded.sync.SyncProblem;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.gate.changes.Room;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tells a {@link LogFollower} what to follow, and receives its progress. It is called in the
 * follower's scope, so it may use the store, and must not wait for a peer. A page has a part for
 * each of the collections that are passed with it.
 */
public interface FollowerListener {
  /** Returns the collections for the next request, in a stable order. */
  List<FollowedCollection> collections();

  /** Returns the other hubs with the same documents, whose positions the peer may continue from. */
  default List<PeerId> otherHubs() {
    return List.of();
  }

  /** Returns how much of a collection a new list should have. */
  default Room room(CollectionVersion collection) {
    return Room.UNLIMITED;
  }

  /** Updates the local types. It is called when the peer's may have changed, and on each retry. */
  default CompletionStage<?> updateTypes() {
    return CompletableFuture.completedFuture(true);
  }

  /** Receives a page before its documents are fetched. */
  void listed(List<FollowedCollection> collections, PullPage page);

  /** Reports that changes of the peer are being received. */
  void receiving();

  /**
   * Receives a page after its documents were fetched. Returns whether a problem remains, so that
   * the follower retries with a backoff.
   *
   * @param failures the problems of the first documents that could not be fetched
   * @param round the last round that was requested before the page. Unless the peer has more, the
   *     database now has everything that the peer had at the time of that request
   */
  boolean applied(
      List<FollowedCollection> collections, PullPage page, List<SyncProblem> failures, long round);
}
