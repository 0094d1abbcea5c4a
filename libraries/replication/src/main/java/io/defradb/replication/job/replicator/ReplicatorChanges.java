package io.defradb.replication.job.replicator;

import io.defradb.libp2p.peer.PeerAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Computes the state of a replicator after a user has changed its settings. */
final class ReplicatorChanges {
  private ReplicatorChanges() {}

  /**
   * Sets filters. The existing documents of a collection are tested again if its filter changes.
   *
   * @param known the state before; {@code null} if the replicator is new
   * @param filters by collection ID
   */
  static ReplicatorState withFilters(
      ReplicatorState state, @Nullable ReplicatorState known, Map<String, String> filters) {
    var all = new TreeMap<>(state.filters());
    List<String> changed = new ArrayList<>();
    filters.forEach((id, json) -> {
      CollectionFilter last = all.get(id);
      if (json.equals(state.filter(id))) {
        return;
      }
      changed.add(id);
      boolean wasWhole = last == null ? known != null && known.hasPushed(id) : last.wasWhole();
      all.put(id, new CollectionFilter(json, wasWhole));
    });
    return state.withFilters(all).restartBackfill(changed);
  }

  /** Sets whether the peer is trusted. If it becomes trusted, withheld documents are pushed. */
  static ReplicatorState withTrust(
      ReplicatorState state, @Nullable Boolean trusted, Set<String> protectedIds) {
    return trusted == null || trusted == state.isTrusted()
        ? state
        : state.withTrusted(trusted).restartBackfill(protectedIds);
  }

  /**
   * Adds addresses, collections and documents. The existing documents of new collections follow.
   */
  static ReplicatorState withAdded(
      ReplicatorState state, PeerAddresses target, Set<String> collectionIds, List<String> docIds) {
    List<String> addresses = new ArrayList<>();
    target.addresses().forEach(address -> addresses.add(address.toString()));
    state.addresses().stream().filter(text -> !addresses.contains(text)).forEach(addresses::add);
    var allCollections = new TreeSet<>(state.collectionIds());
    var allDocuments = new TreeSet<>(state.docIds());
    List<String> added = collectionIds.stream().filter(allCollections::add).toList();
    allDocuments.addAll(docIds);
    return state.withTargets(addresses, allCollections, allDocuments).restartBackfill(added);
  }

  /** Removes collections and documents. Returns {@code null} if nothing is left. */
  static @Nullable ReplicatorState without(
      ReplicatorState state,
      Predicate<String> isCollectionRemoved,
      Predicate<String> isDocumentRemoved) {
    ReplicatorState rest =
        state.withTargets(
            state.addresses(),
            state.collectionIds().stream()
                .filter(isCollectionRemoved.negate())
                .collect(Collectors.toSet()),
            state.docIds().stream().filter(isDocumentRemoved.negate()).toList());
    return rest.isEmpty() ? null : rest;
  }
}
