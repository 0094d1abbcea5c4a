package io.defradb.libp2p.protocol.mdns;

import io.defradb.error.DefraException;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds and parses the mDNS records that announce a libp2p peer and its addresses in the local
 * network. They consist of a pointer to a random name, whose {@code TXT} record has the peer's
 * addresses as {@code dnsaddr=/ip4/…/p2p/ID}.
 */
final class PeerAnnouncement {
  private static final String TEXT_PREFIX = "dnsaddr=";
  private static final int TEXT_BYTES_MAX = 255;
  private static final int ADDRESSES_MAX = 16;

  private PeerAnnouncement() {}

  /**
   * Returns the announcement, or empty if the peer cannot be dialled. Loopback addresses are only
   * announced if there are no others.
   *
   * @param name random name of the peer, without the service
   */
  static Optional<Bytes> of(String name, PeerAddresses peer) {
    List<Multiaddr> own = peer.addresses().stream().filter(PeerAnnouncement::isDirect).toList();
    AddressReach widest =
        own.stream()
            .map(Multiaddr::reach)
            .max(Comparator.naturalOrder())
            .orElse(AddressReach.LOOPBACK);
    List<Multiaddr> shared =
        own.stream().filter(address -> isUseful(address, widest)).limit(ADDRESSES_MAX).toList();
    List<Bytes> texts =
        shared.stream()
            .map(address -> Bytes.utf8(TEXT_PREFIX + peer.id().in(address)))
            .filter(text -> text.length() <= TEXT_BYTES_MAX)
            .toList();
    if (texts.isEmpty()) {
      return Optional.empty();
    }
    Multiaddr first = shared.getFirst();
    return Optional.of(
        DnsMessage.response(name, texts, first.parts().getFirst().value(), port(first)));
  }

  private static boolean isUseful(Multiaddr address, AddressReach widest) {
    return widest == AddressReach.LOOPBACK || address.reach() != AddressReach.LOOPBACK;
  }

  /** Returns whether the address has an IP and leads to the peer itself. */
  private static boolean isDirect(Multiaddr address) {
    AddressProtocol first = address.parts().getFirst().protocol();
    return (first == AddressProtocol.IP4 || first == AddressProtocol.IP6)
        && address.parts().size() > 1
        && !address.has(AddressProtocol.P2P_CIRCUIT);
  }

  private static int port(Multiaddr address) {
    Bytes value = address.parts().get(1).value();
    return value.length() == 2 ? value.unsignedAt(0) << 8 | value.unsignedAt(1) : 0;
  }

  /** Returns the announced peers, with the addresses that a sender at this reach can know. */
  static List<PeerAddresses> peers(DnsMessage message, AddressReach sender) {
    Map<PeerId, List<Multiaddr>> found = new LinkedHashMap<>();
    message.texts().stream()
        .limit(ADDRESSES_MAX)
        .flatMap(text -> peer(text).stream())
        .forEach(peer ->
            found.computeIfAbsent(peer.id(), _ -> new ArrayList<>()).addAll(peer.addresses()));
    return found.entrySet().stream()
        .map(peer -> new PeerAddresses(peer.getKey(), peer.getValue()).toldFrom(sender))
        .filter(peer -> !peer.addresses().isEmpty())
        .toList();
  }

  private static Optional<PeerAddresses> peer(String text) {
    if (!text.startsWith(TEXT_PREFIX)) {
      return Optional.empty();
    }
    try {
      return Optional.of(PeerAddresses.parse(text.substring(TEXT_PREFIX.length())));
    } catch (DefraException unknown) {
      return Optional.empty(); // other records may be readable
    }
  }
}
