package io.defradb.replication;

import io.defradb.db.account.Notice;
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
    Notice cause, String collection, String docId, String field, String commit, String detail) {
  /** The remedy of a {@link Notice#LOST_WRITE}. */
  public static final String LOST_WRITE_REMEDY =
      "If the lost value is the right one, write it again on a node that has both commits; `p2p document sync` fetches them. In a fleet, write a type that only flows up at a hub";

  /** Creates a problem of the connection, which concerns all documents. */
  public static Problem ofConnection(Notice cause, String detail) {
    return new Problem(cause, "", "", "", "", detail);
  }

  /**
   * Returns whether the receiving node has erased the document. An erasure is a deletion without a
   * commit.
   */
  public boolean isErasure() {
    return cause == Notice.DELETED_AT_PEER && commit.isEmpty();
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
