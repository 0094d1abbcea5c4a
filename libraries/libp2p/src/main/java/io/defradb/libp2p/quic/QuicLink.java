package io.defradb.libp2p.quic;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.muxer.HostResourceLimits;
import io.defradb.libp2p.muxer.Muxer;
import io.defradb.libp2p.muxer.SecuredConnection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.security.tls.TlsCredentials;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Link;
import io.defradb.libp2p.transport.TransferMeter;
import io.defradb.libp2p.transport.tcp.TcpLoops;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.netty.handler.codec.quic.QuicPathEvent;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * The Netty handler of one libp2p QUIC connection: authenticates the remote peer after the
 * handshake, then passes inbound streams to the stream multiplexer.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the result of closing a channel is irrelevant
final class QuicLink extends ChannelInboundHandlerAdapter implements Link {
  private static final int NO_ERROR = 0;

  private final QuicChannel channel;
  private final PeerId self;
  private final @Nullable PeerId expected;
  private final TlsCredentials credentials;
  private final HostResourceLimits limits;
  private final EventLoop loop;
  private final TransferMeter meter;
  private final Multiaddr local;
  private final CompletableFuture<SecuredConnection> handshake = new CompletableFuture<>();
  private volatile Multiaddr remote;
  private Runnable movedListener = () -> {};
  private @Nullable QuicMuxer muxer;
  private @Nullable DefraException end;
  private @Nullable Throwable lastError;

  /**
   * Creates the link of a connection whose handshake begins.
   *
   * @param self the host's own ID
   * @param expected the peer that must be at the other end, {@code null} = any
   */
  QuicLink(
      QuicChannel channel,
      TcpLoops loops,
      PeerId self,
      @Nullable PeerId expected,
      TlsCredentials credentials,
      HostResourceLimits limits) {
    this.channel = channel;
    this.self = self;
    this.expected = expected;
    this.credentials = credentials;
    this.limits = limits;
    this.loop = loops.of(channel.eventLoop());
    this.meter = new TransferMeter(loop);
    this.local = address((InetSocketAddress) channel.localSocketAddress());
    this.remote = address((InetSocketAddress) channel.remoteSocketAddress());
  }

  private static Multiaddr address(InetSocketAddress address) {
    return Multiaddr.quic(address.getAddress().getAddress(), address.getPort());
  }

  /** Completes on the event loop when the peer is authenticated. */
  CompletionStage<SecuredConnection> handshake() {
    return handshake;
  }

  @Override
  public EventLoop loop() {
    return loop;
  }

  @Override
  public TransferMeter meter() {
    return meter;
  }

  @Override
  public Multiaddr localAddress() {
    return local;
  }

  @Override
  public Multiaddr remoteAddress() {
    return remote;
  }

  @Override
  public void onMoved(Runnable listener) {
    movedListener = listener;
  }

  @Override
  public void close() {
    end(new DefraException(ErrorCode.PEER_CLOSED, "the connection was closed"));
  }

  private Muxer startStreams(Muxer.Listener listener) {
    var streams = new QuicMuxer(this, channel, limits, listener);
    muxer = streams;
    if (end != null) {
      streams.end(end);
    }
    return streams;
  }

  /** Notifies the peer, closes the connection and reports its end. Idempotent. */
  void end(DefraException cause) {
    if (end == null) {
      end = cause;
      if (handshake.completeExceptionally(cause)) {
        // Only later can the codec tell the peer why its handshake fails.
        loop.execute(this::closeChannel);
      } else {
        closeChannel();
      }
      if (muxer != null) {
        muxer.end(cause);
      }
    }
  }

  private void closeChannel() {
    channel.close(true, NO_ERROR, Unpooled.EMPTY_BUFFER);
  }

  // Events from Netty.

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    switch (event) {
      case SslHandshakeCompletionEvent completion when completion.isSuccess() -> authenticate();
      case SslHandshakeCompletionEvent completion -> end(failed(completion.cause()));
      case QuicConnectionCloseEvent close -> end(closedByPeer(close));
      case QuicPathEvent.PeerMigrated moved -> {
        remote = address(moved.remote());
        movedListener.run();
      }
      default -> {}
    }
  }

  /** Checks the peer at once, so that a refusal is reported even if the peer closes first. */
  private void authenticate() {
    try {
      PeerId peer = TlsCredentials.peer(channel.sslEngine().getSession(), expected);
      if (peer.equals(self)) {
        throw new DefraException(ErrorCode.INVALID_ARGUMENT, "the peer is this host itself");
      }
      // The codec learns only after this event how many streams the peer allows.
      loop.execute(() -> handshake.complete(new SecuredConnection(this, peer, this::startStreams)));
    } catch (DefraException refused) {
      end(refused);
    } catch (SSLPeerUnverifiedException noCertificate) {
      end(failed(noCertificate));
    }
  }

  private static DefraException closedByPeer(QuicConnectionCloseEvent event) {
    return event.isTlsError()
        ? new DefraException(
            ErrorCode.PEER_FAULT,
            "the peer rejected the TLS handshake",
            "Alert",
            QuicConnectionCloseEvent.extractTlsError(event.error()))
        : new DefraException(
            ErrorCode.PEER_CLOSED, "the connection was closed by the peer", "Code", event.error());
  }

  private DefraException failed(Throwable cause) {
    return credentials
        .rejection(channel.sslEngine())
        .orElseGet(() ->
            new DefraException(
                ErrorCode.PEER_FAULT, "QUIC failed", "Reason", String.valueOf(cause.getMessage())));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    // The codec can report further streams after a handler of one has closed the connection.
    if (message instanceof QuicStreamChannel stream && muxer != null && end == null) {
      muxer.accept(stream);
    } else {
      ReferenceCountUtil.release(message);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (channel.isTimedOut()) {
      end(new DefraException(ErrorCode.PEER_TIMEOUT, "the peer does not respond"));
    } else if (lastError != null) {
      end(failed(lastError));
    } else {
      end(new DefraException(ErrorCode.PEER_CLOSED, "the connection was closed by the peer"));
    }
  }

  /** Notes an error. After the handshake, the codec closes the connection if the error ends it. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    lastError = cause;
    if (!handshake.isDone()) {
      end(failed(cause));
    }
  }
}
