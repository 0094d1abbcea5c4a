package io.defradb.simulation.feature;

import io.defradb.db.Transaction;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.simulation.judge.Verdict;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.World;
import java.time.Duration;
import java.util.List;

/**
 * Lets the run begin with devices that have a size limit, and have evicted so many documents that
 * their oldest markers have expired. These documents are not in the ledger, and no hub may lose
 * them.
 */
public final class AgedDevices implements Feature {
  /** The markers of a collection with a limit of 1 MB expire beyond about 730. */
  private static final int DOCUMENTS = 900;

  private final World world;
  private final Dice dice;
  private final Type type;

  public AgedDevices(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
    this.type = world.setup.type(System.getProperty("system.aged", "Reading"));
  }

  @Override
  public void prepare() {
    type.hasSizeLimit = true;
  }

  @Override
  public void begin() {
    List<Member> aged = world.devices().limit(1 + dice.below(2)).toList();
    for (Member device : aged) {
      for (int i = 0; i < DOCUMENTS; i++) {
        world.applications.createOld(device, type);
        if (i % 100 == 0) {
          world.run(Duration.ofSeconds(1));
        }
      }
    }
    if (!world.runUntil(
        () ->
            aged.stream().allMatch(it -> hasExpiredMarkers(it) && countOld(it) == 0)
                && world.hubs().allMatch(this::hasAll))) {
      throw new Violation("a device does not age", aged + " keep documents or markers");
    }
    world.run(Duration.ofSeconds(2)); // the hubs sync their disks
    world.trace.note("markers of %s have expired on %s", type, aged);
  }

  private boolean hasAll(Member hub) {
    return countOld(hub) == world.ledger.old.size();
  }

  private long countOld(Member member) {
    try (Transaction transaction = member.node.replica().database().begin(true)) {
      return transaction.catalog().activeByName(type.name).stream()
          .flatMap(it ->
              world.ledger.old.stream()
                  .flatMap(docId -> transaction.commits().tip(it, docId).stream()))
          .count();
    }
  }

  private boolean hasExpiredMarkers(Member device) {
    try (Transaction transaction = device.node.replica().database().begin(true)) {
      return new Forgotten(transaction, transaction.catalog().requireByName(type.name))
          .has(Forgotten.Cause.EXPIRY);
    }
  }

  @Override
  public void judge(Verdict verdict) {
    // A new hub rejects the commits of a device that was revoked with them.
    if (world.members().flatMap(it -> it.revocation().stream()).allMatch(it -> it.keepsCommits())) {
      world
          .hubs()
          .filter(hub -> !hasAll(hub))
          .forEach(hub -> verdict.fail("a hub lacks old documents", "%s", hub));
    }
  }
}
