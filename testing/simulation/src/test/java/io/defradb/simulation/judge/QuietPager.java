package io.defradb.simulation.judge;

import io.defradb.db.account.AccountEntry;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.World;

/**
 * Checks a world that has had at most one accident. There, a doubt is no excuse for an alarm: a
 * loss is reported only for a document with a write that has had no effect, and without such a
 * write all members are ok.
 */
record QuietPager(World world, Statuses statuses, Verdict verdict) {
  void check() {
    if (world.accidents.count() > 1) {
      return;
    }
    for (Member member : world.active().toList()) {
      for (AccountEntry entry : member.node.replication().account().entries()) {
        if (entry.state() == AccountEntry.State.LOST && !verdict.isHarmed(entry)) {
          verdict.fail("a loss is reported without a real loss", "%s has %s", member, entry);
        }
      }
      if (world.setup.isFleet
          && !verdict.isAnyHarmed()
          && !world.hubs().allMatch(hub -> statuses.isOk(hub, member))) {
        verdict.fail("a member is not ok without a real loss", "%s", statuses.describe(member));
      }
    }
  }
}
