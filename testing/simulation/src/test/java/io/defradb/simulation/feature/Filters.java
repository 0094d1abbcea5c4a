package io.defradb.simulation.feature;

import io.defradb.document.DocId;
import io.defradb.simulation.judge.Verdict;
import io.defradb.simulation.world.Applications;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits flows to the documents of a device's site. Later changes of other sites must not reach it.
 */
public final class Filters implements Feature {
  private final World world;
  private final Dice dice;
  private final Map<Write, Member> foreign = new LinkedHashMap<>();

  public Filters(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void prepare() {
    world
        .setup
        .sharedTypes()
        .filter(type -> !dice.oneIn(4))
        .forEach(type -> {
          type.flow = type.flow.filtered();
          world.trace.note("%s is filtered", type);
        });
  }

  /** Changes a document that a device has had, and that is now outside its filter. */
  @Override
  public void finish() {
    Member hub = dice.any(world.hubs()).orElseThrow();
    for (Member device : world.devices().toList()) {
      dice.any(
              Applications.writable(hub)
                  .filter(copy -> device.hasEverStored(copy.docId()))
                  .filter(copy -> !copy.type().flow.selects(device.site(), copy.site()))
                  .filter(copy -> isOutside(device, copy.docId())))
          .flatMap(copy ->
              world.applications.update(
                  hub, copy, world.applications.change(hub, copy.type(), dice)))
          .ifPresent(write -> foreign.put(write, device));
    }
  }

  private static boolean isOutside(Member device, DocId docId) {
    return device.copy(docId).filter(own -> !device.site().equals(own.site())).isPresent();
  }

  @Override
  public void judge(Verdict verdict) {
    foreign.forEach((write, device) -> {
      if (device.hasEverApplied(write.cid())) {
        verdict.fail("a write has leaked outside the flows", "%s has %s", device, write);
      }
    });
  }
}
