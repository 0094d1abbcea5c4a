package io.defradb.fleet.rights;

import io.defradb.fleet.description.Access;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.schema.CollectionVersion;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Pairs this node with other members. A hub asks several times for each commit, so the last pair of
 * each member is kept until the fleet's state changes. Thread-safe.
 */
final class Pairs {
  private volatile @Nullable Known known;

  private record Known(FleetState state, Map<PeerId, Pair> byPeer) {}

  /** This node and a peer of the same hub group, under one description. */
  record Pair(FleetState state, Description description, Member self, Member peer) {
    boolean isHub(Member member) {
      return state.isHub(member.peer());
    }

    boolean isDescribed(CollectionVersion collection) {
      return description.collections().contains(collection.name());
    }

    Access access(Member member, CollectionVersion collection) {
      return member.role().isEmpty()
          ? Access.NONE
          : description.access(member.role(), member.name(), member.labels(), collection.name());
    }
  }

  /** Returns the pair; empty without a description, or for a member of another group. */
  @SuppressWarnings("ReferenceEquality") // a state is replaced as a whole, and is large
  Optional<Pair> of(FleetState state, Member peer) {
    Known current = known;
    if (current == null || current.state != state) {
      current = new Known(state, new ConcurrentHashMap<>());
      known = current;
    }
    return Optional.ofNullable(
        current.byPeer.compute(
            peer.peer(),
            (id, last) -> last != null && last.peer.equals(peer) ? last : derive(state, peer)));
  }

  private static @Nullable Pair derive(FleetState state, Member peer) {
    Description description = state.description().orElse(null);
    Member self = state.member().orElse(null);
    if (description == null || self == null) {
      return null;
    }
    Optional<String> group = state.group(self);
    return state.listed(peer.peer()).isPresent()
            || (group.isPresent() && group.equals(state.group(peer)))
        ? new Pair(state, description, self, peer)
        : null;
  }
}
