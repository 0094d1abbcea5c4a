package io.defradb.fleet.peer;

import io.defradb.fleet.MemberAccount;

/** The part of a member that notices by a hub's hello that it was restored. */
public interface ReportMarks {
  /** Returns the number of the last marked report; 0 if there was none. Does not block. */
  long number();

  /** Records the losses of an account that a hub has returned. Blocks. */
  void recordLosses(MemberAccount last);
}
