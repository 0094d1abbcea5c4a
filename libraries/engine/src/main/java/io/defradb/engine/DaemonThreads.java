package io.defradb.engine;

import io.defradb.logging.Loggers;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/**
 * Creates named daemon threads that log uncaught exceptions. A lack of memory goes to the process's
 * handler, if it has one: it ends the command line, but not an embedded node.
 */
public final class DaemonThreads implements ThreadFactory {
  private static final Logger LOG = Loggers.get("node");

  private final String name;
  private final AtomicInteger count = new AtomicInteger();

  public DaemonThreads(String name) {
    this.name = name;
  }

  @Override
  public Thread newThread(Runnable work) {
    var thread = new Thread(work, name + "-" + count.incrementAndGet());
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(DaemonThreads::failed);
    return thread;
  }

  private static void failed(Thread thread, Throwable failure) {
    Thread.UncaughtExceptionHandler ofProcess = Thread.getDefaultUncaughtExceptionHandler();
    if (failure instanceof OutOfMemoryError && ofProcess != null) {
      ofProcess.uncaughtException(thread, failure);
    }
    LOG.atError()
        .addKeyValue("Thread", thread.getName())
        .setCause(failure)
        .log("Uncaught exception");
  }
}
