package io.defradb.libp2p.transport.udp;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.MulticastGroup;
import io.defradb.libp2p.transport.tcp.TcpLoops;
import io.defradb.multiformats.Bytes;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins an IPv4 multicast group with a Netty UDP socket and sends and receives its datagrams, for
 * mDNS peer discovery. Other programs on this machine may use the same port. Network interfaces
 * that appear later are used from the next datagram on.
 */
@SuppressWarnings("FutureReturnValueIgnored") // datagrams may be lost
public final class UdpMulticastGroup implements MulticastGroup {
  private static final Logger LOG = LoggerFactory.getLogger("net");

  /** Maximum size of a datagram of multicast DNS (RFC 6762, section 17). */
  private static final int DATAGRAM_BYTES_MAX = 9000;

  private final NioDatagramChannel channel;
  private final InetSocketAddress group;
  private final Predicate<NetworkInterface> isUsed;
  private final Set<String> joined = new HashSet<>();
  private volatile @Nullable Receiver receiver;

  private UdpMulticastGroup(
      NioDatagramChannel channel, InetSocketAddress group, Predicate<NetworkInterface> isUsed) {
    this.channel = channel;
    this.group = group;
    this.isUsed = isUsed;
  }

  /** Returns whether the interface connects this machine to a network with multicast. */
  public static boolean isLocalNetwork(NetworkInterface network) {
    try {
      return network.supportsMulticast() && !network.isLoopback() && !network.isPointToPoint();
    } catch (SocketException gone) {
      return false;
    }
  }

  /**
   * Joins a group on all interfaces that {@code isUsed} accepts. Throws {@code ADDRESS_IN_USE} if
   * another program uses the port alone.
   */
  public static UdpMulticastGroup join(
      TcpLoops loops, InetSocketAddress group, Predicate<NetworkInterface> isUsed) {
    var channel = new NioDatagramChannel(SocketProtocolFamily.INET);
    var joined = new UdpMulticastGroup(channel, group, isUsed);
    ChannelFuture binding =
        new Bootstrap()
            .group(loops.group())
            .channelFactory(() -> channel)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true)
            .option(
                ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(DATAGRAM_BYTES_MAX))
            .handler(joined.new Inbound())
            .bind(group.getPort())
            .awaitUninterruptibly();
    if (!binding.isSuccess()) {
      throw new DefraException(
          ErrorCode.ADDRESS_IN_USE,
          "cannot join a multicast group",
          "Group",
          group,
          "Reason",
          String.valueOf(binding.cause().getMessage()));
    }
    channel.eventLoop().execute(joined::networks);
    return joined;
  }

  @Override
  public void receive(Receiver next) {
    receiver = next;
  }

  @Override
  public void send(Bytes datagram) {
    channel.eventLoop().execute(() -> networks().forEach(network -> send(datagram, network)));
  }

  private void send(Bytes datagram, NetworkInterface network) {
    try {
      channel.config().setNetworkInterface(network); // applies to the next datagram
    } catch (ChannelException gone) { // the interface was removed, or the channel closed
      LOG.atDebug()
          .addKeyValue("Interface", network.getName())
          .setCause(gone)
          .log("Cannot send a datagram");
      return;
    }
    channel.writeAndFlush(
        new DatagramPacket(Unpooled.wrappedBuffer(datagram.unsafeArray()).asReadOnly(), group));
  }

  /** Returns the usable interfaces, after joining the group on new ones. */
  private Set<NetworkInterface> networks() {
    var networks = new HashSet<NetworkInterface>();
    try {
      for (NetworkInterface network : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        boolean hasIp4 = network.inetAddresses().anyMatch(Inet4Address.class::isInstance);
        if (hasIp4 && network.isUp() && isUsed.test(network)) {
          networks.add(network);
          if (joined.add(network.getName())) {
            join(network);
          }
        }
      }
    } catch (SocketException failure) {
      LOG.atDebug().setCause(failure).log("Cannot read the network interfaces");
    }
    joined.retainAll(networks.stream().map(NetworkInterface::getName).toList());
    return networks;
  }

  private void join(NetworkInterface network) {
    channel
        .joinGroup(group, network)
        .addListener(
            result -> {
              if (!result.isSuccess()) {
                LOG.atDebug()
                    .addKeyValue("Interface", network.getName())
                    .setCause(result.cause())
                    .log("Cannot join a multicast group");
              }
            });
  }

  @Override
  public void close() {
    channel.close();
  }

  private final class Inbound extends SimpleChannelInboundHandler<DatagramPacket> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
      Receiver current = receiver;
      if (current != null) {
        InetAddress sender = packet.sender().getAddress();
        AddressReach reach = Multiaddr.tcp(sender.getAddress(), packet.sender().getPort()).reach();
        current.received(reach, Bytes.wrap(ByteBufUtil.getBytes(packet.content())));
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.atDebug().setCause(cause).log("Reading a datagram failed");
    }
  }
}
