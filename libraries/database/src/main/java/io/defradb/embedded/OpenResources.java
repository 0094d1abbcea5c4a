package io.defradb.embedded;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/**
 * Tracks the running requests, open transactions and subscriptions of an embedded database, so that
 * closing the database waits for the requests and closes the rest. Thread-safe.
 */
final class OpenResources implements AutoCloseable {
  private final ReadWriteLock lock = new ReentrantReadWriteLock();
  private final Set<Resource> resources = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  /** A transaction or subscription. */
  interface Resource extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Runs one request, which must not run code of the user.
   *
   * @throws IllegalStateException if the database is closed
   */
  <T> T use(Supplier<T> request) {
    lock.readLock().lock();
    try {
      if (isClosed) {
        throw new IllegalStateException("the database is closed");
      }
      return request.get();
    } finally {
      lock.readLock().unlock();
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  void add(Resource resource) {
    resources.add(resource);
  }

  void remove(Resource resource) {
    resources.remove(resource);
  }

  /** Waits for running requests, rejects later ones and closes all resources. */
  @Override
  public void close() {
    lock.writeLock().lock();
    try {
      isClosed = true;
    } finally {
      lock.writeLock().unlock();
    }
    List.copyOf(resources).forEach(Resource::close);
  }
}
