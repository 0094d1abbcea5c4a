package io.defradb.simulation.feature;

import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import io.defradb.simulation.judge.Statuses;
import io.defradb.simulation.world.Applications;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Flow;
import io.defradb.simulation.world.Ledger;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.util.Optional;

/**
 * Lets devices receive manuals on demand. A manual that is read must arrive, also a second time.
 */
public record UsedDocuments(World world, Dice dice) implements Feature {
  private static final String MANUAL = "Manual";

  @Override
  public void prepare() {
    world.setup.add(MANUAL, Flow.DOWN).isOnDemand = true;
  }

  @Override
  public void act() {
    Type manual = world.setup.type(MANUAL);
    Optional<Write> known =
        dice.any(world.ledger.writes().stream().filter(write -> write.type() == manual));
    if (known.isEmpty()) {
      dice.any(world.runningHubs())
          .ifPresent(hub ->
              world.applications.create(hub, manual, world.applications.fresh(hub, manual, dice)));
    } else {
      dice.any(world.devices().filter(it -> it.isRunning() && it.knows(manual, Type.SITE)))
          .ifPresent(device -> {
            world.trace.note("%s reads %s", device, Ledger.brief(known.get().docId()));
            read(device, known.get().docId());
          });
    }
  }

  /** Reads a manual as a query by DocID does, and returns whether the device has it. */
  private static boolean read(Member device, DocId docId) {
    try (Transaction transaction = device.node.replica().database().begin(true)) {
      CollectionVersion version = transaction.catalog().requireByName(MANUAL);
      Optional<StoredDocument> found =
          transaction.documents(Applications.USER).get(version, docId, false);
      found.ifPresentOrElse(transaction::noteRead, () -> transaction.noteMissed(version, docId));
      return found.isPresent();
    }
  }

  /**
   * Returns whether a device has a deletion that the hub had lost. The hub must take it back, or
   * the device must report it.
   */
  private boolean isDeleted(Member device, Member hub, Copy copy) {
    return device.copy(copy.docId()).filter(Copy::isDeleted).isPresent()
        && (hub.copy(copy.docId()).filter(Copy::isDeleted).isPresent()
            || new Statuses(world).names(device, copy.type(), copy.docId()));
  }

  @Override
  public void finish() {
    Member hub = world.hubs().findFirst().orElseThrow();
    for (Member device : world.devices().toList()) {
      dice.any(
              hub.copies().values().stream()
                  .filter(copy -> copy.type().isOnDemand && !copy.isDeleted())
                  .filter(copy -> copy.type().flow.selects(device.site(), copy.site())))
          .filter(copy ->
              !world.runUntil(() -> read(device, copy.docId()) || isDeleted(device, hub, copy)))
          .ifPresent(copy -> {
            throw new Violation("a used document does not arrive", device + " lacks " + copy);
          });
    }
  }
}
