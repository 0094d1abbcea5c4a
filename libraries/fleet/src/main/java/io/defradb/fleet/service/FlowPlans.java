package io.defradb.fleet.service;

import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.description.Access;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.flow.FlowPlan;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.signed.SignedRecord;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Sharing;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives a member's links to hubs from the fleet's records. */
final class FlowPlans {
  private FlowPlans() {}

  static FlowPlan of(FleetState state) {
    Member self = state.member().orElse(null);
    if (self == null) {
      return FlowPlan.NONE;
    }
    List<PeerAddresses> hubs = hubsOfGroup(state, self);
    Map<String, String> pushed = new TreeMap<>();
    Map<String, String> pulled = new TreeMap<>();
    Description description = state.description().orElse(null);
    if (description == null || (hubs.isEmpty() && !state.isHub())) {
      // Any hub can provide the description and receive the report that names the problem.
      Set<String> shared = description == null ? Set.of() : Set.copyOf(description.collections());
      return new FlowPlan(otherHubs(state).toList(), false, pushed, pulled, shared);
    }
    for (String name : description.collections()) {
      if (state.isHub()) {
        pushed.put(name, Sharing.UNFILTERED);
        pulled.put(name, Sharing.UNFILTERED);
      } else {
        Access access = description.access(self.role(), self.name(), self.labels(), name);
        access.up().ifPresent(filter -> pushed.put(name, filter));
        access.down().ifPresent(filter -> pulled.put(name, filter));
      }
    }
    return new FlowPlan(hubs, state.isHub(), pushed, pulled, Set.copyOf(description.collections()));
  }

  /** Returns the other hubs of a member's group, in its order of preference. */
  static List<PeerAddresses> hubsOfGroup(FleetState state, Member self) {
    Optional<String> group = state.group(self);
    return otherHubs(state)
        .filter(hub ->
            group.isPresent()
                && group.equals(
                    state.group(state.charter().hub(hub.id()).orElseThrow().toMember())))
        .toList();
  }

  /**
   * Returns the hubs in this member's order of preference. The order is a hash of both peer IDs, so
   * devices spread evenly, and a new hub takes only its share from the others.
   */
  static Stream<PeerAddresses> otherHubs(FleetState state) {
    return state.charter().hubs().stream()
        .filter(hub -> !hub.peer().equals(state.self()))
        .sorted(preference(state.self()))
        .map(state::addresses);
  }

  /**
   * Returns the name of the hub that a member uses for its flows, among some hubs: the hub that its
   * report names, and otherwise the hub that it prefers.
   */
  static Optional<String> usedHub(
      FleetState state,
      Member member,
      @Nullable MemberReport report,
      Predicate<Charter.CharterHub> isConnected) {
    String source =
        Optional.ofNullable(report)
            .map(MemberReport::account)
            .map(MemberAccount::source)
            .orElse("");
    Optional<String> group = state.group(member);
    return state.charter().hubs().stream()
        .filter(isConnected)
        .min(
            Comparator.comparing((Charter.CharterHub hub) -> !hub.name().equals(source))
                .thenComparing(hub -> !group.equals(state.group(hub.toMember())))
                .thenComparing(preference(member.peer())))
        .map(Charter.CharterHub::name);
  }

  private static Comparator<Charter.CharterHub> preference(PeerId member) {
    return Comparator.comparing(
        hub -> SignedRecord.fingerprint(Bytes.utf8(member + "/" + hub.peer())));
  }
}
