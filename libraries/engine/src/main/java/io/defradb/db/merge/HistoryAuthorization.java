package io.defradb.db.merge;

import io.defradb.db.CommitAdmission;
import io.defradb.db.MergeStep;
import io.defradb.db.OfferedCommit;
import io.defradb.db.OfferedCommits;

/**
 * Authorizes a history once, although its merge takes several transactions. The first transaction
 * examines all its commits, so the later ones check only the other conditions of their admission. A
 * history that is too long for one plan is authorized in each transaction. Not thread-safe.
 */
final class HistoryAuthorization {
  private boolean wasAsked;
  private boolean isComplete;

  /** Returns the admissions of the next transaction. */
  PeerAdmissions.Session of(PeerAdmissions.Session session) {
    wasAsked = false;
    return (request, collection, rights) -> new Stage(session.admit(request, collection, rights));
  }

  /** Reports the end of the transaction that has planned the delivered commit. */
  void complete(MergeStep step) {
    isComplete |= wasAsked && !step.isPlanPartial();
  }

  private final class Stage implements CommitAdmission {
    private final CommitAdmission admission;

    Stage(CommitAdmission admission) {
      this.admission = admission;
    }

    @Override
    public boolean isAuthorized(OfferedCommit commit) {
      wasAsked = true;
      return isComplete || admission.isAuthorized(commit);
    }

    @Override
    public boolean isOwn(OfferedCommit commit) {
      return admission.isOwn(commit);
    }

    @Override
    public void requireStorable(OfferedCommits commits) {
      admission.requireStorable(commits);
    }

    @Override
    public void requireApplicable(OfferedCommits commits) {
      admission.requireApplicable(commits);
    }
  }
}
