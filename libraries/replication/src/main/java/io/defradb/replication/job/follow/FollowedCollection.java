package io.defradb.replication.job.follow;

import io.defradb.replication.Sharing;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.changes.Room;
import io.defradb.schema.CollectionVersion;

/**
 * A collection about which a follower asks its peer.
 *
 * @param filter selects the pulled documents, as JSON; empty = none, the peer only reports whether
 *     it accepts pushes
 */
public record FollowedCollection(CollectionVersion version, String filter) {
  public boolean isPulled() {
    return !filter.isEmpty();
  }

  boolean isFiltered() {
    return isPulled() && !filter.equals(Sharing.UNFILTERED);
  }

  PullRequest.Selection selection(Room room) {
    return new PullRequest.Selection(version.collectionId(), filter, room);
  }
}
