package io.defradb.libp2p.transport.tcp;

import io.defradb.libp2p.address.Multiaddr;
import io.netty.channel.ChannelPipeline;
import io.netty.util.AttributeKey;

/**
 * Adds the Netty handlers of a protocol that runs over TCP, such as WebSocket, to the channel of a
 * libp2p connection.
 */
public interface SocketLayer {
  /** A layer sets this attribute of a channel whose other end may be a proxy. */
  AttributeKey<Boolean> PROXIED = AttributeKey.valueOf(SocketLayer.class, "proxied");

  /** The layer of plain TCP, which adds nothing. */
  SocketLayer NONE =
      new SocketLayer() {
        @Override
        public void addTo(ChannelPipeline handlers) {}

        @Override
        public Multiaddr address(Multiaddr tcp) {
          return tcp;
        }
      };

  /**
   * Adds the handlers to a new channel. They pass the pipe's data on as {@code ByteBuf}s, and may
   * delay what is written until the protocol is ready.
   */
  void addTo(ChannelPipeline handlers);

  /** Returns the multiaddr of an endpoint of the connection, given that of its TCP socket. */
  Multiaddr address(Multiaddr tcp);
}
