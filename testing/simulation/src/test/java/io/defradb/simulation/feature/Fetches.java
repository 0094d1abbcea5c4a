package io.defradb.simulation.feature;

import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Replication;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Ledger;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Requests documents by DocID and by filter. At the end, every evicted document must return, unless
 * the device may no longer read it and the error says so.
 */
public record Fetches(World world, Dice dice) implements Feature {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @Override
  public void act() {
    Member device = dice.any(world.devices().filter(Member::isRunning)).orElse(null);
    dice.any(world.ledger.writes().stream())
        .filter(write -> device != null && device.knows(write.type(), Type.SITE))
        .ifPresent(write ->
            world.operator.attempt(
                "the request", () -> request(device, write.type(), write.docId())));
  }

  private CompletionStage<?> request(Member device, Type type, DocId docId) {
    Replication replication = device.node.replication();
    if (dice.oneIn(2) || isUnlisted(device, type, docId)) {
      world.trace.note("%s requests %s %s", device, type, Ledger.brief(docId));
      return replication.sync(type.name, List.of(docId.text()), TIMEOUT);
    }
    world.trace.note("%s requests %s by a filter", device, type);
    return replication.syncMatching(type.name, "{}");
  }

  /**
   * Returns whether a hub lists a document for no filter, because it does not flow down, and the
   * hubs have no commit that the device has written or inherited.
   */
  private boolean isUnlisted(Member device, Type type, DocId docId) {
    return !type.flow.isDown()
        && world.ledger.writes(docId).stream()
            .filter(write ->
                write.author() == device
                    || (!type.hasFlowChanged() && device.journal().has(write.cid())))
            .noneMatch(write -> world.runningHubs().anyMatch(hub -> hub.holds(write)));
  }

  @Override
  public void finish() {
    Member hub = world.hubs().findFirst().orElseThrow();
    for (Member device : world.devices().toList()) {
      for (Copy copy : List.copyOf(hub.copies().values())) {
        // The request for a document whose last state is lost fails once.
        int attempts = world.ledger.writes(copy.docId()).stream().allMatch(hub::holds) ? 1 : 2;
        int patience = 10;
        while (isDue(device, copy)) {
          Set<Cid> evicted = device.evictedCommits(copy.type(), copy.docId());
          Throwable failure =
              world
                  .await(request(device, copy.type(), copy.docId()).handle((any, it) -> it))
                  .join();
          // A change that arrives after the return lets the age limit evict the document again.
          boolean isEvictedAgain =
              isDue(device, copy)
                  && !evicted.containsAll(device.evictedCommits(copy.type(), copy.docId()));
          boolean isHidden = isHidden(device, copy.type(), copy.docId());
          // A request by filter names only its first cause, which can be another, lost document.
          boolean isMasked = isHidden && namesAnotherLoss(failure, copy.docId());
          if ((isBusy(failure) || isEvictedAgain || isMasked) && --patience > 0) {
            world.run(Duration.ofSeconds(1));
          } else if (isHidden && namesTheFlow(failure)) {
            break;
          } else if (--attempts == 0 && isDue(device, copy)) {
            throw new Violation(
                "an evicted document does not return", device + " lacks " + copy + ": " + failure);
          }
        }
      }
    }
  }

  /** A device that has given up a lost document gets no copy that consists of others' writes. */
  private boolean isDue(Member device, Copy atHub) {
    return !atHub.isDeleted()
        && atHub.type().flow.selects(device.site(), atHub.site())
        && Evictions.hasEvicted(world, device, atHub.docId())
        && !(isUnlisted(device, atHub.type(), atHub.docId())
            && device.evictedCommits(atHub.type(), atHub.docId()).isEmpty());
  }

  /**
   * Returns whether a document may need writes of other members that no flow gives to the device.
   * It had them under an earlier flow, or a hub's summary mixes them with its own.
   */
  private boolean isHidden(Member device, Type type, DocId docId) {
    List<Write> others =
        world.ledger.writes(docId).stream().filter(write -> write.author() != device).toList();
    boolean hadOthers = others.stream().anyMatch(write -> device.journal().has(write.cid()));
    boolean isMixed =
        world
            .runningHubs()
            .anyMatch(hub -> others.stream().anyMatch(hub::holds) && hub.isSummarized(type, docId));
    return !type.flow.isDown() && ((type.hasFlowChanged() && hadOthers) || isMixed);
  }

  private static boolean namesTheFlow(@Nullable Throwable failure) {
    return failure != null && failure.getMessage().contains("a flow sends the document down");
  }

  private static boolean namesAnotherLoss(@Nullable Throwable failure, DocId docId) {
    return failure != null
        && failure.getMessage().contains("its last state is lost")
        && !failure.getMessage().contains(docId.text());
  }

  private static boolean isBusy(@Nullable Throwable failure) {
    return failure != null && failure.getMessage().contains("is still being removed");
  }
}
