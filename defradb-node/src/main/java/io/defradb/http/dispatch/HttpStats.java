package io.defradb.http.dispatch;

import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the HTTP server's requests, errors, connections and streams for the Prometheus metrics.
 * Safe for use by many threads.
 */
public final class HttpStats {
  final LongAdder requests = new LongAdder();
  final LongAdder failures = new LongAdder();
  final LongAdder faults = new LongAdder();
  private final LongAdder refused = new LongAdder();
  final LongAdder nanos = new LongAdder();
  final LongAdder abandoned = new LongAdder();
  final LongAdder overdue = new LongAdder();
  final LongAdder slow = new LongAdder();
  private final AtomicInteger longQueries = new AtomicInteger();
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicInteger streams = new AtomicInteger();
  private final TaskFailures taskFailures = new TaskFailures(Loggers.get("http"));

  /** Returns the failures of the server's background tasks. */
  public TaskFailures taskFailures() {
    return taskFailures;
  }

  /** Completed requests of every status. */
  public long requests() {
    return requests.sum();
  }

  /** Completed requests with a status of 400 or higher. */
  public long failures() {
    return failures.sum();
  }

  /** Completed requests with a status of 500 or higher: errors of the server. */
  public long faults() {
    return faults.sum();
  }

  /** Requests and connections rejected because the node was overloaded. */
  public long refused() {
    return refused.sum();
  }

  /** Total processing time of all requests in nanoseconds. */
  public long nanos() {
    return nanos.sum();
  }

  /** Queries aborted because their client disconnected. */
  public long abandoned() {
    return abandoned.sum();
  }

  /** Queries aborted by the query timeout. */
  public long overdue() {
    return overdue.sum();
  }

  /** Queries and mutations that were logged as slow. */
  public long slow() {
    return slow.sum();
  }

  /** Long queries that run or wait for their turn. */
  public int longQueries() {
    return longQueries.get();
  }

  public int connections() {
    return connections.get();
  }

  public int streams() {
    return streams.get();
  }

  /** Counts a request or connection that was rejected because the node was overloaded. */
  public void countOverload() {
    refused.increment();
  }

  public void addConnections(int delta) {
    connections.addAndGet(delta);
  }

  public void addStreams(int delta) {
    streams.addAndGet(delta);
  }

  /** Returns the value behind {@link #longQueries}, which the scheduler updates. */
  public AtomicInteger longQueryGauge() {
    return longQueries;
  }
}
