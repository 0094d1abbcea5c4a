package io.defradb.libp2p.peer;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import java.util.List;
import java.util.stream.Stream;

/**
 * A libp2p peer ID together with the multiaddrs at which the peer can be dialled, in order of
 * preference. The suffix {@code /p2p/<id>} that peers often send is removed; an address with the ID
 * of another peer is dropped.
 *
 * @param addresses may be empty
 */
@PublicApi
public record PeerAddresses(PeerId id, List<Multiaddr> addresses) {
  public PeerAddresses {
    PeerId peer = id;
    addresses = addresses.stream().flatMap(address -> of(peer, address)).distinct().toList();
  }

  private static Stream<Multiaddr> of(PeerId peer, Multiaddr address) {
    Multiaddr.Part last = address.last();
    if (last.protocol() != AddressProtocol.P2P) {
      return Stream.of(address);
    }
    return last.value().equals(peer.bytes()) ? address.withoutLast().stream() : Stream.empty();
  }

  /** Returns these addresses, then those of {@code more}, which must be of the same peer. */
  public PeerAddresses and(PeerAddresses more) {
    return new PeerAddresses(
        id, Stream.concat(addresses.stream(), more.addresses.stream()).toList());
  }

  /**
   * Returns only the addresses that are meaningful when received from a peer at the given reach.
   * Loopback addresses from another machine refer to that machine, and private addresses from a
   * public peer refer to an unknown network (go-libp2p filters them in the same way). {@code
   * /dnsaddr} names are accepted from the operator only; resolving those of any peer could keep the
   * resolver busy.
   */
  public PeerAddresses toldFrom(AddressReach teller) {
    return new PeerAddresses(
        id,
        addresses.stream()
            .filter(address -> address.reach().compareTo(teller) >= 0)
            .filter(address -> !address.has(AddressProtocol.DNSADDR))
            .toList());
  }

  /**
   * Parses {@code /ip4/…/tcp/…/p2p/ID}, or {@code /p2p/ID} alone. Throws {@code INVALID_ARGUMENT}.
   */
  public static PeerAddresses parse(String text) {
    Multiaddr full = Multiaddr.parse(text);
    if (full.last().protocol() != AddressProtocol.P2P) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "invalid p2p multiaddr");
    }
    return new PeerAddresses(
        new PeerId(full.last().value()), full.withoutLast().map(List::of).orElse(List.of()));
  }
}
