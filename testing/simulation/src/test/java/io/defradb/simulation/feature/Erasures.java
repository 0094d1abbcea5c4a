package io.defradb.simulation.feature;

import io.defradb.acp.Principal;
import io.defradb.db.erasure.ErasureStatus;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.document.DocId;
import io.defradb.simulation.judge.Verdict;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Flow;
import io.defradb.simulation.world.Ledger;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Erases documents. No active member may keep them, and the status of an order must name the
 * revoked members that had them, and none that cannot have had them.
 */
public final class Erasures implements Feature {
  private final World world;
  private final Dice dice;
  private final List<Order> orders = new ArrayList<>();

  /** The devices that have had a connection with a peer, by its ID. */
  private final Map<String, Set<Member>> neighbours = new HashMap<>();

  private record Order(Member issuer, Duration time, String id, DocId docId) {}

  public Erasures(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void act() {
    Member issuer =
        dice.any(world.setup.isFleet ? world.runningHubs() : world.running()).orElse(null);
    if (issuer != null) {
      dice.any(issuer.copies().values().stream().filter(copy -> copy.type().isShared))
          .ifPresent(copy -> world.operator.attempt("erasing", () -> erase(issuer, copy)));
    }
  }

  private void erase(Member issuer, Copy copy) {
    ErasureStatus status =
        issuer
            .node
            .erasures()
            .order(copy.type().name, List.of(copy.docId().text()), Principal.NODE, true);
    world.ledger.addErasure(issuer, copy.docId());
    orders.add(new Order(issuer, world.now(), status.order().id(), copy.docId()));
    world.trace.note("%s erases %s", issuer, copy);
  }

  @Override
  public void observe() {
    for (Member device : world.running().filter(it -> !it.isHub && !orders.isEmpty()).toList()) {
      device
          .node
          .replica()
          .database()
          .read(transaction -> new PeerRecords(transaction.local()).known().keySet())
          .forEach(id -> neighbours.computeIfAbsent(id, any -> new HashSet<>()).add(device));
    }
  }

  @Override
  public void judge(Verdict verdict) {
    for (Order order : orders) {
      boolean hasSurvived =
          !order.issuer.hasLost(order.time)
              || world.active().anyMatch(member -> status(member, order).isPresent());
      if (hasSurvived) {
        world.active().forEach(member -> checkIsGone(member, order, verdict));
        world.hubs().forEach(hub -> checkStatus(hub, order, verdict));
      }
    }
  }

  private static Optional<ErasureStatus> status(Member member, Order order) {
    return member.node.erasures().list("", Integer.MAX_VALUE).stream()
        .filter(status -> status.order().id().equals(order.id))
        .findFirst();
  }

  private static void checkIsGone(Member member, Order order, Verdict verdict) {
    if (member.copy(order.docId).isPresent()
        || member.node.replica().log(0).stream()
            .anyMatch(it -> it.kind().isDocumentCommit() && order.docId.equals(it.docId()))) {
      verdict.fail("erased data stay", "%s has %s", member, Ledger.brief(order.docId));
    }
  }

  private void checkStatus(Member hub, Order order, Verdict verdict) {
    ErasureStatus status = status(hub, order).orElse(null);
    if (status == null) {
      verdict.fail("an erasure is lost", "%s lacks %s", hub, order);
      return;
    }
    if (status.consumers().containsValue(false)) {
      verdict.fail("an erasure is never complete", "%s shows %s", hub, status);
    }
    for (Member member : world.members().toList()) {
      boolean isOpen =
          status.nodes().stream()
              .filter(node -> node.peerId().equals(member.peerId))
              .map(ErasureStatus.Node::state)
              .anyMatch(
                  it -> it != ErasureStatus.State.CONFIRMED && it != ErasureStatus.State.NO_COPY);
      if (isOpen && (member.isActive() || !canHaveHad(member, order.docId))) {
        verdict.fail("an erasure is never complete", "%s waits for %s: %s", hub, member, status);
      } else if (!isOpen
          && member.isRunning()
          && member.copy(order.docId).isPresent()
          && !hasLostReceipt(member, order, status)
          && !isUnknowable(member, order)) {
        verdict.fail("an erasure's status omits a copy", "%s omits %s: %s", hub, member, status);
      }
    }
  }

  /**
   * Returns whether a revoked member has confirmed an order, and was then restored from an older
   * backup. No hub can learn of that copy.
   */
  private static boolean hasLostReceipt(Member member, Order order, ErasureStatus status) {
    return !member.isActive()
        && status.nodes().stream()
            .filter(node -> node.peerId().equals(member.peerId))
            .anyMatch(node -> node.state() == ErasureStatus.State.CONFIRMED)
        && member.wasRestoredSince(order.time);
  }

  /**
   * Returns whether a revoked device has created its copy by itself, and no hub has seen any of it.
   * The hubs must allow for that only with a key that the device's flows have covered. The device
   * must have had it when it reported a backlog, or the order must follow a revocation with an
   * unknown backlog.
   */
  private boolean isUnknowable(Member member, Order order) {
    DocId docId = order.docId;
    Member.Revocation revocation = member.revocation().orElse(null);
    List<Write> writes = world.ledger.below(docId, member.copy(docId).orElseThrow().heads());
    if (revocation == null
        || writes.isEmpty()
        || !writes.stream().allMatch(it -> it.author() == member && !hasReachedAHub(it))) {
      return false;
    }
    Write first = writes.get(0);
    Type type = first.type();
    boolean isReported = revocation.hadBacklog() && first.time().compareTo(revocation.time()) <= 0;
    boolean isSuspected = revocation.wasSilent() && order.time.compareTo(revocation.time()) > 0;
    boolean isCovered =
        type.allFlows().allMatch(Flow::isUp)
            && (type.allFlows().noneMatch(Flow::isFiltered)
                || world.ledger.sites(docId).equals(Set.of(first.authorSite())));
    return type.key.isEmpty() || !isCovered || !(isReported || isSuspected);
  }

  private boolean hasReachedAHub(Write write) {
    return world.members().anyMatch(member -> member.isHub && member.hasEverApplied(write.cid()));
  }

  /**
   * Returns false if a member was revoked at the only hub before a document with a DocID that it
   * cannot create was first written, and has met no device with that document. Such a device may
   * learn of the revocation late, and cannot date a document that it has evicted.
   */
  private boolean canHaveHad(Member member, DocId docId) {
    Write first = world.ledger.writes(docId).get(0);
    Duration revoked = member.revocation().map(Member.Revocation::time).orElse(world.now());
    return member.hasEverStored(docId)
        || neighbours.getOrDefault(member.peerId, Set.of()).stream()
            .anyMatch(device -> device.hasEverStored(docId))
        || world.setup.hubs.size() > 1
        || world.members().anyMatch(hub -> hub.isHub && hub.hasLostDataSince(revoked))
        || !first.type().key.isEmpty()
        || !first.values().containsKey(Type.STATE)
        || revoked.compareTo(first.time()) >= 0;
  }
}
