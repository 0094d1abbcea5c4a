package io.defradb.crdt;

import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;

/**
 * A change to one CRDT (a field, document or collection), carried as the payload of a commit block
 * in the Merkle DAG. It is encoded as the keyed IPLD union {@code CRDT}.
 */
public sealed interface Delta {

  /**
   * Returns the height in the Merkle clock: 1 without heads, otherwise 1 + the greatest priority of
   * the block's heads. Unsigned.
   */
  long priority();

  /** Returns the collection version that was active on the node that created the delta. */
  String schemaVersionId();

  /** A change to one field of a document. */
  sealed interface Field extends Delta {
    DocId docId();

    String fieldName();

    /** Returns the value or the amount in CBOR, or its cipher text. */
    Bytes data();
  }

  /**
   * Sets a register.
   *
   * @param data the field's value in CBOR, or its cipher text; CBOR null clears the field
   */
  record Lww(DocId docId, String fieldName, long priority, String schemaVersionId, Bytes data)
      implements Field {}

  /**
   * Adds to a counter.
   *
   * @param nonce distinguishes equal increments: 0 if the delta creates the document, otherwise
   *     random
   */
  record Counter(
      DocId docId, String fieldName, long priority, long nonce, String schemaVersionId, Bytes data)
      implements Field {}

  /**
   * Creates, updates or deletes a document.
   *
   * @param status 1 for active, above 1 for deleted; unsigned
   */
  record Composite(DocId docId, long priority, String schemaVersionId, long status)
      implements Delta {
    public static final long ACTIVE = 1;
    public static final long DELETED = 2;

    public boolean isDelete() {
      return status != ACTIVE && status != 0;
    }
  }

  /** A step in the history of a branchable collection. */
  record Collection(long priority, String schemaVersionId) implements Delta {}
}
