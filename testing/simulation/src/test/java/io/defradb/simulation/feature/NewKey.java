package io.defradb.simulation.feature;

import io.defradb.db.Transaction;
import io.defradb.db.identity.DeclaredKey;
import io.defradb.simulation.judge.Statuses;
import io.defradb.simulation.judge.Verdict;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Flow;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Declares the key of parts that exist already. No key may then have two documents, unless the
 * status says so.
 */
public record NewKey(World world, Dice dice) implements Feature {
  private static final String PART = "Part";
  private static final String SKU = "sku";
  private static final String KEY = "String @key";

  @Override
  public void prepare() {
    Type part = world.setup.add(PART, Flow.BOTH);
    part.key = SKU;
    part.fields.put(SKU, "String");
  }

  @Override
  public void act() {
    Type part = world.setup.type(PART);
    List<Write> creates =
        world.ledger.writes().stream()
            .filter(write -> write.type() == part && write.kind() == Write.Kind.CREATE)
            .toList();
    if (part.fields.get(SKU).equals(KEY)) {
      Write first = dice.of(creates);
      if (first.author().isRunning() && hasKey(first.author())) {
        world.applications.upsert(first.author(), part, (String) first.values().get(SKU), dice);
      }
    } else if (creates.isEmpty() || dice.oneIn(2)) {
      dice.any(world.running())
          .ifPresent(member -> world.applications.upsert(member, part, "p" + creates.size(), dice));
    } else {
      dice.any(world.runningHubs()).ifPresent(hub -> declare(hub, part));
    }
  }

  private static boolean hasKey(Member member) {
    try (Transaction transaction = member.node.replica().database().begin(true)) {
      return transaction
          .catalog()
          .activeByName(PART)
          .filter(version -> DeclaredKey.includes(version, SKU))
          .isPresent();
    }
  }

  private void declare(Member hub, Type part) {
    part.fields.put(SKU, KEY);
    if (!world.operator.apply(hub)) {
      part.fields.put(SKU, "String");
    }
  }

  @Override
  public void judge(Verdict verdict) {
    world.running().forEach(member -> judge(member, verdict));
  }

  /** A device can keep a deleted part that its flow no longer selects, and get its successor. */
  private void judge(Member member, Verdict verdict) {
    Map<Object, Copy> byKey = new HashMap<>();
    for (Copy copy : member.copies().values()) {
      boolean isPart = copy.type().name.equals(PART) && !copy.isDeleted();
      Copy other = isPart ? byKey.put(copy.values().get(SKU), copy) : null;
      if (other != null) {
        verdict.allowSharedKey(copy);
        verdict.allowSharedKey(other);
        if (!new Statuses(world).mentions(PART)) {
          verdict.fail("a key has two documents silently", "%s and %s", copy, other);
        }
      }
    }
  }
}
