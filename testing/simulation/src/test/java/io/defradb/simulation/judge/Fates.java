package io.defradb.simulation.judge;

import io.defradb.document.DocId;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides what has become of each accepted write, and what the status must say about it.
 *
 * <p>A write that the hubs lack must arrive if an active member holds it and the flows cover it.
 * Otherwise its author must report it, if the author's disk still shows that it has made the write.
 * If that disk was destroyed or has gone back, and no copy is left, no node can know of the write.
 */
record Fates(World world, Statuses statuses, Verdict verdict) {
  void check() {
    Set<DocId> erased = new HashSet<>();
    world.hubs().forEach(hub -> erased.addAll(hub.journal().erased()));
    for (Write write : world.ledger.writes()) {
      if (erased.contains(write.docId())) {
        checkErased(write);
      } else if (!isDelivered(write)) {
        checkUndelivered(write);
      } else if (meetsDelete(write)) {
        verdict.allowAlarm(write.type(), write.docId());
      } else if (mayLookLost(write)) {
        verdict.allowDoubt(write.type(), write.docId());
      } else if (wasDeleted(write.docId()) && (mayLookRepeated(write) || mayLookEqual(write))) {
        verdict.allowDeletionAlarm(write);
        if (mayLookEqual(write)) { // without signatures, this equals a real loss in every byte
          verdict.addHarmed(write.type(), write.docId());
        }
      }
      if (isOnlyInSummaries(write)) {
        world
            .active()
            .filter(
                member -> member.evictedHeads(write.type(), write.docId()).contains(write.cid()))
            .forEach(member -> verdict.allowKeeperAlarm(member, write));
      }
    }
  }

  private boolean isDelivered(Write write) {
    return world.setup.isEvictedByHubs(write.type())
        ? world.hubs().allMatch(hub -> hub.journal().has(write.cid()))
        : world.hubs().allMatch(hub -> hub.holds(write) || hasLostToSummary(world, hub, write));
  }

  /**
   * Returns whether a hub has applied a write, and then a summary with concurrent writes of all its
   * registers. The hub cannot tell whether the summary includes a commit that changes nothing.
   */
  static boolean hasLostToSummary(World world, Member hub, Write write) {
    return hub.journal().has(write.cid())
        && hub.copy(write.docId()).filter(it -> world.ledger.isOverwritten(write, it)).isPresent()
        && hub.isSummarized(write.type(), write.docId());
  }

  /** Returns whether the hubs have the effect of a write, but no hub can return its commit. */
  private boolean isOnlyInSummaries(Write write) {
    return world
        .hubs()
        .allMatch(hub -> hub.isSummarized(write.type(), write.docId()) && !hub.stores(write.cid()));
  }

  private static boolean isRemembered(Write write) {
    return write.author().isActive() && write.author().journal().has(write.cid());
  }

  /**
   * The author may have missed an acknowledgement, so an alarm is never false here. An author that
   * has deleted the document, or has applied a later deletion, loses nothing by its erasure.
   */
  private void checkErased(Write write) {
    verdict.allowAlarm(write.type(), write.docId());
    if (isRemembered(write)
        && !world.ledger.isRetracted(write)
        && !isDeletedSince(world, write)
        && world.members().noneMatch(hub -> hub.isHub && hub.hasEverApplied(write.cid()))) {
      requireAlarm(write, "an erasure has dropped a write silently");
    }
  }

  private void checkUndelivered(Write write) {
    verdict.allowAlarm(write.type(), write.docId());
    if (isVoid(world, write)) {
      return;
    }
    List<Member> holders = world.active().filter(member -> member.holds(write)).toList();
    if (world.setup.isEvictedByHubs(write.type())
        && write.kind() != Write.Kind.CREATE
        && world.hubs().anyMatch(hub -> hub.copy(write.docId()).isEmpty())) {
      holders.forEach(verdict::allowPending); // a limit that the policy has accepted
    } else if (holders.stream().anyMatch(holder -> mustSend(holder, write))
        && !isRejectedForLostLabels(write, holders)) {
      verdict.fail("a write does not arrive", "%s is only on %s", write, holders);
    } else if (isRemembered(write)) {
      verdict.addMissing(write);
      requireAlarm(
          write,
          write.author().holds(write)
              ? "a write is withheld silently"
              : "a write is lost silently");
    }
  }

  /**
   * Returns whether the author has deleted the document again or has applied a later deletion, and
   * no hub has a copy to correct. An equal document of which the author has no commit is no copy.
   */
  static boolean isVoid(World world, Write write) {
    return (world.ledger.isRetracted(write) || isDeletedSince(world, write))
        && world
            .hubs()
            .noneMatch(hub ->
                world.ledger.writes(write.docId()).stream()
                    .filter(it -> write.author().hasEverApplied(it.cid()))
                    .anyMatch(it -> hub.journal().has(it.cid())));
  }

  private static boolean isDeletedSince(World world, Write write) {
    return world.ledger.writes(write.docId()).stream()
        .filter(it -> it.kind() == Write.Kind.DELETE && write.author().journal().has(it.cid()))
        .anyMatch(deletion -> world.ledger.follows(deletion, write));
  }

  private void requireAlarm(Write write, String rule) {
    if (!statuses.names(write.author(), write.type(), write.docId())) {
      verdict.fail(rule, "%s; %s", write, statuses.describe(write.author()));
    }
  }

  /** Returns whether the flows promise that a member's copy of a write reaches the hubs. */
  private boolean mustSend(Member holder, Write write) {
    if (holder.isHub) {
      return true;
    }
    Type type = write.type();
    Copy copy = holder.copies().get(write.docId());
    List<Write> missing =
        world.ledger.below(copy.docId(), copy.heads()).stream()
            .filter(each -> !isDelivered(each))
            .toList();
    if (!type.flow.isUp() || missing.stream().anyMatch(Fates::isBanned)) {
      return false;
    }
    if (!type.flow.isFiltered()) {
      return true;
    }
    if (!missing.stream().allMatch(each -> isInAuthorsFilter(each))) {
      return false;
    }
    if (world.ledger.sites(copy.docId()).equals(Set.of(holder.site()))) {
      return true;
    }
    // The document has moved. An edit merges with that if the hubs know the version it has changed.
    return !type.hasFlowChanged()
        && holder.sites.size() == 1
        && missing.stream().allMatch(each -> each.author() == holder)
        && world.ledger.writes(copy.docId()).stream()
                .filter(each -> each.kind() == Write.Kind.CREATE)
                .count()
            == 1;
  }

  /**
   * Returns whether a holder reports a document that a revoked device has written under labels
   * which the remaining hubs may never have learned. Nobody can change the labels of such a device.
   */
  private boolean isRejectedForLostLabels(Write write, List<Member> holders) {
    return world.members().anyMatch(member -> member.isHub && !member.isActive())
        && world.ledger.writes(write.docId()).stream()
            .map(Write::author)
            .anyMatch(author -> author.revocation().isPresent() && author.sites.size() > 1)
        && holders.stream().anyMatch(holder -> statuses.names(holder, write.type(), write.docId()));
  }

  private static boolean isBanned(Write write) {
    return write.author().revocation().filter(it -> !it.keepsCommits()).isPresent();
  }

  private static boolean isInAuthorsFilter(Write write) {
    return write.author().isHub || write.author().site().equals(write.site());
  }

  /**
   * Returns whether a member has had reason to call a delivered write lost, and cannot find out
   * that it has arrived. A restore has undone an erasure, or a device has no marker left to check.
   */
  private boolean mayLookLost(Write write) {
    return world.ledger.wasErased(write.docId())
        || world.active().anyMatch(member -> member.hasBegunAgain(write.docId()));
  }

  /**
   * Returns whether a target of the author has a write of a deleted document from a relay, and
   * without a signature. It cannot tell the author's push from an equal write that the deletion
   * hides.
   */
  private boolean mayLookEqual(Write write) {
    return world
        .members()
        .anyMatch(it -> it.hasUnsignedFromRelay(write) && pushesTo(write.author(), it));
  }

  static boolean pushesTo(Member sender, Member target) {
    return sender.isRunning()
        && sender.node.replication().status().stream()
            .anyMatch(it -> it.peerId().equals(target.peerId));
  }

  /**
   * Returns whether a write repeats one that its author's disk has lost, so that a deletion of the
   * original hides it. A write between a start and the first contact looks like that, too, if the
   * disk has lost only that contact.
   */
  private boolean mayLookRepeated(Write write) {
    return write.author().hasForgottenSending(write)
        || world.ledger.writes(write.docId()).stream()
            .filter(it -> it.number() < write.number())
            .anyMatch(it ->
                it.kind() == Write.Kind.DELETE
                    || (it.author() == write.author() && it.cid().equals(write.cid())));
  }

  private boolean wasDeleted(DocId docId) {
    return world.ledger.writes(docId).stream().anyMatch(it -> it.kind() == Write.Kind.DELETE);
  }

  /** Returns whether a node has deleted the document without knowing of the write. */
  private boolean meetsDelete(Write write) {
    return world.ledger.writes(write.docId()).stream()
        .anyMatch(other ->
            other != write
                && other.kind() == Write.Kind.DELETE
                && !world.ledger.follows(other, write));
  }
}
