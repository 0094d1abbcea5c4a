package io.defradb.cli.start;

import io.defradb.node.DefraNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;

/**
 * Stops the node when the process receives SIGTERM, SIGINT or SIGHUP. After a clean stop, the exit
 * code is 0 like the Go node's. If the node is still starting after a grace period, the JVM exits
 * with 128 plus the signal's number.
 */
final class ShutdownHook implements AutoCloseable {
  /** The time that a start may continue after a signal, so that the node can stop cleanly. */
  private static final long START_SECONDS_MAX = 2;

  private final Logger log;
  private final Thread thread = new Thread(this::run, "shutdown");
  private final CompletableFuture<DefraNode> started = new CompletableFuture<>();
  private volatile boolean isClosed;

  private ShutdownHook(Logger log) {
    this.log = log;
  }

  /** Registers the hook. Call it before the node starts. */
  static ShutdownHook install(Logger log) {
    var hook = new ShutdownHook(log);
    Runtime.getRuntime().addShutdownHook(hook.thread);
    return hook;
  }

  void started(DefraNode node) {
    started.complete(node);
  }

  private void run() {
    try {
      stop(started.get(START_SECONDS_MAX, TimeUnit.SECONDS));
    } catch (TimeoutException | ExecutionException notStarted) {
      if (isClosed) { // the start has failed, and the command has printed why
        Runtime.getRuntime().halt(1);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops the node and halts the JVM, which is the only way for a hook to set the exit code. */
  private void stop(DefraNode node) {
    int exitCode = 1;
    try {
      log.info("Received interrupt; shutting down...");
      node.stop();
      exitCode = 0;
    } catch (RuntimeException failure) {
      log.error("Stopping the node failed", failure);
    } finally {
      Runtime.getRuntime().halt(exitCode);
    }
  }

  /** Removes the hook, so that a command that fails keeps its own exit code. */
  @Override
  public void close() {
    isClosed = true;
    try {
      Runtime.getRuntime().removeShutdownHook(thread);
    } catch (IllegalStateException shuttingDown) {
      // The hook is running, and will end the process.
    }
  }
}
