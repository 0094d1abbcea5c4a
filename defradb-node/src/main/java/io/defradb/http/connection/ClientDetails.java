package io.defradb.http.connection;

import io.defradb.http.dispatch.Client;
import io.defradb.http.tls.TlsContext;
import io.netty.channel.ChannelHandlerContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Reads the address and the certificate of a connection's client. */
final class ClientDetails {
  private ClientDetails() {}

  static Client of(ChannelHandlerContext ctx, boolean hasTls) {
    return new Client(
        ctx.channel().remoteAddress() instanceof InetSocketAddress remote
            ? remote.getAddress()
            : InetAddress.getLoopbackAddress(),
        isLocal(ctx),
        hasTls || isLocal(ctx),
        hasTls ? TlsContext.clientCertificate(ctx.pipeline()) : null);
  }

  /** Returns whether the client connects over loopback, or from the address that it connects to. */
  private static boolean isLocal(ChannelHandlerContext ctx) {
    return ctx.channel().remoteAddress() instanceof InetSocketAddress client
        && ctx.channel().localAddress() instanceof InetSocketAddress own
        && (client.getAddress().isLoopbackAddress()
            || client.getAddress().equals(own.getAddress()));
  }
}
