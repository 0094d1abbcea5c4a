package io.defradb.libp2p.quic;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A Netty handler that routes the packets of a shared UDP socket to the QUIC codec for inbound
 * connections or to the one for outbound connections. The outbound codec must follow the inbound
 * one in the pipeline. A packet names its connection by the ID that its receiver has chosen (RFC
 * 9000, section 5.2).
 */
final class PacketRouter extends ChannelInboundHandlerAdapter {
  /** Length of the connection IDs that this host chooses. */
  static final int ID_BYTES = 20;

  private static final int LONG_HEADER = 0x80;

  /** Position of the connection ID after flags, version and the ID's length. */
  private static final int LONG_HEADER_ID_AT = 6;

  /** Position of the connection ID after the flags. */
  private static final int SHORT_HEADER_ID_AT = 1;

  private static final ByteBuffer NO_ID = ByteBuffer.allocate(0);

  private final ChannelHandler inboundCodec;
  private final Set<ByteBuffer> dialled = ConcurrentHashMap.newKeySet();

  /** Creates a router, which must be placed before the codec. */
  PacketRouter(ChannelHandler inboundCodec) {
    this.inboundCodec = inboundCodec;
  }

  /** Returns a random ID for a connection that is about to be dialled. */
  static ByteBuffer newId(SecureRandom random) {
    byte[] id = new byte[ID_BYTES];
    random.nextBytes(id);
    return ByteBuffer.wrap(id);
  }

  /** Adds the ID of a dialled connection. Thread-safe. */
  void add(ByteBuffer id) {
    dialled.add(id);
  }

  /** Removes the ID of a connection that has ended. Thread-safe. */
  void remove(ByteBuffer id) {
    dialled.remove(id);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    boolean isOfDialled =
        message instanceof DatagramPacket packet
            && !dialled.isEmpty()
            && dialled.contains(receiverId(packet.content()));
    (isOfDialled ? afterInboundCodec(context) : context).fireChannelRead(message);
  }

  /** Notifies both codecs, because the first one does not pass the event on. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    context.fireChannelReadComplete();
    afterInboundCodec(context).fireChannelReadComplete();
  }

  private ChannelHandlerContext afterInboundCodec(ChannelHandlerContext context) {
    return context.pipeline().context(inboundCodec);
  }

  /** Returns the receiver's connection ID, or an empty one if it cannot be of this host. */
  private static ByteBuffer receiverId(ByteBuf packet) {
    int start = packet.readerIndex();
    if (packet.readableBytes() < LONG_HEADER_ID_AT + ID_BYTES) {
      return NO_ID; // every valid packet is longer
    }
    if ((packet.getByte(start) & LONG_HEADER) == 0) {
      return packet.nioBuffer(start + SHORT_HEADER_ID_AT, ID_BYTES);
    }
    int length = packet.getUnsignedByte(start + LONG_HEADER_ID_AT - 1);
    return length == ID_BYTES ? packet.nioBuffer(start + LONG_HEADER_ID_AT, ID_BYTES) : NO_ID;
  }
}
