package io.defradb.replication;

/** The cause of a {@link Warning}: a {@link Note}, or a {@link Problem.Cause}. */
public sealed interface WarningCause permits Note, Problem.Cause {
  /** Returns the name in the status, the log and metrics. It is stored, and sent to peers. */
  String label();

  /**
   * Returns whether the warning stays until its documents are cured or an operator acknowledges it.
   * Other warnings also end a day after their last document, because nothing has to be done.
   */
  boolean isLasting();
}
