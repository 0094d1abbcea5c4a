package io.defradb.fleet.rights;

import io.defradb.cache.LruMap;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.hub.Registry;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the members that this node knows. A hub knows all. A device knows the hubs, the listed
 * peers, and the devices that have shown it a certificate since its start. Thread-safe and
 * non-blocking.
 */
public final class MemberDirectory {
  private static final int NEIGHBOURS_MAX = 4096;

  private final Registry registry;
  private final Map<PeerId, Member> neighbours = new LruMap<>(NEIGHBOURS_MAX);

  /** The neighbours by DID. Guarded by {@code neighbours}. */
  private final Map<String, Member> signers = new LruMap<>(NEIGHBOURS_MAX);

  public MemberDirectory(Registry registry) {
    this.registry = registry;
  }

  /** Remembers a device whose certificate has been verified. */
  public void addNeighbour(Member member) {
    synchronized (neighbours) {
      neighbours.put(member.peer(), member);
      signers.put(member.did(), member);
    }
  }

  /** Returns the member with a peer ID; empty if it is unknown or revoked. */
  Optional<Member> find(FleetState state, PeerId peer) {
    if (state.isRevoked(peer)) {
      return Optional.empty();
    }
    return state
        .charter()
        .hub(peer)
        .map(Charter.CharterHub::toMember)
        .or(() -> state.listed(peer))
        .or(
            () ->
                state.isHub()
                    ? registry.find(peer).map(RegisteredDevice::member)
                    : neighbour(peer));
  }

  /** Returns the hubs, and on a hub also the listed peers and all devices, even revoked devices. */
  Stream<Member> all(FleetState state) {
    Stream<Member> hubs = state.charter().hubs().stream().map(Charter.CharterHub::toMember);
    if (!state.isHub()) {
      return hubs;
    }
    Stream<Member> listed =
        state.description().stream()
            .flatMap(description -> description.peers().stream())
            .map(peer -> new Member(peer.name(), peer.id(), "", peer.role(), peer.labels()));
    Stream<Member> devices = registry.all().stream().map(RegisteredDevice::member);
    return Stream.concat(
        hubs, Stream.concat(listed, devices).sorted(Comparator.comparing(Member::name)));
  }

  private Optional<Member> neighbour(PeerId peer) {
    synchronized (neighbours) {
      return Optional.ofNullable(neighbours.get(peer));
    }
  }

  /** Returns the member whose identity has a DID, even if it is revoked. */
  Optional<Member> findSigner(FleetState state, String did) {
    if (did.isEmpty()) {
      return Optional.empty();
    }
    for (Charter.CharterHub hub : state.charter().hubs()) {
      if (hub.did().equals(did)) {
        return Optional.of(hub.toMember());
      }
    }
    if (state.isHub()) {
      return registry.findSigner(did);
    }
    synchronized (neighbours) {
      return Optional.ofNullable(signers.get(did))
          .or(() -> state.member().filter(self -> self.did().equals(did)));
    }
  }
}
