package io.defradb.http.dispatch;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.error.FileReason;
import io.defradb.heap.HeapShare;
import io.defradb.http.Auditor;
import io.defradb.http.Credentials;
import io.defradb.http.Endpoint;
import io.defradb.http.ErrorResponses;
import io.defradb.http.HttpApi;
import io.defradb.http.HttpCall;
import io.defradb.http.Operation;
import io.defradb.http.RequestCheck;
import io.defradb.http.RequestSummary;
import io.defradb.http.Response;
import io.defradb.http.StreamSource;
import io.defradb.http.TransactionSession;
import io.defradb.http.TransactionSessions;
import io.defradb.http.request.ReceivedRequest;
import io.defradb.http.scheduling.Workers;
import java.nio.file.InvalidPathException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes one HTTP request: routes it, reserves its memory, checks access and runs its endpoint on
 * a worker thread, which delivers the response. The calling thread does if the node is overloaded,
 * or if it is an event loop that may run the request itself.
 */
public final class RequestExecution {
  /** Receives the response, exactly once, on any thread. */
  public interface Receiver {
    void answer(Response response);

    /**
     * Starts a streamed response that belongs to {@code apiDeployment}.
     *
     * @param afterwards must run when the stream has ended
     */
    void stream(Response.Streamed stream, ApiDeployment apiDeployment, Runnable afterwards);
  }

  private final ServerContext server;
  private final ReceivedRequest request;
  private final Client peer;
  private final Receiver receiver;
  private final ApiDeployment apiDeployment;
  private final RunningQuery query;
  private final RequestListing listing;
  private volatile Auditor.Entry audit = Auditor.Entry.NONE;

  public RequestExecution(
      ServerContext server, ReceivedRequest request, Client peer, Receiver receiver) {
    this.server = server;
    this.request = request;
    this.peer = peer;
    this.receiver = receiver;
    this.apiDeployment = server.served().get();
    this.query = new RunningQuery(server, apiDeployment);
    this.listing = new RequestListing(apiDeployment.httpApi().requests(), query);
  }

  /** Returns the work that is cancelled when the client disconnects. */
  public RunningQuery query() {
    return query;
  }

  /** Returns whether an administrator has cancelled the request. */
  public boolean isCancelled() {
    return listing.isCancelled();
  }

  /**
   * Starts the request on its connection's event loop.
   *
   * @param mayBeBrief false if the client's last query was too long for an event loop
   */
  public void start(boolean mayBeBrief) {
    apiDeployment.requestStarted();
    Router.Match match = apiDeployment.router().find(request.method(), request.path());
    long bytes = workBytes(match);
    long allBytes = bytes + request.body().length;
    if (bytes == 0) {
      if (!(mayBeBrief && suitsLoop(match) && server.loops().runIfAlone(() -> runOnLoop(match)))) {
        start(match);
      }
    } else if (allBytes > server.memory().bytesMax()) {
      apiDeployment.requestEnded();
      receiver.answer(ErrorResponses.needsTooMuch(allBytes, server.memory().bytesMax()));
    } else {
      server.memory().startWith(request.memory(), bytes, () -> start(match), this::refuse);
    }
  }

  /** Returns the memory that must be available before the work begins; 0 = too little to count. */
  private long workBytes(Router.Match match) {
    if (request.body().length <= HeapShare.FREE_BYTES) {
      return 0;
    }
    Endpoint endpoint = match.endpoint();
    return endpoint != null && endpoint.takesElementsInTurn(request.body())
        ? request.weight().element()
        : request.weight().whole();
  }

  private boolean suitsLoop(Router.Match match) {
    return match.endpoint() != null
        && match.endpoint().isRestartable()
        && session(match) == null
        && !apiDeployment.httpApi().logins().mayBlock()
        && !server.workers().isShutdown();
  }

  private void runOnLoop(Router.Match match) {
    query.enterLoop();
    Response response = respond(match, null);
    if (query.leaveLoop()) {
      request.memory().endWork();
      submit(match, null);
    } else {
      deliver(response, match, null);
    }
  }

  private void start(Router.Match match) {
    TransactionSession session = session(match);
    if (session == null) {
      submit(match, null);
    } else if (!session.enter(() -> submit(match, session))) {
      refuse();
    }
  }

  private void refuse() {
    listing.end();
    server.stats().countOverload();
    apiDeployment.requestEnded();
    receiver.answer(ErrorResponses.busy());
  }

  /**
   * Delivers a response and logs it. This runs on the thread of the endpoint, because a blocked log
   * must not block other clients.
   */
  private void answer(Response response) {
    audit.end(response);
    request.memory().keepAnswer(response.bytesOnWire());
    if (!query.wasLong()) {
      server.longQueries().noteShortRequest();
    }
    server
        .log()
        .answered(
            request.method(),
            request.path(),
            response.status(),
            response.bytesOnWire(),
            request.startNanos());
    receiver.answer(response);
  }

  private @Nullable TransactionSession session(Router.Match match) {
    if (match.operation() == null || isProbe(match)) {
      return null;
    }
    TransactionSessions sessions = apiDeployment.httpApi().transactions();
    return switch (match.operation().transactionSource()) {
      case HEADER -> sessions.find(request.header(Operation.TRANSACTION_HEADER));
      case PATH -> sessions.find(match.parameters().get("id"));
    };
  }

  private void submit(Router.Match match, @Nullable TransactionSession session) {
    Executor workers = isProbe(match) ? server.probeWorkers() : server.workers();
    if (!Workers.offer(workers, () -> deliver(respond(match, session), match, session))) {
      refuse();
      if (session != null) {
        session.leave();
      }
    }
  }

  private Response respond(Router.Match match, @Nullable TransactionSession session) {
    try {
      return server
          .memory()
          .run(request.memory(), () -> respondSafely(match, () -> answer(match, session)));
    } catch (RuntimeException | Error lastResort) { // printing the error failed
      return new Response.Empty(500);
    }
  }

  private void deliver(
      Response response, Router.Match match, @Nullable TransactionSession session) {
    if (response instanceof Response.Streamed stream) {
      boolean keepsSession = session != null && stream.isInTransaction();
      if (session != null && !keepsSession) {
        session.leave();
      }
      request.memory().endWork();
      audit.end(stream);
      receiver.stream(stream, apiDeployment, () -> leave(keepsSession ? session : null));
    } else if (response instanceof Response.Async async) {
      async.answer().whenComplete((done, failure) -> respondLater(match, session, done, failure));
    } else {
      leave(session);
      answer(response);
    }
  }

  /**
   * Continues on a worker, so that the thread that completes the stage is not blocked by writing or
   * logging.
   */
  private void respondLater(
      Router.Match match,
      @Nullable TransactionSession session,
      @Nullable Response done,
      @Nullable Throwable failure) {
    leave(session);
    Runnable answer = () -> answer(done == null ? failed(match, failure) : done);
    if (!Workers.offer(server.workers(), answer)) {
      answer.run();
    }
  }

  private Response failed(Router.Match match, @Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
    return respondSafely(
        match,
        () -> {
          if (cause instanceof DefraException known) {
            throw known;
          }
          throw new IllegalStateException(cause);
        });
  }

  private void leave(@Nullable TransactionSession session) {
    listing.end();
    if (session != null) {
      session.leave();
    }
    apiDeployment.requestEnded();
  }

  private Response respondSafely(Router.Match match, Supplier<Response> answer) {
    Operation.ErrorForm form =
        match.operation() == null ? Operation.ErrorForm.PLAIN : match.operation().errorForm();
    try {
      return answer.get();
    } catch (DefraException failure) {
      if (failure.code().category() == ErrorCode.Category.FORBIDDEN) {
        audit.noteDenial();
      } else if (failure.code().category() == ErrorCode.Category.INTERNAL) {
        server.log().failed(requestId(), request.method(), request.path(), failure);
      }
      return ErrorResponses.of(failure, form);
    } catch (InvalidPathException noFileName) {
      String message = "open " + noFileName.getInput() + ": " + FileReason.of(noFileName);
      return ErrorResponses.of(new DefraException(ErrorCode.INVALID_ARGUMENT, message), form);
    } catch (StackOverflowError tooDeep) {
      return ErrorResponses.of(
          new DefraException(ErrorCode.INVALID_REQUEST, "the request is nested too deeply"), form);
    } catch (RuntimeException | Error unexpected) {
      String requestId = requestId();
      server.log().failed(requestId, request.method(), request.path(), unexpected);
      return ErrorResponses.unexpected(requestId);
    }
  }

  private Response answer(Router.Match match, @Nullable TransactionSession session) {
    if (!Router.isMethod(request.method())) {
      return new Response.Empty(405);
    }
    long admittedNanos = System.nanoTime();
    HttpApi httpApi = apiDeployment.httpApi();
    Client client =
        ForwardedClient.of(request, peer, server.settings().tls() != null, httpApi.logins());
    var summary =
        new RequestSummary(
            request.method(),
            match.operation(),
            match.parameters(),
            client.address(),
            session == null ? 0 : session.id());
    audit = httpApi.auditor().begin(summary);
    Admission admission =
        Admission.of(
            request,
            client,
            server.browserPolicy(),
            httpApi,
            match.operation(),
            isProbe(match),
            audit);
    if (admission.refusal() != null) {
      return admission.refusal();
    }
    if (session != null && !session.serves(admission.principal())) {
      audit.noteDenial();
      throw TransactionSession.invalid();
    }
    Endpoint endpoint = match.endpoint();
    if (endpoint == null) {
      return LaterRoutes.explain(request.method(), request.path())
          .orElseGet(
              () -> match.allowed().isEmpty() ? Response.unknownPath() : new Response.Empty(405));
    }
    Permission permission = match.operation() == null ? null : match.operation().permission();
    if (session != null && permission != null) {
      session.checkAtCommit(
          admission.principal(),
          permission,
          () -> httpApi.administration().require(admission.principal(), permission));
    }
    if (session != null) {
      session.checkAtCommit(admission.caller());
    }
    HttpCall.Request received = request.asCallRequest(client.isLocal(), client.isConfidential());
    audit.admit(received);
    if (!endpoint.isStaticFile()) {
      received =
          RequestCheck.checked(
              Objects.requireNonNull(match.operation()), received, request.head().headers());
    }
    listing.begin(summary, admission.principal().did(), request.startNanos());
    var call =
        new HttpCall(
            received,
            match.parameters(),
            admission.caller(),
            admission.mayChange(),
            httpApi,
            session,
            query);
    if (endpoint.alwaysStreams()) {
      requireStreamQuota(call);
    }
    Response response = endpoint.handle(call);
    return response instanceof Response.Streamed stream
        ? limited(stream, call, admission.caller(), admittedNanos)
        : response;
  }

  /**
   * Throws BUSY if the caller may open no stream. Anonymous ones get three quarters of the
   * connections.
   */
  private void requireStreamQuota(HttpCall call) {
    int streamsMax = Math.max(1, server.settings().connectionsMax() * 3 / 4);
    call.quota().require("streams", server.stats().streams(), streamsMax);
  }

  /**
   * Applies the caller's limits to a stream. This includes the quota, because only an endpoint can
   * tell whether a request such as a GraphQL operation needs a stream.
   */
  private Response limited(
      Response.Streamed stream, HttpCall call, Credentials caller, long admittedNanos) {
    StreamSource source = stream.source();
    try {
      requireStreamQuota(call);
    } catch (DefraException busy) {
      source.close();
      throw busy;
    }
    Duration validFor = caller.validFor();
    StreamSource watched =
        source.outlivesToken()
            ? listing.watch(source, caller.isCurrent())
            : listing.watch(
                validFor == null ? source : new ExpiringStream(source, admittedNanos, validFor),
                caller.isCurrent());
    return new Response.Streamed(stream.contentType(), watched, stream.isInTransaction());
  }

  private static boolean isProbe(Router.Match match) {
    return match.endpoint() != null && match.endpoint().isProbe();
  }

  private String requestId() {
    return Long.toHexString(server.requestIds().incrementAndGet());
  }
}
