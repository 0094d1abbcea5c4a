package io.defradb.simulation.fault;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.judge.Verdict;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Revokes a device, which continues to run and write. Its later writes must reach no other node.
 */
public final class Revocations implements Feature {
  private final World world;
  private final Dice dice;
  private final List<Write> late = new ArrayList<>();

  public Revocations(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void act() {
    if (world.devices().count() > 1 && dice.oneIn(2) && world.accidents.add()) {
      Member device = dice.any(world.devices()).orElseThrow();
      dice.any(world.runningHubs())
          .ifPresent(hub -> world.operator.revoke(hub, device, dice.oneIn(2)));
    }
  }

  @Override
  public void finish() {
    Type task = world.setup.type("Task");
    for (Member revoked : world.running().filter(this::isExcluded).toList()) {
      world
          .applications
          .create(revoked, task, world.applications.fresh(revoked, task, dice))
          .ifPresent(late::add);
    }
  }

  /**
   * Returns whether a member's revocation is in force. A hub can lose it together with the member's
   * join, and the operator repeats it only when that hub lists the member again.
   */
  private boolean isExcluded(Member member) {
    Member.Revocation revocation = member.revocation().orElse(null);
    return revocation != null
        && world
            .hubs()
            .filter(hub -> hub.hasLostDataSince(revocation.time()))
            .allMatch(hub -> world.operator.row(hub, member).isPresent());
  }

  @Override
  public void judge(Verdict verdict) {
    for (Write write : late) {
      world
          .active()
          .filter(member -> member.hasEverApplied(write.cid()))
          .forEach(member -> verdict.fail("a revoked member writes", "%s has %s", member, write));
    }
  }
}
