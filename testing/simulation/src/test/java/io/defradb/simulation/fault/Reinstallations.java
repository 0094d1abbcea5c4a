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
import java.util.Objects;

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
      if (all.stream().anyMatch(write -> hasLostUnseen(copy, write, all))) {
        verdict.allowAlarm(copy.type(), copy.docId());
      }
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

  /**
   * Returns whether a new device's value has lost against a concurrent write that the flows do not
   * send to it. The device cannot tell that write from one of its predecessor.
   */
  private boolean hasLostUnseen(Copy copy, Write write, List<Write> all) {
    return isKeyed(copy.type())
        && copy.type().allFlows().anyMatch(flow -> !flow.isDown())
        && world.members().anyMatch(old -> isSuccessor(write.author(), old))
        && all.stream()
            .filter(other -> other.author() != write.author())
            .filter(other -> !world.ledger.follows(write, other))
            .filter(other -> !world.ledger.follows(other, write))
            .anyMatch(other -> mayHaveWonAField(other, write, copy, all));
  }

  /** A write that has replaced either value hides which of them had won. */
  private boolean mayHaveWonAField(Write winner, Write loser, Copy copy, List<Write> all) {
    List<Write> later =
        all.stream()
            .filter(it -> world.ledger.follows(it, winner) || world.ledger.follows(it, loser))
            .toList();
    return winner.values().keySet().stream()
        .filter(field -> !field.equals(Type.COUNT) && !field.equals(Type.LOAD))
        .filter(loser.values()::containsKey)
        .filter(field -> !Objects.equals(winner.values().get(field), loser.values().get(field)))
        .anyMatch(field ->
            Objects.equals(winner.values().get(field), copy.values().get(field))
                || later.stream().anyMatch(it -> it.values().containsKey(field)));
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
