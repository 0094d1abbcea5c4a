package io.defradb.libp2p.quic;

import io.defradb.libp2p.transport.EventLoop;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;

/**
 * Sends random UDP packets to a peer to open this host's NAT for that peer's incoming QUIC
 * connection (libp2p hole punching, DCUtR). The packets are sent from a listening socket until this
 * timer is cancelled. The peer ignores their content.
 */
@SuppressWarnings("FutureReturnValueIgnored") // packets may be lost
final class PunchingPackets implements EventLoop.Timer {
  private static final int PACKET_BYTES = 64;
  private static final int PAUSE_MILLIS_MIN = 10;
  private static final int PAUSE_MILLIS_MAX = 200;

  private final Channel socket;
  private final InetSocketAddress peer;
  private final SecureRandom random;
  private volatile boolean isCancelled;

  private PunchingPackets(Channel socket, InetSocketAddress peer, SecureRandom random) {
    this.socket = socket;
    this.peer = peer;
    this.random = random;
  }

  /** Starts to send. */
  static PunchingPackets send(Channel socket, InetSocketAddress peer, SecureRandom random) {
    var packets = new PunchingPackets(socket, peer, random);
    socket.eventLoop().execute(packets::next);
    return packets;
  }

  private void next() {
    if (isCancelled || !socket.isActive()) {
      return;
    }
    byte[] content = new byte[PACKET_BYTES];
    random.nextBytes(content);
    socket.writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(content), peer));
    int pause = random.nextInt(PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX + 1);
    socket.eventLoop().schedule(this::next, pause, TimeUnit.MILLISECONDS);
  }

  @Override
  public void cancel() {
    isCancelled = true;
  }
}
