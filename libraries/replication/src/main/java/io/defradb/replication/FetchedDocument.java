package io.defradb.replication;

/**
 * The outcome, for one document, of fetching its commits from a peer: applied, waiting for an
 * encryption key, or failed.
 *
 * @param docId the requested document
 * @param error reason of a failure; empty for the other states
 * @param isBusy whether it failed because a node was busy, so that a later attempt can succeed
 */
public record FetchedDocument(String docId, State state, String error, boolean isBusy) {
  public FetchedDocument(String docId, State state, String error) {
    this(docId, state, error, false);
  }

  /** The state of the document on this node after the fetch. */
  public enum State {
    /** All commits are applied. */
    APPLIED,
    /** All commits are stored, but have no effect until the key of an encrypted one arrives. */
    KEY_MISSING,
    /** Some commits could not be fetched or applied. */
    FAILED,
    /** This node has removed the document, and fetches it only on request. */
    SKIPPED
  }
}
