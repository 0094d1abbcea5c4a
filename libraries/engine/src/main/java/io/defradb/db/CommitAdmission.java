package io.defradb.db;

/**
 * Decides whether commits that were made elsewhere may enter this node. Every merge requires an
 * admission, and asks nothing else. An instance serves one transaction, which must be discarded if
 * a method throws.
 */
public interface CommitAdmission {
  /**
   * Returns whether a commit of a document in a collection with a policy may be applied. It is
   * called for the whole unapplied history, parents first. The merge omits an unauthorized commit
   * with its descendants, and applies the others.
   */
  boolean isAuthorized(OfferedCommit commit);

  /**
   * Returns whether this node has signed a commit. Its ancestors then count as authorized, because
   * the node signs only on top of commits that it has accepted.
   */
  boolean isOwn(OfferedCommit commit);

  /** Throws unless complete commits may be stored to wait for their encryption keys. */
  void requireStorable(OfferedCommits commits);

  /** Throws unless the transaction may apply these commits. */
  void requireApplicable(OfferedCommits commits);
}
