package io.defradb.simulation.fault;

import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.judge.Statuses;
import io.defradb.simulation.judge.Verdict;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.util.List;

/**
 * Replaces a device by one with its name and an empty folder. The new device's writes must win
 * against those of its predecessor, or be reported.
 */
public record Reinstallations(World world, Dice dice) implements Feature {
  private static final int MEMBERS_MAX = 8;

  @Override
  public void act() {
    Member hub = dice.any(world.runningHubs()).orElse(null);
    Member device = dice.any(world.devices()).orElseThrow();
    if (hub != null
        && world.members().count() < MEMBERS_MAX
        && dice.oneIn(2)
        && world.accidents.add()
        && world.operator.revoke(hub, device, true)) {
      world.trace.note("%s loses its disk", device);
      device.destroy();
      world.operator.join(hub, device.name, device.site());
    }
  }

  @Override
  public void judge(Verdict verdict) {
    Member hub = world.hubs().findFirst().orElseThrow();
    for (Copy copy : hub.copies().values()) {
      List<Write> all = world.ledger.below(copy.docId(), copy.heads());
      List<Write> writes =
          all.stream().filter(write -> write.values().containsKey(Type.STATE)).toList();
      for (Write old : writes) {
        writes.stream()
            .filter(write -> isSuccessor(write.author(), old.author()))
            .filter(write -> !world.ledger.follows(write, old))
            .forEach(write -> check(copy, old, write, verdict));
      }
    }
  }

  private static boolean isKeyed(Type type) {
    return type.fields.getOrDefault(type.key, "").contains("@key");
  }

  private static boolean isSuccessor(Member member, Member old) {
    return old.name.equals(member.name) && old.installed.compareTo(member.installed) < 0;
  }

  private void check(Copy copy, Write old, Write write, Verdict verdict) {
    var statuses = new Statuses(world);
    Member author = write.author();
    verdict.allowDoubt(copy.type(), copy.docId());
    if (!copy.isDeleted()
        && isKeyed(copy.type())
        && old.values().get(Type.STATE).equals(copy.values().get(Type.STATE))
        && author.isActive()
        && author.journal().has(write.cid())
        && !statuses.names(author, copy.type(), copy.docId())) {
      verdict.fail(
          "a new device loses against its predecessor silently",
          "%s wins against %s; %s",
          old,
          write,
          statuses.describe(author));
    }
  }
}
