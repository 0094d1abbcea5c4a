package io.defradb.libp2p.portmap;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads a network interface's default gateway from Linux's routing table, to find the NAT router
 * from which libp2p requests port forwarding. Java has no API for the gateway, so other systems
 * yield none.
 */
final class DefaultGateways {
  private static final Path ROUTES = Path.of("/proc/net/route");
  private static final String ANY = "00000000";

  private DefaultGateways() {}

  /** Returns the default gateway of the interface that has an address. */
  static Optional<InetAddress> of(InetAddress localIp) throws IOException {
    NetworkInterface network = NetworkInterface.getByInetAddress(localIp);
    if (network == null || !Files.isReadable(ROUTES)) {
      return Optional.empty();
    }
    for (String line : Files.readAllLines(ROUTES, StandardCharsets.ISO_8859_1)) {
      String[] route = line.split("\\s+", -1); // interface, destination, gateway, …
      if (route[0].equals(network.getName()) && route[1].equals(ANY) && !route[2].equals(ANY)) {
        var ip = ByteBuffer.allocate(4).order(ByteOrder.nativeOrder());
        return Optional.of(
            InetAddress.getByAddress(ip.putInt(Integer.parseUnsignedInt(route[2], 16)).array()));
      }
    }
    return Optional.empty();
  }
}
