package io.defradb.replication.gate;

import io.defradb.libp2p.protocol.gossipsub.Standing;
import io.defradb.schema.CollectionVersion;
import java.util.function.Predicate;

/**
 * The collections that one peer outside a fleet may read and write.
 *
 * @param standing {@code EXCLUDED} for a peer that nobody has named, and {@code FULL} for a peer
 *     that may read and write every collection
 * @param isAdmission whether an administrator has admitted the peer, which replaces a role of node
 *     access control
 * @param hasDocuments whether the peer may also read the single documents of its replicator
 */
public record Grant(
    Standing standing,
    Predicate<CollectionVersion> reads,
    Predicate<CollectionVersion> writes,
    boolean isAdmission,
    boolean hasDocuments) {
  public static final Grant NONE =
      new Grant(Standing.EXCLUDED, _ -> false, _ -> false, false, false);
  public static final Grant ALL = new Grant(Standing.FULL, _ -> true, _ -> true, false, false);
  public static final Grant DOCUMENTS =
      new Grant(Standing.DIRECT, NONE.reads, NONE.writes, false, true);

  /** Lets a peer read and write the selected collections. */
  public static Grant of(Predicate<CollectionVersion> collections) {
    return new Grant(Standing.DIRECT, collections, collections, false, false);
  }

  public Grant withoutReads() {
    return new Grant(standing, NONE.reads, writes, isAdmission, false);
  }

  public Grant withoutWrites() {
    return new Grant(standing, reads, NONE.writes, isAdmission, hasDocuments);
  }

  Grant asAdmission() {
    return new Grant(standing, reads, writes, true, hasDocuments);
  }

  /** Returns the union with another grant. */
  public Grant or(Grant other) {
    return new Grant(
        standing.compareTo(other.standing) > 0 ? standing : other.standing,
        reads.or(other.reads),
        writes.or(other.writes),
        isAdmission || other.isAdmission,
        hasDocuments || other.hasDocuments);
  }

  boolean covers(CollectionVersion collection) {
    return reads.test(collection) || writes.test(collection);
  }
}
