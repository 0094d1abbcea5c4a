package io.defradb.http.dispatch;

import io.defradb.http.HttpApi;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the running requests and open streams of the endpoints that the HTTP server currently
 * serves, so that they can be drained when the endpoints are replaced.
 */
public final class ApiDeployment {
  private final HttpApi httpApi;
  private final Router router;
  private final Set<StreamPump> streams = ConcurrentHashMap.newKeySet();
  private int running;
  private volatile boolean isLeaving;

  public ApiDeployment(HttpApi httpApi) {
    this.httpApi = httpApi;
    this.router = new Router(httpApi.endpoints());
  }

  public HttpApi httpApi() {
    return httpApi;
  }

  public Router router() {
    return router;
  }

  synchronized void requestStarted() {
    running++;
  }

  synchronized void requestEnded() {
    running--;
    notifyAll();
  }

  /** Registers a stream until {@link #remove}, and cuts it at once during draining. */
  public void add(StreamPump stream) {
    streams.add(stream);
    if (isLeaving) {
      stream.cut();
    }
  }

  /** Aborts queries at their next read. */
  public void stopQueries() {
    isLeaving = true;
  }

  /** Returns whether queries must end. */
  boolean isStopped() {
    return isLeaving;
  }

  public void remove(StreamPump stream) {
    streams.remove(stream);
  }

  /**
   * Closes the streams, aborts queries, and waits until at most {@code others} requests are left.
   * Returns false on a timeout.
   */
  public boolean drain(int others, long millisMax) throws InterruptedException {
    isLeaving = true;
    streams.forEach(StreamPump::cut);
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
    synchronized (this) {
      while (running > others) {
        long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
        if (left <= 0) {
          return false;
        }
        wait(left);
      }
      return true;
    }
  }
}
