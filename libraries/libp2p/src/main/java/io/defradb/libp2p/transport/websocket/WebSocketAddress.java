package io.defradb.libp2p.transport.websocket;

import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.tcp.TcpSockets;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A parsed libp2p WebSocket multiaddr: a TCP address followed by {@code /ws}, {@code /tls/ws},
 * {@code /tls/sni/NAME/ws} or {@code /wss}, and optionally {@code /http-path/PATH}.
 *
 * @param tcp the address of the socket
 * @param suffix the parts after it
 */
record WebSocketAddress(Multiaddr tcp, List<Multiaddr.Part> suffix) {
  private static final int TCP_PARTS = 2;
  private static final Set<List<AddressProtocol>> SUFFIXES =
      Set.of(
          List.of(AddressProtocol.WS),
          List.of(AddressProtocol.TLS, AddressProtocol.WS),
          List.of(AddressProtocol.TLS, AddressProtocol.SNI, AddressProtocol.WS),
          List.of(AddressProtocol.WSS));

  /** Names that URLs and TLS allow. Multiaddrs, which any peer may announce, allow all text. */
  private static final Pattern HOST_NAME =
      Pattern.compile(
          "([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)*[a-z]([a-z0-9-]{0,61}[a-z0-9])?",
          Pattern.CASE_INSENSITIVE);

  /** Splits the address. Returns empty if it is not that of a WebSocket. */
  static Optional<WebSocketAddress> of(Multiaddr address) {
    List<Multiaddr.Part> parts = address.parts();
    if (parts.size() <= TCP_PARTS) {
      return Optional.empty();
    }
    var tcp = new Multiaddr(parts.subList(0, TCP_PARTS));
    List<Multiaddr.Part> suffix = parts.subList(TCP_PARTS, parts.size());
    int end = suffix.size() - (address.last().protocol() == AddressProtocol.HTTP_PATH ? 1 : 0);
    boolean isWebSocket =
        TcpSockets.canDial(tcp)
            && SUFFIXES.contains(suffix.stream().limit(end).map(Multiaddr.Part::protocol).toList());
    return isWebSocket
        ? Optional.of(new WebSocketAddress(tcp, suffix)).filter(WebSocketAddress::hasValidHost)
        : Optional.empty();
  }

  private boolean hasValidHost() {
    AddressProtocol kind = hostPart().protocol();
    return kind == AddressProtocol.IP4
        || kind == AddressProtocol.IP6
        || HOST_NAME.matcher(host()).matches();
  }

  boolean isSecure() {
    return suffix.getFirst().protocol() != AddressProtocol.WS;
  }

  /** Returns the multiaddr of another socket with the same suffix. */
  Multiaddr at(Multiaddr otherTcp) {
    List<Multiaddr.Part> parts = new ArrayList<>(otherTcp.parts());
    parts.addAll(suffix);
    return new Multiaddr(parts);
  }

  /** Returns the name or IP address that the server's certificate must have. */
  String host() {
    return hostPart().valueText();
  }

  private Multiaddr.Part hostPart() {
    return suffix.stream()
        .filter(part -> part.protocol() == AddressProtocol.SNI)
        .findFirst()
        .orElse(tcp.parts().getFirst());
  }

  int port() {
    return Integer.parseInt(tcp.last().valueText());
  }

  URI uri() {
    String host = host();
    String bracketed = host.contains(":") ? "[" + host + "]" : host;
    return URI.create((isSecure() ? "wss://" : "ws://") + bracketed + ":" + port() + "/" + path());
  }

  /** Returns the escaped path, without its first slash. */
  private String path() {
    Multiaddr.Part last = suffix.getLast();
    return last.protocol() == AddressProtocol.HTTP_PATH
        ? last.valueText().replace("%2F", "/").replace("+", "%20").replaceFirst("^/", "")
        : "";
  }
}
