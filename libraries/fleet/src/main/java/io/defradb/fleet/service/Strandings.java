package io.defradb.fleet.service;

import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.Stranding;
import io.defradb.fleet.description.Access;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.FilterImplication;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the undelivered writes that an operation at this hub would strand. It asks the connected
 * members for new reports first. Its methods block.
 *
 * @param reportWait how long it waits for new reports, and for a backlog to arrive
 */
record Strandings(FleetMember member, FleetState state, Duration reportWait) {
  private static final int ASKED_MAX = 1000;
  private static final int LISTED_MAX = 100;
  private static final Duration POLL = Duration.ofMillis(100);

  /** Returns what the revocation of a member strands. */
  List<Stranding> ofRevocation(Member revoked) {
    if (state.isRevoked(revoked.peer())) {
      return List.of();
    }
    Optional<String> group = state.group(revoked);
    if (state.isHub(revoked.peer())
        && state.charter().hubs().stream()
                .filter(hub -> group.equals(state.group(hub.toMember())))
                .count()
            == 1) {
      return List.of(
          new Stranding(
              revoked.name(),
              member.membership.sessions().isConnected(revoked.peer()),
              0,
              revoked.name()
                  + " is the last hub of the group "
                  + group.orElse("")
                  + ". No other hub has its documents, and the backlog of its devices has no destination."));
    }
    List<Stranding> backlog =
        find(
            Map.of(
                revoked,
                state.isHub(revoked.peer())
                    ? "After the revocation, other hubs get only what its devices still have."
                    : "After the revocation, it can deliver nothing."));
    return Stream.concat(backlog.stream(), withheld(revoked).stream()).toList();
  }

  /** Returns the writes that a member withholds, and could still deliver while it is a member. */
  private Optional<Stranding> withheld(Member revoked) {
    long count =
        member
            .membership
            .report(state, revoked.peer())
            .map(MemberReport::account)
            .map(MemberAccount::countWithheld)
            .orElse(0L);
    return count == 0
        ? Optional.empty()
        : Optional.of(
            new Stranding(
                revoked.name(),
                true,
                count,
                revoked.name()
                    + " withholds undelivered changes (documents: "
                    + count
                    + "), which its status names unless they were acknowledged."));
  }

  /** Returns what it strands if a device gets another role or other labels. */
  List<Stranding> ofChange(Member before, Member after) {
    Description description = state.description().orElseThrow();
    return find(
        narrowed(description, before, description, after)
            .map(effect -> Map.of(before, effect))
            .orElse(Map.of()));
  }

  /** Returns what the next description strands, the known strandings first. */
  List<Stranding> ofDescription(Description next, List<Member> devices) {
    Description current = state.description().orElseThrow();
    Map<Member, String> effects = new HashMap<>();
    for (Member each : devices) {
      narrowed(current, each, next, each).ifPresent(effect -> effects.put(each, effect));
    }
    return find(effects);
  }

  /** Returns a sentence if a device may no longer send documents that it has sent so far. */
  private Optional<String> narrowed(
      Description current, Member before, Description next, Member after) {
    List<String> collections =
        current.collections().stream()
            .filter(name ->
                sent(current, before, name)
                    .filter(old ->
                        sent(next, after, name)
                            .filter(now -> FilterImplication.holds(old, now))
                            .isEmpty())
                    .isPresent())
            .toList();
    return collections.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Its undelivered changes of "
                + String.join(", ", collections)
                + " are withheld unless its new flows include them.");
  }

  private Optional<String> sent(Description description, Member device, String collection) {
    Access access = description.access(device.role(), device.name(), device.labels(), collection);
    return access.up().filter(_ -> access.mayWrite() && hasJoinedHub(description, device));
  }

  private boolean hasJoinedHub(Description description, Member device) {
    Optional<String> group = description.group(device.labels());
    return description.hubs().stream()
        .filter(hub -> group.equals(Optional.of(hub.group())))
        .anyMatch(
            hub -> state.charter().hubs().stream().anyMatch(it -> it.name().equals(hub.name())));
  }

  private List<Stranding> find(Map<Member, String> effects) {
    Set<PeerId> unanswered = awaitReports(effects.keySet());
    return effects.entrySet().stream()
        .flatMap(it ->
            judge(it.getKey(), it.getValue(), unanswered.contains(it.getKey().peer())).stream())
        .sorted(
            Comparator.comparing((Stranding it) -> !it.isKnown()).thenComparing(Stranding::member))
        .limit(LISTED_MAX)
        .toList();
  }

  private Optional<Stranding> judge(Member affected, String effect, boolean isUnanswered) {
    MemberReport report = member.membership.report(state, affected.peer()).orElse(null);
    String name = affected.name();
    if (report != null && report.backlog() > 0) {
      String text =
          name
              + " has reported a backlog of "
              + report.backlog()
              + (report.backlog() == 1 ? " document. " : " documents. ");
      return Optional.of(
          new Stranding(name, Reporter.isStalled(report), report.backlog(), text + effect));
    }
    boolean isHere = member.membership.sessions().isConnected(affected.peer());
    if (report != null && isHere && !report.hasDelivered()) {
      String text =
          " is still checking which of its commits a hub lacks, so its backlog is unknown. ";
      return Optional.of(new Stranding(name, false, 0, name + text + effect));
    }
    if (report != null && !isUnanswered && isHere) {
      return Optional.empty();
    }
    String cause =
        member.membership.presences(state, affected.peer()).stream()
            .filter(_ -> !isHere)
            .findFirst()
            .map(it ->
                " is connected to " + it.hub() + ", and only that hub can ask for a new report")
            .orElseGet(() -> " has not reported" + since(affected.peer()));
    return Optional.of(
        new Stranding(name, false, 0, name + cause + ", so its backlog is unknown. " + effect));
  }

  private String since(PeerId peer) {
    return member
        .membership
        .contact(state, peer)
        .map(it -> " since " + it.time().truncatedTo(ChronoUnit.SECONDS))
        .orElse("");
  }

  /**
   * Waits until each member has reported to this hub that its backlog is empty, and returns the
   * members that have not. The age of a backlog does not end the wait, because a changed flow sends
   * old commits again.
   */
  private Set<PeerId> awaitReports(Set<Member> members) {
    Set<PeerId> waiting =
        members.stream()
            .map(Member::peer)
            .filter(peer -> !reportWait.isZero() && mayReport(peer))
            .limit(ASKED_MAX)
            .collect(Collectors.toCollection(HashSet::new));
    Map<PeerId, Optional<MemberReport>> asked = new HashMap<>();
    long deadline = System.nanoTime() + reportWait.toNanos();
    waiting.removeIf(peer -> hasDelivered(peer, asked));
    while (!waiting.isEmpty() && System.nanoTime() - deadline < 0) {
      try {
        Thread.sleep(POLL);
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
        break;
      }
      waiting.removeIf(peer -> hasDelivered(peer, asked));
    }
    return waiting;
  }

  /** Returns whether a member is connected, or has just been, as when its labels have changed. */
  private boolean mayReport(PeerId peer) {
    Instant recently = member.membership.clock().instant().minus(reportWait);
    return member.membership.sessions().isConnected(peer)
        || member
            .membership
            .contact(state, peer)
            .filter(it -> it.time().isAfter(recently))
            .isPresent();
  }

  /**
   * Returns whether a new report has no backlog. Otherwise it asks for a report, unless it has
   * asked already.
   *
   * @param asked the report that each member had when it was last asked
   */
  private boolean hasDelivered(PeerId peer, Map<PeerId, Optional<MemberReport>> asked) {
    Optional<MemberReport> report = member.membership.report(state, peer);
    if (report.equals(asked.get(peer))) {
      return false;
    }
    if (asked.remove(peer) != null && report.filter(MemberReport::hasDelivered).isPresent()) {
      return true;
    }
    if (member.exchange.requestReport(peer)) {
      asked.put(peer, report);
    }
    return false;
  }
}
