package io.defradb.simulation.feature;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Ledger;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.World;
import java.util.HashSet;
import java.util.Set;

/** Lets devices cut histories to a few commits. */
public final class Cuts implements Feature {
  private final World world;
  private final Dice dice;
  private final Set<String> noted = new HashSet<>();

  public Cuts(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void prepare() {
    world.setup.keepHistory = 1 + dice.below(3);
  }

  @Override
  public void observe() {
    world.devices().filter(Member::isRunning).forEach(device -> noteCuts(world, device, noted));
  }

  /** Adds a line to the trace for each document that a member has cut for the first time. */
  static void noteCuts(World world, Member member, Set<String> noted) {
    try (Transaction transaction = member.node.replica().database().begin(true)) {
      for (DocId docId : member.copies().keySet()) {
        if (transaction.commits().isCut(docId) && noted.add(member + " " + docId)) {
          world.trace.note("%s has cut %s", member, Ledger.brief(docId));
        }
      }
    }
  }
}
