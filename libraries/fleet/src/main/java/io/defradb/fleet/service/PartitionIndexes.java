package io.defradb.fleet.service;

import io.defradb.db.Database;
import io.defradb.db.Slice;
import io.defradb.db.Transaction;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Flow;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.replication.service.LinkServices;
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
            .filter(any -> flow.kind() == Flow.Kind.DOWN)
            .ifPresent(
                it ->
                    slices.add(
                        new Slice.Partition(
                            it,
                            scopes.matching(transaction, it, flow.filter().sample()).required(),
                            "")));
      }
      transaction.slices().prepare(slices);
    }
  }
}
