package io.defradb.simulation.feature;

import io.defradb.document.DocId;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Ledger;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Lets devices evict documents a few seconds after their last change. */
public final class Evictions implements Feature {
  private final World world;
  private final Dice dice;
  private final Map<Member, Set<DocId>> stored = new HashMap<>();

  public Evictions(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void prepare() {
    world.setup.evictAfterSeconds = 1 + dice.below(10);
  }

  @Override
  public void observe() {
    for (Member device : world.devices().filter(Member::isRunning).toList()) {
      Set<DocId> now = device.copies().keySet();
      Set<DocId> before = stored.put(device, now);
      for (DocId docId : before == null ? Set.<DocId>of() : before) {
        if (hasEvicted(world, device, docId)) {
          world.trace.note("%s has evicted %s", device, Ledger.brief(docId));
        }
      }
    }
  }

  /** Returns whether a running device has applied a write of a document, and now lacks it. */
  public static boolean hasEvicted(World world, Member device, DocId docId) {
    return device.copy(docId).isEmpty()
        && !device.journal().erased().contains(docId)
        && world.ledger.writes(docId).stream().anyMatch(write -> device.journal().has(write.cid()));
  }
}
