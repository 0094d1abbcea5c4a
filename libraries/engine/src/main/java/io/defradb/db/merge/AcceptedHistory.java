package io.defradb.db.merge;

import io.defradb.db.CommitAdmission;
import io.defradb.db.OfferedCommit;
import io.defradb.db.OfferedCommits;

/** Admits commits that this node has accepted before, whatever the rights are now. */
public enum AcceptedHistory implements CommitAdmission {
  /** The history of an evicted document. It may exceed the size limit of its collection. */
  RETURNING,

  /** A history from this node's own store or backup. */
  RECOVERED;

  @Override
  public boolean isAuthorized(OfferedCommit commit) {
    return true;
  }

  @Override
  public boolean isOwn(OfferedCommit commit) {
    return false;
  }

  @Override
  public void requireStorable(OfferedCommits commits) {}

  @Override
  public void requireApplicable(OfferedCommits commits) {
    if (this == RECOVERED) {
      commits.requireRoom();
    }
  }
}
