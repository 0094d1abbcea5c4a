package io.defradb.db;

import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;

/**
 * A field whose value was received from a peer and is stored in the document's history, but is not
 * shown, because this node's schema cannot hold it.
 *
 * @param block CID of a field block with such a value
 */
public record UnappliedField(DocId docId, String field, Reason reason, Cid block) {
  /** The way in which the schema differs from that of the value's author. */
  public enum Reason {
    /** The collection lacks the field, or has had it for a moment only. */
    MISSING,
    /** The field's kind cannot hold the value exactly. */
    KIND,
    /** The field is a counter on one node and a register on the other. */
    MERGE_TYPE
  }
}
