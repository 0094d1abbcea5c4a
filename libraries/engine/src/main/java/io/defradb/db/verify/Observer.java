package io.defradb.db.verify;

/** Receives the results and the progress of a check or a repair. An exception cancels the work. */
public interface Observer {
  void found(Finding finding);

  /** Names a type whose values cannot be compared with their history, because it has a lens. */
  default void skippedValues(String type) {}

  /**
   * Is called several times per second, with the number of items that the current step has read.
   */
  default void progress(String step, long items) {}
}
