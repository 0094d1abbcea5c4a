package io.defradb.replication.gate.scope;

import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Map;

/**
 * The part of one collection that a peer may obtain, as one transaction sees it. A document that
 * matches the peer's filter is shared with its whole history. A document that has left the filter
 * is shared up to the commit that moved it out, so that the peer learns of it. Not thread-safe.
 */
public interface Scope {
  /** Contains every document, and the commits of the collection itself. */
  Scope WHOLE = new UniformScope(true);

  /** Contains nothing. */
  Scope EMPTY = new UniformScope(false);

  /** Returns the filter as JSON; an empty string if nothing is shared. */
  String filter();

  /** Returns for some fields the only values that a shared document can have. */
  Map<String, List<Value>> required();

  /** Returns whether the commits of the collection itself, which name all documents, are shared. */
  boolean isWhole();

  /** Returns whether a document is shared in its current state. */
  boolean contains(DocId docId);

  /**
   * Returns whether a document matched as of one of its commits. It returns false if the history is
   * cut or too long to show that.
   */
  boolean containsVersion(DocId docId, Cid commit);

  /**
   * Returns the log position up to which a document's commits are shared: {@link Long#MAX_VALUE}
   * for all, and 0 for none.
   */
  long lastSharedSeq(DocId docId);

  /**
   * Returns whether the commit at a log position was shared when the log ended at the later {@code
   * endSeq}. It returns false if the history is cut or too long to show that.
   */
  boolean wasShared(DocId docId, long seq, long endSeq);

  /**
   * Returns whether no version of a document was shared. It returns false if the history is cut or
   * too long to show that.
   */
  boolean wasNeverShared(DocId docId);

  /** Returns the newest shared commits of a document, given its current heads. */
  List<Cid> sharedHeads(DocId docId, List<Cid> heads);
}
