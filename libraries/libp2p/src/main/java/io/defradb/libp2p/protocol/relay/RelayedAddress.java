package io.defradb.libp2p.protocol.relay;

import io.defradb.error.DefraException;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A parsed {@code /p2p-circuit} multiaddr: the libp2p circuit relay to dial and, optionally, the
 * target peer behind it. Its form is {@code <relay>/p2p-circuit}, optionally followed by {@code
 * /p2p/<peer>}. The relay needs a peer ID and can have an address of its own.
 *
 * @param peer the peer behind the relay, {@code null} = not named
 */
record RelayedAddress(PeerAddresses relay, @Nullable PeerId peer) {

  /** Returns empty if the address does not have this form, as with several relays in a row. */
  static Optional<RelayedAddress> read(Multiaddr address) {
    try {
      return parse(address);
    } catch (DefraException notAPeerId) {
      return Optional.empty();
    }
  }

  private static Optional<RelayedAddress> parse(Multiaddr address) {
    List<Multiaddr.Part> parts = address.parts();
    int circuit = parts.indexOf(new Multiaddr.Part(AddressProtocol.P2P_CIRCUIT, Bytes.EMPTY));
    if (circuit < 1 || parts.get(circuit - 1).protocol() != AddressProtocol.P2P) {
      return Optional.empty();
    }
    PeerId relay = new PeerId(parts.get(circuit - 1).value());
    List<Multiaddr> at =
        circuit == 1 ? List.of() : List.of(new Multiaddr(parts.subList(0, circuit - 1)));
    List<Multiaddr.Part> after = parts.subList(circuit + 1, parts.size());
    if (after.isEmpty()) {
      return parts.size() == Multiaddr.PARTS_MAX // no room for the peer behind the relay
          ? Optional.empty()
          : Optional.of(new RelayedAddress(new PeerAddresses(relay, at), null));
    }
    boolean isPeer = after.size() == 1 && after.getFirst().protocol() == AddressProtocol.P2P;
    return isPeer
        ? Optional.of(
            new RelayedAddress(new PeerAddresses(relay, at), new PeerId(after.getFirst().value())))
        : Optional.empty();
  }

  /** Returns the address at which a relay forwards connections, without the peer behind it. */
  static Multiaddr through(PeerId relay, Multiaddr at) {
    return relay.in(at).with(AddressProtocol.P2P_CIRCUIT, Bytes.EMPTY);
  }
}
