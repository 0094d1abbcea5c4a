package io.defradb.fleet.flow;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Sharing;
import io.defradb.replication.job.follow.PeerProblems;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.job.replicator.ReplicatorMove;
import io.defradb.replication.job.replicator.Replicators;
import io.defradb.replication.service.LinkServices;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Configures the replicators that push a member's flows. A device has one, which moves with it from
 * hub to hub. Other collections of a replicator belong to the user, and stay. Uses the store.
 */
final class HubPushes {
  private static final LocalTable<String, Boolean> OWNED =
      LocalTable.of(RecordKind.FLOW_COLLECTION, Codec.UTF8, Codec.EMPTY);

  private final Database database;
  private final LinkServices services;
  private final Replicators replicators;

  HubPushes(LinkServices services) {
    this.services = services;
    this.replicators = services.replicators();
    this.database = services.database();
  }

  /** Returns the IDs of the collections that the flows have added to replicators. */
  private Set<String> owned() {
    return new TreeSet<>(database.<List<String>>read(it -> OWNED.keys(it.local())));
  }

  /** Prepares the pushes to a hub. A device's hub takes over the progress of the previous hub. */
  void begin(PeerAddresses hub, FlowPlan plan) {
    HubRecord.load(database, hub.id()).store(database, hub.id());
    if (!plan.linksAll()) {
      for (PeerId other : HubRecord.hubs(database)) {
        if (!other.equals(hub.id())) {
          HubRecord.load(database, other).withoutInstance().store(database, other);
          new ReplicatorMove(services.database(), replicators).move(other, hub, owned());
        }
      }
    }
    forgetRemoved(plan);
  }

  /** Removes what is stored about the hubs that a plan does not list. */
  void forgetRemoved(FlowPlan plan) {
    for (PeerId hub : HubRecord.hubs(database)) {
      if (plan.hubs().stream().noneMatch(listed -> listed.id().equals(hub))) {
        replicators.removeIf(hub, owned()::contains);
        HubRecord.delete(database, hub);
      }
    }
  }

  /** Stops the pushes to all hubs but some, unless a replicator also serves the user. */
  void suspendExcept(List<PeerId> linked) {
    for (PeerId hub : HubRecord.hubs(database)) {
      try (Transaction transaction = services.database().begin(true)) {
        if (!linked.contains(hub) && !new PushProgress(transaction, hub).hasOthers(owned())) {
          replicators.suspend(hub);
        }
      }
    }
  }

  /**
   * Makes a hub's replicator conform to a plan, and returns the filters that do not fit. A
   * collection is added once the hub accepts it, and keeps its progress if the hub ceases to.
   *
   * @param isRetry whether to resume the replicator and retry its failures, even without a change
   */
  List<SyncProblem> configure(
      PeerAddresses hub, FlowPlan plan, Set<String> acceptedIds, boolean isRetry) {
    List<SyncProblem> problems = new ArrayList<>();
    Map<String, String> filters = new TreeMap<>();
    Set<String> owned = owned();
    Set<String> dropped = new TreeSet<>(owned);
    Set<String> changed = new TreeSet<>();
    try (Transaction transaction = services.database().begin(true)) {
      Map<String, String> stored = new PushProgress(transaction, hub.id()).filters();
      for (Map.Entry<String, String> flow : plan.pushed().entrySet()) {
        CollectionVersion collection =
            transaction.catalog().activeByName(flow.getKey()).orElse(null);
        if (collection == null) {
          continue;
        }
        String id = collection.collectionId();
        dropped.remove(id);
        if (!stored.containsKey(id) && !acceptedIds.contains(id)) {
          continue;
        }
        try {
          if (!flow.getValue().equals(Sharing.UNFILTERED)) {
            var _ = services.filters().compile(collection, flow.getValue(), transaction.catalog());
          }
          filters.put(flow.getKey(), flow.getValue());
          if (!flow.getValue().equals(stored.get(id)) || !owned.contains(id)) {
            changed.add(id);
          }
        } catch (DefraException mismatch) {
          problems.add(
              new PeerProblems(hub.id().toString())
                  .of(
                      Notice.INVALID_FILTER,
                      flow.getKey(),
                      "",
                      "the filter does not fit: " + mismatch.getMessage()));
        }
      }
    }
    if (!changed.isEmpty()) { // the confirmations do not cover the documents that enter the flows
      for (PeerId known : plan.linksAll() ? List.of(hub.id()) : HubRecord.hubs(database)) {
        HubRecord.load(database, known).withConfirmed(Bytes.EMPTY, 0).store(database, known);
      }
      ConflictRetry.OWN.commit(
          database, it -> changed.forEach(id -> OWNED.put(it.local(), id, true)));
    }
    if (!dropped.isEmpty()) {
      HubRecord.hubs(database).forEach(known -> replicators.removeIf(known, dropped::contains));
      ConflictRetry.OWN.commit(database, it -> dropped.forEach(id -> OWNED.delete(it.local(), id)));
    }
    if (!filters.isEmpty() && (isRetry || !changed.isEmpty())) {
      services.push(hub, filters);
    }
    return problems;
  }
}
