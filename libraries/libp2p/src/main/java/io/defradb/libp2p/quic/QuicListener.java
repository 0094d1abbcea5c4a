package io.defradb.libp2p.quic;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.Transport;
import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.quic.QuicChannel;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * A UDP socket on which a libp2p host accepts QUIC connections, and from which it also dials.
 *
 * @param bound the requested IP address and the actual port
 * @param connections all connections that use the socket
 */
@SuppressWarnings("FutureReturnValueIgnored") // the result of closing a channel is irrelevant
record QuicListener(
    Channel socket, InetSocketAddress bound, PacketRouter router, ChannelGroup connections)
    implements Transport.Listener {
  @Override
  public Multiaddr address() {
    return Multiaddr.quic(bound.getAddress().getAddress(), bound.getPort());
  }

  /** Returns whether packets from this socket can reach the target. */
  boolean canReach(InetAddress target) {
    InetAddress own = bound.getAddress();
    return own instanceof Inet4Address == target instanceof Inet4Address
        && (own.isAnyLocalAddress() || own.isLoopbackAddress() == target.isLoopbackAddress());
  }

  /** Adds a connection that is dialled from this socket with the given ID. */
  void add(QuicChannel dialled, ByteBuffer id) {
    connections.add(dialled);
    router.add(id);
    dialled.closeFuture().addListener(closed -> router.remove(id));
  }

  /** Closes the connections, too, because they use the socket. */
  @Override
  public void close() {
    connections.close().addListener(closed -> socket.close());
  }
}
