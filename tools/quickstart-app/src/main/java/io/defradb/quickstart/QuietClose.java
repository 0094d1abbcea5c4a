package io.defradb.quickstart;

/**
 * Closes a Kafka client gracefully even if its thread was interrupted: the client can still notify
 * the broker, and the thread stays interrupted.
 */
final class QuietClose {
  private QuietClose() {}

  static void run(Runnable close) {
    boolean isInterrupted = Thread.interrupted();
    try {
      close.run();
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
