package io.defradb.libp2p.transport.udp;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.MulticastGroup;
import io.defradb.libp2p.transport.tcp.TcpLoops;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import io.defradb.multiformats.Bytes;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.InternetProtocolFamily;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Joins an IPv4 multicast group with a Netty UDP socket and sends and receives its datagrams, for
 * mDNS peer discovery. Other programs on this machine may use the same port. The socket is replaced
 * when network interfaces or their addresses change, because the memberships of a removed interface
 * cannot be renewed or dropped.
 */
@SuppressWarnings("FutureReturnValueIgnored") // datagrams may be lost
public final class UdpMulticastGroup implements MulticastGroup {
  private static final Logger LOG = Loggers.get("net");

  /** Maximum size of a datagram of multicast DNS (RFC 6762, section 17). */
  private static final int DATAGRAM_BYTES_MAX = 9000;

  /** Time between two checks of the network interfaces. */
  private static final int CHECK_SECONDS = 3;

  private final EventLoop loop;
  private final TaskFailures failures;
  private final InetSocketAddress group;
  private final Predicate<NetworkInterface> isUsed;

  /** The socket, and the interfaces on which it has joined the group. Used on the loop only. */
  private NioDatagramChannel channel = newChannel();

  private List<Network> joined = List.of();
  private volatile @Nullable Receiver receiver;
  private volatile Runnable networksListener = () -> {};

  /**
   * A network interface at one time. Interfaces are equal if their names and addresses are.
   *
   * @param index differs if the interface was removed and created again
   */
  private record Network(NetworkInterface device, int index) {}

  private UdpMulticastGroup(
      TcpLoops loops, InetSocketAddress group, Predicate<NetworkInterface> isUsed) {
    this.loop = loops.executors().next();
    this.failures = loops.of(loop).taskFailures();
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
    var member = new UdpMulticastGroup(loops, group, isUsed);
    ChannelFuture binding = member.bind(member.channel).awaitUninterruptibly();
    if (!binding.isSuccess()) {
      throw new DefraException(
          ErrorCode.ADDRESS_IN_USE,
          "cannot join a multicast group",
          "Group",
          group,
          "Reason",
          String.valueOf(binding.cause().getMessage()));
    }
    member.loop.execute(member::check);
    return member;
  }

  @SuppressWarnings("deprecation") // Netty 4.1, as in Spring Boot 3, lacks the replacement
  private ChannelFuture bind(NioDatagramChannel socket) {
    return new Bootstrap()
        .group(loop)
        .channelFactory(() -> socket)
        .option(ChannelOption.SO_REUSEADDR, true)
        .option(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true)
        .option(ChannelOption.RCVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(DATAGRAM_BYTES_MAX))
        .handler(new Inbound())
        .bind(group.getPort());
  }

  @Override
  public void onNetworksChanged(Runnable listener) {
    networksListener = listener;
  }

  @Override
  public void receive(Receiver next) {
    receiver = next;
  }

  @Override
  public void send(Bytes datagram) {
    loop.execute(() -> joined.forEach(network -> send(datagram, network.device())));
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

  /** Follows changes of the network interfaces until the group is closed. */
  private void check() {
    if (!channel.isOpen()) {
      return;
    }
    loop.schedule(
        failures.guard("Checking the network interfaces", this::check),
        CHECK_SECONDS,
        TimeUnit.SECONDS);
    List<Network> networks = networks();
    if (networks.equals(joined)) {
      return;
    }
    if (joined.isEmpty()) {
      joinAll(networks);
      return;
    }
    var next = newChannel();
    bind(next)
        .addListener(binding -> {
          if (binding.isSuccess() && channel.isOpen()) {
            channel.close();
            channel = next;
            joinAll(networks);
          } else {
            next.close(); // the next check tries again
          }
        });
  }

  /** Returns the usable interfaces, or the known ones if the system cannot list them now. */
  private List<Network> networks() {
    List<Network> networks = new ArrayList<>();
    try {
      for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        boolean hasIp4 = device.inetAddresses().anyMatch(Inet4Address.class::isInstance);
        if (hasIp4 && device.isUp() && isUsed.test(device)) {
          networks.add(new Network(device, device.getIndex()));
        }
      }
      return networks;
    } catch (SocketException failure) {
      LOG.atDebug().setCause(failure).log("Cannot read the network interfaces");
      return joined;
    }
  }

  private void joinAll(List<Network> networks) {
    joined = networks;
    networks.forEach(network -> join(network.device()));
    LOG.atDebug()
        .addKeyValue(
            "Interfaces", networks.stream().map(network -> network.device().getName()).toList())
        .log("Joined a multicast group");
    networksListener.run();
  }

  private void join(NetworkInterface network) {
    channel
        .joinGroup(group, network)
        .addListener(result -> {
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
    loop.execute(() -> channel.close());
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

  @SuppressWarnings("deprecation") // Netty 4.1, as in Spring Boot 3, lacks the replacement
  private static NioDatagramChannel newChannel() {
    return new NioDatagramChannel(InternetProtocolFamily.IPv4);
  }
}
