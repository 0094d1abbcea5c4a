package io.defradb.simulation.lake;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.ddl.CollectionEditor;
import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import java.util.List;

/** Truncates the stock, or drops it until its next write. */
public record Truncations(Lake lake, Dice dice) implements Feature {
  @Override
  public void act() {
    Member hub = lake.hub();
    if (hub.isRunning() && Stock.version(hub).isPresent()) {
      lake.world.operator.attempt(
          "emptying the stock", dice.oneIn(3) ? this::drop : this::truncate);
    }
  }

  private void truncate() {
    lake.incidents.wasStockTruncated = true;
    lake.hub().node.retention().truncate(Stock.NAME, Principal.NODE, true);
    lake.world.trace.note("%s truncates %s", lake.hub(), Stock.NAME);
  }

  private void drop() {
    try (Transaction transaction = lake.hub().node.replica().database().begin(false)) {
      new CollectionEditor().remove(transaction, Principal.NODE, List.of(Stock.NAME), true);
      transaction.commit();
    }

    lake.world.trace.note("%s drops %s", lake.hub(), Stock.NAME);
  }
}
