package io.defradb.simulation.judge;

import io.defradb.db.account.Notice;
import io.defradb.multiformats.Cid;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Checks that the hubs have equal documents, and each device those of its flows down. */
record Convergence(World world, Verdict verdict) {
  void check() {
    for (Member hub : world.hubs().toList()) {
      for (Copy copy : hub.copies().values()) {
        checkState(hub, copy);
        new OneWayConflicts(world).judge(copy, verdict);
        world.active().filter(other -> other != hub).forEach(other -> check(hub, copy, other));
      }
    }
  }

  /** Checks that the state is a written value that no write has replaced knowingly. */
  private void checkState(Member hub, Copy copy) {
    List<Write> writes =
        world.ledger.below(copy.docId(), tips(hub, copy)).stream()
            .filter(write -> write.values().containsKey(Type.STATE))
            .toList();
    Object shown = copy.values().get(Type.STATE);
    Write source =
        writes.stream()
            .filter(write -> write.values().get(Type.STATE).equals(shown))
            .findFirst()
            .orElse(null);
    if (!copy.isDeleted()
        && !writes.isEmpty()
        && (source == null || writes.stream().anyMatch(write -> replaces(write, source, copy)))) {
      verdict.fail("a value is outdated", "%s has %s after %s", hub, copy, writes);
    } else if (!copy.isDeleted() && source != null && hasLostToItself(hub, writes, source)) {
      verdict.fail("a hub has lost against itself", "%s has %s after %s", hub, copy, writes);
    }
  }

  /**
   * Returns whether a write must win against an earlier one. It is an ordinary conflict if a
   * restored author has repeated the earlier one concurrently.
   */
  private boolean replaces(Write later, Write earlier, Copy copy) {
    Set<Cid> known = world.ledger.history(List.of(later.cid()));
    return world.ledger.follows(later, earlier)
        && world.ledger.history(copy.heads()).stream()
            .filter(
                it -> !known.contains(it) && earlier.author().hasRepeatedState(copy.docId(), it))
            .map(it -> world.ledger.history(List.of(it)))
            .noneMatch(it -> it.contains(earlier.cid()) && !it.contains(later.cid()));
  }

  /** Returns the heads of a copy, and the commits that a summary has removed from the history. */
  private List<Cid> tips(Member hub, Copy copy) {
    if (!hub.isSummarized(copy.type(), copy.docId())) {
      return List.copyOf(copy.heads());
    }
    Stream<Cid> removed =
        world.ledger.writes(copy.docId()).stream()
            .filter(write -> Fates.hasLostToSummary(world, hub, write))
            .map(Write::cid);
    return Stream.concat(copy.heads().stream(), removed).toList();
  }

  /** Returns whether a hub's last write is not shown, although it has met only its own writes. */
  private boolean hasLostToItself(Member hub, List<Write> writes, Write shown) {
    Write last = writes.get(writes.size() - 1);
    return last != shown
        && last.author() == hub
        && !hub.hasLostDataSince(last.time())
        && !mayEvict(hub, last.type())
        && !hasReachedASubscriber(hub, shown)
        && !hasNoteOfSummary(hub, last)
        && writes.stream().allMatch(it -> it.author() == hub || world.ledger.follows(last, it));
  }

  /** A hub that was restarted since a write cannot tell whether a summary follows that write. */
  private static boolean hasNoteOfSummary(Member hub, Write write) {
    return hub.isSummarized(write.type(), write.docId())
        && hub.node.replication().warnings().stream()
            .filter(it -> it.cause().equals(Notice.LOST_WRITE.label()))
            .anyMatch(it -> it.samples().contains(write.docId().text()));
  }

  /**
   * Outside a fleet, a node recognizes its lost commits only at the targets of its replicators. A
   * commit that a subscriber returns is an ordinary concurrent write.
   */
  private boolean hasReachedASubscriber(Member hub, Write write) {
    return !world.setup.isFleet
        && world
            .devices()
            .filter(it -> it.receives(write.type()) && !Fates.pushesTo(hub, it))
            .anyMatch(it -> it.hasEverApplied(write.cid()));
  }

  private void check(Member hub, Copy copy, Member other) {
    Type type = copy.type();
    Copy own = other.copies().get(copy.docId());
    if (own != null && own.heads().equals(copy.heads())) {
      if (own.isDeleted() != copy.isDeleted() || !(own.isDeleted() || isEqual(own, copy))) {
        verdict.fail("equal commits show other values", "%s: %s, %s: %s", hub, copy, other, own);
      }
      return;
    }
    if (own != null && !world.ledger.history(copy.heads()).containsAll(own.heads())) {
      verdict.allowAlarm(type, copy.docId());
    }
    boolean hasAll = copy.heads().stream().allMatch(other.journal()::has);
    if (hasAll && (own != null || mayEvict(other, type))) {
      return;
    }
    if (other.isHub) {
      verdict.fail("the hubs differ", "%s has %s, and %s has %s", hub, copy, other, own);
    } else if (other.receives(type) && type.flow.selects(other.site(), copy.site())) {
      if (own != null || !copy.isDeleted()) {
        verdict.fail("a device is behind", "%s has %s, and %s has %s", hub, copy, other, own);
      }
    } else if (other.receives(type) && own != null) {
      checkMissedMove(hub, copy, other, own);
    }
  }

  /** A hub cannot send a move that it only has within a summary. The device must then say so. */
  private void checkMissedMove(Member hub, Copy copy, Member device, Copy own) {
    if (hub.isSummarized(copy.type(), copy.docId())
        && new Statuses(world).hasProblem(device, copy.docId())) {
      verdict.allowOutdated(device, copy);
    } else if (isUnaware(device, own, copy)) {
      verdict.fail(
          "a device has missed a move", "%s has %s, and %s has %s", hub, copy, device, own);
    }
  }

  private boolean mayEvict(Member member, Type type) {
    return member.isHub ? world.setup.isEvictedByHubs(type) : world.setup.evictAfterSeconds > 0;
  }

  /** Returns whether a device shows a document in its filter, although the hub knows better. */
  private boolean isUnaware(Member device, Copy own, Copy atHub) {
    return !own.isDeleted()
        && device.site().equals(own.site())
        && device.sites.size() == 1
        && !own.type().hasFlowChanged()
        && world.ledger.history(atHub.heads()).containsAll(own.heads());
  }

  /** Compares the values, except protected fields. */
  private static boolean isEqual(Copy one, Copy other) {
    return one.type().fields.keySet().stream()
        .filter(field -> !one.type().isProtected(field))
        .allMatch(field -> Objects.equals(one.values().get(field), other.values().get(field)));
  }
}
