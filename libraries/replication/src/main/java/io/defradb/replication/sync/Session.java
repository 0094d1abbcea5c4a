package io.defradb.replication.sync;

/** The exchange with a peer over one connection. Used by the link's thread only. */
interface Session {
  /**
   * Receives some changes, or waits for them, and publishes the result. The session cannot be used
   * after a failure.
   */
  void step() throws InterruptedException;

  /** Waits until the session has stopped its work in the background. */
  default void end() throws InterruptedException {}
}
