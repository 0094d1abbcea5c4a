package io.defradb.simulation.feature;

import io.defradb.multiformats.Cid;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Setup;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.World;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Connects the nodes by replicators and subscriptions. */
public record WithoutFleet(World world, Dice dice) implements Feature {
  /** A request fails once for each document whose last state a restored hub has lost. */
  private static final int ATTEMPTS_MAX = 10;

  @Override
  public void prepare() {
    world.setup.isFleet = false;
    world.trace.note("there is no fleet");
  }

  /** Sets a device's retention policies again, with other limits. */
  @Override
  public void act() {
    Setup setup = world.setup;
    setup.evictAfterSeconds = setup.evictAfterSeconds == 0 ? 0 : 1 + dice.below(10);
    setup.keepHistory = setup.keepHistory == 0 ? 0 : 1 + dice.below(3);
    dice.any(world.devices().filter(Member::isRunning))
        .filter(device -> setup.areDevicesForgetting())
        .ifPresent(device -> {
          world.trace.note("%s gets new retention policies", device);
          world.operator.attempt("that", () -> world.operator.setRetention(device));
        });
  }

  /** Ends the devices' policies. Each device must then be able to fetch all that the hub has. */
  @Override
  public void finish() {
    if (!world.setup.areDevicesForgetting()) {
      return;
    } // without a keeper, any connected peer may respond
    Member hub = world.hubs().findFirst().orElseThrow();
    for (Member device : world.devices().toList()) {
      for (Type type : world.setup.types) {
        device.node.retention().set(type.name, null);
        BooleanSupplier hasAll =
            () ->
                hub.copies().values().stream()
                    .filter(copy -> copy.type() == type)
                    .allMatch(copy -> contains(device, copy));
        for (int attempt = 0; !hasAll.getAsBoolean(); attempt++) {
          CompletableFuture<Long> sync =
              world.await(device.node.replication().syncMatching(type.name, "{}"));
          if (attempt == ATTEMPTS_MAX) {
            throw new Violation(
                "a device cannot fetch the hub's documents",
                device + " " + type + ": " + sync.handle((count, failure) -> failure).join());
          }
        }
      }
    }
  }

  /** A summary's head that changes no value leaves a fingerprint, and need not become a head. */
  private boolean contains(Member device, Copy atHub) {
    return device
        .copy(atHub.docId())
        .filter(own ->
            world.ledger.history(own.heads()).containsAll(atHub.heads())
                || (device.isSummarized(atHub.type(), atHub.docId())
                    && atHub.heads().stream().allMatch(device.journal()::has)
                    && lacksNoValue(own, atHub)))
        .isPresent();
  }

  private boolean lacksNoValue(Copy own, Copy atHub) {
    Set<Cid> history = world.ledger.history(own.heads());
    return world.ledger.below(atHub.docId(), atHub.heads()).stream()
        .allMatch(it -> history.contains(it.cid()) || world.ledger.isOverwritten(it, own));
  }
}
