package io.defradb.http.websocket;

import io.defradb.error.ErrorCode;
import io.defradb.http.Operation;
import io.defradb.http.dispatch.Client;
import io.defradb.http.dispatch.ServerContext;
import io.defradb.http.request.BodyBuffer;
import io.defradb.http.request.ReceivedRequest;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The state of one connection in the protocol {@code graphql-transport-ws}: its login and its
 * operations. Operations run concurrently, but wait for the login and for the start of earlier
 * subscriptions, so that a subscription receives the mutations that follow it. Runs on the event
 * loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, seen there
final class SocketSession implements SocketRequest.Listener {
  static final int OPERATIONS_MAX = 100;
  private static final String CANCELLED = "an administrator has cancelled the request";

  /** An operation that has not started; later ones wait for it if it may be a subscription. */
  private record Waiting(SocketRequest request, boolean maySubscribe) {}

  private final ServerContext server;
  private final Client client;
  private final HttpHeaders headers;
  private final SocketWriter socket;
  private final Map<String, SocketRequest> operations = new HashMap<>();
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private @Nullable SocketRequest login;
  private @Nullable SocketRequest awaited;
  private @Nullable String endOfLogin;

  /** Creates a session whose requests have the {@code headers} of the handshake. */
  SocketSession(ServerContext server, Client client, HttpHeaders headers, SocketWriter socket) {
    this.server = server;
    this.client = client;
    this.headers = headers.set("Accept", Operation.GRAPHQL_LINES).remove("Last-Event-ID");
    this.socket = socket;
  }

  /** Handles a complete message, and takes over its memory. */
  void receive(BodyBuffer text) {
    ReceivedRequest whole = ReceivedRequest.of(head(HttpMethod.POST), text, text.memory());
    ClientMessage message = ClientMessage.parse(whole.body());
    if (message != null && message.type().equals("subscribe")) {
      subscribe(message.id(), whole.withBody(message.payload()));
      return;
    }
    text.memory().release();
    if (message == null) {
      close(CloseCode.BAD_REQUEST, "Invalid message received");
    } else if (message.type().equals("connection_init")) {
      initialise(message, whole);
    } else if (message.type().equals("ping")) {
      socket.reply(ServerMessages.pong(message.payload()));
    } else if (message.type().equals("complete")) {
      SocketRequest operation = operations.get(message.id());
      if (operation != null) {
        operation.stop();
        remove(operation);
      }
    }
  }

  private HttpRequest head(HttpMethod method) {
    return new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, SocketHandshake.PATH, headers);
  }

  private void initialise(ClientMessage message, ReceivedRequest received) {
    if (login != null) {
      close(CloseCode.TOO_MANY_INITIALISATIONS, "Too many initialisation requests");
      return;
    }
    try {
      String authorization = message.authorization();
      if (authorization != null) {
        headers.set("Authorization", authorization);
      }
    } catch (IOException invalid) {
      close(CloseCode.BAD_REQUEST, "authorization must be a string of printable ASCII characters");
      return;
    }
    var request =
        ReceivedRequest.of(head(HttpMethod.GET), ReceivedRequest.Fault.NONE, received.memory());
    login = new SocketRequest("", request, server, socket, this);
    awaited = login;
    login.start(client);
  }

  /** Closes the connection unless the client has sent {@code connection_init}. */
  void requireInit() {
    if (login == null) {
      close(CloseCode.INITIALISATION_TIMEOUT, "Connection initialisation timeout");
    }
  }

  private void subscribe(String id, ReceivedRequest request) {
    if (login == null) {
      close(CloseCode.UNAUTHORIZED, "Unauthorized");
    } else if (operations.containsKey(id)) {
      close(CloseCode.SUBSCRIBER_EXISTS, "Subscriber for " + id + " already exists");
    } else if (operations.size() >= OPERATIONS_MAX) {
      String message = "too many operations on this connection. Max: " + OPERATIONS_MAX;
      socket.reply(ServerMessages.error(id, message, ErrorCode.BUSY.name()));
    } else {
      var operation = new SocketRequest(id, request, server, socket, this);
      operations.put(id, operation);
      String text = new String(request.body(), StandardCharsets.ISO_8859_1);
      waiting.add(new Waiting(operation, text.contains("subscription")));
      advance();
      return;
    }
    request.memory().release();
  }

  /**
   * Starts the operations whose turn it is. After the end of the login it only waits for running
   * operations, because a client would repeat a mutation whose result it has not received.
   */
  private void advance() {
    if (endOfLogin != null && operations.values().stream().noneMatch(SocketRequest::isPending)) {
      close(CloseCode.FORBIDDEN, endOfLogin);
    }
    while (endOfLogin == null && awaited == null && !waiting.isEmpty() && !socket.isClosing()) {
      Waiting next = waiting.remove();
      awaited = next.maySubscribe() ? next.request() : null;
      next.request().start(client);
    }
  }

  /** Notes that later operations need not wait for a request. */
  private void settle(SocketRequest request) {
    if (request.equals(awaited)) {
      awaited = null;
    }
    advance();
  }

  private void remove(SocketRequest operation) {
    operations.remove(operation.id);
    waiting.removeIf(it -> it.request().equals(operation));
    settle(operation);
  }

  @Override
  public void streaming(SocketRequest request) {
    if (request.equals(login)) {
      socket.reply(ServerMessages.acknowledgement());
    }
    settle(request);
  }

  @Override
  public void answered(SocketRequest request, ByteBuf result, Runnable release) {
    if (ServerMessages.isFailure(result)) {
      socket.reply(ServerMessages.error(request.id, result)).addListener(sent -> release.run());
    } else {
      socket.reply(ServerMessages.next(request.id, result)).addListener(sent -> release.run());
      socket.reply(ServerMessages.complete(request.id));
    }
    remove(request);
  }

  @Override
  public void rejected(SocketRequest request, Rejection rejection) {
    if (request.equals(login)) {
      close(rejection.closeCode(), rejection.message());
      return;
    }
    if (rejection.isOfLogin()) {
      endOfLogin = rejection.message();
    } else {
      socket.reply(ServerMessages.error(request.id, rejection.message(), rejection.code()));
    }
    remove(request);
  }

  @Override
  public void ended(SocketRequest request, SocketRequest.End end, @Nullable ByteBuf failure) {
    if (end == SocketRequest.End.LOGIN_ENDED) {
      endOfLogin = "the login has expired, or its rights have changed";
    } else if (end == SocketRequest.End.INTERRUPTED) {
      close(CloseCode.GOING_AWAY, "the node is stopping");
    } else if (end == SocketRequest.End.INTERNAL_ERROR) {
      fail(request, CloseCode.INTERNAL_ERROR, "internal error", ErrorCode.INTERNAL);
    } else if (end == SocketRequest.End.CANCELLED) {
      fail(request, CloseCode.POLICY_VIOLATION, CANCELLED, ErrorCode.INVALID_REQUEST);
    } else {
      String id = request.id;
      socket.reply(
          failure == null ? ServerMessages.complete(id) : ServerMessages.error(id, failure));
    }
    remove(request);
  }

  private void fail(SocketRequest request, CloseCode ofLogin, String message, ErrorCode code) {
    if (request.equals(login)) {
      close(ofLogin, message);
    } else {
      socket.reply(ServerMessages.error(request.id, message, code.name()));
    }
  }

  /** Continues the streams after the channel has become writable. */
  void resume() {
    if (login != null) {
      login.resume();
    }
    operations.values().forEach(SocketRequest::resume);
  }

  private void close(CloseCode code, String reason) {
    socket.close(code, reason);
    stop();
  }

  /** Aborts all work, because the connection ends. */
  void stop() {
    if (login != null) {
      login.stop();
    }
    operations.values().forEach(SocketRequest::stop);
    operations.clear();
    waiting.clear();
  }
}
