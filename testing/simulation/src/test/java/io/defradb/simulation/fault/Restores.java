package io.defradb.simulation.fault;

import io.defradb.db.Transaction;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.db.feed.FeedInfo;
import io.defradb.db.feed.FeedOrigins;
import io.defradb.db.feed.FeedState;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.simulation.feature.Feature;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.World;
import io.defradb.storage.KeyValueStore;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;

/** Backs members up, and restores them: as {@code backup restore} does, or from copied files. */
public final class Restores implements Feature {
  private final World world;
  private final Dice dice;
  private final Map<Member, Backup> backups = new LinkedHashMap<>();

  private record Backup(Member.Backup content, FeedInfo feed) {}

  public Restores(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void act() {
    Member member =
        dice.any(backups.keySet().stream().filter(it -> !it.isDestroyed() && dice.oneIn(2)))
            .orElse(null);
    if (member != null && world.accidents.add()) {
      restore(member, dice.oneIn(4) ? backups.get(member) : backups.remove(member));
    } else {
      dice.any(dice.oneIn(3) ? world.runningHubs() : world.running()).ifPresent(this::backUp);
    }
  }

  private void backUp(Member member) {
    world.trace.remark("%s is backed up", member);
    backups.put(member, new Backup(member.backUp(), member.node.feed().info()));
  }

  private void restore(Member member, Backup backup) {
    boolean isCopy = dice.oneIn(3);
    world.trace.note("%s is restored from %s", member, isCopy ? "copied files" : "its backup");
    member.restore(backup.content);
    member.isCopiedBack = isCopy;
    if (!isCopy) {
      member.node.disk().setFull(false);
      renewFeed(member.node.disk().open(() -> true), backup.feed);
    }
    world.startAfter(dice.upToSeconds(3), member);
    if (member.isHub && dice.oneIn(2)) { // so that it works for a while without what it has lost
      new Partitions(world, dice).isolate(member, dice.upToSeconds(20));
    }
  }

  private static void renewFeed(KeyValueStore store, FeedInfo feed) {
    var stopped = new Replica(store, "", WriteRandom.of(new Random(0)), null, () -> Instant.EPOCH);
    try (Transaction transaction = stopped.database().begin(false)) {
      FeedOrigins.add(transaction.local(), feed.feedId(), feed.newestSeq());
      new PeerRecords(transaction.local()).setRestored(true);
      transaction.commit();
    }
    store.write(FeedState.renewal(), KeyValueStore.Durability.SYNC);
  }
}
