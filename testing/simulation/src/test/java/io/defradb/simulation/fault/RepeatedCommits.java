package io.defradb.simulation.fault;

import io.defradb.replication.protocol.push.PushLog;
import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Ledger;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.World;
import java.util.ArrayList;
import java.util.List;

/** Pushes commits again that a node had as heads earlier, to a node that has applied them. */
public final class RepeatedCommits implements Feature {
  private final World world;
  private final Dice dice;
  private final List<PushLog> old = new ArrayList<>();

  public RepeatedCommits(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void act() {
    Member sender = dice.any(world.running()).orElse(null);
    if (sender == null) {
      return;
    }
    sender.copies().values().forEach(copy -> remember(sender, copy));
    for (Member receiver : world.members().filter(member -> member != sender).toList()) {
      dice.any(
              old.stream()
                  .filter(push -> !world.setup.isFleet || receiver.hasEverApplied(push.cid())))
          .ifPresent(push -> {
            world.trace.note(
                "%s repeats a commit of %s to %s", sender, Ledger.brief(push.docId()), receiver);
            sender.node.repeat(push, receiver.node.id());
          });
    }
  }

  private void remember(Member member, Copy copy) {
    copy.heads().forEach(head -> old.add(member.node.pushLog(head, copy.type().name)));
  }
}
