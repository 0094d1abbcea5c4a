package io.defradb.libp2p.quic;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.security.tls.TlsCredentials;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicCodecBuilder;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.ssl.ClientAuth;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.security.SecureRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Creates Netty's QUIC codecs with the limits and certificates of libp2p connections. */
final class QuicCodecs {
  /** Maximum number of open streams that the peer opened. */
  static final int INBOUND_STREAMS_MAX = 512;

  /** Time without any packet after which a connection counts as lost. */
  private static final int IDLE_SECONDS = 30;

  /**
   * Bytes that a peer may send before the codec measures how fast readers are. After that, its
   * windows are small at first, so this covers most messages.
   */
  private static final int STREAM_WINDOW_BYTES = 4 << 20;

  private static final int CONNECTION_WINDOW_BYTES = 16 << 20;

  /** Size of a datagram that fits into a packet of every IPv6 network (1280 bytes). */
  private static final int DATAGRAM_BYTES = 1232;

  private static final String PROTOCOL = "libp2p";

  private final QuicSslContext client;
  private final QuicSslContext server;
  private final SecureRandom random;

  /** Loads the native library. Throws {@code UNSUPPORTED} if this platform lacks it. */
  QuicCodecs(TlsCredentials credentials, SecureRandom random) {
    if (!Quic.isAvailable()) {
      throw unavailable(Quic.unavailabilityCause());
    }
    this.random = random;
    client =
        QuicSslContextBuilder.forClient()
            .keyManager(credentials.keys(), null)
            .trustManager(credentials.trust())
            .applicationProtocols(PROTOCOL)
            .build();
    server =
        QuicSslContextBuilder.forServer(credentials.keys(), null)
            .trustManager(credentials.trust())
            .clientAuth(ClientAuth.REQUIRE)
            .applicationProtocols(PROTOCOL)
            .build();
  }

  /** Returns the error for a native library that cannot be loaded. */
  static DefraException unavailable(Throwable cause) {
    var trace = new StringWriter(); // includes the causes and the suppressed attempts to load it
    cause.printStackTrace(new PrintWriter(trace));
    Matcher glibc = Pattern.compile("GLIBC_([0-9.]+)' not found").matcher(trace.toString());
    return new DefraException(
        ErrorCode.UNSUPPORTED,
        "QUIC is not available on this platform",
        "Reason",
        glibc.find()
            ? "its native library needs glibc " + glibc.group(1) + " or newer"
            : String.valueOf(cause.getMessage()),
        "Remedy",
        "use TCP addresses instead of those with /quic-v1");
  }

  private static <B extends QuicCodecBuilder<B>> B limited(B builder) {
    return builder
        .localConnectionIdLength(PacketRouter.ID_BYTES)
        .maxIdleTimeout(IDLE_SECONDS, TimeUnit.SECONDS)
        .maxSendUdpPayloadSize(DATAGRAM_BYTES)
        .initialMaxData(CONNECTION_WINDOW_BYTES)
        .initialMaxStreamDataBidirectionalLocal(STREAM_WINDOW_BYTES)
        .initialMaxStreamDataBidirectionalRemote(STREAM_WINDOW_BYTES)
        .initialMaxStreamsBidirectional(INBOUND_STREAMS_MAX);
  }

  /** Returns the codec of the connections that are dialled from a socket. */
  ChannelHandler client() {
    return limited(new QuicClientCodecBuilder()).sslContext(client).build();
  }

  /**
   * Returns the codec of the inbound connections of a socket. While many handshakes are pending,
   * clients must prove that they receive at the address from which they send.
   *
   * @param accept receives each new connection and returns the stage of its handshake
   */
  ChannelHandler server(Function<QuicChannel, CompletionStage<?>> accept) {
    var pending = new AtomicInteger();
    return limited(new QuicServerCodecBuilder())
        .sslContext(server)
        .tokenHandler(new AddressTokens(random, pending::get))
        .option(ChannelOption.AUTO_READ, false) // until the host can receive streams
        .handler(
            new ChannelInitializer<QuicChannel>() {
              @Override
              protected void initChannel(QuicChannel channel) {
                pending.incrementAndGet();
                accept.apply(channel).whenComplete((secured, failure) -> pending.decrementAndGet());
              }
            })
        .build();
  }
}
