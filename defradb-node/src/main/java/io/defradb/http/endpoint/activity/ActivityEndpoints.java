package io.defradb.http.endpoint.activity;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.RequestSummary;
import io.defradb.http.Response;
import io.defradb.http.RunningRequests;
import io.defradb.http.TransactionSession;
import io.defradb.http.TransactionSessions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Lists the HTTP endpoints below {@code /api/v0/activity}. */
public record ActivityEndpoints(TransactionSessions transactions, RunningRequests requests) {
  private static final int WAIT_SECONDS_MAX = 10;

  private record OpenTransaction(
      long id, String user, boolean readOnly, long ageMillis, long idleMillis) {
    static OpenTransaction of(TransactionSession.Summary it) {
      return new OpenTransaction(
          it.id(), it.user(), it.isReadOnly(), it.age().toMillis(), it.idle().toMillis());
    }
  }

  private record RunningRequest(
      long id,
      String user,
      String address,
      String method,
      String path,
      @JsonInclude(NON_DEFAULT) long transaction,
      long ageMillis) {
    static RunningRequest of(RunningRequests.Running running) {
      RequestSummary request = running.request();
      return new RunningRequest(
          running.id(),
          running.user(),
          request.address().getHostAddress(),
          request.method(),
          request.path(),
          request.transaction(),
          (System.nanoTime() - running.startNanos()) / 1_000_000);
    }
  }

  /** An operation that works while all workers are busy, which is when it is needed. */
  private record Route(Operation operation, Function<HttpCall, Response> handler)
      implements Endpoint {
    @Override
    public boolean isProbe() {
      return true;
    }

    @Override
    public Response handle(HttpCall call) {
      return handler.apply(call);
    }
  }

  public List<Endpoint> all() {
    return List.of(
        new Route(
            operation(Method.GET, "transactions", "transaction_list", "List the open transactions")
                .answersListOf(OpenTransaction.class),
            call -> Response.json(transactions.list().stream().map(OpenTransaction::of).toList())),
        new Route(
            operation(
                    Method.GET, "requests", "request_list", "List the running requests and streams")
                .answersListOf(RunningRequest.class),
            call -> Response.json(requests.list().stream().map(RunningRequest::of).toList())),
        new Route(
            cancellation(
                "transactions", "transaction_cancel", "Discard the transaction of any caller"),
            this::cancelTransaction),
        new Route(
            cancellation("requests", "request_cancel", "Cancel a running request or stream"),
            this::cancelRequest));
  }

  private static Operation operation(Method method, String path, String id, String summary) {
    return Operation.guarded(
            Permission.ACTIVITY_MANAGE, method, "/activity/" + path, id, "activity", summary)
        .codedErrors();
  }

  private static Operation cancellation(String path, String id, String summary) {
    return operation(Method.DELETE, path + "/{id}", id, summary)
        .pathParameter("id", "ID from the list", "{\"type\":\"integer\"}");
  }

  private Response cancelTransaction(HttpCall call) {
    TransactionSession session = transactions.find(call.pathParameter("id"));
    if (session == null || session.id() == 0) {
      throw TransactionSession.invalid();
    }
    CompletableFuture<Boolean> result = session.cancel();
    requests.list().stream()
        .filter(running -> running.request().transaction() == session.id())
        .forEach(running -> running.cancel().run());
    return await(result, "transaction");
  }

  private Response cancelRequest(HttpCall call) {
    String id = call.pathParameter("id");
    RunningRequests.Running running =
        id.matches("\\d{1,18}") ? requests.find(Long.parseLong(id)) : null;
    if (running == null) {
      throw new DefraException(ErrorCode.KEY_NOT_FOUND, "no running request has this ID");
    }
    running.cancel().run();
    return await(running.end(), "request");
  }

  /** Responds with success only when the cancellation has taken effect. */
  private static Response await(CompletableFuture<Boolean> end, String subject) {
    return new Response.Async(
        end.thenApply(wasCancelled ->
                wasCancelled
                    ? Response.empty()
                    : Response.error(
                        409, "the " + subject + " has ended by itself, and was not cancelled"))
            .completeOnTimeout(
                Response.error(
                    409,
                    "the "
                        + subject
                        + " is marked as cancelled, but has not ended within "
                        + WAIT_SECONDS_MAX
                        + " seconds"),
                WAIT_SECONDS_MAX,
                TimeUnit.SECONDS));
  }
}
