package io.defradb.db.account;

import io.defradb.acp.DocumentRights;
import java.util.Collection;
import java.util.stream.Collectors;

/**
 * The state of the store that ends the warning about a document. A cure that cannot be verified has
 * not happened.
 *
 * @param subject see the kinds; otherwise empty
 */
public record Cure(Kind kind, String subject) {
  /** Leaves the warning until it expires or is acknowledged. */
  public static final Cure NONE = new Cure(Kind.NONE, "");

  /** The ordinals are stored. */
  public enum Kind {
    NONE,
    /** The commit whose CID is the subject is applied. */
    APPLIED,
    /** The last write of each field has won. */
    WON,
    /** No other document has the unique values. The subject has the fields, joined by commas. */
    UNIQUE,
    /** The rights of a closed document have arrived. */
    OPENED,
    ERASED,
    /** A later write has replaced the concurrent values of the field that is the subject. */
    REWRITTEN,
    /**
     * No relationship of the subject is granted. Each line has a relation, a space and an actor.
     */
    REVOKED
  }

  /** Creates a cure without a subject. */
  public Cure(Kind kind) {
    this(kind, "");
  }

  /** Creates the cure that needs some relationships of a document to be revoked. */
  public static Cure revoked(Collection<DocumentRights.Key> relationships) {
    return new Cure(
        Kind.REVOKED, relationships.stream().map(Cure::line).collect(Collectors.joining("\n")));
  }

  /** Returns the line of a relationship in the subject of {@link Kind#REVOKED}. */
  public static String line(DocumentRights.Key relationship) {
    return relationship.relation() + " " + relationship.actor();
  }
}
