package io.defradb.replication;

import java.util.Locale;
import java.util.StringJoiner;

/**
 * A reason why a node does not show what another node has sent to it, or a warning about it.
 *
 * @param collection name of the collection; empty for a problem of the connection
 * @param docId empty for the collection's own commits and for a problem of the connection
 * @param field empty if the problem does not concern one field
 * @param commit CID of the commit or field block that causes the problem; may be empty
 * @param detail the cause and its remedy as a sentence. It never contains values of a document
 */
public record Problem(
    Cause cause, String collection, String docId, String field, String commit, String detail) {
  /** The remedy of a {@link Cause#LOST_WRITE}. */
  public static final String LOST_WRITE_REMEDY =
      "Fetch the document with `p2p document sync` and write again. In a fleet, write a type that only flows up at a hub";

  /** The kind of a problem. Its label is stored and sent to peers. */
  public enum Cause implements WarningCause {
    UNREACHABLE(Effect.UNDELIVERED),
    OTHER_PEER(Effect.UNDELIVERED),
    CLONED_PEER(Effect.UNDELIVERED),
    WRONG_CLOCK(Effect.UNDELIVERED),
    RELAY_LIMIT(Effect.UNDELIVERED),
    PUSH_FAILED(Effect.UNDELIVERED),
    MISSING_COLLECTION(Effect.UNDELIVERED),
    MISSING_BLOCKS(Effect.UNDELIVERED),
    NOT_AUTHORIZED(Effect.UNDELIVERED),
    KEY_WAIT_FULL(Effect.UNDELIVERED),
    INACTIVE_COLLECTION(Effect.UNAPPLIED),
    MISSING_KEY(Effect.UNAPPLIED),
    MISSING_FIELD(Effect.UNAPPLIED),
    FIELD_KIND(Effect.UNAPPLIED),
    MERGE_TYPE(Effect.UNAPPLIED),
    LOST_WRITE(Effect.WARNING),
    LOST_COMMIT(Effect.WARNING),
    DELETED_DOCUMENT(Effect.WARNING),
    EQUAL_DOCUMENT(Effect.WARNING),
    UNIQUE_INDEX(Effect.WARNING);

    private final Effect effect;

    Cause(Effect effect) {
      this.effect = effect;
    }

    public Effect effect() {
      return effect;
    }

    @Override
    public boolean isLasting() {
      return this == UNIQUE_INDEX;
    }

    @Override
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The consequence of a problem for the receiving node. */
  public enum Effect {
    /** It does not have the commit. */
    UNDELIVERED,
    /** It does not show the commit's values until its keys or its schema change. */
    UNAPPLIED,
    /** It has merged the commits by the rules, with a result that their author may not expect. */
    WARNING
  }

  /** Creates a problem of the connection, which concerns all documents. */
  public static Problem ofConnection(Cause cause, String detail) {
    return new Problem(cause, "", "", "", "", detail);
  }

  /**
   * Returns whether the receiving node has erased the document. An erasure has no cause of its own,
   * because earlier releases would take that for a failed push.
   */
  public boolean isErasure() {
    return cause == Cause.DELETED_DOCUMENT && commit.isEmpty();
  }

  /** Returns the problem with the names that the sending node has for its place. */
  public Problem at(String collectionName, String document) {
    return new Problem(cause, collectionName, document, field, commit, detail);
  }

  /** Returns the detail followed by the place, in the form of an error message. */
  public String text() {
    var place = new StringJoiner(", ", ". ", "").setEmptyValue("");
    if (!collection.isEmpty()) {
      place.add("Collection: " + collection);
    }
    if (!docId.isEmpty()) {
      place.add("DocID: " + docId);
    }
    if (!field.isEmpty()) {
      place.add("Field: " + field);
    }
    return detail + place;
  }
}
