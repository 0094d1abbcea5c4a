package io.defradb.simulation.lake;

import io.defradb.db.Transaction;
import io.defradb.ddl.CollectionEditor;
import io.defradb.schema.CollectionVersion;
import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;

/** Adds a field to the stock, and then switches between the versions with and without it. */
public record VersionSwitches(Lake lake, Dice dice) implements Feature {
  @Override
  public void act() {
    if (lake.hub().isRunning()) {
      Stock.version(lake.hub())
          .ifPresent(it -> lake.world.operator.attempt("changing the schema", () -> leave(it)));
    }
  }

  private void leave(CollectionVersion active) {
    var editor = new CollectionEditor();
    try (Transaction transaction = lake.hub().node.replica().database().begin(false)) {
      transaction.catalog().all().stream()
          .filter(it -> it.collectionId().equals(active.collectionId()))
          .map(CollectionVersion::versionId)
          .filter(id -> !id.equals(active.versionId()))
          .findFirst()
          .ifPresentOrElse(
              other -> editor.activate(transaction, other),
              () -> editor.add(transaction, "extend type Stock { extra: Int }"));
      transaction.commit();
    }
    boolean hadField = active.indexOf(Stock.EXTRA) >= 0;
    lake.world.trace.note(
        "%s %s the field %s", lake.hub(), hadField ? "hides" : "shows", Stock.EXTRA);
  }
}
