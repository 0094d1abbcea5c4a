package io.defradb.libp2p.transport;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;

/**
 * Resolves the DNS name in a libp2p multiaddr to IP addresses, for the TCP and QUIC transports.
 * Names are resolved by the operating system, on a thread that may block.
 *
 * @param blocking runs the resolution; its queue must be bounded
 */
public record NameLookup(Executor blocking) {
  private static final int PORT_BYTES = 2;
  private static final int NAMED_MAX = 4;

  /** Returns whether the address is an IP address or host name followed by {@code protocols}. */
  public static boolean canFind(Multiaddr address, AddressProtocol... protocols) {
    List<Multiaddr.Part> parts = address.parts();
    List<AddressProtocol> after =
        parts.subList(1, parts.size()).stream().map(Multiaddr.Part::protocol).toList();
    return after.equals(List.of(protocols))
        && switch (parts.get(0).protocol()) {
          case IP4, IP6, DNS, DNS4, DNS6 -> true;
          default -> false;
        };
  }

  /** Returns whether the address begins with an IP address, not with a name. */
  public static boolean isIp(Multiaddr address) {
    AddressProtocol host = address.parts().getFirst().protocol();
    return host == AddressProtocol.IP4 || host == AddressProtocol.IP6;
  }

  /** Returns the TCP or UDP port, which follows the host. */
  public static int port(Multiaddr address) {
    var value = address.parts().get(1).value();
    return value.length() == PORT_BYTES ? value.unsignedAt(0) << 8 | value.unsignedAt(1) : 0;
  }

  /**
   * Returns between one and {@value #NAMED_MAX} addresses, in the order of the operating system.
   */
  public CompletionStage<List<InetAddress>> find(Multiaddr address) {
    if (isIp(address)) {
      return CompletableFuture.completedStage(List.of(ip(address)));
    }
    Multiaddr.Part host = address.parts().getFirst();
    try {
      return CompletableFuture.supplyAsync(() -> named(host), blocking);
    } catch (RejectedExecutionException busy) {
      return CompletableFuture.failedStage(
          new DefraException(ErrorCode.BUSY, "too many name lookups are running", busy));
    }
  }

  /** Returns the IP address with which {@code address} begins. */
  public static InetAddress ip(Multiaddr address) {
    try {
      return InetAddress.getByAddress(address.parts().getFirst().value().unsafeArray());
    } catch (UnknownHostException e) {
      throw new AssertionError("an address has 4 or 16 bytes", e);
    }
  }

  private static List<InetAddress> named(Multiaddr.Part host) {
    InetAddress[] all;
    try {
      all = InetAddress.getAllByName(host.valueText());
    } catch (UnknownHostException e) {
      throw unknown(host);
    }
    List<InetAddress> wanted =
        Stream.of(all).filter(found -> isWanted(host, found)).limit(NAMED_MAX).toList();
    if (wanted.isEmpty()) {
      throw unknown(host);
    }
    return wanted;
  }

  private static boolean isWanted(Multiaddr.Part host, InetAddress found) {
    boolean is4 = found instanceof Inet4Address;
    return host.protocol() != (is4 ? AddressProtocol.DNS6 : AddressProtocol.DNS4);
  }

  private static DefraException unknown(Multiaddr.Part host) {
    return new DefraException(ErrorCode.PEER_UNREACHABLE, "no such host", "Host", host.valueText());
  }
}
