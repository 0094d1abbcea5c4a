package io.defradb.fleet.hub;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Lists the hubs and devices that a hub knows, under names that tell them apart. */
public record Roster(FleetState state, Registry registry) {
  private static final int SUFFIX_LENGTH = 8;

  static String suffix(PeerId peer) {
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
  Member require(String name) {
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
}
