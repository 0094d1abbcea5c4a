package io.defradb.fleet.rights;

import io.defradb.cache.LruMap;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.hub.Grant;
import io.defradb.fleet.hub.MemberHistory;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.hub.Registry;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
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
        .or(() ->
            state.isHub() ? registry.find(peer).map(RegisteredDevice::member) : neighbour(peer));
  }

  /** Returns the hubs, and on a hub also all other present and former members. */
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
    Stream<Member> former =
        registry.histories().stream()
            .filter(it -> registry.find(it.peer()).isEmpty() && hasLeft(state, it.peer()))
            .map(it -> new Member(it.name(), it.peer(), "", "", Map.of()));
    return Stream.concat(
        hubs,
        Stream.of(listed, devices, former)
            .flatMap(members -> members)
            .sorted(Comparator.comparing(Member::name)));
  }

  /** Returns whether one of {@link #all} members is revoked, or no longer listed. */
  boolean hasLeft(FleetState state, PeerId peer) {
    return registry.hasLeft(state, peer);
  }

  /** On a hub, returns whether all devices and other hubs have reported since a time. */
  boolean haveReportedSince(FleetState state, Instant time) {
    return all(state)
        .map(Member::peer)
        .filter(peer -> !peer.equals(state.self()) && !hasLeft(state, peer))
        .filter(peer -> state.listed(peer).isEmpty())
        .allMatch(peer -> contact(peer).filter(it -> !it.reported().isBefore(time)).isPresent());
  }

  Optional<RegisteredDevice.Contact> contact(PeerId peer) {
    return registry
        .find(peer)
        .map(RegisteredDevice::contact)
        .or(() -> registry.history(peer).map(MemberHistory::contact));
  }

  /** Returns whether this hub knows a peer as a hub that was revoked with its commits kept. */
  boolean isRetiredHub(FleetState state, PeerId peer) {
    return registry.history(peer).map(MemberHistory::contact).isPresent()
        && state
            .revocations()
            .records()
            .find(peer)
            .filter(it -> it.value().keepsCommits())
            .isPresent();
  }

  /** On a hub, returns all filters by which a member was ever allowed to read a collection. */
  List<String> grantedFilters(PeerId member, String collectionId) {
    return registry.history(member).stream()
        .flatMap(history -> history.grants().stream())
        .filter(grant -> grant.isReadable() && grant.collectionId().equals(collectionId))
        .map(Grant::filter)
        .distinct()
        .toList();
  }

  /** On a hub, returns whether descriptions were in force whose grants no hub has recorded. */
  boolean hasMissedDescriptions(FleetState state) {
    return registry
        .history(state.self())
        .filter(own -> own.recordedUntil() > 0 && !own.isComplete(state.descriptionNumber() - 1))
        .isPresent();
  }

  /** Returns a device that has shown its certificate since this node's start, even if revoked. */
  Optional<Member> neighbour(PeerId peer) {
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

  /**
   * Returns the member like {@link #findSigner}, or a hub that was revoked with its commits kept.
   */
  Optional<Member> findAuthor(FleetState state, String did) {
    return findSigner(state, did)
        .or(() ->
            state
                .revocations()
                .findKeptSigner(did)
                .filter(peer -> isRetiredHub(state, peer))
                .map(peer -> new Member("", peer, did, Hub.ROLE, Map.of())));
  }

  /** On a hub, returns the revoked devices with the name of a member. */
  Stream<Member> predecessors(FleetState state, Member member) {
    return registry.named(member.name()).filter(each -> state.isRevoked(each.peer()));
  }
}
