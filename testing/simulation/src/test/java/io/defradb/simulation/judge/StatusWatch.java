package io.defradb.simulation.judge;

import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks during a run that each write that has reached no hub is in its author's account, and that
 * no hub shows a member as {@code ok} while a write from it or to it is overdue.
 */
final class StatusWatch {
  /** The minute after which a write is overdue, and the time until the next report. */
  private static final Duration OVERDUE = Duration.ofSeconds(60 + 35);

  /** A hub has the old report of a member that has just connected. */
  private static final Duration REPORT_DELAY = Duration.ofSeconds(10);

  private final World world;
  private final Statuses statuses;
  private Map<List<Member>, Duration> wrongSince = new HashMap<>();

  StatusWatch(World world, Statuses statuses) {
    this.world = world;
    this.statuses = statuses;
  }

  void check() {
    world.running().forEach(this::checkAccount);
    if (world.setup.isFleet) {
      Map<List<Member>, Duration> before = wrongSince;
      wrongSince = new HashMap<>();
      world.runningHubs().forEach(hub -> world.active().forEach(it -> checkRow(hub, it, before)));
    }
  }

  /**
   * Returns a member's writes that no other hub has ever had. It must know that they are unsent.
   */
  private List<Write> unsent(Member member) {
    List<Member> hubs = world.members().filter(hub -> hub.isHub && hub != member).toList();
    if (member.isHub && hubs.stream().noneMatch(hub -> isDestination(member, hub))) {
      return List.of();
    }
    return world.ledger.writes().stream()
        .filter(write -> write.author() == member && member.journal().has(write.cid()))
        .filter(write -> hubs.stream().noneMatch(hub -> hub.hasEverApplied(write.cid())))
        .filter(write -> !isErased(write) && !Fates.isVoid(world, write))
        .toList();
  }

  /** Returns whether a hub knows another hub, which is not just joining. */
  private boolean isDestination(Member hub, Member other) {
    boolean isNew = world.now().minus(other.installed).compareTo(REPORT_DELAY) < 0;
    return other.isActive()
        && hub.isRunning()
        && world.operator.row(hub, other).filter(row -> !isNew || row.report() != null).isPresent();
  }

  private boolean isErased(Write write) {
    return world.members().anyMatch(member -> member.journal().erased().contains(write.docId()));
  }

  private void checkAccount(Member member) {
    List<Write> unsent = unsent(member);
    long documents = unsent.stream().map(Write::docId).distinct().count();
    if (documents > 0 && statuses.countUndelivered(member) < documents) {
      throw new Violation(
          "the account lacks an undelivered write", unsent + "; " + statuses.describe(member));
    }
  }

  private void checkRow(Member hub, Member member, Map<List<Member>, Duration> before) {
    Duration limit = world.now().minus(OVERDUE);
    Optional<Write> overdue =
        Stream.concat(
                unsent(member).stream().filter(write -> write.time().compareTo(limit) < 0),
                unreceived(hub, member, limit))
            .findFirst();
    if (overdue.isPresent() && statuses.isOk(hub, member)) {
      Duration since = before.getOrDefault(List.of(hub, member), world.now());
      wrongSince.put(List.of(hub, member), since);
      if (world.now().minus(since).compareTo(REPORT_DELAY) > 0) {
        throw new Violation(
            "a member is ok while a write is overdue",
            hub + " shows " + world.operator.row(hub, member) + " despite " + overdue.get());
      }
    }
  }

  /** Returns the writes that a hub has had to send to a device since before a time. */
  private Stream<Write> unreceived(Member hub, Member device, Duration limit) {
    if (device.isHub
        || device.installed.compareTo(limit) > 0
        || device.sites.size() > 1
        || device.hasLostDataSince(limit)) {
      return Stream.empty();
    }
    return world.ledger.writes().stream()
        .filter(write -> device.receives(write.type()) && !write.type().hasFlowChanged())
        .filter(write -> hub.journal().has(write.cid()) && !device.journal().has(write.cid()))
        .filter(write -> hub.journal().arrival(write.cid()).compareTo(limit) < 0)
        .filter(write -> hub.copy(write.docId()).filter(copy -> !copy.isDeleted()).isPresent())
        .filter(write -> !isErased(write))
        .filter(write ->
            world.ledger.sites(write.docId()).stream()
                .allMatch(site -> write.type().flow.selects(device.site(), site)));
  }
}
