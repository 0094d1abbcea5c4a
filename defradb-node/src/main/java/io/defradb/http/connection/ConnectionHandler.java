package io.defradb.http.connection;

import io.defradb.heap.HeapShare;
import io.defradb.http.ErrorResponses;
import io.defradb.http.Response;
import io.defradb.http.browser.BrowserRequestPolicy;
import io.defradb.http.dispatch.ApiDeployment;
import io.defradb.http.dispatch.Client;
import io.defradb.http.dispatch.ForwardedClient;
import io.defradb.http.dispatch.RequestExecution;
import io.defradb.http.dispatch.RunningQuery;
import io.defradb.http.dispatch.ServerContext;
import io.defradb.http.dispatch.StreamPump;
import io.defradb.http.request.BodyBuffer;
import io.defradb.http.request.ReceivedRequest;
import io.defradb.http.request.Refusal;
import io.defradb.http.scheduling.Workers;
import io.defradb.http.websocket.SocketHandshake;
import io.defradb.libp2p.transport.websocket.UpgradedConnection;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The Netty handler of one HTTP connection: assembles incoming requests, runs them one at a time in
 * the order of arrival and sends their responses. It reports each phase to the handler that
 * enforces the timeouts. This class runs on the connection's event loop; only endpoints and streams
 * may run elsewhere.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, seen there
final class ConnectionHandler extends SimpleChannelInboundHandler<HttpObject> {
  private static final int WAITING_MAX = 16;
  private static final int WAITING_BYTES_MAX = 1024 * 1024;
  private static final long LINGER_SECONDS = 2;
  private static final int LINGERS_MAX = 15;

  private final ServerContext server;
  private @Nullable Client client;
  private final ResponseWriter writer;
  private final ConnectionTimeoutHandler clock;
  private final ArrayDeque<ReceivedRequest> waiting = new ArrayDeque<>();
  private int waitingBytes;

  private @Nullable HttpRequest head;
  private @Nullable BodyBuffer body;
  private boolean isBodyAwaited;
  private @Nullable ReceivedRequest current;
  private @Nullable RunningQuery query;
  private @Nullable ClientPresenceCheck presence;
  private @Nullable StreamPump pump;
  private boolean wasBrief = true;
  private boolean isStartingNext;
  private boolean hasResponded;
  private boolean isInputClosed;
  private boolean isLingering;
  private boolean isClosing;
  private boolean hasDropped;

  ConnectionHandler(ServerContext server, ConnectionTimeoutHandler clock) {
    this.server = server;
    this.writer = new ResponseWriter(server);
    this.clock = clock;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, HttpObject message) {
    if (isLingering || isClosing) {
      hasDropped = true;
      return;
    }
    if (message instanceof HttpRequest request) {
      begin(ctx, request);
    } else if (message.decoderResult().isFailure()) {
      malformed(ctx);
      return;
    }
    if (message instanceof HttpContent content) {
      collect(ctx, content);
    }
  }

  private void malformed(ChannelHandlerContext ctx) {
    var request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
    releaseBody();
    offer(ctx, ReceivedRequest.of(request, ReceivedRequest.Fault.MALFORMED, newShare()));
  }

  private void begin(ChannelHandlerContext ctx, HttpRequest request) {
    head = request;
    boolean isRefused = Refusal.of(request).isPresent();
    long announced = isRefused ? 0 : Math.max(0, HttpUtil.getContentLength(request, 0L));
    body = new BodyBuffer(announced, server.settings().bodyBytesMax(), newShare());
    clock.headRead();
    boolean hasBody = announced > 0 || HttpUtil.isTransferEncodingChunked(request);
    if (isRefused) {
      complete(ctx, ReceivedRequest.Fault.MALFORMED);
    } else if (body.fault() != ReceivedRequest.Fault.NONE) {
      complete(ctx, body.fault());
    } else if (HttpUtil.is100ContinueExpected(request) && hasBody) {
      isBodyAwaited = true;
      requestBody(ctx);
    }
  }

  private HeapShare newShare() {
    return new HeapShare(server.memory());
  }

  /**
   * Sends {@code 100 Continue}, but only in the request's turn: earlier, the client would take it
   * for a part of the response that it waits for.
   */
  private void requestBody(ChannelHandlerContext ctx) {
    if (isBodyAwaited && isFree(ctx) && waiting.isEmpty()) {
      isBodyAwaited = false;
      writer.writeContinue(ctx);
    }
  }

  private void collect(ChannelHandlerContext ctx, HttpContent content) {
    if (body == null) {
      return;
    }
    isBodyAwaited = false;
    body.add(content.content());
    clock.bodyRead(body.length());
    if (body.fault() != ReceivedRequest.Fault.NONE) {
      complete(ctx, body.fault());
    } else if (content instanceof LastHttpContent) {
      complete(ctx, ReceivedRequest.Fault.NONE);
    }
  }

  private void complete(ChannelHandlerContext ctx, ReceivedRequest.Fault fault) {
    if (head == null || body == null) {
      return;
    }
    HeapShare memory = body.memory();
    ReceivedRequest request;
    if (fault == ReceivedRequest.Fault.NONE) {
      request = ReceivedRequest.of(head, body, memory);
    } else {
      memory.release();
      request = ReceivedRequest.of(head, fault, memory);
    }
    head = null;
    body = null;
    offer(ctx, request);
  }

  private void offer(ChannelHandlerContext ctx, ReceivedRequest request) {
    if (request.fault() != ReceivedRequest.Fault.NONE) {
      isLingering = true; // later requests cannot be separated: discard them
      clock.dropping();
    } else {
      clock.requestRead();
    }
    waiting.add(request);
    waitingBytes += request.body().length;
    limitWaiting(ctx);
    next(ctx);
  }

  private void limitWaiting(ChannelHandlerContext ctx) {
    boolean isFull = waiting.size() >= WAITING_MAX || waitingBytes >= WAITING_BYTES_MAX;
    ctx.channel().config().setAutoRead(!isFull);
  }

  /** Starts the next request, unless the client still has much to read. */
  private void next(ChannelHandlerContext ctx) {
    if (isStartingNext) {
      return; // a synchronous response: the loop below continues
    }
    isStartingNext = true;
    while (isFree(ctx) && !waiting.isEmpty()) {
      serve(ctx, waiting.remove());
    }
    isStartingNext = false;
    requestBody(ctx);
    if (isInputClosed && isFree(ctx) && waiting.isEmpty()) {
      closeGracefully(ctx);
    }
  }

  private boolean isFree(ChannelHandlerContext ctx) {
    return current == null && !isClosing && ctx.channel().isWritable();
  }

  private void serve(ChannelHandlerContext ctx, ReceivedRequest request) {
    waitingBytes -= request.body().length;
    limitWaiting(ctx);
    current = request;
    clock.responseStarted();
    switch (request.fault()) {
      case NONE -> answer(ctx, request);
      case MALFORMED -> {
        Refusal refusal = Refusal.of(request.head()).orElse(Refusal.UNREADABLE);
        writer.writeRefusal(ctx, refusal);
        answered(ctx, request, false);
        Workers.offer(server.workers(), () -> log(request, refusal.status(), 0));
      }
      case TOO_LARGE ->
          refuse(ctx, request, ErrorResponses.tooLarge(server.settings().bodyBytesMax()));
      case NO_ROOM -> {
        server.stats().countOverload();
        refuse(ctx, request, ErrorResponses.busy());
      }
    }
  }

  private void refuse(ChannelHandlerContext ctx, ReceivedRequest request, Response response) {
    deliver(ctx, request, response);
    Workers.offer(server.workers(), () -> log(request, response.status(), 0));
  }

  private void answer(ChannelHandlerContext ctx, ReceivedRequest request) {
    String requestedMethod = request.header("Access-Control-Request-Method");
    if (request.method().equals("OPTIONS")
        && requestedMethod != null
        && !requestedMethod.isEmpty()) {
      boolean isKept = isKept(request);
      writer.writePreflight(ctx, request, isKept);
      answered(ctx, request, isKept);
      Workers.offer(server.workers(), () -> log(request, 200, 0));
      return;
    }
    if (request.isWebSocketUpgrade() && !request.path().startsWith("/api/")) {
      passToPeers(ctx, request);
      return;
    }
    // A page of another site continues below, where its request is rejected and audited.
    if (request.isWebSocketUpgrade()
        && SocketHandshake.isOffered(request)
        && server.browserPolicy().of(request) == BrowserRequestPolicy.Verdict.ALLOWED) {
      upgrade(ctx, request);
      return;
    }
    var run = new RequestExecution(server, request, client(ctx), new Receiver(ctx, request));
    query = run.query();
    presence = new ClientPresenceCheck(ctx, writer, run.query(), server.stats().taskFailures());
    if (isInputClosed) {
      checkPresence(request);
    }
    run.start(wasBrief);
  }

  /** Passes the connection on to the handlers of a WebSocket. */
  private void upgrade(ChannelHandlerContext ctx, ReceivedRequest request) {
    String fault =
        isInputClosed || head != null || !waiting.isEmpty()
            ? "a WebSocket client must wait for the response to its handshake"
            : SocketHandshake.fault(request);
    if (fault != null) {
      refuse(ctx, request, Response.error(400, fault));
      return;
    }
    request.memory().release();
    SocketHandshake.accept(ctx, request, server, client(ctx), clock::messageRead);
    ctx.channel().closeFuture().addListener(closed -> clock.stop());
    Workers.offer(server.workers(), () -> log(request, 101, 0));
  }

  /** Passes the connection on to libp2p, which authenticates and limits its peers itself. */
  private void passToPeers(ChannelHandlerContext ctx, ReceivedRequest request) {
    Consumer<UpgradedConnection> peers = server.peers().get();
    if (peers == null || isInputClosed || head != null || !waiting.isEmpty()) {
      refuse(
          ctx, request, Response.error(404, "this address accepts peers only with --peers-on-api"));
      return;
    }
    request.memory().release();
    clock.stop();
    Client peer =
        ForwardedClient.of(
            request,
            client(ctx),
            server.settings().tls() != null,
            server.served().get().httpApi().logins());
    int port = ((InetSocketAddress) ctx.channel().remoteAddress()).getPort();
    ctx.pipeline().remove(clock).remove(this);
    try {
      peers.accept(
          new UpgradedConnection(
              ctx.channel(), request.head(), new InetSocketAddress(peer.address(), port)));
    } catch (RuntimeException unavailable) {
      ctx.channel().close();
    }
    Workers.offer(server.workers(), () -> log(request, 101, 0));
  }

  private Client client(ChannelHandlerContext ctx) {
    if (client == null) {
      client = ClientDetails.of(ctx, server.settings().tls() != null);
    }
    return client;
  }

  /**
   * Starts the presence check. An HTTP/1.0 client accepts no interim response, so that only the
   * timeout ends its query.
   */
  private void checkPresence(ReceivedRequest request) {
    if (presence != null && !request.isOld()) {
      presence.begin();
    }
  }

  private void cancelQuery() {
    if (query != null) {
      query.cancel();
    }
  }

  private void endPresenceCheck() {
    if (presence != null) {
      presence.end();
      presence = null;
    }
  }

  /** Passes responses to the event loop. */
  private final class Receiver implements RequestExecution.Receiver {
    private final ChannelHandlerContext ctx;
    private final ReceivedRequest request;

    Receiver(ChannelHandlerContext ctx, ReceivedRequest request) {
      this.ctx = ctx;
      this.request = request;
    }

    @Override
    public void answer(Response response) {
      if (ctx.executor().inEventLoop()) {
        deliver(ctx, request, response);
      } else {
        ctx.executor().execute(() -> deliver(ctx, request, response));
      }
    }

    @Override
    public void stream(Response.Streamed stream, ApiDeployment apiDeployment, Runnable afterwards) {
      ctx.executor().execute(() -> begin(ctx, request, stream, apiDeployment, afterwards));
    }
  }

  private void deliver(ChannelHandlerContext ctx, ReceivedRequest request, Response response) {
    boolean isKept = isKept(request);
    endPresenceCheck();
    ReceivedRequest answeredRequest =
        request.withoutBody(); // a slow client must not keep the body in memory
    current = answeredRequest;
    try {
      writer.write(
          ctx, answeredRequest, response, isKept, () -> answered(ctx, answeredRequest, isKept));
    } catch (RuntimeException | Error unexpected) {
      server.log().failed("deliver", request.method(), request.path(), unexpected);
      ctx.close();
      answered(ctx, answeredRequest, isKept);
    }
  }

  private void begin(
      ChannelHandlerContext ctx,
      ReceivedRequest request,
      Response.Streamed stream,
      ApiDeployment apiDeployment,
      Runnable afterwards) {
    boolean hasEnd = stream.source().hasEnd();
    boolean isKept = isKept(request) && !request.isOld() && (hasEnd || !isInputClosed);
    Channel channel = ctx.channel();
    endPresenceCheck();
    writer.writeStreamHead(ctx, request, stream, isKept);
    server.stats().addStreams(1);
    var started =
        new StreamPump(
            server,
            channel,
            stream.source(),
            new BodyOutput(channel, !request.isOld()),
            failure -> server.log().failed("stream", request.method(), request.path(), failure),
            ended -> {
              apiDeployment.remove(ended);
              afterwards.run();
              server.stats().addStreams(-1);
              log(request, 200, ended.sentBytes());
              ctx.executor().execute(() -> ended(ctx, request, isKept, hasEnd));
            });
    pump = started;
    apiDeployment.add(started);
    if (isInputClosed && !hasEnd || !channel.isActive()) {
      started.cancel();
    } else {
      started.wake();
    }
  }

  /** Ends a stream. No response can follow a truncated one. */
  private void ended(
      ChannelHandlerContext ctx, ReceivedRequest request, boolean isKept, boolean hasEnd) {
    pump = null;
    answered(ctx, request, isKept && (hasEnd || !isInputClosed));
  }

  private void log(ReceivedRequest request, int status, long length) {
    server.log().answered(request.method(), request.path(), status, length, request.startNanos());
  }

  private boolean isKept(ReceivedRequest request) {
    return request.isKeptAlive() && !(isInputClosed && waiting.isEmpty());
  }

  private void answered(ChannelHandlerContext ctx, ReceivedRequest request, boolean isKept) {
    request.memory().release();
    current = null;
    wasBrief = query == null || query.wasBrief();
    query = null;
    hasResponded = true;
    clock.responseEnded();
    if (isKept) {
      next(ctx);
    } else {
      closeGracefully(ctx);
    }
  }

  /**
   * Lets the client read the response before the connection closes: a reset for unread bytes could
   * destroy it, and many clients send everything before they read.
   */
  private void closeGracefully(ChannelHandlerContext ctx) {
    isClosing = true;
    if (!isLingering || isInputClosed || !(ctx.channel() instanceof DuplexChannel duplex)) {
      ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
      return;
    }
    ctx.channel().config().setAutoRead(true);
    ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> duplex.shutdownOutput());
    linger(ctx, LINGERS_MAX);
  }

  private void linger(ChannelHandlerContext ctx, int times) {
    hasDropped = false;
    ctx.executor()
        .schedule(
            () -> {
              if (hasDropped && times > 1) {
                linger(ctx, times - 1);
              } else {
                ctx.close();
              }
            },
            LINGER_SECONDS,
            TimeUnit.SECONDS);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (pump != null && ctx.channel().isWritable()) {
      pump.wake();
    } else {
      next(ctx);
    }
    ctx.fireChannelWritabilityChanged();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      isInputClosed = true;
      if (pump != null) {
        if (pump.cancelIfEndless()) {
          cancelQuery();
        }
      } else if (current != null) {
        checkPresence(current);
      } else if (!hasResponded) {
        ctx.close(); // without waiting for a TLS handshake
      } else if (waiting.isEmpty()) {
        closeGracefully(ctx);
      }
    }
    if (server.settings().tls() != null) {
      RejectedCertificates.audit(event, ctx.channel(), server);
    }
    ctx.fireUserEventTriggered(event);
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    clock.start(ctx);
    ctx.fireChannelActive();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    clock.stop();
    if (pump != null) {
      pump.cancel();
    }
    cancelQuery();
    endPresenceCheck();
    releaseBody();
    waiting.forEach(request -> request.memory().release());
    waiting.clear();
    ctx.fireChannelInactive();
  }

  private void releaseBody() {
    if (body != null) {
      body.memory().release();
    }
    head = null;
    body = null;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close(); // such as a reset or an invalid TLS record
  }
}
