package io.defradb.http.websocket;

import io.defradb.http.Response;
import io.defradb.http.dispatch.ApiDeployment;
import io.defradb.http.dispatch.Client;
import io.defradb.http.dispatch.RequestExecution;
import io.defradb.http.dispatch.ServerContext;
import io.defradb.http.dispatch.StreamPump;
import io.defradb.http.request.ReceivedRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the login or one operation of a WebSocket as a request to the GraphQL endpoint, and passes
 * its results on. The request waits until {@link #start}. It then gets one response, or a stream of
 * {@link SocketResults}. Runs on the event loop, except for {@link #answer} and {@link #stream}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // listeners cannot fail
final class SocketRequest implements RequestExecution.Receiver {
  /** The reason why a stream has ended. */
  enum End {
    COMPLETE,
    /** An administrator has cancelled it. */
    CANCELLED,
    LOGIN_ENDED,
    INTERNAL_ERROR,
    /** The connection has ended, or the node stops. */
    INTERRUPTED
  }

  /** Receives the progress of a request on the event loop, until the request is stopped. */
  interface Listener {
    /** Receives the only result; {@code release} must run when it has been sent. */
    void answered(SocketRequest request, ByteBuf result, Runnable release);

    void rejected(SocketRequest request, Rejection rejection);

    void streaming(SocketRequest request);

    /** Ends a stream; {@code failure} is its last result, if that has only errors. */
    void ended(SocketRequest request, End end, @Nullable ByteBuf failure);
  }

  final String id;
  private final ServerContext server;
  private final SocketWriter socket;
  private final Channel channel;
  private final Listener listener;

  /** The request without its body, for the log and for its share of memory. */
  private final ReceivedRequest summary;

  /** The whole request, until it starts or is stopped. */
  private @Nullable ReceivedRequest unstarted;

  /** Set from the start until a single response has arrived. A stream keeps it. */
  private @Nullable RequestExecution execution;

  /** Set once a stream has begun. */
  private @Nullable StreamPump pump;

  private boolean isStopped;

  SocketRequest(
      String id,
      ReceivedRequest request,
      ServerContext server,
      SocketWriter socket,
      Listener listener) {
    this.id = id;
    this.unstarted = request;
    this.summary = request.withoutBody();
    this.server = server;
    this.socket = socket;
    this.channel = socket.channel();
    this.listener = listener;
  }

  void start(Client client) {
    if (unstarted != null) {
      execution = new RequestExecution(server, unstarted, client, this);
      unstarted = null;
      execution.start(false);
    }
  }

  /** Returns whether the request has started, and has no response yet. */
  boolean isPending() {
    return execution != null && pump == null;
  }

  /** Continues a stream after the channel has become writable. */
  void resume() {
    if (pump != null) {
      pump.wake();
    }
  }

  /** Aborts the work. No further message of this request is sent. */
  void stop() {
    isStopped = true;
    if (execution == null) {
      unstarted = null;
      summary.memory().release();
    } else {
      execution.query().cancel();
    }
    if (pump != null) {
      pump.cancel();
    }
  }

  @Override
  public void answer(Response response) {
    channel.eventLoop().execute(() -> deliver(response));
  }

  private void deliver(Response response) {
    execution = null; // a slow client must not keep the request's body in memory
    if (isStopped) {
      summary.memory().release();
    } else if (response.status() != 200) {
      summary.memory().release();
      listener.rejected(this, Rejection.of(response));
    } else {
      listener.answered(this, body(response), summary.memory()::release);
    }
  }

  private static ByteBuf body(Response response) {
    if (response instanceof Response.LongJson json) {
      return Unpooled.wrappedBuffer(json.parts().size(), json.parts().toArray(ByteBuffer[]::new));
    }
    var json = (Response.Buffered) response;
    return Unpooled.wrappedBuffer(json.bytes(), 0, json.length());
  }

  @Override
  public void stream(Response.Streamed stream, ApiDeployment apiDeployment, Runnable afterwards) {
    channel.eventLoop().execute(() -> begin(stream, apiDeployment, afterwards));
  }

  /**
   * Starts to stream the results of a subscription. {@code afterwards} runs when they have ended.
   */
  private void begin(Response.Streamed stream, ApiDeployment apiDeployment, Runnable afterwards) {
    server.stats().addStreams(1);
    var results = new SocketResults(id, socket, () -> !isStopped);
    Consumer<Throwable> onFailure =
        unexpected -> {
          results.failInternally();
          server.log().failed("stream", summary.method(), summary.path(), unexpected);
        };
    Consumer<StreamPump> onEnd =
        ended -> {
          apiDeployment.remove(ended);
          afterwards.run();
          logEnd(ended.sentBytes());
          channel.eventLoop().execute(() -> finish(results));
        };
    var started = new StreamPump(server, channel, stream.source(), results, onFailure, onEnd);
    pump = started;
    apiDeployment.add(started);
    if (isStopped) {
      started.cancel();
    } else {
      listener.streaming(this);
      started.wake();
    }
  }

  private void logEnd(long sentBytes) {
    server.stats().addStreams(-1);
    server.log().answered(summary.method(), summary.path(), 200, sentBytes, summary.startNanos());
  }

  /** Reports the end of a stream. Only the execution knows why a stream was truncated. */
  private void finish(SocketResults results) {
    summary.memory().release();
    if (!isStopped) {
      boolean isCancelled =
          results.end() == End.LOGIN_ENDED && execution != null && execution.isCancelled();
      listener.ended(this, isCancelled ? End.CANCELLED : results.end(), results.failure());
    }
  }
}
