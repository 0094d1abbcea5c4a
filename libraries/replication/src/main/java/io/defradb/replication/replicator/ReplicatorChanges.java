package io.defradb.replication.replicator;

import io.defradb.libp2p.peer.PeerAddresses;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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
    filters.forEach(
        (id, json) -> {
          CollectionFilter last = all.get(id);
          if (json.equals(last == null ? CollectionFilter.NONE : last.json())) {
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

  static ReplicatorState withAdded(
      @Nullable ReplicatorState known,
      PeerAddresses target,
      Set<String> collectionIds,
      List<String> docIds,
      long lastSeq,
      Instant now) {
    List<String> addresses = new ArrayList<>();
    target.addresses().forEach(address -> addresses.add(address.toString()));
    if (known == null) {
      var backfill = new TreeMap<String, String>();
      collectionIds.forEach(id -> backfill.put(id, ""));
      return new ReplicatorState(
          addresses,
          new TreeSet<>(collectionIds),
          new TreeSet<>(docIds),
          true,
          now,
          lastSeq,
          backfill);
    }
    known.addresses().stream().filter(text -> !addresses.contains(text)).forEach(addresses::add);
    var allCollections = new TreeSet<>(known.collectionIds());
    var allDocuments = new TreeSet<>(known.docIds());
    var backfill = new TreeMap<>(known.backfill());
    collectionIds.stream().filter(allCollections::add).forEach(id -> backfill.put(id, ""));
    allDocuments.addAll(docIds);
    return new ReplicatorState(
        addresses,
        allCollections,
        allDocuments,
        known.isActive(),
        known.since(),
        known.cursor(),
        backfill,
        known.isTrusted(),
        known.reader(),
        known.filters(),
        known.ahead());
  }

  static ReplicatorState without(
      ReplicatorState known, List<String> collections, Set<String> ids, List<String> docIds) {
    var leftCollections = new TreeSet<>(known.collectionIds());
    var leftDocuments = new TreeSet<>(known.docIds());
    var backfill = new TreeMap<>(known.backfill());
    var filters = new TreeMap<>(known.filters());
    if (!docIds.isEmpty()) {
      docIds.forEach(leftDocuments::remove);
    } else if (collections.isEmpty()) {
      leftCollections.clear();
      leftDocuments.clear();
      backfill.clear();
      filters.clear();
    } else {
      leftCollections.removeAll(ids);
      backfill.keySet().removeAll(ids);
      filters.keySet().removeAll(ids);
    }
    return new ReplicatorState(
        known.addresses(),
        leftCollections,
        leftDocuments,
        known.isActive(),
        known.since(),
        known.cursor(),
        backfill,
        known.isTrusted(),
        known.reader(),
        filters,
        known.ahead());
  }
}
