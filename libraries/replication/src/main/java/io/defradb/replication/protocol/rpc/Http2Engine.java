package io.defradb.replication.protocol.rpc;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.multiformats.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2FrameStreamException;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/**
 * Runs HTTP/2 over a libp2p stream for gRPC calls between peers, by passing the stream's bytes
 * through an in-memory Netty channel. Used on the stream's event loop only. The flow control of
 * HTTP/2 limits the unsent data.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
final class Http2Engine implements StreamReader {
  private static final int MAX_FRAME_BYTES = 16384;
  private static final int CALLS_MAX = 100;

  private final Stream stream;
  private final Calls calls;
  private final Frames frames = new Frames();
  private final EmbeddedChannel channel;
  private boolean isClosed;

  /** Receives the events of all calls of an engine. */
  interface Calls {
    void headers(Http2FrameStream call, Http2Headers headers, boolean isEnd);

    void data(Http2FrameStream call, byte[] bytes, boolean isEnd);

    /** Called when the peer has cancelled a call. */
    void reset(Http2FrameStream call);

    /** Called once, when the connection has ended and with it all calls. */
    void closed(DefraException failure);
  }

  private Http2Engine(Stream stream, Http2FrameCodecBuilder builder, Calls calls) {
    this.stream = stream;
    this.calls = calls;
    this.channel = new EmbeddedChannel(builder.build(), frames);
    drain();
  }

  /** Creates the engine of the side that opened the stream. */
  static Http2Engine client(Stream stream, Calls calls) {
    return new Http2Engine(
        stream,
        Http2FrameCodecBuilder.forClient().initialSettings(new Http2Settings().pushEnabled(false)),
        calls);
  }

  static Http2Engine server(Stream stream, Calls calls) {
    return new Http2Engine(
        stream,
        Http2FrameCodecBuilder.forServer()
            .initialSettings(
                new Http2Settings().maxFrameSize(MAX_FRAME_BYTES).maxConcurrentStreams(CALLS_MAX)),
        calls);
  }

  Http2FrameStream newCall() {
    return frames.newStream();
  }

  void headers(Http2FrameStream call, Http2Headers headers, boolean isEnd) {
    write(new DefaultHttp2HeadersFrame(headers, isEnd).stream(call));
  }

  void data(Http2FrameStream call, byte[] bytes, boolean isEnd) {
    write(new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(bytes), isEnd).stream(call));
  }

  void cancel(Http2FrameStream call) {
    write(new DefaultHttp2ResetFrame(Http2Error.CANCEL).stream(call));
  }

  private void write(Object frame) {
    if (isClosed) {
      ReferenceCountUtil.release(frame);
      return;
    }
    channel.writeAndFlush(frame);
    drain();
  }

  @Override
  public void data(Bytes bytes) {
    if (!isClosed) {
      channel.writeInbound(Unpooled.wrappedBuffer(bytes.unsafeArray()));
      drain();
    }
  }

  /** Sends the pending output of the codec to the peer. */
  private void drain() {
    channel.runPendingTasks();
    for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
      Bytes bytes = Bytes.wrap(ByteBufUtil.getBytes(out));
      out.release();
      if (bytes.length() > 0 && !isClosed) {
        stream
            .write(bytes)
            .whenComplete((done, failure) -> {
              if (failure != null) {
                stream.execute(() -> endCalls(failureOf(failure)));
              }
            });
      }
    }
    if (!channel.isOpen()) {
      endCalls(new DefraException(ErrorCode.PEER_CLOSED, "the peer closed the rpc stream"));
    }
  }

  private static DefraException failureOf(Throwable failure) {
    return failure instanceof DefraException known
        ? known
        : new DefraException(ErrorCode.PEER_CLOSED, "the rpc stream failed", failure);
  }

  @Override
  public void end() {
    endCalls(new DefraException(ErrorCode.PEER_CLOSED, "the peer closed the rpc stream"));
  }

  @Override
  public void failed(DefraException failure) {
    endCalls(failure);
  }

  /** Ends all calls and resets the stream. Idempotent. */
  void endCalls(DefraException reason) {
    if (!isClosed) {
      isClosed = true;
      stream.reset();
      channel.finishAndReleaseAll();
      calls.closed(reason);
    }
  }

  /** Receives the frames from the codec and forwards those that concern calls. */
  private final class Frames extends Http2ChannelDuplexHandler {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      try {
        read(context, message);
      } finally {
        ReferenceCountUtil.release(message);
      }
    }

    private void read(ChannelHandlerContext context, Object message) {
      switch (message) {
        case Http2HeadersFrame frame ->
            calls.headers(frame.stream(), frame.headers(), frame.isEndStream());
        case Http2DataFrame frame -> {
          calls.data(frame.stream(), ByteBufUtil.getBytes(frame.content()), frame.isEndStream());
          int taken = frame.initialFlowControlledBytes();
          if (taken > 0) {
            context.write(new DefaultHttp2WindowUpdateFrame(taken).stream(frame.stream()));
          }
        }
        case Http2ResetFrame frame -> calls.reset(frame.stream());
        case Http2GoAwayFrame _ ->
            stream.execute(
                () -> endCalls(new DefraException(ErrorCode.PEER_CLOSED, "the peer sent GOAWAY")));
        default -> {}
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      context.flush();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      @Nullable Http2FrameStream call =
          cause instanceof Http2FrameStreamException of ? of.stream() : null;
      if (call == null) {
        DefraException failure =
            cause instanceof DefraException known
                ? known
                : new DefraException(ErrorCode.PEER_FAULT, "malformed HTTP/2", cause);
        stream.execute(() -> endCalls(failure));
      } else {
        calls.reset(call);
      }
    }
  }
}
