package io.defradb.acp;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The owner and the relationships of one document, in the form in which nodes exchange them. {@link
 * #merge} is commutative, associative and idempotent.
 *
 * @param owner a DID, {@link #PUBLIC} or {@link #CLOSED}
 * @param creator the peer ID of the node that has created the document, or has delivered a closed
 *     one; empty = this node
 */
public record DocumentRights(
    String owner, String creator, SortedMap<Key, RelationshipState> relationships) {
  /** The owner of a document that was created without an identity. */
  public static final String PUBLIC = "";

  /** The owner of a document whose rights have not arrived. No identity has this DID. */
  public static final String CLOSED = "?";

  private static final int ENTRY_BYTES = 24;

  /** Orders rights of different owners, the prevailing ones first. */
  private static final Comparator<DocumentRights> PRECEDENCE =
      Comparator.comparing(DocumentRights::isClosed)
          .thenComparing(DocumentRights::isPublic)
          .thenComparing(DocumentRights::owner);

  /**
   * Identifies a relationship to the document.
   *
   * @param actor a DID, or {@code *} for everyone
   */
  public record Key(String relation, String actor) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int order = relation.compareTo(other.relation);
      return order != 0 ? order : actor.compareTo(other.actor);
    }
  }

  public DocumentRights {
    relationships = Collections.unmodifiableSortedMap(new TreeMap<>(relationships));
  }

  /** Creates rights without relationships. */
  public DocumentRights(String owner, String creator) {
    this(owner, creator, new TreeMap<>());
  }

  public boolean isPublic() {
    return owner.equals(PUBLIC);
  }

  public boolean isClosed() {
    return owner.equals(CLOSED);
  }

  /** Returns the same rights with another creator. */
  public DocumentRights withCreator(String peerId) {
    return new DocumentRights(owner, peerId, relationships);
  }

  /** Returns the owner and the revoked relationships, without those that are granted. */
  public DocumentRights withoutGrants() {
    var revoked = new TreeMap<>(relationships);
    revoked.values().removeIf(RelationshipState::isGranted);
    return new DocumentRights(owner, creator, revoked);
  }

  /**
   * Combines the rights that two nodes have recorded. An owner prevails over none, and a smaller
   * DID over a greater one. The relationships of the other owner are discarded.
   */
  public DocumentRights merge(DocumentRights other) {
    if (!owner.equals(other.owner)) {
      return PRECEDENCE.compare(this, other) < 0 ? this : other;
    }
    var merged = new TreeMap<>(relationships);
    other.relationships.forEach((key, state) -> merged.merge(key, state, RelationshipState::merge));
    return new DocumentRights(
        owner, creator.compareTo(other.creator) < 0 ? creator : other.creator, merged);
  }

  /** Returns the approximate size in a message, in bytes. */
  public long size() {
    long bytes = ENTRY_BYTES + (long) owner.length() + creator.length();
    for (Map.Entry<Key, RelationshipState> entry : relationships.entrySet()) {
      bytes += entry.getKey().relation.length() + entry.getKey().actor.length();
      bytes += ENTRY_BYTES * (1L + entry.getValue().revocations().size());
    }
    return bytes;
  }
}
