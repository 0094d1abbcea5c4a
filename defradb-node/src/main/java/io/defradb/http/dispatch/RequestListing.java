package io.defradb.http.dispatch;

import io.defradb.http.RequestSummary;
import io.defradb.http.RunningRequests;
import io.defradb.http.StreamSource;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Keeps one request in the list of running requests, and passes a cancellation on to its work. */
final class RequestListing {
  private final RunningRequests requests;
  private final RunningQuery query;
  private volatile RunningRequests.@Nullable Running listed;
  private volatile @Nullable RevocableStream stream;
  private volatile boolean isCancelled;

  RequestListing(RunningRequests requests, RunningQuery query) {
    this.requests = requests;
    this.query = query;
  }

  /** Lists the request, unless it is listed already because it has started on an event loop. */
  void begin(RequestSummary request, String user, long startNanos) {
    query.slowQueries().begin(request, user);
    if (listed == null) {
      listed = requests.add(request, user, startNanos, this::cancel);
    }
  }

  /** Returns a source that ends with a cancellation, or when the login no longer holds. */
  StreamSource watch(StreamSource source, BooleanSupplier isLoginCurrent) {
    var watched = new RevocableStream(source, isLoginCurrent);
    stream = watched;
    if (isCancelled) {
      watched.cancel();
    }
    return watched;
  }

  private void cancel() {
    isCancelled = true;
    query.cancelForAdministrator();
    RevocableStream watched = stream;
    if (watched != null) {
      watched.cancel();
    }
  }

  boolean isCancelled() {
    return isCancelled;
  }

  void end() {
    RunningRequests.Running request = listed;
    RevocableStream watched = stream;
    if (request != null) {
      requests.remove(
          request, query.hasObeyedCancel() || (watched != null && watched.hasObeyedCancel()));
    }
  }
}
