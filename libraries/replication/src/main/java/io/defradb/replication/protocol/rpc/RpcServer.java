package io.defradb.replication.protocol.rpc;

import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC server that accepts unary calls from peers over libp2p streams and dispatches them to
 * handlers by method name. Each stream is served on its own event loop.
 */
public final class RpcServer {
  /** The libp2p protocol ID of rpc streams. */
  public static final String PROTOCOL = "/defra/0.0.1";

  static final String SERVICE = "/defradb.net.Service/";
  static final String CONTENT_TYPE = "application/grpc+cbor";
  private static final int UNKNOWN = 2;
  private static final int UNIMPLEMENTED = 12;

  /** Maximum number of open streams, in total and per peer. */
  private static final int SESSIONS_MAX = 512;

  private static final int SESSIONS_OF_PEER_MAX = 8;

  private final Map<String, Handler> handlers;
  private final Map<PeerId, Integer> sessions = new HashMap<>();
  private int sessionCount;

  /** Handles the incoming calls of one gRPC method from peers. */
  @FunctionalInterface
  public interface Handler {
    /**
     * Handles a request. Called on the connection's event loop; must not block. A failure is sent
     * to the caller as status 2 with its message.
     */
    CompletionStage<Bytes> respond(PeerId caller, Bytes request);
  }

  private RpcServer(Map<String, Handler> handlers) {
    this.handlers = handlers;
  }

  /** Starts serving calls. {@code handlers} are keyed by method name, and can be added later. */
  public static void register(Host host, Map<String, Handler> handlers) {
    var server = new RpcServer(handlers);
    host.handle(List.of(PROTOCOL), server::serve);
  }

  private void serve(Stream stream) {
    if (!enter(stream.remotePeer())) {
      throw new DefraException(ErrorCode.BUSY, "too many rpc streams");
    }
    stream.read(new Session(stream).engine);
  }

  private boolean enter(PeerId peer) {
    synchronized (sessions) {
      int ofPeer = sessions.getOrDefault(peer, 0);
      if (sessionCount >= SESSIONS_MAX || ofPeer >= SESSIONS_OF_PEER_MAX) {
        return false;
      }
      sessionCount++;
      sessions.put(peer, ofPeer + 1);
      return true;
    }
  }

  private void leave(PeerId peer) {
    synchronized (sessions) {
      sessionCount--;
      sessions.computeIfPresent(peer, (_, count) -> count == 1 ? null : count - 1);
    }
  }

  /** The calls of one stream. */
  private final class Session implements Http2Engine.Calls {
    private final Stream stream;
    private final Http2Engine engine;
    private final Map<Http2FrameStream, Call> open = new HashMap<>();
    private int requestBytes;

    /** A request that is being received or handled. */
    private record Call(Handler handler, GrpcMessage request) {}

    Session(Stream stream) {
      this.stream = stream;
      this.engine = Http2Engine.server(stream, this);
    }

    @Override
    public void headers(Http2FrameStream exchange, Http2Headers headers, boolean isEnd) {
      String path = Objects.toString(headers.path(), "");
      String name = path.substring(path.lastIndexOf('/') + 1);
      Handler handler = path.startsWith(SERVICE) ? handlers.get(name) : null;
      if (handler == null) {
        refuse(
            exchange, UNIMPLEMENTED, "unknown method " + name + " for service defradb.net.Service");
      } else if (isEnd) {
        refuse(exchange, UNKNOWN, "the request has no message");
      } else {
        open.put(exchange, new Call(handler, new GrpcMessage()));
      }
    }

    @Override
    public void data(Http2FrameStream exchange, byte[] bytes, boolean isEnd) {
      Call call = open.get(exchange);
      if (call == null) {
        return;
      }
      try {
        call.request.add(bytes);
        requestBytes += bytes.length;
        stream.setRetainedBytes(requestBytes);
        if (isEnd) {
          answer(exchange, call);
        }
      } catch (DefraException e) {
        refuse(exchange, UNKNOWN, e.getMessage());
      }
    }

    private void answer(Http2FrameStream call, Call received) {
      received
          .handler
          .respond(stream.remotePeer(), received.request.whole())
          .whenComplete((reply, failure) -> stream.execute(() -> finish(call, reply, failure)));
    }

    private void finish(Http2FrameStream call, @Nullable Bytes reply, @Nullable Throwable failure) {
      if (!open.containsKey(call)) {
        return;
      }
      if (reply == null) {
        Throwable cause = Causes.ofNullable(failure);
        String text = cause == null ? null : cause.getMessage();
        refuse(call, UNKNOWN, text == null ? "internal error" : text);
        return;
      }
      remove(call);
      engine.headers(call, responseHeaders(), false);
      engine.data(call, GrpcMessage.frame(reply), false);
      engine.headers(
          call, new DefaultHttp2Headers().add("grpc-status", "0").add("grpc-message", ""), true);
    }

    private void refuse(Http2FrameStream call, int status, String message) {
      remove(call);
      engine.headers(
          call,
          responseHeaders()
              .add("grpc-status", Integer.toString(status))
              .add("grpc-message", PercentText.encode(message)),
          true);
    }

    private static Http2Headers responseHeaders() {
      return new DefaultHttp2Headers().status("200").add("content-type", CONTENT_TYPE);
    }

    private void remove(Http2FrameStream call) {
      Call removed = open.remove(call);
      if (removed != null) {
        requestBytes -= removed.request.length();
        stream.setRetainedBytes(requestBytes);
      }
    }

    @Override
    public void reset(Http2FrameStream call) {
      remove(call);
    }

    @Override
    public void closed(DefraException failure) {
      open.clear();
      leave(stream.remotePeer());
    }
  }
}
