package io.defradb.http.dispatch;

import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.CallerQuota;
import io.defradb.http.QuerySupervisor;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supervises the database query or mutation of an HTTP request: aborts it when the client
 * disconnects or the timeout expires, and makes a long one share the CPU in time slices. Its
 * transaction calls {@link #run()} before every read. There the work is aborted if its client has
 * disconnected, its time is up or the node stops, and long work waits for its turn. The commit of a
 * mutation comes afterwards and is never aborted. Only {@link #cancel}, {@link
 * #cancelForAdministrator} and {@link #isRunning} may be called by other threads.
 */
public final class RunningQuery implements QuerySupervisor, Runnable {
  /**
   * The time that a query may run without a turn. After that it may use as much processor time,
   * because on a busy machine short queries take long, too.
   */
  private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

  /** The length of a turn. Most queries end within one, so that few hold memory while they wait. */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Reads between two checks of the clock, which costs as much as a small read. */
  private static final int READS_UNWATCHED = 16;

  /**
   * The reads after which a query leaves its event loop and starts again on a worker, because the
   * loop must notice when the client disconnects. A mutation leaves only when it becomes long.
   */
  private static final int READS_ON_LOOP_MAX = 32;

  /** Measures processor time. Its classes are loaded for the first long query, not at a start. */
  private static final class ProcessorTime {
    static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  }

  private enum End {
    CLIENT_GONE,
    CANCELLED,
    TIME_UP,
    NODE_STOPS,
    NEEDS_WORKER
  }

  private final ServerContext server;
  private final ApiDeployment apiDeployment;
  private final SlowQueryLog slowQueries;
  private volatile boolean isClientDisconnected;
  private volatile boolean isCancelled;
  private volatile boolean hasObeyedCancel;
  private volatile @Nullable CompletableFuture<?> awaited;
  private @Nullable End end;
  private volatile boolean isRunning;
  private boolean hasTurn;
  private boolean wasLong;
  private boolean isOnLoop;
  private boolean isMutation;
  private @Nullable CallerQuota quota;
  private long reads;
  private int readsLeft;
  private long beginNanos;
  private long turnEndNanos;
  private long shortEndCpuNanos;

  RunningQuery(ServerContext server, ApiDeployment apiDeployment) {
    this.server = server;
    this.apiDeployment = apiDeployment;
    this.slowQueries = new SlowQueryLog(server.settings().slowQueryMin(), server.stats());
  }

  SlowQueryLog slowQueries() {
    return slowQueries;
  }

  @Override
  public void describe(Supplier<String> textWithoutValues) {
    slowQueries.describe(textWithoutValues);
  }

  /** Cancels the query because its client has disconnected. */
  public void cancel() {
    isClientDisconnected = true;
    endAwaited();
  }

  void cancelForAdministrator() {
    isCancelled = true;
    endAwaited();
  }

  @Override
  public void await(CompletableFuture<?> result) {
    awaited = result;
    endAwaited();
  }

  private void endAwaited() {
    CompletableFuture<?> result = awaited;
    if (result != null && !result.isDone() && (isClientDisconnected || isCancelled)) {
      hasObeyedCancel = isCancelled;
      result.completeExceptionally(failure(isCancelled ? End.CANCELLED : End.CLIENT_GONE));
    }
  }

  /** Returns whether the cancellation by an administrator has aborted work. */
  boolean hasObeyedCancel() {
    return hasObeyedCancel;
  }

  @Override
  public void checkCancelled() {
    if (isCancelled) {
      hasObeyedCancel = true;
      throw failure(End.CANCELLED);
    }
  }

  public boolean isRunning() {
    return isRunning || awaited != null;
  }

  /** Returns whether the query had to take turns. For the thread that ran it. */
  boolean wasLong() {
    return wasLong;
  }

  /** Returns whether the query read little enough for an event loop. Call it after the response. */
  public boolean wasBrief() {
    return reads <= READS_ON_LOOP_MAX && !wasLong;
  }

  /** Limits the queries to what an event loop may run, until {@link #leaveLoop}. */
  void enterLoop() {
    isOnLoop = true;
  }

  /** Ends the limit, and returns whether a query was aborted by it. */
  boolean leaveLoop() {
    isOnLoop = false;
    return end == End.NEEDS_WORKER;
  }

  @Override
  public boolean wasAborted() {
    return end != null;
  }

  @Override
  public void run(Transaction transaction, CallerQuota quota, boolean isMutation, Runnable work) {
    this.quota = quota;
    this.isMutation = isMutation;
    beginNanos = System.nanoTime();
    turnEndNanos = beginNanos + SHORT_NANOS;
    shortEndCpuNanos = 0;
    end = null;
    isRunning = true;
    transaction.onRead(this);
    transaction.onWait(this::pause);
    transaction.onDiscard(slowQueries::noteDiscarded);
    boolean isCompleted = false;
    try {
      work.run();
      throwIfEnded(); // the work may have hidden the exception
      isCompleted = true;
    } finally {
      transaction.onRead(null);
      transaction.onWait(this::requireWorker); // the commit can wait for another transaction
      transaction.onDiscard(null);
      isRunning = false;
      count();
      leaveTurn();
      if (end != End.NEEDS_WORKER) { // otherwise the work starts again
        slowQueries.end(System.nanoTime() - beginNanos, isCompleted);
      }
    }
  }

  /** Frees the turn or the event loop for others while a request waits for another service. */
  private void pause() {
    if (isOnLoop) {
      end = End.NEEDS_WORKER;
    }
    leaveTurn();
    checkEnd();
  }

  private void requireWorker() {
    if (isOnLoop) {
      end = End.NEEDS_WORKER;
      throw failure(end);
    }
  }

  private void leaveTurn() {
    if (hasTurn) {
      hasTurn = false;
      server.longQueries().leave();
    }
  }

  private void count() {
    if (end == End.CLIENT_GONE) {
      server.stats().abandoned.increment();
    } else if (end == End.TIME_UP) {
      server.stats().overdue.increment();
    }
  }

  @Override
  public void run() {
    if (!isMutation && ++reads > READS_ON_LOOP_MAX && isOnLoop) {
      end = End.NEEDS_WORKER;
    }
    if (isClientDisconnected || end != null || --readsLeft < 0) {
      readsLeft = READS_UNWATCHED;
      takeTurn();
    }
  }

  private void takeTurn() {
    checkEnd();
    if (System.nanoTime() - turnEndNanos < 0 || !hasTurn && isShort()) {
      return;
    }
    requireWorker(); // a loop waits for no turn
    boolean hadTurn = hasTurn;
    hasTurn = false; // in case this fails
    wasLong = true;
    if (hadTurn) {
      server.longQueries().pass(this::checkEnd);
    } else {
      server.longQueries().enter(Objects.requireNonNull(quota), this::checkEnd);
    }
    hasTurn = true;
    turnEndNanos = System.nanoTime() + TURN_NANOS;
  }

  private boolean isShort() {
    long cpuNanos = ProcessorTime.THREADS.getCurrentThreadCpuTime();
    if (shortEndCpuNanos == 0) {
      shortEndCpuNanos = cpuNanos + SHORT_NANOS;
    }
    turnEndNanos = System.nanoTime() + shortEndCpuNanos - cpuNanos; // the earliest possible time
    return cpuNanos < shortEndCpuNanos;
  }

  private void checkEnd() {
    long nanosMax = server.settings().queryMax().toNanos();
    if (isClientDisconnected) {
      end = End.CLIENT_GONE;
    } else if (isCancelled) {
      hasObeyedCancel = true;
      end = End.CANCELLED;
    } else if (apiDeployment.isStopped()) {
      end = End.NODE_STOPS;
    } else if (nanosMax > 0 && System.nanoTime() - beginNanos > nanosMax) {
      end = End.TIME_UP;
    }
    throwIfEnded();
  }

  private void throwIfEnded() {
    if (end != null) {
      throw failure(end);
    }
  }

  private DefraException failure(End reason) {
    return switch (reason) {
      case CLIENT_GONE -> new DefraException(ErrorCode.UNAVAILABLE, "the client has disconnected");
      case CANCELLED ->
          new DefraException(
              ErrorCode.INVALID_REQUEST, "an administrator has cancelled the request");
      case TIME_UP ->
          new DefraException(
              ErrorCode.TOO_LARGE,
              isMutation
                  ? "the mutation took too long and was undone, change less at a time or raise --query-timeout"
                  : "the query took too long, request less or raise --query-timeout",
              "MaxMillis",
              server.settings().queryMax().toMillis());
      case NODE_STOPS -> new DefraException(ErrorCode.BUSY, "the node is stopping, try again");
      case NEEDS_WORKER -> new DefraException(ErrorCode.BUSY, "the query needs a worker");
    };
  }
}
