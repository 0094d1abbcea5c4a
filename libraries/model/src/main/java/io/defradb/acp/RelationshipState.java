package io.defradb.acp;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The replicated state of one relationship, as an element of a remove-wins set. A grant holds only
 * if its node knew all revocations. No clock is involved.
 *
 * @param revocations a version vector: the number of revocations by the ID of their replica
 */
public record RelationshipState(SortedMap<Long, Long> revocations, boolean isGranted) {
  /** The greatest number of revocations of one replica. */
  public static final long COUNT_MAX = Integer.MAX_VALUE;

  /** The state of a relationship that was neither granted nor revoked. */
  public static final RelationshipState ABSENT = new RelationshipState(new TreeMap<>(), false);

  public RelationshipState {
    revocations = Collections.unmodifiableSortedMap(new TreeMap<>(revocations));
  }

  RelationshipState granted() {
    return new RelationshipState(revocations, true);
  }

  RelationshipState revoked(long replica) {
    long id = replica;
    while (revocations.getOrDefault(id, 0L) >= COUNT_MAX) { // a faulty peer has used up the count
      id++;
    }
    var counts = new TreeMap<>(revocations);
    counts.merge(id, 1L, Long::sum);
    return new RelationshipState(counts, false);
  }

  /** Combines the states of two nodes. */
  public RelationshipState merge(RelationshipState other) {
    var counts = new TreeMap<>(revocations);
    other.revocations.forEach((replica, count) -> counts.merge(replica, count, Math::max));
    return new RelationshipState(
        counts,
        (isGranted && counts.equals(revocations))
            || (other.isGranted && counts.equals(other.revocations)));
  }
}
