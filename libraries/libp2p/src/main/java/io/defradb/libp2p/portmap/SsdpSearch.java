package io.defradb.libp2p.portmap;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the UPnP routers of a local network by a multicast search (SSDP). */
final class SsdpSearch {
  private static final InetSocketAddress GROUP = new InetSocketAddress("239.255.255.250", 1900);

  /** Routers may delay their responses by the seconds in the header {@code MX}. */
  private static final String REQUEST =
      """
      M-SEARCH * HTTP/1.1\r
      HOST: 239.255.255.250:1900\r
      MAN: "ssdp:discover"\r
      MX: 1\r
      ST: urn:schemas-upnp-org:device:InternetGatewayDevice:%d\r
      \r
      """;

  private static final List<Integer> VERSIONS = List.of(1, 2);
  private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);
  private static final int RESPONSE_BYTES_MAX = 2048;
  private static final int DEVICES_MAX = 4;
  private static final Pattern LOCATION = Pattern.compile("(?im)^location:[ \t]*(\\S+)");

  private SsdpSearch() {}

  /** Returns the URLs of the descriptions of the routers in the network of an address. */
  static List<URI> from(InetAddress localIp) throws IOException {
    NetworkInterface network = NetworkInterface.getByInetAddress(localIp);
    if (network == null || !network.supportsMulticast()) {
      return List.of();
    }
    try (var socket = new MulticastSocket(new InetSocketAddress(localIp, 0))) {
      socket.setNetworkInterface(network);
      for (int version : VERSIONS) {
        byte[] request = REQUEST.formatted(version).getBytes(StandardCharsets.US_ASCII);
        socket.send(new DatagramPacket(request, request.length, GROUP));
      }
      return collect(socket);
    }
  }

  private static List<URI> collect(MulticastSocket socket) throws IOException {
    Set<URI> found = new LinkedHashSet<>();
    long end = System.nanoTime() + WAIT_NANOS;
    for (long left = WAIT_NANOS;
        left > 0 && found.size() < DEVICES_MAX;
        left = end - System.nanoTime()) {
      var packet = new DatagramPacket(new byte[RESPONSE_BYTES_MAX], RESPONSE_BYTES_MAX);
      socket.setSoTimeout((int) TimeUnit.NANOSECONDS.toMillis(left) + 1);
      try {
        socket.receive(packet);
      } catch (SocketTimeoutException over) {
        break;
      }
      var text = new String(packet.getData(), 0, packet.getLength(), StandardCharsets.ISO_8859_1);
      location(text, packet.getAddress()).ifPresent(found::add);
    }
    return List.copyOf(found);
  }

  /**
   * Returns the URL in a response if it is on the sender itself, and the sender has a private
   * address. A device can thus not direct this host's requests to other servers.
   */
  static Optional<URI> location(String response, InetAddress sender) {
    Matcher header = LOCATION.matcher(response);
    if (!sender.isSiteLocalAddress() || !header.find()) {
      return Optional.empty();
    }
    try {
      return Optional.of(new URI(header.group(1)))
          .filter(url -> "http".equals(url.getScheme()))
          .filter(url -> sender.getHostAddress().equals(url.getHost()));
    } catch (URISyntaxException malformed) {
      return Optional.empty();
    }
  }
}
