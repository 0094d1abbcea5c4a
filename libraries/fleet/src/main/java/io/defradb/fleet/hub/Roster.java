package io.defradb.fleet.hub;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Lists the hubs and devices that a hub knows, under names that tell them apart. */
public record Roster(FleetState state, Registry registry) {
  private static final int SUFFIX_LENGTH = 8;

  /** Returns the end of a peer ID, which tells members with one name apart. */
  public static String suffix(PeerId peer) {
    String text = peer.toString();
    return text.substring(text.length() - SUFFIX_LENGTH);
  }

  /** Returns all members, including revoked devices. */
  List<Member> members() {
    List<Member> members = new ArrayList<>();
    state.charter().hubs().forEach(hub -> members.add(hub.toMember()));
    registry.all().stream()
        .map(RegisteredDevice::member)
        .filter(member -> !state.isHub(member.peer()))
        .forEach(members::add);
    return members;
  }

  /**
   * Returns all members by name. If several have one name, as a device and its replacement do, a
   * single active member keeps it, and the names of the others end with a part of their peer IDs.
   */
  public SortedMap<String, Member> byName() {
    SortedMap<String, Member> named = new TreeMap<>();
    for (List<Member> same :
        members().stream().collect(Collectors.groupingBy(Member::name)).values()) {
      long active = same.stream().filter(member -> !state.isRevoked(member.peer())).count();
      for (Member member : same) {
        boolean keepsName = same.size() == 1 || (active == 1 && !state.isRevoked(member.peer()));
        named.put(keepsName ? member.name() : member.name() + "~" + suffix(member.peer()), member);
      }
    }
    return named;
  }

  /** Returns the member with a name or peer ID. Throws {@code INVALID_ARGUMENT}. */
  public Member require(String name) {
    SortedMap<String, Member> named = byName();
    Member found =
        named.values().stream()
            .filter(member -> member.peer().toString().equals(name))
            .findFirst()
            .orElse(named.get(name));
    if (found != null) {
      return found;
    }
    boolean isListed =
        state.description().stream()
            .flatMap(description -> description.peers().stream())
            .anyMatch(peer -> peer.name().equals(name) || peer.id().toString().equals(name));
    throw new DefraException(
        ErrorCode.INVALID_ARGUMENT,
        isListed
            ? "the description admits this peer by its ID; remove it from `peers` and apply the"
                + " file"
            : "the fleet has no member with this name; `defradb fleet status` lists the names",
        "Name",
        name);
  }

  /**
   * Returns a member like {@link #require}, but also for a peer ID that this hub does not know,
   * such as that of a device which joined after the backup from which the hub was restored.
   */
  public Member requireOrUnknown(String name) {
    try {
      return require(name);
    } catch (DefraException unknown) {
      PeerId peer =
          parsePeer(name).filter(it -> state.listed(it).isEmpty()).orElseThrow(() -> unknown);
      return new Member(name, peer, "", "", Map.of());
    }
  }

  private static Optional<PeerId> parsePeer(String text) {
    try {
      return Optional.of(PeerId.parse(text)).filter(peer -> peer.publicKey().isPresent());
    } catch (DefraException notAPeerId) {
      return Optional.empty();
    }
  }

  /** Returns the device with a name, unless it is revoked or several have that name. */
  public Optional<Member> activeDevice(String name) {
    return Optional.ofNullable(byName().get(name))
        .filter(member -> !state.isRevoked(member.peer()) && !state.isHub(member.peer()));
  }

  /** Throws unless a name is free for a peer. */
  void requireFreeName(String name, PeerId peer, ErrorCode code) {
    if (state.charter().hubs().stream().anyMatch(hub -> hub.name().equals(name))
        || members().stream()
            .filter(member -> !state.isRevoked(member.peer()) && !member.peer().equals(peer))
            .anyMatch(member -> member.name().equals(name))) {
      throw new DefraException(code, "another member has this name; revoke it first", "Name", name);
    }
  }

  /** Throws {@code FORBIDDEN} if another member than a peer has or had an identity. */
  void requireOwnIdentity(PeerId peer, String did) {
    if (!did.isEmpty()
        && (state.revocations().containsSigner(did)
            || members().stream()
                .anyMatch(member -> member.did().equals(did) && !member.peer().equals(peer)))) {
      throw new DefraException(
          ErrorCode.FORBIDDEN,
          "another member has or had this node's identity; a copied node needs a new keyring");
    }
  }
}
