package io.defradb.fleet.service;

import io.defradb.db.Database;
import io.defradb.db.Slice;
import io.defradb.db.Transaction;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Flow;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.replication.service.LinkServices;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the partitions of a hub's flows indexed, so that a hub without devices is ready for a
 * failover.
 */
final class PartitionIndexes {
  private final Database database;
  private final Scopes scopes;

  PartitionIndexes(LinkServices links) {
    this.database = links.database();
    this.scopes = new Scopes(links.filters()::compile);
  }

  void prepare(Description description) {
    try (Transaction transaction = database.begin(true)) {
      List<Slice> slices = new ArrayList<>();
      for (Flow flow : description.layout().flows()) {
        transaction
            .catalog()
            .activeByName(flow.collection())
            .ifPresent(it -> slices.addAll(slices(transaction, it, flow)));
      }
      transaction.slices().prepare(slices);
    }
  }

  /** Rights, and checks of a flow up without a partition, find the documents by their sender. */
  private List<Slice> slices(Transaction transaction, CollectionVersion collection, Flow flow) {
    var partition =
        new Slice.Partition(
            collection,
            scopes.matching(transaction, collection, flow.filter().sample()).required(),
            "");
    return collection.policy() != null
            || (flow.kind() != Flow.Kind.DOWN && partition.required().isEmpty())
        ? List.of(partition, new Slice.Amended(collection))
        : List.of(partition);
  }
}
